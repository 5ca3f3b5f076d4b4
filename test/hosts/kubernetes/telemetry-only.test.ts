/** With `node.telemetryOnly`, the web UI shows the nodes, and Prometheus scrapes them. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { kubectl } from './support/kubectl.ts';
import { portForward } from './support/port-forward.ts';
import { monitoringSkipReason, query } from './support/prometheus.ts';
import { createNamespace, helmTest, install, release, removeNamespace, waitForRollout } from './support/release.ts';
import { aliveNodes } from './support/visualizer.ts';

const namespace = 'starling-telemetry-only';
const poll = { timeout: 120_000, interval: 1_000 };
let machineCount = 0;

beforeAll(async () => {
  await createNamespace(namespace);
  await kubectl(['label', 'namespace', namespace, '--overwrite', 'pod-security.kubernetes.io/enforce=privileged']);
  const monitoring = `monitoring.enabled=${monitoringSkipReason === ''}`;
  await install(namespace, ['node.kind=DaemonSet', 'node.telemetryOnly=true', monitoring]);
  machineCount = (await kubectl(['get', 'nodes', '--output', 'name'])).trim().split('\n').length;
  for (const workload of [`daemonset/${release}`, `deployment/${release}-ui`])
    await waitForRollout(namespace, workload);
});
afterAll(() => removeNamespace(namespace));

it('a port-forward leads to every machine, and `helm test` passes', async () => {
  const forward = await portForward(namespace, `svc/${release}-ui`, 8080);
  onTestFinished(() => forward.close());
  await expect.poll(() => aliveNodes(forward), poll).toHaveLength(machineCount);
  await helmTest(namespace);
});

it.skipIf(monitoringSkipReason !== '')(
  `Prometheus scrapes the values of every machine${monitoringSkipReason}`,
  async () => {
    for (const metric of ['starling_node_up', 'system_memory_utilization_ratio'])
      await expect.poll(() => query(`${metric}{namespace="${namespace}"}`), poll).toHaveLength(machineCount);
  },
);

/** One release goes down through the levels of access, with at most one node. */
import type { GraphResponse, WorkloadsResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { helm, httpGet, kubectl, nodePods, run } from './support/kubectl.ts';
import { machinesSkipReason } from './support/machines.ts';
import { portForward } from './support/port-forward.ts';
import { createNamespace, install, release, removeNamespace, upgrade, waitForRollout } from './support/release.ts';
import { stageUnusualSockets } from './support/unusual-sockets.ts';
import { waitUntil } from './support/wait-until.ts';

const namespace = 'starling-access';
const team = 'access-team';
const system = 'node.nodeSelector.kubernetes\\.io/os';
/** No machine has this operating system, so the first tests start no pod. */
const values = ['node.kind=DaemonSet', `${system}=none`, 'ui.enabled=false'];

const inNamespace = (...args: string[]) => kubectl(['--namespace', namespace, ...args]);
const enforce = (level: string) =>
  kubectl(['label', 'namespace', namespace, '--overwrite', `pod-security.kubernetes.io/enforce=${level}`]);

async function hostPaths(): Promise<string[]> {
  const path = 'jsonpath={.spec.template.spec.volumes[*].hostPath.path}';
  return (await inNamespace('get', `daemonset/${release}`, '--output', path)).split(' ').filter(Boolean);
}

async function mayList(resource: string, where: string): Promise<boolean> {
  const account = `system:serviceaccount:${namespace}:${release}`;
  return (
    (await run('kubectl', ['auth', 'can-i', 'list', resource, '--namespace', where, '--as', account])).status === 0
  );
}

async function get<Body>(path: string): Promise<Body> {
  const forward = await portForward(namespace, `svc/${release}-ui`, 8080);
  try {
    return (await (await fetch(forward.origin + path)).json()) as Body;
  } finally {
    forward.close();
  }
}

async function nodePod(): Promise<string> {
  return (await nodePods(namespace))[0]?.metadata.name ?? 'none';
}

describe.skipIf(machinesSkipReason !== '')(`the levels of access${machinesSkipReason}`, () => {
  beforeAll(async () => {
    await Promise.all([createNamespace(namespace), createNamespace(team)]);
    await kubectl(['--namespace', team, 'create', 'deployment', 'idle', '--image=localhost/absent:1', '--replicas=0']);
  });
  afterAll(async () => {
    await removeNamespace(namespace);
    await removeNamespace(team);
  });

  it('an installation under the level baseline fails at once, and says what to change', async () => {
    await enforce('baseline');
    await expect(install(namespace, values)).rejects.toThrow(/"baseline"[^]*enforce=privileged[^]*node\.access=pod/);
    expect(await helm(['list', '--namespace', namespace, '--short'])).toBe('');
  });

  it('the level full mounts the root of the machine', async () => {
    await enforce('privileged');
    await install(namespace, [...values, 'node.access=full']);
    expect(await hostPaths()).toContain('/');
  });

  it('the level machine with rights for one namespace measures the disk, and lists only that namespace', async () => {
    const limited = ['rbac.limitToWorkloadNamespaces=true', `node.workloadNamespaces={${team}}`];
    const running = [`${system}=linux`, 'ui.enabled=true'];
    await upgrade(namespace, ['node.access=machine', ...limited, ...running], '--reuse-values');
    await Promise.all(
      [`daemonset/${release}`, `deployment/${release}-ui`].map((what) => waitForRollout(namespace, what)),
    );
    expect(
      await Promise.all([mayList('pods', team), mayList('secrets', team), mayList('pods', 'kube-system')]),
    ).toEqual([true, false, false]);
    await waitUntil(
      'the disk of the kubelet is measured',
      async () => {
        const metrics = await httpGet(namespace, await nodePod(), '/metrics');
        return /filesystem_utilization\w*\{[^}]*"\/var\/lib"[^}]*\} 0\.\d/.test(metrics) ? null : 'it is not';
      },
      180_000,
    );
    await waitUntil(
      'the workloads of the team are listed',
      async () => {
        const answer = await get<WorkloadsResponse>('/v1/workloads');
        return answer.workloads.map(({ name }) => name).join() === 'idle' ? null : JSON.stringify(answer);
      },
      180_000,
    );
    expect(await inNamespace('logs', await nodePod(), '--container', 'node')).not.toContain('answered 403');
  });

  it('a node at the level machine sees the processes of its machine, and enters only its own', async () => {
    const script = `for process in /host/proc/[0-9]*; do
      if [ -d $process/root/etc ]; then sed -n 's/^Uid:\\t\\([0-9]*\\).*/\\1/p' $process/status; fi; done 2>/dev/null | sort -u
      echo /host/* /host/var/*`;
    const output = await inNamespace('exec', await nodePod(), '--container', 'node', '--', 'sh', '-c', script);
    expect(output.trim().split('\n')).toEqual(['64740', '/host/etc /host/proc /host/sys /host/var /host/var/log']);
  });

  // An edge takes two minutes to be earned.
  it('the map is true for the sockets of Cilium, of an agent on the machine, and of a mesh', async () => {
    await kubectl(['label', 'namespace', team, '--overwrite', 'pod-security.kubernetes.io/enforce=privileged']);
    const expected = await stageUnusualSockets(team);
    await waitUntil(
      `the calls are ${expected.join()}`,
      async () => {
        const { edges } = await get<GraphResponse>('/v1/graph');
        const calls = edges
          .filter(({ from, to }) => from.startsWith('workload//') && to.startsWith('service//'))
          .map(({ from, to }) => `${from} -> ${to}`.replace(/\w+\/\//g, ''));
        return calls.sort().join() === expected.join() ? null : calls.join();
      },
      270_000,
    );
  });

  it('under the level restricted, an upgrade is refused until it takes the level pod, whose node starts', async () => {
    await enforce('restricted');
    await expect(upgrade(namespace, [], '--reuse-values')).rejects.toThrow(/"restricted"/);
    await upgrade(namespace, ['node.access=pod'], '--reuse-values');
    await waitForRollout(namespace, `daemonset/${release}`);
    expect([await hostPaths(), (await nodePods(namespace)).length > 0]).toEqual([[], true]);
  });
});

/**
 * The README's own lines install five pods and open the web UI. Only the registry is replaced. The manual's lines then
 * switch to the chart's defaults, and let Prometheus scrape that installation. The manual's line with `helm template`
 * must give the same. Each test continues where the previous test has ended.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { NodesResponse, Session } from '@starling/contract';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { currentVersion } from '../../processes/compatibility/releases.ts';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from '../../processes/ui/browser.ts';
import { sectionOf } from '../../support/manual-sections.ts';
import { printed } from '../../support/printed-commands.ts';
import { clusterLines, readmeLine, watchMachinesLine } from '../../support/readme-commands.ts';
import { openedPorts, promisedPorts, socketsScript } from '../../support/security-tables.ts';
import { chart, helm, kubectl, run } from './support/kubectl.ts';
import { apply, machinesSkipReason } from './support/machines.ts';
import { portForward } from './support/port-forward.ts';
import { machinesScrapedSince, monitoringSkipReason, rulesOf } from './support/prometheus.ts';
import { podNames, registry, registryValues, release, removeNamespace, waitForRollout } from './support/release.ts';

const poll = { timeout: 120_000, interval: 1_000 };

async function machineNames(): Promise<string[]> {
  return (await kubectl(['get', 'nodes', '--output', 'jsonpath={.items[*].metadata.name}'])).split(' ').sort();
}

async function aliveNames(origin: string): Promise<string[]> {
  const { nodes } = (await (await fetch(`${origin}/v1/nodes`)).json()) as NodesResponse;
  return nodes.flatMap(({ name, state }) => (state === 'alive' ? name : [])).sort();
}

/** Runs a line of the manual, and returns its output. */
async function paste(command: string): Promise<string> {
  const { status, stdout, stderr } = await run('bash', ['-o', 'pipefail', '-c', command]);
  expect(status, stderr).toBe(0);
  return stdout;
}

const inDefault = (...args: string[]) => kubectl(['--namespace', 'default', ...args]);

/** Returns how each URL answers a pod in the namespace `default`: with a status, or with the code or name of an error. */
async function answersToStranger(urls: readonly string[]): Promise<string> {
  const script = `Promise.all(${JSON.stringify(urls)}.map((url) => fetch(url, { signal: AbortSignal.timeout(5000) })
    .then(({ status }) => status, ({ cause, name }) => cause?.code ?? name))).then((all) => console.log(...all))`;
  // The stranger does not know the root of the network, and must get as far as the node's own check.
  const node = ['env', 'NODE_TLS_REJECT_UNAUTHORIZED=0', 'node'];
  return (await inDefault('exec', 'stranger', '--', ...node, '--eval', script)).trim();
}

/** Expects that a pod of another namespace gets the metrics, as Prometheus does, but neither the web UI nor the API. */
async function expectOnlyMetricsOpen(namespace: string): Promise<void> {
  const ofUi = ['--selector', 'app.kubernetes.io/component=ui', '--output', 'jsonpath={.items[0].status.podIP}'];
  const uiAddress = await kubectl(['--namespace', namespace, 'get', 'pods', ...ofUi]);
  const urls = [
    `http://${release}-ui.${namespace}.svc:8080/v1/nodes`,
    `http://${uiAddress}:8080/v1/nodes`,
    `https://${release}-api.${namespace}.svc:9741/v1/nodes`,
    `http://${uiAddress}:9742/metrics`,
    `http://${release}-api.${namespace}.svc:9742/metrics`,
  ];
  await expect
    .poll(() => answersToStranger(urls), poll)
    .toMatch(/^ECONNREFUSED ECONNREFUSED (ERR_SSL_\w+_CERTIFICATE_REQUIRED|UND_ERR_SOCKET|ECONNRESET) 200 200$/);
}

// The README's namespace may hold a real installation, so this test runs only on a disposable cluster.
const isDisposable = ['STARLING_TEST_CLUSTER', 'STARLING_TEST_KUBECONFIG'].some((name) => name in process.env);
const skipReason = isDisposable ? '' : ' (skipped: STARLING_TEST_KUBECONFIG is not set)';

beforeAll(async () => {
  if (!isDisposable) return;
  const image = `--image=${registry}/starling-node:${currentVersion}`;
  await inDefault('run', 'stranger', image, '--restart=Never', '--command', '--', 'sleep', '3600');
  await inDefault('wait', 'pod/stranger', '--for=condition=Ready', '--timeout=3m');
});
afterAll(async () => {
  if (isDisposable) await inDefault('delete', 'pod', 'stranger', '--ignore-not-found', '--wait=false');
});

describe.runIf(isDisposable)(`the installation of the README${skipReason}`, () => {
  const install = readmeLine(clusterLines.install).replace(/image\.registry=\S+/, registryValues);
  const namespace = /--namespace (\S+)/.exec(install)?.[1] ?? 'default';
  const origin = 'http://127.0.0.1:8080';
  let forward: ChildProcess | undefined;
  afterAll(async () => {
    forward?.kill();
    await removeNamespace(namespace);
  });

  function startPortForward(): void {
    forward?.kill();
    forward = spawn('sh', ['-c', `exec ${readmeLine(clusterLines.portForward)}`], { stdio: 'ignore' });
  }

  it('leads by a port-forward to a web UI that shows five pods', async () => {
    await paste(install);
    await paste(readmeLine(clusterLines.rollout));
    startPortForward();
    await expect.poll(() => aliveNames(origin), poll).toEqual(podNames(5));
  });

  it('switches to a web UI that shows every machine, and that no other pod reaches', async () => {
    const notes = await paste(watchMachinesLine());
    const lineOfNotes = (words: string): string => notes.split('\n').find((line) => line.includes(words)) ?? 'false';
    await paste(lineOfNotes('rollout status'));
    await paste(`NAMESPACE=${namespace} k8s/wait.sh`);
    // A port-forward may choose a pod of the web UI that is still stopping, and then ends with that pod.
    const namesOfLivingForward = (): Promise<string[]> => {
      if (forward?.exitCode !== null) startPortForward();
      return aliveNames(origin);
    };
    await expect.poll(namesOfLivingForward, poll).toEqual(await machineNames());
    expect(await (await fetch(origin)).text()).toContain('<script');

    // This installation has neither a receiver nor a token, and each command that the web UI prints says so.
    const session = (await (await fetch(`${origin}/v1/session`)).json()) as Session;
    expect(session).toMatchObject({ installation: 'kubernetes', release: { namespace, name: release } });
    const input = { release: session.release, pageUrl: `${origin}/` };
    const outputOf = async (line: string) => Object.values(await run('sh', ['-c', line])).join('\n');
    expect(await outputOf(printed('kubernetes', 'addMachine'))).toMatch(/^starling +starling-\S+ +\d\/\d +Running/m);
    expect(await outputOf(printed('kubernetes', 'testReceivers', input))).toContain('STARLING_NOTIFY');
    expect(await outputOf(printed('kubernetes', 'signIn', input))).toContain('has no token');
    expect(await outputOf(printed('kubernetes', 'showToken', input))).toMatch(/^cat: .*'': No such file/m);

    // The function of the notes works as it is printed.
    const status = await outputOf(`${lineOfNotes('starling()')}\nstarling status --json`);
    for (const name of await machineNames()) expect(status).toContain(`"${name}"`);

    await expectOnlyMetricsOpen(namespace);

    // The node's image has one package outside its bundles, and none on a CPU without a QUIC binary.
    const inRelease = (...args: string[]) => kubectl(['--namespace', namespace, ...args]);
    const inNode = (...command: string[]) => inRelease('exec', `daemonset/${release}`, '--', ...command);
    expect(await inNode('find', 'node_modules', '-name', 'package.json')).toMatch(
      /^(node_modules\/@matrixai\/quic-linux-x64\/package\.json\n)?$/,
    );
    expect(await inNode('starling', '--version')).toBe(`${currentVersion}\n`);

    for (const [program, workload] of [
      ['Node', `daemonset/${release}`],
      ['Web UI', `deployment/${release}-ui`],
    ] as const) {
      // A DNS query has an unconnected socket for a moment.
      const opened = async () => openedPorts(await inRelease('exec', workload, '--', 'node', '--print', socketsScript));
      await expect.poll(opened, poll).toEqual(promisedPorts('Kubernetes', { program }));
    }
  });

  it.skipIf(browserSkipReason !== '')(`verifies the record of a machine in a browser${browserSkipReason}`, async () => {
    const browser = await launchBrowser();
    onTestFinished(() => closeBrowser(browser));
    const { page } = await openPage(browser, origin);
    const name = (await machineNames()).at(-1);
    await page.locator(`[data-testid=node-row][data-node-name=${name}][data-state=alive]`).getByRole('link').click();
    const panel = page.locator('details', { has: page.getByTestId('verified-badge') });
    await expect.poll(async () => (await panel.allTextContents()).join(), poll).toMatch(/^Verified name/);
  });

  it.skipIf(monitoringSkipReason !== '')(
    `gives Prometheus every machine and sound rules${monitoringSkipReason}`,
    async () => {
      const options = ['--namespace', namespace, '--reset-then-reuse-values', '--set', 'monitoring.enabled=true'];
      const startMs = Date.now();
      await helm(['upgrade', release, chart, ...options]);
      await expect.poll(() => machinesScrapedSince(namespace, startMs), poll).toEqual(await machineNames());
      const healthOfRules = async (): Promise<Set<string>> =>
        new Set((await rulesOf(`${namespace}.${release}`)).map(({ health }) => health));
      await expect.poll(healthOfRules, poll).toEqual(new Set(['ok']));
    },
  );
});

describe.runIf(isDisposable)(`the installation through helm template${skipReason}`, () => {
  const namespace = 'starling-rendered';
  const page = sectionOf('operate/kubernetes.md', 'Apply the objects yourself');
  const line = (/^ +(helm template .*)$/m.exec(page)?.[1] ?? 'false')
    .replace('--namespace starling', `--namespace ${namespace}`)
    .replace(/image\.registry=\S+/, `${registryValues},monitoring.enabled=${monitoringSkipReason === ''}`);
  const webUi = `http://${release}-ui.${namespace}.svc:8080/v1/nodes`;
  const metrics = `http://${release}-api.${namespace}.svc:9742/metrics/network`;
  const startMs = Date.now();

  async function expectWholeNetwork(): Promise<void> {
    const forward = await portForward(namespace, `svc/${release}-ui`, 8080);
    onTestFinished(() => forward.close());
    await expect.poll(() => aliveNames(forward.origin), poll).toEqual(await machineNames());
  }

  afterAll(async () => {
    await run('sh', ['-c', line.replace('kubectl apply', 'kubectl delete --wait=false')]);
    await removeNamespace(namespace);
  });

  it('can be applied twice, and gives a network whose web UI only a port-forward reaches', async () => {
    const labels = { 'pod-security.kubernetes.io/enforce': 'privileged' };
    await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } });
    await paste(line);
    await waitForRollout(namespace, `deployment/${release}-ui`);
    await paste(line);
    await expectWholeNetwork();
    await expectOnlyMetricsOpen(namespace);
  });

  it.skipIf(monitoringSkipReason !== '')(`gives Prometheus every machine${monitoringSkipReason}`, async () => {
    await expect.poll(() => machinesScrapedSince(namespace, startMs), poll).toEqual(await machineNames());
  });

  it('asks a pod of another namespace for the token once a token opens the web UI', async () => {
    const token = '--from-literal=token=a-token-of-the-test-only';
    await kubectl(['--namespace', namespace, 'create', 'secret', 'generic', 'ui-token', token]);
    await paste(line.replace('--set ', '--set ui.token.secret.name=ui-token,'));
    await waitForRollout(namespace, `deployment/${release}-ui`);
    await expect.poll(() => answersToStranger([webUi, metrics]), poll).toBe('401 200');
  });

  // Only the cluster of the tool is known to enforce NetworkPolicies.
  it.skipIf(machinesSkipReason !== '')(`stays closed by a policy of its namespace${machinesSkipReason}`, async () => {
    await apply({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { namespace, name: 'only-own-pods' },
      spec: { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] },
    });
    await expect.poll(() => answersToStranger([webUi, metrics]), poll).toBe('TimeoutError TimeoutError');
    await paste(line);
    await waitForRollout(namespace, `deployment/${release}-ui`);
    await expectWholeNetwork();
    expect(await answersToStranger([metrics])).toBe('TimeoutError');
  });
});

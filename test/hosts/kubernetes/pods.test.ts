/**
 * The README's own lines start five pods on a cluster of one machine, in a namespace that enforces `restricted`. The pods
 * are then scaled, killed and upgraded. Only the registry is replaced, and a receiver is added. Each test continues where
 * the previous test has ended.
 * STARLING_TEST_SCREENSHOTS names a folder that gets a picture of the web UI after each step.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from '../../processes/ui/browser.ts';
import { clusterLines, readmeLine, watchMachinesLine } from '../../support/readme-commands.ts';
import { type Chat, openChat } from './support/chat.ts';
import { httpGet, kubectl, run } from './support/kubectl.ts';
import { machinesSkipReason, shellOn } from './support/machines.ts';
import { portForward } from './support/port-forward.ts';
import { nodesSeenBy, podNames, registryValues, removeNamespace, waitForNetwork } from './support/release.ts';

const namespace = 'starling';
const poll = { timeout: 60_000, interval: 1_000 };
const screenshots = process.env['STARLING_TEST_SCREENSHOTS'];
const skipReason = machinesSkipReason || browserSkipReason;
const watchMachines = watchMachinesLine();
const upgradeLine = watchMachines.replace(/--values .*/, '--set');
let chat: Chat;
let browser: Browser | undefined;

async function paste(line: string): Promise<string> {
  const { status, stdout, stderr } = await run('sh', ['-c', line]);
  expect(status, stderr).toBe(0);
  return stdout;
}

async function upgrade(line: string): Promise<void> {
  await paste(line);
  // A rollout of ten pods may take longer than one command may run.
  const wait = async (): Promise<unknown> => (await run('sh', ['-c', `NAMESPACE=${namespace} k8s/wait.sh 3m`])).status;
  await expect.poll(wait, { ...poll, timeout: 480_000 }).toBe(0);
}

function signal(pod: string, name: 'KILL' | 'STOP' | 'CONT'): Promise<string> {
  const processes = `grep -lsxz STARLING_NAME=${pod} /proc/[0-9]*/environ | cut -d / -f 3`;
  return shellOn('node-1', `kill -${name} $(${processes})`);
}

/** Opens a page of the web UI, lets `check` judge the page, and closes the page, which would keep a CPU busy. */
async function look(step: string, check: (page: Page) => Promise<void>): Promise<void> {
  const forward = await portForward(namespace, 'svc/starling-ui', 8080);
  onTestFinished(() => forward.close());
  const { page } = await openPage((browser ??= await launchBrowser()), forward.origin);
  try {
    await check(page);
  } finally {
    if (screenshots !== undefined) await page.screenshot({ path: join(screenshots, `pods-${step}.png`) });
    await page.close();
  }
}

/** Expects exactly this many pods under their plain names, for Prometheus and in the graph, and expects no message. */
async function expectOnlyPods(step: string, count: number): Promise<void> {
  const names = podNames(count).sort();
  await waitForNetwork(namespace, count, 180_000);
  for (const pod of names) {
    const seen = async (): Promise<string[]> => (await nodesSeenBy(namespace, pod)).map(({ name }) => name).sort();
    await expect.poll(seen, poll).toEqual(names);
  }
  await look(step, async (page) => {
    const drawn = async (): Promise<string[]> => (await page.locator('[data-machine] strong').allTextContents()).sort();
    await expect.poll(drawn, poll).toEqual(names);
    await expect.poll(() => page.getByTestId('trace-sentence').textContent(), poll).toContain('reaches all pods');
  });
  expect(chat.texts).toEqual([]);
}

function enforce(level: 'restricted' | 'privileged'): Promise<string> {
  return kubectl(['label', 'namespace', namespace, '--overwrite', `pod-security.kubernetes.io/enforce=${level}`]);
}

async function idsOfPods(): Promise<string[]> {
  return (await nodesSeenBy(namespace, 'starling-0')).map(({ id, name }) => `${name} ${id}`).sort();
}

describe.skipIf(skipReason !== '')(`five pods on one machine${skipReason}`, { timeout: 900_000 }, () => {
  beforeAll(async () => void (chat = await openChat()));
  afterAll(async () => {
    await closeBrowser(browser);
    chat.close();
    await removeNamespace(namespace);
  });

  it('take three commands, after whose wait the web UI has data', async () => {
    await kubectl(['create', 'namespace', namespace]);
    await enforce('restricted');
    const values = `${registryValues},node.notify.addresses[0]=${chat.url}`;
    await paste(readmeLine(clusterLines.install).replace(/image\.registry=\S+/, `'${values}'`));
    await paste(readmeLine(clusterLines.rollout));
    const forward = spawn('sh', ['-c', `exec ${readmeLine(clusterLines.portForward)}`]);
    onTestFinished(() => void forward.kill());
    await once(forward.stdout, 'data');
    const firstAnswer = await fetch('http://127.0.0.1:8080/v1/nodes');
    const withCpu = { values: { 'starling.process.cpu.utilization': expect.any(Number) } };
    expect(await firstAnswer.json()).toMatchObject({ counts: { alive: 5 }, nodes: podNames(5).map(() => withCpu) });
    await expectOnlyPods('1-started', 5);
  });

  it('need no ClusterRole, and are neither counted nor measured as machines', async () => {
    const ofRelease = ['--selector', 'app.kubernetes.io/instance=starling', '--output', 'name'];
    expect(await kubectl(['get', 'clusterroles,priorityclasses', ...ofRelease])).toBe('');
    await look('2-first-screen', async (page) => {
      await page.getByText('All 5 pods on 1 machine report.').waitFor();
      await page.getByRole('heading', { name: 'Pods', exact: true }).waitFor();
      await page.getByTestId('trace-sentence').getByText('reaches all pods').waitFor();
    });
    const starling = (command: string): Promise<string> =>
      kubectl(['--namespace', namespace, 'exec', 'starling-0', '--', 'starling', command]);
    expect(await starling('status')).toMatch(/^All 5 pods on 1 machine report\./);
    await expect.poll(async () => (await starling('status')).match(/ [\d.]+ % +[\d.]+ MiB /g)).toHaveLength(5);
    expect(await starling('doctor')).toMatch(/^Watched: 5 pods on 1 machine$/m);
    const metrics = await httpGet(namespace, 'starling-0', '/metrics/network');
    expect(metrics).toMatch(/^process_memory_usage_bytes\{node="starling-4"/m);
    expect(metrics).not.toMatch(/^system_/m);
  });

  it('are scaled up and down without a trace', async () => {
    await upgrade(`${upgradeLine} node.replicas=10`);
    await expectOnlyPods('3-scaled-up', 10);
    await upgrade(`${upgradeLine} node.replicas=5`);
    await expectOnlyPods('4-scaled-down', 5);
  });

  it('keep their identities when one is killed and another is deleted', async () => {
    const before = await idsOfPods();
    await signal('starling-4', 'KILL');
    await kubectl(['--namespace', namespace, 'delete', 'pod', 'starling-2']);
    await expectOnlyPods('5-killed', 5);
    expect(await idsOfPods()).toEqual(before);
  });

  it('keep their identities and names across an upgrade', async () => {
    const before = await idsOfPods();
    await upgrade(`${upgradeLine} node.logLevel=warn`);
    await expectOnlyPods('6-upgraded', 5);
    expect(await idsOfPods()).toEqual(before);
  });

  it('report a pod that hangs, and its return', async () => {
    await signal('starling-3', 'STOP');
    await expect.poll(() => chat.texts, poll).toEqual([expect.stringContaining('starling-3 is missing')]);
    await look('7-hanging', (page) => page.getByText('starling-3 is missing').first().waitFor());
    await signal('starling-3', 'CONT');
    const rest = (): string[] => chat.texts.slice(1);
    await expect
      .poll(rest, { ...poll, timeout: 180_000 })
      .toEqual([expect.stringMatching(/^Resolved: starling-3 .*is back/)]);
  });

  it('give way to a node on the machine once the namespace allows host mounts, without a message', async () => {
    const earlierTexts = [...chat.texts];
    await enforce('privileged');
    await upgrade(watchMachines);
    const args = ['--namespace', namespace, 'exec', 'daemonset/starling', '--', 'starling', 'status'];
    await expect.poll(() => kubectl(args), poll).toMatch(/^The only machine reports\./);
    expect(chat.texts).toEqual(earlierTexts);
  });

  it('return by the command that the web UI of that lone node offers', async () => {
    let offered = '';
    await look('8-one-machine', async (page) => {
      offered = (await page.getByTestId('pods').getByTestId('command').textContent()) ?? 'false';
    });
    await upgrade(offered);
    await waitForNetwork(namespace, 5, 180_000);
  });
});

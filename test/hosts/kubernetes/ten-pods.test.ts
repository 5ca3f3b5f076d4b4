/**
 * The README's own lines lead from a cluster of one machine to ten pods, which are then scaled, killed and upgraded. Only
 * the registry is replaced, and a receiver is added. Each test continues where the previous test has ended.
 * STARLING_TEST_SCREENSHOTS names a folder that gets a picture of the web UI after each step.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { browserSkipReason, closeBrowser, launchBrowser, openPage } from '../../processes/ui/browser.ts';
import { clusterLines, readmeLine, tenPodsLine } from '../../support/readme-commands.ts';
import { type Chat, openChat } from './support/chat.ts';
import { httpGet, kubectl, run } from './support/kubectl.ts';
import { machinesSkipReason, shellOn } from './support/machines.ts';
import { portForward } from './support/port-forward.ts';
import { nodesSeenBy, podNames, registryValues, removeNamespace, waitForNetwork } from './support/release.ts';

const namespace = 'starling';
const poll = { timeout: 60_000, interval: 1_000 };
const screenshots = process.env['STARLING_TEST_SCREENSHOTS'];
const skipReason = machinesSkipReason || browserSkipReason;
const tenPods = readmeLine(tenPodsLine);
const upgradeLine = tenPods.replace(/--set .*/, '--set');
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
async function look(step: string, link: string | null, check: (page: Page) => Promise<void>): Promise<void> {
  const forward = await portForward(namespace, 'svc/starling-ui', 8080);
  onTestFinished(() => forward.close());
  const { page } = await openPage((browser ??= await launchBrowser()), forward.origin);
  try {
    if (link !== null) await page.getByRole('link', { name: link, exact: true }).click();
    await check(page);
  } finally {
    if (screenshots !== undefined) await page.screenshot({ path: join(screenshots, `ten-pods-${step}.png`) });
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
  await look(step, 'Enlarge', async (page) => {
    const drawn = async (): Promise<string[]> => (await page.locator('[data-machine] strong').allTextContents()).sort();
    await expect.poll(drawn, poll).toEqual(names);
    await expect.poll(() => page.getByTestId('trace-sentence').textContent(), poll).toContain('reaches all pods');
  });
  expect(chat.texts).toEqual([]);
}

async function idsOfPods(): Promise<string[]> {
  return (await nodesSeenBy(namespace, 'starling-0')).map(({ id, name }) => `${name} ${id}`).sort();
}

describe.skipIf(skipReason !== '')(`ten pods on one machine${skipReason}`, { timeout: 900_000 }, () => {
  beforeAll(async () => void (chat = await openChat()));
  afterAll(async () => {
    await closeBrowser(browser);
    chat.close();
    await removeNamespace(namespace);
  });

  it("are offered by the chart's notes and by the web UI", async () => {
    const values = `${registryValues},node.notify.addresses[0]=${chat.url}`;
    const notes = await paste(readmeLine(clusterLines.install).replace(/image\.registry=\S+/, `'${values}'`));
    expect(notes).toContain(` ${tenPods}\n`);
    await paste(readmeLine(clusterLines.rollout));
    await look('0-one-machine', null, async (page) => {
      expect(await page.getByTestId('ten-pods').getByTestId('command').textContent()).toBe(tenPods);
    });
    const { stderr } = await run('sh', ['-c', `${upgradeLine} node.replicas=10`]);
    expect(stderr).toContain('a DaemonSet runs one pod on each machine');
  });

  it('take one command, and are neither counted nor measured as machines', async () => {
    await upgrade(tenPods);
    await expectOnlyPods('1-started', 10);
    await look('2-first-screen', null, async (page) => {
      await page.getByText('All 10 pods on 1 machine report.').waitFor();
      await page.getByRole('heading', { name: 'Pods', exact: true }).waitFor();
      await page.getByTestId('trace-sentence').getByText('reaches all pods').waitFor();
    });
    const starling = (command: string): Promise<string> =>
      kubectl(['--namespace', namespace, 'exec', 'starling-0', '--', 'starling', command]);
    expect(await starling('status')).toMatch(/^All 10 pods on 1 machine report\./);
    await expect.poll(async () => (await starling('status')).match(/ [\d.]+ % +[\d.]+ MiB /g)).toHaveLength(10);
    expect(await starling('doctor')).toMatch(/^Watched: 10 pods on 1 machine$/m);
    const metrics = await httpGet(namespace, 'starling-0', '/metrics/network');
    expect(metrics).toMatch(/^process_memory_usage_bytes\{node="starling-9"/m);
    expect(metrics).not.toMatch(/^system_/m);
  });

  it('are scaled down and up without a trace', async () => {
    await upgrade(`${upgradeLine} node.replicas=6`);
    await expectOnlyPods('3-scaled-down', 6);
    await upgrade(tenPods);
    await expectOnlyPods('4-scaled-up', 10);
  });

  it('keep their identities when one is killed and another is deleted', async () => {
    const before = await idsOfPods();
    await signal('starling-4', 'KILL');
    await kubectl(['--namespace', namespace, 'delete', 'pod', 'starling-7']);
    await expectOnlyPods('5-killed', 10);
    expect(await idsOfPods()).toEqual(before);
  });

  it('keep their identities and names across an upgrade', async () => {
    const before = await idsOfPods();
    await upgrade(`${upgradeLine} node.logLevel=warn`);
    await expectOnlyPods('6-upgraded', 10);
    expect(await idsOfPods()).toEqual(before);
  });

  it('report a pod that hangs, and its return', async () => {
    await signal('starling-5', 'STOP');
    await expect.poll(() => chat.texts, poll).toEqual([expect.stringContaining('starling-5 is missing')]);
    await look('7-hanging', null, (page) => page.getByText('starling-5 is missing').first().waitFor());
    await signal('starling-5', 'CONT');
    const rest = (): string[] => chat.texts.slice(1);
    await expect
      .poll(rest, { ...poll, timeout: 180_000 })
      .toEqual([expect.stringMatching(/^Resolved: starling-5 .*is back/)]);
  });

  it('give way to one node on the machine again, without a message', async () => {
    const values = 'node.kind=DaemonSet,node.replicas=3,node.persistence.enabled=false';
    expect(readFileSync(new URL('../../../docs/start/ten-pods.md', import.meta.url), 'utf8')).toContain(values);
    const earlierTexts = [...chat.texts];
    await paste(`${upgradeLine} ${values}`);
    const args = ['--namespace', namespace, 'exec', 'daemonset/starling', '--', 'starling', 'status'];
    await expect.poll(() => kubectl(args), poll).toMatch(/^The only machine reports\./);
    expect(chat.texts).toEqual(earlierTexts);
  });
});

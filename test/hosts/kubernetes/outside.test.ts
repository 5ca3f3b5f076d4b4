/**
 * Follows docs/operate/several-locations.md, takes the power of all machines away, and gives it back. Each test continues where the
 * previous test has ended. test/fleet/outside.test.ts has the story in virtual time.
 */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckInfo, ChecksResponse, CoverageResponse, PolicyResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { InstallPage } from '../../support/install-page.ts';
import { machine } from './support/machines.ts';
import { balancerTarget, chatReceiver, hostAddress, Outside, outsideSkipReason } from './support/outside.ts';
import { registryValues, removeNamespace } from './support/release.ts';
import { closeSite, openSite, siteName } from './support/story-site.ts';

const poll = { timeout: 240_000, interval: 2_000 };
const namespace = 'starling';
const machines = ['node-1', 'node-2'];
const chartPolicy = 'mutes: { shared-computer: { rule: [overloaded, cpu-busy, io-pressure, memory-pressure] } }';

describe.runIf(outsideSkipReason === '')(`a host outside the cluster${outsideSkipReason}`, () => {
  let outside: Outside;
  const replacements = { 'vps.example.com': hostAddress, 'ntfy:https://ntfy.sh/YOUR-TOPIC': chatReceiver };
  const page = new InstallPage(['operate/several-locations.md#Watch a cluster from outside'], replacements);
  const outage = { startMs: 0, earlierMessages: 0 };
  let watchedSinceMs = 0;

  const askHost = async <Answer>(command: string): Promise<Answer> =>
    JSON.parse(await outside.askHost(command, '--json')) as Answer;
  const askPod = async <Answer>(command: string): Promise<Answer> =>
    JSON.parse(
      await outside.runLines(`kubectl exec daemonset/starling --container node -- starling ${command} --json || true`),
    ) as Answer;
  const siteIn = ({ checks }: ChecksResponse): CheckInfo | undefined => checks.find(({ name }) => name === siteName);
  const gapsInPod = async (): Promise<string[]> =>
    (await askPod<CoverageResponse>('doctor')).gaps.map(({ reason }) => reason);
  const textsOfOutage = (): string[] => outside.messages.slice(outage.earlierMessages).map(({ text }) => text);

  async function untilFurtherVisits(count: number): Promise<void> {
    const total = outside.visits.length + count;
    await vi.waitUntil(() => outside.visits.length >= total, poll);
  }

  beforeAll(async () => {
    outside = new Outside();
    await Promise.all([outside.open(), openSite({}, balancerTarget)]);
    await outside.runLines(`echo '${chartPolicy}' > ~/chart-policy.yaml
      kubectl create namespace ${namespace}
      kubectl config set-context --current --namespace ${namespace}
      helm install starling charts/starling --set ${registryValues},ui.replicas=1 \\
        --set 'node.notify.addresses={${chatReceiver}}' --set-file policy=$HOME/chart-policy.yaml`);
    outside.startVisitor(siteName);
    const isSiteUp = async (): Promise<boolean> => siteIn(await askPod('checks'))?.state === 'up';
    await vi.waitUntil(() => isSiteUp().catch(() => false), { ...poll, interval: 500 });
    watchedSinceMs = Date.now();
    await outside.runLines('k8s/wait.sh');
    // The manual begins with an installation that has run for a while. A site proves itself within a minute, and a first pod
    // vouches for its uptimes after 142 s.
    await untilFurtherVisits(150);
  });
  afterAll(async () => {
    process.stdout.write(outside.messages.map(({ at, text }) => `${at}: ${text}\n`).join(''));
    await Promise.all([outside.close(), removeNamespace(namespace), closeSite()]);
  });

  it('is missed by doctor', async () => {
    await expect.poll(gapsInPod, poll).toContain('no-sender-outside');
  });

  it('joins with three commands, and gets the policy of the chart', async () => {
    await outside.runLines(page.take(/--kubernetes prod|^starling invite/));
    outside.startNode();
    await outside.runLines(`${page.take(/^helm upgrade/)}\nk8s/wait.sh`);
    const expected = { source: 'signed', text: `${chartPolicy}\n`, appliedBy: machines.length + 1 };
    await expect.poll(() => askPod<PolicyResponse>('policy'), poll).toMatchObject(expected);
    await expect.poll(gapsInPod, poll).not.toContain('no-sender-outside');
  });

  it('takes a changed policy through the port-forward', async () => {
    const forward = spawn('kubectl', ['--namespace', namespace, 'port-forward', 'svc/starling-ui', '8080']);
    onTestFinished(() => void forward.kill());
    await expect.poll(async () => (await fetch('http://127.0.0.1:8080/v1/nodes')).ok, poll).toBe(true);
    const lines = [
      'cd',
      page.take(/^starling policy/),
      "echo '# changed' >> policy.yaml",
      page.take(/^starling apply/),
    ];
    expect(await outside.runLines(lines.join('\n'))).toContain('3 of 3');
    const signed = readFileSync(join(outside.folder, 'policy.yaml'), 'utf8');
    expect((await askPod<PolicyResponse>('policy')).text).toBe(signed);
    // services/cli/src/monitor/hosts/kubernetes-clusters.slow.test.ts adds a second cluster.
    expect(page.remaining).toEqual(['starling init --kubernetes staging']);
  });

  it('reports the loss of all power within a minute, with the cluster and its site', async () => {
    await expect.poll(async () => siteIn(await askHost('checks'))?.state, poll).toBe('up');
    await untilFurtherVisits(60);
    expect.soft(await gapsInPod()).not.toContain('public-name-unreached');
    expect.soft(outside.messages).toEqual([]);
    outage.earlierMessages = outside.messages.length;
    outage.startMs = Date.now();
    await Promise.all(machines.map((name) => machine('stop', name)));
    await expect.poll(textsOfOutage, poll).not.toEqual([]);
    const [{ at = 0, text = '' } = {}] = outside.messages.slice(outage.earlierMessages);
    expect(text).toMatch(/^\W*Critical: .*cluster prod/);
    expect(text).toContain(siteName);
    const failedVisits = outside.visits.filter(({ atMs }) => atMs > outage.startMs && atMs < 1_000 * at);
    expect(failedVisits.length).toBeLessThan(60);
  });

  it('sends one end after the return, and all nodes know the true availability', async () => {
    await untilFurtherVisits(75);
    await Promise.all(machines.map((name) => machine('start', name)));
    await expect.poll(() => textsOfOutage().join('\n'), poll).toContain('Resolved');
    await untilFurtherVisits(60);
    expect.soft(textsOfOutage()).toEqual([expect.stringContaining('Critical'), expect.stringContaining('Resolved')]);
    // The window begins when a pod first calls the site up, and ends with the answer. Only the visitor measures it.
    for (const ask of [askHost<ChecksResponse>, askPod<ChecksResponse>]) {
      const answer = await ask('checks');
      const endMs = Date.parse(answer.asOf.time);
      const visits = outside.visits.filter(({ atMs }) => atMs >= watchedSinceMs && atMs <= endMs);
      const truth = visits.filter(({ isGood }) => isGood).length / visits.length;
      const windowSeconds = (endMs - watchedSinceMs) / 1_000;
      const { availability = 0, observedSeconds = 0 } = siteIn(answer)?.history?.day ?? {};
      const text = `${answer.asOf.name}: ${availability} of ${observedSeconds} s; the truth is ${truth} of ${windowSeconds} s`;
      const secondOf = (time: string): number => Math.round((Date.parse(time) - watchedSinceMs) / 1_000);
      const spans = siteIn(answer)?.timeline?.map(
        ({ state, start, end }) => `${state} ${secondOf(start)} to ${secondOf(end)}`,
      );
      process.stdout.write(`${text}; its timeline in seconds: ${spans?.join(', ')}\n`);
      expect.soft(Math.abs((availability ?? 0) - truth), text).toBeLessThanOrEqual(0.02);
      const downSeconds = (1 - (availability ?? 0)) * observedSeconds;
      expect.soft(Math.abs(downSeconds - (1 - truth) * windowSeconds), text).toBeLessThanOrEqual(10);
    }
  });
});

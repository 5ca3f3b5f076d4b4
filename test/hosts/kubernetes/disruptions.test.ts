/** Two stories that disturb the whole cluster, so they run alone. test/fleet/managed-cluster.test.ts has both in virtual time. */
import type { IncidentsResponse, NodesResponse, SilencesResponse } from '@starling/contract';
import { expect, it, onTestFinished } from 'vitest';
import { stopDeployments } from './support/cluster-faults.js';
import { kubectl } from './support/kubectl.js';
import { machine } from './support/machines.js';
import { assignments, release, waitForRollout } from './support/release.js';
import { StoryRelease } from './support/story-release.js';
import { closeSite, openSite, setSite, siteName } from './support/story-site.js';

/** The machines share two cores, so any of them can be overloaded. */
const isOfSharedCores = (text: string): boolean => (text.split('\n')[0] ?? '').includes('overloaded');
const titlesOf = (texts: readonly string[]): string[] =>
  texts
    .filter((text) => /^(Critical|Warning|Resolved)/.test(text) && !isOfSharedCores(text))
    .map((text) => text.split('\n')[0] ?? '');

it(
  'certificates that cert-manager does not renew are one incident, before and after they expire',
  { timeout: 1_200_000 },
  async () => {
    const starling = new StoryRelease('expiry');
    onTestFinished(() => starling.remove());
    await starling.install({}, assignments(['certificates.duration=4m']));
    const repair = await stopDeployments('cert-manager');
    onTestFinished(async () => void (await repair()));
    await starling.untilMessage(/^Critical: cert-manager has not renewed/);
    // Kubernetes takes an expired node for unready. A machine that is cut off would be told within the next minute.
    const inNamespace = (...args: string[]): Promise<string> => kubectl(['--namespace', starling.namespace, ...args]);
    await inNamespace('wait', `daemonset/${release}`, '--for=jsonpath={.status.numberReady}=0', '--timeout=180s');
    await starling.until('the nodes have been alone for a minute', async () => {
      const status = ['--container', 'node', '--', 'sh', '-c', 'starling status --json || true'];
      const { findings = [] } = JSON.parse(
        await inNamespace('exec', `daemonset/${release}`, ...status),
      ) as NodesResponse;
      const { since, evidence } = findings.find(({ cause }) => cause === 'certificates-not-renewed') ?? {};
      const isLate = Number(evidence?.['expired']) > 0 && Date.now() - Date.parse(since ?? '') > 150_000;
      return isLate ? null : findings.map(({ sentence }) => sentence).join(' | ');
    });
    await repair();
    // By now, a node pauses for up to six minutes between its requests.
    await starling.untilMessage(/^Resolved: cert-manager/, 0, 540_000);
    // The warning lasts only 36 s with such certificates, and may be critical before its message leaves.
    const titles = titlesOf(starling.texts).map((title) => /^\w+: cert-manager/.exec(title)?.[0] ?? title);
    expect(titles.join(' | ')).toMatch(
      /^(Warning: cert-manager \| )?Critical: cert-manager \| Resolved: cert-manager$/,
    );
  },
);

it(
  'the replacement of all machines pages nobody, and keeps incidents, silences and the past of the site',
  { timeout: 1_500_000 },
  async () => {
    // node-1 cannot be removed, and stands for the machines of the provider, with DNS and cert-manager.
    const nodeSelectorTerms = [
      { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'NotIn', values: ['node-1'] }] },
    ];
    const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
    const starling = new StoryRelease('replacement');
    onTestFinished(async () => void (await Promise.all([starling.remove(), closeSite()])));
    await machine('add', 'old-1');
    await openSite({ affinity });
    const placement = [
      ...['--set-json', `node.affinity=${JSON.stringify(affinity)}`],
      ...assignments([String.raw`ui.nodeSelector.kubernetes\.io/hostname=node-1`]),
    ];
    await starling.install({}, placement);
    await starling.untilSiteIsKnown();
    await setSite('broken');
    await starling.untilMessage(/^Critical: story\.test is down/);
    await setSite('working');
    await starling.untilMessage(/^Resolved: story\.test/);
    await starling.request('/v1/silences?rule=memory-used&for=1h', 'POST');
    await starling.untilMessage(/^Warning: the rule memory-used is silenced/);
    const told = starling.texts.length;

    const names = await kubectl(['get', 'nodes', '--output', 'jsonpath={.items[*].metadata.name}']);
    const replaced = names.split(' ').filter((name) => name !== 'node-1');
    for (const [index, old] of replaced.entries()) {
      await machine('add', `new-${index + 1}`);
      await waitForRollout(starling.namespace, `daemonset/${release}`);
      await kubectl(['drain', old, '--ignore-daemonsets', '--delete-emptydir-data', '--force', '--timeout=120s']);
      await machine('remove', old);
      await starling.until(`${old} is retired`, async () => {
        const { nodes } = await starling.request<NodesResponse>('/v1/nodes');
        const isDone =
          nodes.length === replaced.length && nodes.every(({ name, state }) => name !== old && state === 'alive');
        return isDone ? null : nodes.map(({ name, state }) => `${name} ${state}`).join();
      });
    }
    await starling.untilSiteIsKnown();
    expect(titlesOf(starling.texts.slice(told))).toEqual([]);
    const { incidents } = await starling.request<IncidentsResponse>('/v1/incidents');
    expect(incidents.filter(({ title }) => title?.startsWith(`${siteName} is down`))).toMatchObject([
      { outcome: 'resolved' },
    ]);
    expect((await starling.request<SilencesResponse>('/v1/silences')).silences).toHaveLength(1);
    await setSite('broken');
    await starling.untilMessage(/^Critical: story\.test is down/, told);
  },
);

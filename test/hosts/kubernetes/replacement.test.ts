/**
 * A cluster's life: Starling is upgraded from its last release, all machines are replaced, and a release breaks one path. Each
 * test continues where the previous test has ended. test/fleet/managed-cluster.test.ts has the story in virtual time.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodesResponse, SeriesResponse } from '@starling/contract';
import type {
  ChangesResponse,
  CheckInfo,
  ChecksResponse,
  IncidentsResponse,
  SilencesResponse,
} from '@starling/monitor/api';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RequestCounts } from '../../../services/monitor/src/records/request-counts.ts';
import { lastRelease, unpack } from '../../processes/compatibility/releases.ts';
import { chart, helm, kubectl, nodePods, run } from './support/kubectl.ts';
import { machine } from './support/machines.ts';
import { query } from './support/prometheus.ts';
import { assignments, release, upgrade, waitForRollout } from './support/release.ts';
import { Shop } from './support/shop.ts';
import { StoryRelease, titlesOf } from './support/story-release.ts';

// node-1 cannot be removed, and stands for the machines of the provider, with DNS, cert-manager and Prometheus.
const nodeSelectorTerms = [
  { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'NotIn', values: ['node-1'] }] },
];
const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
const starling = new StoryRelease('replacement');
const { namespace } = starling;
const shop = new Shop();
const previous = mkdtempSync(join(tmpdir(), 'starling-previous-'));
const poll = { timeout: 180_000, interval: 2_000 };
/** The Unix time at which the replacement began, and the wiki's downtime until then. */
const replacement = { startMs: 0, downSeconds: 0 };
let toldBeforeRelease = 0;

async function rollouts(): Promise<ChangesResponse['changes']> {
  const { changes } = await starling.request<ChangesResponse>('/v1/changes');
  return changes.filter(({ type, subject }) => type === 'rollout' && subject === 'shop/web');
}

async function readPast() {
  const { incidents } = await starling.request<IncidentsResponse>('/v1/incidents');
  return {
    rollouts: (await rollouts()).map(({ text }) => text),
    outages: incidents.flatMap(({ title, outcome }) => (title?.startsWith('wiki.test') ? `${title}: ${outcome}` : [])),
    silences: (await starling.request<SilencesResponse>('/v1/silences')).silences.map(({ id }) => id),
  };
}

async function wikiOnEachNode(): Promise<(CheckInfo | undefined)[]> {
  const answers: (CheckInfo | undefined)[] = [];
  for (const { metadata } of await nodePods(namespace)) {
    const command = ['exec', metadata.name, '--container', 'node', '--', 'starling', 'checks', '--json'];
    const { checks } = JSON.parse(
      (await run('kubectl', ['--namespace', namespace, ...command])).stdout,
    ) as ChecksResponse;
    answers.push(checks.find(({ name }) => name === 'wiki.test'));
  }
  return answers;
}

function downSecondsOf(site: CheckInfo | undefined): number {
  const day = site?.history?.day;
  return (1 - (day?.availability ?? 1)) * (day?.observedSeconds ?? 0);
}

/** Resolves to the wiki's downtime in the last day, as each node tells it. */
async function downSecondsOfWiki(): Promise<number[]> {
  return (await wikiOnEachNode()).map(downSecondsOf);
}

/** Resolves to the states of the counters of the shop's requests on all nodes. */
async function statesOfShopCounters(): Promise<string[]> {
  const states: string[] = [];
  for (const { id } of (await starling.request<NodesResponse>('/v1/nodes')).nodes) {
    const { value } = await starling.request<{ value: RequestCounts | null }>(`/v1/nodes/${id}/records/request-counts`);
    for (const { name, state } of value?.counters ?? []) if (name === 'shop.test') states.push(state);
  }
  return states;
}

async function lineOfNotes(words: string): Promise<string> {
  const notes = await helm(['get', 'notes', release, '--namespace', namespace]);
  return notes.split('\n').find((line) => line.includes(words)) ?? 'false';
}

async function chartValues(): Promise<object> {
  return JSON.parse(await helm(['get', 'values', release, '--namespace', namespace, '--output', 'json'])) as object;
}

async function untilFurtherVisits(count: number): Promise<void> {
  await expect.poll(() => shop.visits.length, poll).toBeGreaterThanOrEqual(shop.visits.length + count);
}

beforeAll(async () => {
  unpack(lastRelease, previous, 'charts/starling');
  await machine('add', 'old-1');
  await shop.open({ affinity });
  const options = [
    ...['--set-json', `node.affinity=${JSON.stringify(affinity)}`],
    ...assignments([String.raw`ui.nodeSelector.kubernetes\.io/hostname=node-1`, 'monitoring.enabled=true']),
  ];
  await starling.install({}, options, join(previous, 'charts', 'starling'));
});
afterAll(async () => {
  await Promise.all([starling.remove(), shop.close()]);
  rmSync(previous, { recursive: true, force: true });
});

it(`an upgrade from ${lastRelease} keeps the rollouts, and a site that has only just been seen`, async () => {
  const stateOfWiki = async (): Promise<string | undefined> =>
    (await starling.request<ChecksResponse>('/v1/checks')).checks.find(({ name }) => name === 'wiki.test')?.state;
  await expect.poll(stateOfWiki, poll).toBe('up');
  await shop.release('second');
  await expect.poll(rollouts, poll).toHaveLength(1);
  await upgrade(namespace, []);
  for (const workload of [`daemonset/${release}`, `deployment/${release}-ui`])
    await waitForRollout(namespace, workload);
  expect.soft(titlesOf(starling.texts)).toEqual([]);

  // These visits take a minute. A site is watched only after it has worked for that long.
  await untilFurtherVisits(120);
  await expect.poll(stateOfWiki).toBe('up');
  await shop.setWikiPort(8081);
  await starling.request('/v1/silences?rule=memory-used&for=1h', 'POST');
  await starling.untilMessage(/^Critical: wiki\.test/).finally(() => shop.setWikiPort(8080));
  await starling.untilMessage(/^Resolved: wiki\b/);
  await expect.poll(rollouts).toHaveLength(1);
});

it('the replacement of all machines pages nobody, and leaves the past as it was', async () => {
  await starling.untilMessage(/^Warning: the rule memory-used is silenced/);
  // A way back needs a release whose requests got their usual answers, and a counter takes three minutes to learn these.
  await expect.poll(statesOfShopCounters, poll).toContain('usual');
  const pastBefore = await readPast();
  replacement.downSeconds = Math.min(...(await downSecondsOfWiki()));
  const told = starling.texts.length;
  replacement.startMs = Date.now();
  const names = await kubectl(['get', 'nodes', '--output', 'jsonpath={.items[*].metadata.name}']);
  for (const [index, old] of names
    .split(' ')
    .filter((name) => name !== 'node-1')
    .entries()) {
    await machine('add', `new-${index + 1}`);
    await starling.untilNodeRunsOn(`new-${index + 1}`);
    await kubectl(['drain', old, '--ignore-daemonsets', '--delete-emptydir-data', '--force', '--timeout=120s']);
    await machine('remove', old);
  }
  // These visits take half a minute.
  await untilFurtherVisits(60);
  expect.soft(titlesOf(starling.texts.slice(told))).toEqual([]);
  expect.soft(pastBefore.outages).toContain('wiki.test is down: resolved');
  expect.soft(await readPast()).toEqual(pastBefore);
});

it('a release that then breaks one path is told within four minutes, with its change and a way back', async () => {
  toldBeforeRelease = starling.texts.length;
  const failing = /^Warning: requests to shop\.test are failing/;
  await Promise.all([shop.release('broken'), starling.untilMessage(failing, toldBeforeRelease, 240_000)]);
  const message = starling.texts.find((text) => failing.test(text)) ?? '';
  expect(message).toMatch(/shop\/web was rolled out[^]*Way back: `?kubectl .*--to-revision 2\b/);
  expect(await run('sh', ['-c', /Way back: `?([^`\n]+)/.exec(message)?.[1] ?? 'false'])).toMatchObject({ status: 0 });
});

it('every new node counts the outage that only the old nodes have seen', async () => {
  expect(replacement.downSeconds).toBeGreaterThan(10);
  const seconds = await downSecondsOfWiki();
  // The totals are stored in whole seconds, and the nodes count in steps of ten seconds.
  expect(Math.min(...seconds)).toBeGreaterThan(replacement.downSeconds - 10);
  expect(Math.max(...seconds) - Math.min(...seconds)).toBeLessThan(15);
});

it('every new node has that outage in its timeline', async () => {
  for (const wiki of await wikiOnEachNode()) {
    const outages = wiki?.timeline?.filter(({ state }) => state === 'down') ?? [];
    const downMs = outages.reduce((sum, { start, end }) => sum + Date.parse(end) - Date.parse(start), 0);
    expect(Math.abs(downMs / 1_000 - downSecondsOf(wiki))).toBeLessThan(15);
  }
});

it('a chart marks the time of the machines that are gone', async () => {
  const path = '/v1/series/values?metric=starling.service.memory.usage&by=service&from=1h';
  const { incomplete = [] } = await starling.request<SeriesResponse>(path);
  expect(incomplete.map(({ name }) => name)).toContain('old-1');
});

it.for([
  ['starling_service_cpu_cores', 'shop/web'],
  ['starling_service_memory_bytes', 'shop/web'],
  ['starling_site_requests_total', 'shop.test'],
  ['starling_check_day_availability_ratio', 'shop.test'],
] as const)("the dashboards' query of %s has one line for %s across the replacement", async ([metric, name]) => {
  type Dashboard = { panels: { targets?: { expr: string }[] }[] };
  const expression = ['starling', 'starling-internals']
    .flatMap(
      (file) => (JSON.parse(readFileSync(join(chart, 'dashboards', `${file}.json`), 'utf8')) as Dashboard).panels,
    )
    .flatMap(({ targets = [] }) =>
      targets.map(({ expr }) => expr.replace('job="$job"', `namespace="${namespace}"`).replace('$instance', '.*')),
    )
    .find((expr) => expr.includes(metric));
  // A pod that moves is not measured for a moment, so the line may lack two of its minutes.
  const minutes = Math.ceil((Date.now() - replacement.startMs) / 60_000) + 1;
  const lines = await query(`count_over_time((${expression})[${minutes}m:1m]) >= ${minutes - 2}`);
  expect(lines.map((labels) => Object.values(labels).join())).toContain(name);
});

it('the way back has mended the shop, and the chat has got only the fault and its end', async () => {
  await starling.untilMessage(/^Resolved: requests to shop\.test/, toldBeforeRelease);
  expect(shop.visits.slice(-20).filter(({ status }) => status !== 200)).toEqual([]);
  expect(titlesOf(starling.texts.slice(toldBeforeRelease))).toHaveLength(2);
});

it("the notes' helm test passes, and shows what doctor says", async () => {
  const { status, stdout, stderr } = await run('sh', ['-c', await lineOfNotes('helm test')]);
  expect(status, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/^Watched: 2 machines/m);
});

const policyText = 'rules:\n  memory-used:\n    above: 0.97\n';

it.for([
  ['rules set memory-used --above 0.95', { rules: { 'memory-used': { above: 0.95 } } }],
  ['apply - < policy.yaml', policyText],
] as const)('"starling %s" prints a helm upgrade that changes only the policy', async ([command, policy]) => {
  const file = join(previous, 'policy.yaml');
  writeFileSync(file, policyText);
  const paste = (lines: string) => run('sh', ['-c', lines.replace('policy.yaml', file)]);
  const before = await chartValues();
  const { stderr } = await paste(`${await lineOfNotes('starling()')}\nstarling ${command}`);
  expect(await paste(/^helm upgrade .*/m.exec(stderr)?.[0] ?? 'false'), stderr).toMatchObject({ status: 0 });
  expect(await chartValues()).toEqual({ ...before, policy });
});

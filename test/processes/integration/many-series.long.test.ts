/** Text files and programs with many series, and very many rules, on a real node under a cap on memory and CPU time. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeResponse, SeriesResponse } from '@starling/contract';
import type { FindingsResponse, RulesResponse } from '@starling/monitor/api';
import { expect, it, onTestFinished } from 'vitest';
import { startNetwork } from '../../../services/network/src/library/index.ts';
import { openNetwork, run, startCapped, urlOf } from './capped-node.ts';
import { cluster, type NodeProcess, type ProcessNetwork } from './node-process.ts';
import { get, poll } from './notifying-hosts.ts';

const starling = join(import.meta.dirname, '../../../services/cli/bin/starling.mjs');

/** Only the last series has the value 9. */
function seriesText(metric: string, count: number): string {
  return Array.from({ length: count }, (_, i) => `${metric}{queue="q${i}"} ${i === count - 1 ? 9 : 0}\n`).join('');
}

/** Starts a node with these text files and rules, and with a heap of 128 MiB. */
async function startWith(
  files: Readonly<Record<string, string>>,
  rules: object = {},
): Promise<{ network: ProcessNetwork; node: NodeProcess; textFiles: string }> {
  const { network, write } = await openNetwork();
  const textFiles = join(network.folder, 'metrics');
  mkdirSync(textFiles);
  for (const [name, text] of Object.entries(files)) write(`metrics/${name}`, text);
  const node = await startCapped(network, {
    NODE_OPTIONS: '--max-old-space-size=128',
    STARLING_SAMPLE_INTERVAL: '1s',
    STARLING_TEXTFILES: textFiles,
    STARLING_RULES: write('rules.json', JSON.stringify(rules)),
  });
  return { network, node, textFiles };
}

async function findingsOf(node: NodeProcess): Promise<string> {
  const { findings = [] } = (await get<FindingsResponse>(node, '/v1/findings')) ?? {};
  return findings.map(({ cause, text }) => `${cause}: ${text}`).join('\n');
}

it('a rule sees the last of 15,000 series in one file', async () => {
  const rules = { deep: { metric: 'depth', above: 1, text: 'Queue {queue} is deep' } };
  const { node } = await startWith({ 'a.prom': seriesText('depth', 15_000) }, rules);
  await expect.poll(() => findingsOf(node), poll).toContain('Queue q14999 is deep');
});

it('a failed job is a finding beside 255 files of 10,000 series, and doctor names the files that are left out', async () => {
  const names = Array.from({ length: 255 }, (_, i) => `a${String(i).padStart(3, '0')}`);
  const { node, textFiles } = await startWith(
    Object.fromEntries(names.map((name) => [`${name}.prom`, seriesText(name, 10_000)])),
  );
  const job = ['job', 'backup', '--every', '24h', '--textfiles', textFiles, '--', 'false'];
  expect(spawnSync(process.execPath, [starling, ...job]).status).toBe(1);
  await expect.poll(() => findingsOf(node), poll).toContain('job-failed');
  const doctor = async (): Promise<string> => (await run('doctor', '--url', urlOf(node))).output;
  await expect.poll(doctor, poll).toMatch(/a00[1-3]\.prom.*20,000 series/);
});

it('a node evaluates 500 rules on 10,000 series, and its peer never suspects it', async () => {
  const ruleOf = (queue: number): object => ({
    metric: 'depth',
    where: { queue: `q${queue}` },
    above: 1,
    text: 'Queue {queue} is deep',
  });
  const rules = Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`deep-${i}`, ruleOf(9_999 - i)]));
  const { network, node } = await startWith({}, rules);
  const peer = await network.start('web-2', [node.address], { STARLING_SAMPLE_INTERVAL: '1s' });
  await expect.poll(() => peer.get('/v1/self'), poll).toMatchObject({ counts: { alive: 2 } });
  writeFileSync(join(network.folder, 'metrics', 'a.prom'), seriesText('depth', 10_000));
  await expect.poll(async () => JSON.stringify(await peer.get('/v1/findings')), poll).toContain('Queue q9999 is deep');
  expect(await peer.metric('starling_member_changes_total', 'state="suspect"')).toBe(0);
});

it('a node evaluates 500 rules on the same 2,000 series, and refuses the rules beyond its budget', async () => {
  const deep = { metric: 'depth', above: 1, text: 'Queue {queue} is deep' };
  const rules = Object.fromEntries(
    Array.from({ length: 503 }, (_, i) => [`deep-${i}`, i < 500 ? deep : { ...deep, over: '1m' }]),
  );
  const { node } = await startWith({ 'a.prom': seriesText('depth', 2_000) }, rules);
  await expect.poll(() => findingsOf(node), poll).toContain('Queue q1999 is deep');
  expect(await findingsOf(node)).toMatch(/deep-502 is doubtful: it is not evaluated.*1,250,000 pairs/);
  const report = await get<RulesResponse>(node, '/v1/rules');
  expect(report?.rules.filter(({ series }) => series === 2_000)).toHaveLength(502);
});

it('a metric that a program adds after 200 series of another metric reaches every reader', async () => {
  const { network, node } = await startWith({});
  const { name, certificateDir, trustDir, dataDir, address: listen } = await network.prepare('shop');
  const errors: Error[] = [];
  const shop = await startNetwork({
    name,
    cluster,
    certificateDir,
    trustDir,
    dataDir,
    listen,
    seeds: [node.address],
    onError: (error) => errors.push(error),
  });
  onTestFinished(() => shop.stop());
  for (let id = 0; id < 200; id++) shop.metric('sessions', { type: 'gauge', attributes: { id: String(id) } }, () => 1);
  shop.metric('queue_length', { type: 'gauge' }, () => 7);

  const scrape = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${node.program.metricsPort}/metrics/network`)).text();
  await expect.poll(scrape, poll).toMatch(/^queue_length\{.*\} 7\b/m);
  expect((await scrape()).match(/^sessions\{/gm)).toHaveLength(200);
  const chart = () => get<SeriesResponse>(node, '/v1/series/values?metric=queue_length&from=10m');
  await expect.poll(async () => (await chart())?.lines[0]?.values, poll).toContain(7);
  const liveValues = async () => (await get<NodeResponse>(node, '/v1/nodes/shop'))?.node.values;
  await expect.poll(liveValues, poll).toMatchObject({ queue_length: 7 });
  expect(errors).toEqual([]);
});

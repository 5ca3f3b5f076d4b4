/** The past of a machine survives the machine and its disk, and can be proven. */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { HistoryResponse } from '@starling/contract';
import type { StoredFileOptions } from '@starling/runtime';
import { afterEach, expect, it, vi } from 'vitest';
import { main } from '../../../services/cli/src/main.ts';
import { openHistory } from '../../../services/telemetry/src/past/signed/history.ts';
import { historyFile, recentHistoryFile } from '../../../services/telemetry/src/past/signed/node.ts';
import { StateFile } from '../../../services/network/src/storage/state-file.ts';
import { gauge } from '../../../services/telemetry/src/measuring/reading.ts';
import { eventually } from '../../support/eventually.ts';
import { failedIn, LocalNodes } from './local-nodes.ts';

const count = 4;
const dead = 'node-4';
const metric = 'system.cpu.utilization';
const hourSeconds = 3_600;
/** For a busy machine, milliseconds. */
const deadlineMs = 90_000;
let nodes: LocalNodes | null = null;

afterEach(async () => {
  vi.restoreAllMocks();
  await nodes?.close();
  nodes = null;
});

/** Records an hour in which the processor was ever busier, without waiting for it. */
async function recordHour(dataDir: string): Promise<void> {
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  const open = (file: StoredFileOptions) =>
    new StateFile({ dataDir, ...file, log: { warn: (_, text) => expect.fail(text) } });
  const startMs = Date.now() - 1_000 * hourSeconds;
  let second = 0;
  const now = () => ({ monotonicMs: 1_000 * second, wallMs: startMs + 1_000 * second });
  const history = await openHistory({
    files: { whole: open(historyFile), recent: open(recentHistoryFile) },
    clock: { now },
    predecessor: () => null,
    version: '1',
    nodeCount: () => 1,
    publish: () => {},
    phase: 0,
  });
  for (; second <= hourSeconds; second++)
    history.record([{ metric: gauge(metric, '1', -4), value: second / hourSeconds, seconds: 1 }]);
  await history.close();
}

it('shows and proves the last hour of a dead machine, also after another has replaced it', async () => {
  const network = (nodes = await LocalNodes.start(count, 0.9, async (places) => {
    for (let i = 1; i <= count; i++) await recordHour(places.dataOf(`node-${i}`));
  }));
  await network.agree();
  const knownMeans = async (name: string): Promise<number[]> => {
    const text = await network.text(name, `/v1/nodes/${dead}/history?from=1h&metric=${metric}`);
    const [series] = text === null ? [] : (JSON.parse(text) as HistoryResponse).series;
    return (series?.means ?? []).filter((mean) => mean !== null);
  };
  await eventually('another node to have its past', async () => (await knownMeans('node-1')).length > 0, deadlineMs);
  network.member(dead).kill();
  rmSync(network.places.dataOf(dead), { recursive: true });
  const isMissed = async (name: string) => failedIn(await network.view(name)).includes(dead);
  await eventually('it is missed', () => isMissed('node-1'), deadlineMs);

  const late = await network.cluster.add();
  await eventually('the new node to miss it', () => isMissed(late), deadlineMs);
  const means = await eventually(
    'the new node to have its past',
    async () => {
      const found = await knownMeans(late);
      return found.length > 0 && found;
    },
    deadlineMs,
  );
  // The recorded hour rises to 1. The last columns also contain the real load of the machine that runs the test.
  const recorded = means.slice(0, 1 + means.findIndex((mean) => mean > 0.95));
  expect(recorded.length).toBeGreaterThan(50);
  expect([...recorded].sort((a, b) => a - b)).toEqual(recorded);

  let output = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => (output += String(text)) !== '');
  const trust = join(network.places.certs, 'trust');
  const target = ['--url', network.cluster.url, '--from', late, '--trust', trust];
  expect(await main(['verify', '--history', dead, ...target])).toBe(0);
  expect(output).toMatch(/^node-4 \(\w+\): verified\n[^]*ok {7}History: This node signed what it measured from /);
  expect(output).toMatch(/\nCPU busy +[▁▂▃▄▅▆▇█]{50,60} /);

  // Another machine, with its own key and certificate, gets the name.
  const deadId = /\((\w+)\)/.exec(output)?.[1] ?? '';
  await network.leaf(dead);
  await network.member(dead).start();
  const isReplaced = async () => {
    const named = (await network.view(late))?.nodes.filter(({ name }) => name === dead) ?? [];
    return named.length === 1 && named[0]?.id !== deadId;
  };
  await eventually('another node to replace it', isReplaced, deadlineMs);
  await eventually('that node to continue its past', async () => (await knownMeans(late)).length > 50, deadlineMs);
  output = '';
  expect(await main(['verify', '--history', dead, ...target])).toBe(0);
  expect(output).toContain(`from its predecessor ${deadId}.`);
  expect(output).not.toContain(`(${deadId})`);
}, 400_000);

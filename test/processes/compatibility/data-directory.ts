/** What a node must still know after it has opened the data directory of a release. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EventsResponse, HistoryResponse, RecordResponse, SelfResponse, NodesResponse } from '@starling/contract';
import { expect } from 'vitest';
import { deadlineMs } from './programs.ts';
import { importReleased } from './released-build.ts';
import { lastRelease } from './releases.ts';

/** Returns the body of a response of the API; null unless the status is 200. */
export type Get = <T>(path: string) => Promise<T | null>;

export interface Stored {
  readonly id: string;
  readonly incarnation: number;
  /** Id of a node that had failed. */
  readonly missing: string;
  /** Id of a failed node that a person had forgotten. */
  readonly forgotten: string;
}

/** Both in the tests and in the fixture, the CPU was ever busier during the hour before the first start. */
export const recordedMetric = 'system.cpu.utilization';
const poll = { timeout: deadlineMs, interval: 250 };

/** Lets the code of the last release record an hour in which the CPU was ever busier, without waiting for it. */
export async function recordHour(dataDir: string): Promise<void> {
  const { openHistory } = await importReleased<{
    openHistory: (options: object) => Promise<{ record: (readings: object[]) => void; close: () => Promise<void> }>;
  }>('history');
  let content = '';
  let second = 0;
  const startMs = Date.now() - 3_600_000;
  const history = await openHistory({
    files: {
      whole: { read: async () => null, write: async (text: string) => void (content = text) },
      recent: { read: async () => null, write: async () => undefined },
    },
    clock: { now: () => ({ monotonicMs: 1_000 * second, wallMs: startMs + 1_000 * second }) },
    predecessor: () => null,
    version: lastRelease,
    nodeCount: () => 1,
    publish: () => undefined,
    phase: 0,
  });
  const metric = { name: recordedMetric, attributes: {}, unit: '1', type: 'gauge', exponent: -3 };
  for (; second <= 3_600; second++) history.record([{ metric, value: second / 3_600, seconds: 1 }]);
  await history.close();
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  writeFileSync(join(dataDir, 'history'), content, { mode: 0o600 });
}

/** Waits until `get` shows the recorded hour of a node. */
export async function expectRecordedHour(get: Get, node: string): Promise<void> {
  const meansOf = async () => {
    const history = await get<HistoryResponse>(`/v1/nodes/${node}/history?from=2h&metric=${recordedMetric}`);
    return history?.series[0]?.means.filter((mean) => mean !== null) ?? [];
  };
  const rise = async () => {
    const means = await meansOf();
    return [0.1, 0.3, 0.5, 0.7, 0.9].map((value) => means.findIndex((mean) => Math.abs(mean - value) < 0.05));
  };
  const isRising = (positions: number[]) => positions.every((position, i) => position > (positions[i - 1] ?? -1));
  await expect.poll(rise, { ...poll, message: `the recorded hour of ${node}` }).toSatisfy(isRising);
}

export async function expectWhole(get: Get, { id, incarnation, missing, forgotten }: Stored): Promise<void> {
  const identity = async () => (await get<SelfResponse>('/v1/self'))?.node;
  await expect.poll(identity, poll).toMatchObject({ id, incarnation: incarnation + 1 });
  await expectRecordedHour(get, id);

  const events = async () => (await get<EventsResponse>('/v1/events'))?.events.filter(({ node }) => node === id);
  await expect
    .poll(async () => (await events())?.map(({ text }) => text).join('\n'), poll)
    .toContain('Queue a is full');

  const stateOf = async (node: string) =>
    (await get<NodesResponse>('/v1/nodes'))?.nodes.find((one) => one.id === node)?.state ?? 'unknown';
  await expect.poll(() => stateOf(missing), { ...poll, message: 'the missing node' }).toBe('failed');
  expect(await stateOf(forgotten)).toBe('unknown');

  // The node signs again that the other one is forgotten, for nodes that were offline.
  const signedBytes = async () => {
    const { bundles = [] } = (await get<RecordResponse>(`/v1/nodes/${id}/record`)) ?? {};
    return bundles.map(({ bytes }) => Buffer.from(bytes, 'base64').toString('hex')).join();
  };
  await expect.poll(signedBytes, { ...poll, message: 'the forgotten node' }).toContain(forgotten);
}

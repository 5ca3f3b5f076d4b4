import { TimerScheduler } from '@starling/runtime';
import {
  decodeBundle,
  decodeBundleReferences,
  encodeBundleReferences,
  type EngineEvent,
  type Input,
  kinds,
  limits,
  type NodeId,
  type StoredBundle,
} from '@starling/gossip';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { bundleOf, firstBundleOf, sampleOf, toyKey } from '../../../../test/support/core-rig.ts';
import { dailySaveBudget, NetworkMemory } from './network-memory.ts';

const failed = toyKey(21, 1);
const hourMs = 3_600_000;

/** The file survives the processes. */
let file: string | null;
let written: number;
let inputs: Input[];
let known: Map<NodeId, StoredBundle[]>;
let obsolete: NodeId[];

const longHistoryKinds = [66, 67];

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 5, 1) });
  [file, written] = [null, 0];
  [inputs, known, obsolete] = [[], new Map(), []];
});
afterEach(() => void vi.useRealTimers());

async function start(mayDismiss = true): Promise<NetworkMemory> {
  const startedAtMs = Date.now();
  const clock = { now: () => ({ wallMs: Date.now(), monotonicMs: Date.now() - startedAtMs }) };
  const memory = new NetworkMemory({
    mayDismiss: () => mayDismiss,
    longHistoryKinds,
    file: {
      read: (parse) => Promise.resolve(file === null ? null : parse(file)),
      write: (text) => {
        file = text;
        written += text.length;
        return Promise.resolve();
      },
    },
    nodes: () => [...known.keys()].map((id) => ({ id, state: 'failed' })),
    replacedOrRemoved: () => obsolete,
    bundlesOf: (id) => known.get(id) ?? [],
    feed: (input) => inputs.push(input),
    sampleIntervalMs: 1_000,
    clock,
    scheduler: new TimerScheduler(clock, (delayMs, onExpiry) => {
      const timer = setTimeout(onExpiry, delayMs);
      return { cancel: () => clearTimeout(timer) };
    }),
    onError: (error) => expect.unreachable(String(error)),
    random: () => 0.5,
    log: { info: () => undefined },
  });
  await memory.start();
  return memory;
}

function learn(createdAtMs: number, bundles = [firstBundleOf(failed)]): void {
  const stored = bundles.map((bytes) => {
    const decoded = decodeBundle(bytes);
    if (!decoded.ok) throw new Error(decoded.reason);
    return { bundle: decoded.value, hops: 1, createdAtMs, currentKinds: decoded.value.kinds };
  });
  known.set(failed.id, stored);
}

const merge = (memory: NetworkMemory, path: string, ageMs = 0) =>
  memory.onEvent({
    type: 'bundle-merged',
    origin: failed.id,
    path,
    ageMs,
    kinds: [],
    bundle: { incarnation: 1 },
  } as unknown as EngineEvent);
const fail = (memory: NetworkMemory) =>
  memory.onEvent({ type: 'member-changed', origin: failed.id, state: 'failed', previous: 'suspect', incarnation: 1 });
const restored = () => inputs.flatMap((input) => (input.type === 'records-restored' ? input.bundles : []));
const published = () =>
  inputs.flatMap((input) =>
    input.type === 'records-submitted' ? input.records.map(({ payload }) => decodeBundleReferences(payload)) : [],
  );

it('restores the records of a failed node at the start, with their age and the credential first', async () => {
  const memory = await start();
  learn(-20_000, [sampleOf(failed, 2), firstBundleOf(failed)]);
  fail(memory);
  await vi.advanceTimersByTimeAsync(1_000);
  known.clear();
  vi.setSystemTime(Date.now() + hourMs);
  // Records that the engine has not admitted stay in the file.
  await (await start()).stop();
  inputs = [];
  merge(await start(), 'restored');
  const ageMs = 20_000 + 1_000 + hourMs;
  expect(inputs).toEqual([
    { type: 'records-restored', bundles: [{ bytes: firstBundleOf(failed), ageMs }], failed: [] },
    { type: 'records-restored', bundles: [{ bytes: sampleOf(failed, 2), ageMs }], failed: [failed.id] },
  ]);
});

it('tries again after 60 intervals, unless a peer has sent records of the node', async () => {
  learn(0);
  await (await start()).stop();
  await start();
  merge(await start(), 'anti-entropy');
  inputs = [];
  await vi.advanceTimersByTimeAsync(60_000);
  expect(restored()).toHaveLength(1);
});

it('saves soon after a node has left', async () => {
  const memory = await start();
  learn(0);
  memory.onEvent({ type: 'member-changed', origin: failed.id, state: 'left', previous: 'alive', incarnation: 1 });
  memory.onEvent({ type: 'views-compared' } as EngineEvent);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(file).toContain(Buffer.from(firstBundleOf(failed)).toString('base64'));
});

it.each(['', '{"bundles":', '{}', '{"bundles":[{"createdAtMs":"1","bytes":""}],"dismissals":[]}'])(
  'does not accept a file with the content %j',
  async (text) => {
    file = text;
    await expect(start()).rejects.toThrow(Error);
  },
);

it('publishes dismissals again after a restart, also weeks later', async () => {
  learn(0);
  const memory = await start();
  memory.dismiss([failed.id, toyKey(21, 2).id]);
  const dismissal = { nodeId: failed.id, incarnation: 1, sequence: 101 };
  expect(published()).toEqual([[dismissal]]);
  await memory.stop();
  await (await start()).stop();
  expect(published()).toEqual([[dismissal], [dismissal]]);
  vi.setSystemTime(Date.now() + 4 * limits.failedRetentionMs);
  await start();
  expect(published().slice(2)).toEqual([[dismissal]]);
});

it.each([
  ['an hour', hourMs, 1],
  ['eight days', 192 * hourMs, 0],
])('restores a machine that died a month ago only after a short stop: %s', async (_name, stoppedMs, restored) => {
  learn(-720 * hourMs);
  await (await start()).stop();
  vi.setSystemTime(Date.now() + stoppedMs);
  await start();
  expect(inputs.filter(({ type }) => type === 'records-restored')).toHaveLength(restored);
});

it('dismisses nodes that were replaced or removed', async () => {
  learn(0);
  await start();
  obsolete = [failed.id];
  await vi.advanceTimersByTimeAsync(20_000);
  expect(published()).toMatchObject([[{ nodeId: failed.id }]]);
});

const failure: EngineEvent = {
  type: 'member-changed',
  origin: failed.id,
  state: 'failed',
  previous: 'suspect',
  incarnation: 1,
};
const comparison: EngineEvent = { type: 'views-compared', agreeing: 1, total: 1, views: 1 };

it.each([
  ['at rest', [], 1 / 3],
  ['while nodes keep failing', [failure, comparison], 1],
])('writes a large file within its daily budget %s', async (_, events, share) => {
  const large = bundleOf(failed, { sequence: 2, records: [{ kind: 100, payload: new Uint8Array(15_000) }] });
  learn(
    0,
    Array.from({ length: 50 }, () => large),
  );
  const memory = await start();
  for (let day = 0; day < 2; day++) {
    written = 0;
    for (let minute = 0; minute < 1_440; minute += 10) {
      for (const event of events) memory.onEvent(event);
      vi.advanceTimersByTime(600_000);
    }
  }
  expect(written / dailySaveBudget).toBeCloseTo(share, 0.6);
});

it('remembers 200 machines although their months and years do not all fit in the file', async () => {
  const longBundles = longHistoryKinds.map((kind, index) =>
    bundleOf(failed, { sequence: 2 + index, records: [{ kind, payload: new Uint8Array(13_000) }] }),
  );
  learn(0, [sampleOf(failed, 4), ...longBundles, firstBundleOf(failed)]);
  const bundles = known.get(failed.id) ?? [];
  known = new Map(Array.from({ length: 200 }, (_, i) => [i.toString(16).padStart(64, '0'), bundles]));
  await (await start()).stop();
  const saved = JSON.parse(file ?? '') as { failed: string[]; bundles: { bytes: string }[] };
  expect(saved.failed).toHaveLength(200);
  expect(saved.bundles.filter(({ bytes }) => bytes.length > 13_000).length).toBeGreaterThan(200);
  expect(written).toBeLessThan(dailySaveBudget / 2);
});

it('saves a failure only after the node has caught up', async () => {
  learn(0);
  const memory = await start();
  for (const event of [{ type: 'catch-up-changed', isActive: true } as const, failure, comparison])
    memory.onEvent(event);
  vi.advanceTimersByTime(5_000);
  expect(written).toBe(0);
  for (const event of [{ type: 'catch-up-changed', isActive: false } as const, comparison]) memory.onEvent(event);
  vi.advanceTimersByTime(5_000);
  expect(file).toContain(failed.id);
});

it.each([
  ['dismisses the old records of a retired node', hourMs, true],
  ['expects a retired node again that runs with a lower incarnation', 0, false],
])('%s', async (_, ageMs, isDismissed) => {
  const departures = [{ nodeId: failed.id, incarnation: 5, sequence: 9 }];
  file = JSON.stringify({ bundles: [], dismissals: [], departures });
  const memory = await start();
  learn(-ageMs);
  merge(memory, 'anti-entropy', ageMs);
  await vi.advanceTimersByTimeAsync(1_000);
  expect([published().length > 0, memory.departureOf(failed.id) !== undefined]).toEqual([isDismissed, isDismissed]);
});

it('repeats a dismissal of all future bundles only for the bundles that a peer has', async () => {
  const departures = [{ nodeId: failed.id, incarnation: 2 ** 40, sequence: 1, atMs: 0, isDismissed: true }];
  file = JSON.stringify({ bundles: [], dismissals: [], departures });
  const memory = await start();
  const listed = { type: 'forgotten-member-listed', nodeId: failed.id, incarnation: 1, sequence: 7 } as const;
  for (const event of [listed, listed]) memory.onEvent(event);
  expect(published()).toEqual([[{ nodeId: failed.id, incarnation: 1, sequence: 107 }]]);
});

it.each([
  ['alive', false],
  ['failed', true],
] as const)("whether a node repeats another node's dismissal of a member that is %s: %s", async (state, isRepeated) => {
  const memory = await start();
  learn(0);
  memory.onEvent({ type: 'member-changed', origin: failed.id, state, previous: 'suspect', incarnation: 1 });
  const payload = encodeBundleReferences([{ nodeId: failed.id, incarnation: 1, sequence: 100 }]);
  memory.onEvent({
    type: 'bundle-merged',
    origin: toyKey(22, 1).id,
    path: 'eager',
    ageMs: 0,
    kinds: [kinds.dismissals],
    bundle: { records: [{ kind: kinds.dismissals, payload }] },
  } as unknown as EngineEvent);
  merge(memory, 'graft');
  await vi.advanceTimersByTimeAsync(1_000);
  expect(published().length > 0).toBe(isRepeated);
});

it('a member with a program certificate publishes no dismissal, which would cost it the whole bundle', async () => {
  learn(0);
  (await start(false)).dismiss([failed.id]);
  expect(inputs.filter(({ type }) => type === 'records-submitted')).toEqual([]);
});

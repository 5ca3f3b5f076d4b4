import { encodeTopics, snapshotOfTopics, snapshotTopics, topicsKind } from '@starling/gossip';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { VirtualTime } from '../../../telemetry/src/feature/virtual-time.fixture.ts';
import { SnapshotPublisher } from './snapshot-publisher.ts';

const topicOf = (value: Uint8Array) => [{ topic: snapshotTopics[0]!, version: 1, value }];

function openPublisher({
  scrapePaceMs = 0 as number | null,
  others = 0,
  otherBytes = 3_300,
  followsEarlierRun = false,
}) {
  const time = new VirtualTime();
  const startMs = time.now().wallMs;
  const published: { atMs: number; validMs: number; isLast: boolean }[] = [];
  const source = { hasSeries: true };
  const payload = encodeTopics(topicOf(new Uint8Array(otherBytes)));
  const publisher = new SnapshotPublisher({
    self: '3f'.repeat(32),
    source: { read: async () => (source.hasSeries ? { metrics: [], unread: [] } : null), onOmitted: () => undefined },
    topics: {
      snapshotRoomBytes: 1_000,
      setSnapshot: (bytes) => {
        const { readAtMs, validMs, isLast } = snapshotOfTopics(topicOf(bytes))!;
        published.push({ atMs: readAtMs - startMs, validMs, isLast });
      },
    },
    requestTurn: () => undefined,
    members: {
      states: () => Array.from({ length: others }, (_, id) => ({ id: String(id), state: 'alive', sinceMs: 0 })),
      recordOf: (_, kind) => (kind === topicsKind ? { incarnation: 1, payload } : null),
    },
    scrapePaceMs: () => scrapePaceMs,
    followsEarlierRun,
    clock: time,
    scheduler: time.scheduler,
  });
  const run = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second++) await time.advance(1_000).then(() => setImmediate());
  };
  return { publisher, published, source, run };
}

it.each([
  [{ others: 9 }, 15],
  [{ others: 9, scrapePaceMs: 30_000 }, 30],
  [{ others: 9, scrapePaceMs: null }, 60],
  [{ others: 99 }, 15],
  [{ others: 999 }, 105],
  [{ others: 999, otherBytes: 100 }, 75],
])('with %o, a snapshot comes every %i s, and is valid until 3 s after the next one', async (network, seconds) => {
  const { publisher, published, run } = openPublisher(network);
  publisher.request();
  await run(4 * seconds);
  const gapsMs = published.slice(1).map(({ atMs }, index) => atMs - published[index]!.atMs);
  expect([published[0]?.atMs, ...gapsMs.slice(1, 3)]).toEqual([0, 1_000 * seconds, 1_000 * seconds]);
  expect(published.slice(0, -1).map(({ validMs }) => validMs - 3_000)).toEqual(gapsMs);
});

it('a member that keeps changing its metrics publishes no faster than the shortest pace', async () => {
  const { publisher, published, run } = openPublisher({ scrapePaceMs: null });
  for (let second = 0; second < 300; second++) {
    publisher.request();
    await run(1);
  }
  expect(published.length).toBeGreaterThanOrEqual(300 / 18);
  expect(published.length).toBeLessThanOrEqual(300 / 12);
});

it('a restarted program leaves one scrape to the last snapshot of its previous run', async () => {
  const { publisher, published, run } = openPublisher({ scrapePaceMs: 30_000, followsEarlierRun: true });
  publisher.request();
  await run(31);
  expect(published).toMatchObject([{ atMs: 30_000 }]);
});

it('a member that stops publishes a last snapshot for two minutes, and nothing afterwards', async () => {
  const { publisher, published, run } = openPublisher({});
  publisher.request();
  await publisher.finish();
  await run(60);
  expect(published).toEqual([{ atMs: 0, validMs: 120_000, isLast: true }]);
});

it('a member without series publishes nothing, and one empty snapshot follows its last series', async () => {
  const { publisher, published, source, run } = openPublisher({});
  await run(60);
  expect(published).toEqual([]);
  publisher.request();
  await run(1);
  source.hasSeries = false;
  await run(120);
  await publisher.finish();
  expect(published).toHaveLength(2);
});

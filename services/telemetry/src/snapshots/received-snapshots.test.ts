import {
  encodeSnapshot,
  encodeTopicChanges,
  encodeTopics,
  missingMetricsOf,
  snapshotTopics,
  topicChangesKind,
  topicsKind,
} from '@starling/gossip';
import { expect, it } from 'vitest';
import { ReceivedSnapshots } from './received-snapshots.ts';

function snapshotTopicAt(readAtMs: number, version: number) {
  const none = missingMetricsOf([]);
  const header = { readAtMs, validMs: 18_000, isLast: false, omitted: none, unread: none };
  return { topic: snapshotTopics[0]!, version, value: encodeSnapshot({ ...header, body: new Uint8Array() }) };
}

it('a node that has missed a whole record of a program with 32 topics returns to no older snapshot', () => {
  const records = new Map<number, Uint8Array>();
  const bundle = { incarnation: 1, timeMs: 0, payload: (kind: number) => records.get(kind) };
  const snapshots = new ReceivedSnapshots({
    bundlesOf: () => [{ bundle, currentKinds: [...records.keys()], createdAtMs: bundle.timeMs }] as never,
    memberOf: () => null,
  });
  const times: number[] = [];
  snapshots.onSnapshot(({ readAtMs }) => times.push(readAtMs));
  const merge = (timeMs: number, kind: number, payload: Uint8Array): void => {
    bundle.timeMs = timeMs;
    records.set(kind, payload);
    snapshots.onMerged({ origin: 'a', kinds: [kind], path: 'eager' } as never);
  };
  const own = Array.from({ length: 32 }, (_, i) => ({ topic: `t${i}`, version: i + 1, value: Uint8Array.of(1) }));
  merge(0, topicsKind, encodeTopics([...own, snapshotTopicAt(0, 33)]));
  merge(15_000, topicChangesKind, encodeTopicChanges({ base: 32, changes: [snapshotTopicAt(15_000, 34)] }));
  merge(31_000, topicChangesKind, encodeTopicChanges({ base: 32, changes: [{ ...own[0]!, version: 36 }] }));
  expect(times).toEqual([0, 15_000]);
});

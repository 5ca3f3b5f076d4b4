import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  sampleRecord,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { type BundleRecord, kinds } from '../format/bundle.ts';
import { decodeBatchHeader, encodeBatch, eventsKind } from '../format/events.ts';
import { encodeFarewell } from '../format/farewell.ts';
import { limits } from '../limits.ts';

const program = toyKey(1, 2);
const introduction = [credentialRecord(program), descriptorRecord('program'), sampleRecord()];

/** Returns a node whose only peer has not announced that it keeps a log. */
function setUp() {
  const rig = new CoreRig();
  const relay = rig.connect(toyKey(1, 1));
  const push = (sequence: number, records: readonly BundleRecord[], { ageMs = 0, incarnation = 1 } = {}): void => {
    const bytes = bundleOf(program, { incarnation, sequence, records });
    rig.receive(relay, { type: 'push', path: 'anti-entropy', bundles: [{ hops: 1, ageMs, bytes }] });
  };
  const pushBatch = (number: number, { ageMs = 0, sinceFirstMs = 0 } = {}): void =>
    push(1 + number, [{ kind: eventsKind, payload: encodeBatch({ number, sinceFirstMs }, []) }], { ageMs });
  const seen = (): unknown[] =>
    rig.events.flatMap((event): unknown[] => {
      if (event.type === 'events-missed') return ['gap'];
      return event.type === 'events-received' ? [decodeBatchHeader(event.batch)?.number] : [];
    });
  rig.advance(100);
  return { rig, push, pushBatch, seen };
}

it('batches are passed on once and in order, whatever the order of their arrival', () => {
  const { push, pushBatch, seen } = setUp();
  push(1, introduction);
  for (const number of [3, 1, 3, 4, 1, 2, 2, 4]) pushBatch(number);
  expect(seen()).toEqual([1, 2, 3, 4]);
});

it('a batch that nobody can send becomes a gap, and is not passed on when it arrives later', () => {
  const { rig, push, pushBatch, seen } = setUp();
  push(1, introduction);
  for (const number of [1, 3]) pushBatch(number);
  rig.advance(2_000);
  expect(seen()).toEqual([1]);
  rig.advance(4_000);
  pushBatch(2);
  expect(seen()).toEqual([1, 'gap', 3]);
});

it('a new member gets no batch from before its start, and no gap for such batches', () => {
  const { push, pushBatch, seen } = setUp();
  push(1, introduction, { ageMs: 2_000 });
  pushBatch(70, { ageMs: 1_000, sinceFirstMs: 60_000 });
  for (const number of [72, 71]) pushBatch(number, { sinceFirstMs: 61_000 });
  expect(seen()).toEqual([71, 72]);
});

it('a relay cannot hide a batch by a false age', () => {
  const { push, pushBatch, seen } = setUp();
  push(1, introduction);
  for (const number of [1, 3]) pushBatch(number);
  pushBatch(2, { ageMs: limits.retentionMs });
  expect(seen()).toEqual([1, 2, 3]);
});

it('a relay that gives a false age to the first batch of a settled member causes a gap', () => {
  const { rig, push, pushBatch, seen } = setUp();
  rig.advance(limits.eventLogMs);
  push(1, introduction);
  push(9, [sampleRecord()]);
  pushBatch(2, { ageMs: 60_000 });
  for (const number of [1, 2, 3]) pushBatch(number);
  expect(seen()).toEqual(['gap', 3]);
});

it.each([
  ['a crash', null, [1, 'gap']],
  ['a farewell that follows a lost batch', 2, [1, 'gap']],
  ['a farewell that follows the last batch', 1, [1]],
])('a restart after %s reports a gap only if a batch may be lost', (_, batchCount, expected) => {
  const { push, pushBatch, seen } = setUp();
  push(1, introduction);
  pushBatch(1);
  if (batchCount !== null) push(9, [{ kind: kinds.farewell, payload: encodeFarewell(false, batchCount) }]);
  push(1, introduction, { incarnation: 2 });
  expect(seen()).toEqual(expected);
});

import { expect, it, vi } from 'vitest';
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
import { modeLabel } from '../format/member-mode.ts';
import { limits } from '../limits.ts';

const program = toyKey(1, 2);
const introduction = [credentialRecord(program), descriptorRecord('program'), sampleRecord()];
const batchRecord = (number: number, sinceFirstMs = 0) => ({
  kind: eventsKind,
  payload: encodeBatch({ number, sinceFirstMs }, []),
});

/** Returns a node whose only peer has not announced that it keeps a log. */
function setUp() {
  const rig = new CoreRig();
  const relay = rig.connect(toyKey(1, 1));
  const push = (sequence: number, records: readonly BundleRecord[], { ageMs = 0, incarnation = 1 } = {}): void => {
    const bytes = bundleOf(program, { incarnation, sequence, records });
    rig.receive(relay, { type: 'push', path: 'anti-entropy', bundles: [{ hops: 1, ageMs, bytes }] });
  };
  const pushBatch = (number: number, { ageMs = 0, sinceFirstMs = 0 } = {}): void =>
    push(1 + number, [batchRecord(number, sinceFirstMs)], { ageMs });
  const seen = (): unknown[] =>
    rig.events.flatMap((event): unknown[] => {
      if (event.type === 'events-missed') return ['gap'];
      return event.type === 'events-received' ? [decodeBatchHeader(event.batch)?.number] : [];
    });
  rig.advance(100);
  return { rig, relay, push, pushBatch, seen };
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
  rig.advance(9_000);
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
  const { rig, push, pushBatch, seen } = setUp();
  push(1, introduction);
  pushBatch(1);
  if (batchCount !== null) push(9, [{ kind: kinds.farewell, payload: encodeFarewell(false, batchCount) }]);
  push(1, introduction, { incarnation: 2 });
  rig.advance(6_000);
  push(2, [sampleRecord()], { incarnation: 2 });
  rig.advance(6_000);
  expect(seen()).toEqual(expected);
});

it.each([
  ['a program', { [modeLabel]: 'library' }, ['gap']],
  ['a node', {}, []],
])('the failure of %s without any event is a gap only for a program', (_, labels, expected) => {
  const { rig, push, seen } = setUp();
  push(1, [credentialRecord(program), descriptorRecord('silent', labels), sampleRecord()]);
  rig.advance(60_000);
  expect(rig.all('member-changed').at(-1)?.state).toBe('failed');
  expect(seen()).toEqual(expected);
});

it('a relay can neither replay nor forge the events of an earlier incarnation', () => {
  const { rig, relay, seen } = setUp();
  const hourMs = 3_600_000;
  const prefix = program.publicKey.subarray(0, 8);
  const records = introduction.with(1, descriptorRecord('program', { [modeLabel]: 'library' }));
  rig.push(relay, [bundleOf(program, { incarnation: 2, sequence: 1, atMs: hourMs, records })]);
  rig.receive(relay, { type: 'runs', runs: [{ prefix, incarnation: 1, sequence: 3, ageMs: 0 }] });
  rig.push(relay, [bundleOf(program, { incarnation: 1, sequence: 2, records: [batchRecord(1)] })], 'graft');
  const recent = bundleOf(program, { incarnation: 1, sequence: 3, atMs: hourMs, records: [batchRecord(2)] });
  rig.push(relay, [recent], 'graft');
  expect(seen()).toEqual([2]);
  const forged = bundleOf(program, { incarnation: 1, sequence: 4, atMs: hourMs, records: [batchRecord(3)] });
  rig.push(relay, [forged.with(-64, forged.at(-64)! ^ 1)], 'graft');
  expect([seen(), rig.closed.length]).toEqual([[2], 1]);
});

it('a false announcement hides no later event', () => {
  const { rig, relay, push, pushBatch, seen } = setUp();
  push(1, introduction);
  const prefix = program.publicKey.subarray(0, 8);
  rig.receive(relay, { type: 'runs', runs: [{ prefix, incarnation: 1, sequence: 1_000, ageMs: 0 }] });
  rig.advance(8_000);
  pushBatch(1);
  expect(seen().at(-1)).toBe(1);
});

it('a false announcement cannot make a node a sender, whose death would be a gap', () => {
  const { rig, relay, push } = setUp();
  push(1, introduction, { incarnation: 2 });
  const prefix = program.publicKey.subarray(0, 8);
  rig.receive(relay, { type: 'runs', runs: [{ prefix, incarnation: 1, sequence: 1, ageMs: 0 }] });
  push(2, [sampleRecord()], { incarnation: 2 });
  rig.advance(60_000);
  expect(rig.all('member-changed').at(-1)?.state).toBe('failed');
  expect(rig.all('events-missed').map(({ origin }) => origin)).not.toContain(program.id);
});

it('an announced run that finds no room is a gap', () => {
  const { rig, relay } = setUp();
  const announce = (first: number, length: number): unknown => {
    const prefix = new Uint8Array(8);
    const runs = Array.from({ length }, (_, index) => ({ prefix, incarnation: first + index, sequence: 2, ageMs: 0 }));
    return rig.receive(relay, { type: 'runs', runs });
  };
  for (let first = 1; first <= limits.maxMissing; first += limits.maxRequestedOrigins)
    announce(first, limits.maxRequestedOrigins);
  expect(rig.all('events-missed')).toEqual([]);
  announce(limits.maxMissing + 1, 2);
  expect(rig.all('events-missed').map(({ origin }) => origin)).toEqual([rig.key.id]);
});

it('a program that runs keeps its place while many jobs come and go, and none of its batches is repeated', () => {
  // The log takes its capacity when it is created.
  const capacity = vi.spyOn(limits, 'maxOrigins', 'get').mockReturnValue(3 as never);
  const { rig, relay, push, pushBatch } = setUp();
  capacity.mockRestore();
  push(1, introduction);
  for (let number = 1; number <= 4; number++) {
    pushBatch(number);
    const job = toyKey(2, number);
    const records = [credentialRecord(job), descriptorRecord(`job-${number}`), sampleRecord()];
    rig.push(relay, [bundleOf(job, { sequence: 1, records })]);
    rig.push(relay, [bundleOf(job, { sequence: 2, records: [batchRecord(1)] })]);
  }
  for (const number of [1, 2, 3, 4, 5]) pushBatch(number);
  const batches = rig.all('events-received').filter(({ origin }) => origin === program.id);
  expect(batches.map(({ batch }) => decodeBatchHeader(batch)?.number)).toEqual([1, 2, 3, 4, 5]);
});

import { type EntrySigner, type ReplicatedEntry, signEntry } from '@starling/gossip/format';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { EntrySet } from './entry-set.ts';
import { isEntrySignature } from './replica.ts';
import { createSigner, hourMs, notesKind as kind } from '../../../telemetry/src/replicated/replicated.fixture.ts';

type Signing = { signer?: EntrySigner; where?: typeof scope; nowMs?: number; previous?: ReplicatedEntry };

const nowMs = 1_800_000_000_000;
const scope = { cluster: 'c', kind };
const [alice, bob, stranger] = [createSigner(), createSigner(), createSigner()];
const createSet = (rules = {}) =>
  new EntrySet({ ...scope, maySign: (id) => id !== stranger.id, verify: isEntrySignature, ...rules });
const entry = (draft = {}, { signer = alice, where = scope, ...when }: Signing = {}) =>
  signEntry(where, { key: 'k', expiresAtMs: nowMs + hourMs, value: Uint8Array.of(1), ...draft }, signer, {
    nowMs,
    ...when,
  });

it.each<[string, ReplicatedEntry, string]>([
  ['an empty key', entry({ key: '' }), 'invalid-key'],
  ['a key of 130 bytes', entry({ key: 'ü'.repeat(65) }), 'invalid-key'],
  ['a signer who is not allowed', entry({}, { signer: stranger }), 'signer-not-allowed'],
  ['a past expiry', entry({ expiresAtMs: nowMs }), 'expired'],
  ['too late an expiry', entry({ expiresAtMs: nowMs + 24 * hourMs + 1 }), 'lasts-too-long'],
  ['no expiry', entry({ expiresAtMs: null }), 'lasts-too-long'],
  ['a version in the future', entry({}, { nowMs: nowMs + hourMs / 2 }), 'lasts-too-long'],
  ['the signature for another cluster', entry({}, { where: { ...scope, cluster: 'd' } }), 'bad-signature'],
  [
    'the signature for another kind',
    entry({}, { where: { ...scope, kind: { ...kind, number: 41 } } }),
    'bad-signature',
  ],
  ...Object.entries({
    key: 'l',
    version: nowMs + 1,
    expiresAtMs: nowMs + 1,
    value: Uint8Array.of(2),
    signer: bob.id,
  }).map(([field, value]): [string, ReplicatedEntry, string] => [
    `a changed ${field}`,
    { ...entry(), [field]: value },
    'bad-signature',
  ]),
])('an entry with %s is rejected', (_, rejected, reason) => {
  const set = createSet();
  expect(set.add(rejected, nowMs)).toBe(reason);
  set.merge([rejected], nowMs);
  expect(set.current(nowMs)).toEqual([]);
});

it('a cancellation lasts until the original end, so the original never returns', () => {
  const original = entry();
  const cancellation = entry(
    { expiresAtMs: nowMs, value: new Uint8Array() },
    { signer: bob, previous: original, nowMs: nowMs - 1_000 },
  );
  const set = createSet();
  set.merge([original, cancellation], nowMs);
  expect(set.add(original, nowMs + hourMs - 1)).toBe('superseded');
  expect(set.current(nowMs + hourMs - 1)).toEqual([cancellation]);
  expect(set.add(original, nowMs + hourMs)).toBe('expired');
  expect(set.current(nowMs + hourMs)).toEqual([]);
});

it('an entry without expiry lasts as long as its signer is allowed, whatever the clock says', () => {
  const allowed = new Set([alice.id]);
  const set = createSet({ kind: { ...kind, maxLifetimeMs: null }, maySign: (id: string) => allowed.has(id) });
  set.merge(kind.decode(kind.encode([entry({ expiresAtMs: null })])) ?? [], 0);
  expect(set.current(2 * nowMs)).toHaveLength(1);
  allowed.clear();
  expect(set.current(nowMs)).toEqual([]);
});

it('a full set rejects a new entry and loses none, but takes a cancellation', () => {
  const set = createSet();
  expect([...'edcba'].map((key) => set.add(entry({ key }), nowMs))).toEqual([null, null, null, null, 'full']);
  expect(set.current(nowMs).map(({ key }) => key)).toEqual([...'bcde']);
  expect(set.add(entry({ key: 'e', value: new Uint8Array() }, { nowMs: nowMs + 1 }), nowMs)).toBeNull();
  expect(set.merge([entry({ key: 'a' })], nowMs)).toEqual({ isFull: true });
  expect(kind.encode(set.current(nowMs)).length).toBeLessThanOrEqual(kind.maxBytes);
});

it('merging gives the same entries in any order, also beyond the limit', async () => {
  const all = [...'abcdef'].flatMap((key) => [
    entry({ key }),
    entry({ key }, { signer: bob }),
    entry({ key }, { nowMs: nowMs - 1 }),
  ]);
  const merged = (entries: ReplicatedEntry[]) => {
    const set = createSet({ verify: () => true });
    set.merge(entries, nowMs);
    return set.current(nowMs);
  };
  expect(merged(all).map(({ key, version }) => [key, version])).toEqual([...'abcd'].map((key) => [key, nowMs]));
  await fc.assert(
    fc.property(
      fc.shuffledSubarray(all, { minLength: all.length }),
      (order) => void expect(merged(order)).toEqual(merged(all)),
    ),
  );
});

it('a record is read with further bytes, and rejected when truncated', () => {
  const entries = [entry(), entry({ key: 'l', expiresAtMs: null })];
  const payload = kind.encode(entries);
  expect(kind.decode(Uint8Array.of(...payload, 255))).toEqual(entries);
  for (let length = 0; length < payload.length; length++) expect(kind.decode(payload.subarray(0, length))).toBeNull();
});

import { createHash } from 'node:crypto';
import { fittingEntries, type ReplicatedEntry } from '@starling/gossip/format';
import { expect, it } from 'vitest';
import { hasCrossed, packSuccessor } from './ancestry.ts';
import { describeLostItems } from './lost-items.ts';
import { currentLosses, lostEditsOf } from './losses.ts';
import { packPolicy, unpackPolicy } from './packing.ts';
import { maxPackedPolicyBytes, policyEntryKey, policyKind } from './record.ts';

const entryOf = (value: Uint8Array, version: number): ReplicatedEntry => ({
  key: policyEntryKey,
  version: 1_800_000_000_000 + version,
  expiresAtMs: null,
  value,
  signer: '0e'.repeat(32),
  signature: new Uint8Array(64),
});
const edit = (previous: ReplicatedEntry | undefined, text: string, version: number): ReplicatedEntry =>
  entryOf(packSuccessor(text, previous), version);
const editOften = (first: ReplicatedEntry, count: number): ReplicatedEntry =>
  Array.from({ length: count }).reduce<ReplicatedEntry>((last, _, i) => edit(last, `edit ${i}`, 100 + i), first);

const base = edit(undefined, 'base', 1);
const left = edit(base, 'left', 2);
const released = entryOf(packPolicy('released'), 3);

it.each<[string, ReplicatedEntry, ReplicatedEntry, boolean]>([
  ['the next edit', base, left, false],
  ['ten edits in a row', left, editOften(left, 10), false],
  ['more edits than a policy lists', left, editOften(left, 40), false],
  ['a policy of an earlier release', left, released, false],
  ['an edit of a policy of an earlier release', left, edit(released, 'next', 4), false],
  ['an edit of the same text under a new key', left, edit(edit(undefined, 'left', 5), 'next', 6), false],
  ['another edit of the same policy', left, edit(base, 'right', 3), true],
  ['another edit with the same version', left, edit(base, 'right', 2), true],
  ['ten edits on the other side', left, editOften(base, 10), true],
  ['an edit on a node that had no policy yet', left, edit(undefined, 'right', 3), true],
  ['an edit beside a return to an older text', edit(left, 'base', 3), edit(left, 'right', 4), true],
])('a policy that is replaced by %s is judged rightly', (_, replaced, next, isLost) => {
  expect(hasCrossed(replaced, next)).toBe(isLost);
});

it('the largest policy names its predecessor, and still fits the record of released nodes', () => {
  let text = createHash('shake256', { outputLength: 5_500 }).digest('base64');
  while (packPolicy(text).length > maxPackedPolicyBytes)
    text = text.slice(0, maxPackedPolicyBytes - packPolicy(text).length);
  const largest = edit(editOften(base, 5), text, 200);
  expect(policyKind.maxBytes).toBe(5_528);
  expect(fittingEntries(policyKind, [largest])).toHaveLength(1);
  expect(unpackPolicy(largest.value)).toBe(text);
  expect(hasCrossed(edit(base, 'other', 150), largest)).toBe(true);
});

it.each([
  ['checks:\n  a: http://a\n', 'checks:\n', 'lacks checks.a'],
  ['rules: { a: { above: 1 } }', 'rules: { a: { above: 2 }, b: false }', 'differs in rules.a, and adds rules.b'],
  ['history: [a]', 'history: [b]', 'differs in history'],
  ['# ours\nchecks: { a: "http://a" }', '{ "checks": { "a": "http://a" } }', null],
])('the loss of %j to %j is described as %j', async (lost, inForce, description) => {
  expect(await describeLostItems(lost, inForce)).toBe(description);
});

it.each([
  ['right, other', ['lacks checks.left']],
  ['right, left', []],
])('a later policy with the checks %s leaves these losses: %j', async (names, texts) => {
  const lost = edit(base, 'checks: { left }', 2);
  const kept = [{ reason: 'crossed', sinceMs: lost.version, entry: lost } as const];
  const { losses, mended } = await lostEditsOf(kept, edit(base, `checks: { ${names} }`, 100_000));
  expect(losses.map(({ text }) => text)).toEqual(texts);
  expect(mended).toHaveLength(1 - texts.length);
});

it('a displaced silence is a loss at once, while a lapse waits for a new signature', () => {
  const lapses: Parameters<typeof currentLosses>[0] = new Map([
    ['silences', { type: 'displaced', sinceMs: 0, text: 'the silence of db-1' }],
    ['seeds', { sinceMs: 0, text: 'the seeds' }],
  ]);
  expect(currentLosses(lapses, [], 1_000)).toMatchObject([{ type: 'displaced', name: 'silences' }]);
});

import { expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { topicChangesKind, topicsKind } from '../format/topics.ts';
import { limits } from '../limits.ts';

const keys = Array.from({ length: 40 }, (_, index) => toyKey(1, 2 + index));
const [first, second] = keys as [ToyKey, ToyKey];

/** Returns a node to which a relay pushes the bundles of programs. */
function setUp() {
  const rig = new CoreRig();
  const relay = rig.connect(toyKey(1, 1));
  const sequences = new Map<ToyKey, number>();
  const mergedBytes = new Map<ToyKey, number>();
  const push = (key: ToyKey, records: Parameters<typeof bundleOf>[1]['records']): void => {
    const sequence = (sequences.get(key) ?? 0) + 1;
    sequences.set(key, sequence);
    const bytes = bundleOf(key, { sequence, records });
    const isMerged = rig.push(relay, [bytes]).some(({ type }) => type === 'bundle-merged');
    if (isMerged) mergedBytes.set(key, (mergedBytes.get(key) ?? 0) + bytes.length);
  };
  for (const key of keys) push(key, [credentialRecord(key), descriptorRecord('program'), sampleRecord()]);
  const send = (key: ToyKey, kind: number, bytes: number): void =>
    push(key, [{ kind, payload: new Uint8Array(bytes) }]);
  const named = (): string[] => [...new Set(rig.all('budget-exceeded').map(({ origin }) => origin))];
  const refused = (): unknown[] => [...new Set(rig.all('bundle-rejected').map(({ origin }) => origin))];
  return { rig, push, send, mergedBytes, named, refused };
}

it.each([
  ['changed values', topicChangesKind, limits.programBytesPerSecond / 2, 2 * limits.programBytesPerSecond],
  ['whole records', topicsKind, limits.allowanceBytesPerSecond, 8 * limits.allowanceBytesPerSecond],
])('a program that floods %s is held to its rate and named, and harms nobody', (_, kind, perSecond, burstBytes) => {
  const { rig, push, send, mergedBytes, named, refused } = setUp();
  const seconds = 15;
  for (let step = 0; step < 40 * seconds; step++) {
    send(first, kind, 14_600);
    send(second, topicChangesKind, 100);
    rig.advance(25);
  }
  expect(mergedBytes.get(first)).toBeGreaterThan(seconds * perSecond);
  expect(mergedBytes.get(first)).toBeLessThan(seconds * perSecond + burstBytes + 4 * limits.maxBundleBytes);
  expect([named(), refused()]).toEqual([[first.id], [first.id]]);
  rig.clear();
  push(first, [sampleRecord()]);
  expect(rig.rejectionReasons()).toEqual([]);
});

it('a program that sends as much as the library allows is neither refused nor named after a stall of 3 s', () => {
  const { rig, send, named, refused } = setUp();
  const intervalMs = (2 * 1.25 * 1_000 * 16_000) / limits.programBytesPerSecond;
  for (let step = 0; step < 300; step++) {
    if (step * intervalMs > 3_000) rig.advance(intervalMs);
    send(first, topicChangesKind, 15_880);
  }
  expect([named(), refused()]).toEqual([[], []]);
});

it('a member that keeps stalling names no honest program', () => {
  const { rig, send, named } = setUp();
  const intervalMs = (2 * 1.25 * 1_000 * 16_000) / limits.programBytesPerSecond;
  const sendBoth = (): void => [first, second].forEach((key) => send(key, topicChangesKind, 15_880));
  for (let round = 0; round < 5; round++) {
    rig.advance(42 * intervalMs);
    rig.feed({ type: 'stalled', milliseconds: 42 * intervalMs });
    for (let step = 0; step < 59; step++) {
      if (step >= 42) rig.advance(intervalMs);
      sendBoth();
    }
  }
  expect(named()).toEqual([]);
});

import { expect, it } from 'vitest';
import { summarizeReceivers } from './receivers.ts';

const differencesOf = (...entries: (readonly [string, string, number | null])[]): readonly string[] =>
  summarizeReceivers(entries.map(([sender, receiver, checksum]) => ({ sender, receiver, checksum, isFailing: false })))
    .differences;

it('senders differ if one lacks a receiver or has another address, but not if one has no checksum', () => {
  expect(differencesOf(['a', 'ntfy', 1], ['b', 'ntfy', 1], ['c', 'ntfy', null])).toEqual([]);
  expect(differencesOf(['a', 'ntfy', 1], ['b', 'ntfy', 2], ['a', 'smtp', 3])).toEqual([
    'The address of ntfy differs: one is set on a, another on b.',
    'b does not send to smtp.',
  ]);
});

import { expect, it } from 'vitest';
import { type Vote, votesKind } from './record.ts';

const votesOf = (outcomes: readonly Vote['outcome'][]) => ({
  atMs: 0,
  votes: outcomes.map((outcome, check) => ({ check, outcome }) as Vote),
});

it.each([
  [undefined, ['refused'], true],
  [['refused', 'passed'], ['refused', 'refused'], true],
  [['refused'], ['wrong-status'], true],
  [['refused'], ['refused', 'passed'], false],
] as const)('after the votes %j, the votes %j hasten the findings: %s', (previous, present, expected) => {
  expect(votesKind.showsFault?.(votesOf(present), previous && votesOf(previous))).toBe(expected);
});

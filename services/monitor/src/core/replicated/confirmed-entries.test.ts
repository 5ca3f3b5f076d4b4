import { expect, it } from 'vitest';
import { confirmedEntries } from './confirmed-entries.ts';

it('one of several copies can neither invent an entry nor choose its value', () => {
  const confirm = (...copies: string[][]): string[] =>
    confirmedEntries(
      copies,
      (entry) => entry.charAt(0),
      (entry) => Number(entry.slice(1)),
    );
  expect(confirm(['a9', 'b1', 'b2'], ['a1'], ['a2'])).toEqual(['a2']);
  expect(confirm(['b1'])).toEqual(['b1']);
});

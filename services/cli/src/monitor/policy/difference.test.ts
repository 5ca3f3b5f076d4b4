import { expect, it } from 'vitest';
import { describeDifference } from './difference.ts';

const textOf = (letters: string) => Array.from(letters, (letter) => `${letter}\n`).join('');

it.each([
  ['', 'ab', ['+ a', '+ b']],
  ['ab', '', ['- a', '- b']],
  ['abc', 'abc', []],
  ['abcdefghij', 'abcXefghijY', ['  b', '  c', '- d', '+ X', '  e', '  f', '  ...', '  i', '  j', '+ Y']],
])('the difference from "%s" to "%s" shows the changed lines with their neighbours', (before, after, lines) => {
  expect(describeDifference(textOf(before), textOf(after))).toEqual(lines);
});

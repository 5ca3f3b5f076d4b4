import { expect, it } from 'vitest';
import { fallbackText } from './viewpoints.ts';

it.each([
  ['node-1', 'node-1 answers again'],
  ['any', 'The service of the nodes answers again'],
])('the fallback from the target %s begins with "%s"', (designated, start) => {
  const fallback = { designated, shown: 'node-2', since: '', answersAgain: true };
  expect(fallbackText(fallback, String).startsWith(start)).toBe(true);
});

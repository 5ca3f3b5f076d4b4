import { expect, it } from 'vitest';
import { allExceptions, type Exception, findException } from './exceptions.ts';

const mends = 'Seeds: a number is misjudged.';
const table: readonly Exception<number>[] = [
  { name: 'negative', reason: '-1 is negative.', mends, applies: (value) => value < 0 },
  { name: 'even', reason: '2 is even.', mends, applies: (value) => value % 2 === 0 },
  { name: 'large', reason: '11 is large.', mends, applies: (value) => value > 10 },
];

it('the first exception that applies decides', () => {
  expect(findException(table, 12, allExceptions)?.name).toBe('even');
  expect(findException(table, 3, allExceptions)).toBeUndefined();
});

it('the switch hears only of exceptions that apply, and an exception that is off gives way to the next', () => {
  const asked: string[] = [];
  const allows = (name: string): boolean => {
    asked.push(name);
    return name !== 'even';
  };
  expect(findException(table, 12, { allows })?.name).toBe('large');
  expect(asked).toEqual(['even', 'large']);
});

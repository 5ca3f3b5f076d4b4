import { expect, it } from 'vitest';
import { Total } from './counters.ts';

it('a total continues to count after one reading of 2^64', () => {
  const total = new Total();
  expect([10, 2 ** 64, 20, 25].map((value) => total.next(value))).toEqual([0, 0, 0, 5]);
});

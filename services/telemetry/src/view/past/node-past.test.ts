import { expect, it } from 'vitest';
import { sampledValues } from './node-past.js';

it.each([
  ['begins at zero', [500, 510, 0, 10]],
  ['begins at zero and soon passes its old total', [0, 10, 12, 22]],
  ["returns to the kernel's total, as in release 0.9.0", [500, 510, 432_000, 432_010]],
])('a chart has no rate across the restart of a counter that %s', (_, values) => {
  const samples = { timesMs: [0, 1_000, 5_000, 6_000], values, unbrokenMs: [0, 0, 0, 0], incarnations: [1, 1, 2, 2] };
  expect(sampledValues(samples, 'counter', 0).means).toEqual([undefined, 10, undefined, 10]);
});

import { expect, it } from 'vitest';
import { sampledValues } from './node-past.js';

it.each([
  ['begins at zero', [500, 510, 0, 10]],
  ['begins at zero and soon passes its old total', [0, 10, 12, 22]],
  ["returns to the kernel's total, as in release 0.9.0", [500, 510, 432_000, 432_010]],
])('a chart has no rate across the restart of a counter that %s', (_, values) => {
  const samples = { timesMs: [0, 1_000, 5_000, 6_000], values, unbrokenMs: [0, 0, 0, 0], incarnations: [1, 1, 2, 2] };
  expect(sampledValues(samples, { type: 'counter', slow: false }, 0).means).toEqual([undefined, 10, undefined, 10]);
});

it('a rate is taken over enough time that neither rounding nor a late sample decides it', () => {
  const ratesOf = (slow: boolean, timesMs: number[], values: number[]) => {
    const zeros = values.map(() => 0);
    return sampledValues({ timesMs, values, unbrokenMs: zeros, incarnations: zeros }, { type: 'counter', slow }, 0)
      .means;
  };
  expect(ratesOf(false, [0, 1_000, 1_002], [0, 200e3, 201e3]).at(-1)).toBeCloseTo(200e3, -4);
  // The last total was read 3 s after the previous total, but published only 1 s after it.
  expect(ratesOf(true, [0, 60_000, 61_000], [100, 400, 415])).toEqual([undefined, 5, expect.closeTo(5, 0)]);
});

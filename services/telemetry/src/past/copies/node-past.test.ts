import { expect, it } from 'vitest';
import { sampledValues } from './node-past.ts';
import { valueAt } from './resample.ts';

it.each([
  ['begins at zero', [500, 510, 0, 10]],
  ['begins at zero and soon passes its old total', [0, 10, 12, 22]],
  ['begins again at a higher value', [500, 510, 432_000, 432_010]],
])('a chart has no rate across the restart of a counter that %s', (_, values) => {
  const samples = {
    timesMs: [0, 1_000, 5_000, 6_000],
    waitedMs: [],
    values,
    unbrokenMs: [0, 0, 0, 0],
    incarnations: [1, 1, 2, 2],
  };
  expect(sampledValues(samples, { type: 'counter', slow: false }, 0).means).toEqual([undefined, 10, undefined, 10]);
});

it('a node that has just started takes no rate since an old sample of a peer', () => {
  const samples = {
    timesMs: [-517_000, 0, 1_000],
    waitedMs: [],
    values: [0, 823e6, 823.5e6],
    unbrokenMs: [0, 0, 1_000],
    incarnations: [1, 1, 1],
  };
  expect(sampledValues(samples, { type: 'counter', slow: false }, 0).means).toEqual([undefined, undefined, 5e5]);
});

it('the rate of a slow counter does not depend on how long its samples have waited for their publication', () => {
  const timesMs = [0, 60_000, 120_000];
  const samples = {
    timesMs,
    waitedMs: [0, 15_000, 0],
    values: [100, 1_900, 4_900],
    unbrokenMs: timesMs,
    incarnations: [1, 1, 1],
  };
  const rates = sampledValues(samples, { type: 'counter', slow: true }, 0).means;
  expect(new Set(rates)).toEqual(new Set([undefined, 40]));
});

it('a rate is taken over enough time that neither rounding nor a late sample decides it', () => {
  const ratesOf = (slow: boolean, timesMs: number[], values: number[]) => {
    const zeros = values.map(() => 0);
    return sampledValues(
      { timesMs, waitedMs: zeros, values, unbrokenMs: timesMs, incarnations: zeros },
      { type: 'counter', slow },
      0,
    ).means;
  };
  expect(ratesOf(false, [0, 1_000, 1_002], [0, 200e3, 201e3]).at(-1)).toBeCloseTo(200e3, -4);
  // The last total was read 3 s after the previous total, but published only 1 s after it.
  expect(ratesOf(true, [0, 60_000, 61_000], [100, 400, 415]).slice(-2)).toEqual([5, expect.closeTo(5, 0)]);
});

it('no rate begins at the zero with which a new counter is first published', () => {
  const timesMs = [0, 30_000, 45_000, 60_000, 75_000, 90_000];
  const values = timesMs.map((atMs) => (atMs === 0 ? 0 : 600 + atMs / 25));
  const samples = { timesMs, waitedMs: [], values, unbrokenMs: timesMs, incarnations: timesMs.map(() => 1) };
  expect(new Set(sampledValues(samples, { type: 'counter', slow: true }, 0).means)).toEqual(new Set([undefined, 40]));
});

it('two samples with a long gap between them do not stand for that gap', () => {
  const samples = {
    timesMs: [0, 490_000],
    waitedMs: [],
    values: [1, 1],
    unbrokenMs: [0, 255_000],
    incarnations: [1, 1],
  };
  const past = sampledValues(samples, { type: 'gauge', slow: true }, 0);
  expect([0, 250_000, 490_000].map((atMs) => valueAt([past], atMs))).toEqual([1, undefined, 1]);
});

import { expect, it } from 'vitest';
import { measureQuantile, measureShare } from './event-measures.ts';

it.each([
  [0, 0, { above: 0.05 }, undefined],
  [9, 9, { above: 0.05 }, undefined],
  [10, 20, { above: 0.05 }, 0.5],
  [0, 1, { above: 0.05 }, 0],
  [11, 20, { below: 0.9 }, undefined],
  [10, 20, { below: 0.9 }, 0.5],
])('%d of %d events have for the threshold %j the share %s', (matching, all, threshold, share) => {
  expect(measureShare(matching, all, threshold)).toBe(share);
});

const buckets = (fast: number, slow: number, beyond = 0) => [
  { lower: 0, upper: 1, count: fast },
  { lower: 1, upper: 2, count: slow },
  { lower: 2, upper: Infinity, count: beyond },
];

it.each([
  ['no events', buckets(0, 0), 1, undefined],
  ['few slow events', buckets(1, 9), 1, undefined],
  ['few events beyond a threshold inside their bucket', buckets(0, 15), 1.5, undefined],
  ['enough slow events', buckets(10, 10), 1, 1.8],
  ['one fast event', buckets(1, 0), 1, 0.9],
  ['events beyond the highest bound', buckets(0, 0, 10), 1, 2],
  ['events beyond a highest bound that is below the threshold', buckets(0, 0, 10), 30, Infinity],
])('the p90 of %s', (_, counts, above, value) => {
  expect(measureQuantile(0.9, counts, { above })).toBe(value);
});

it('a quantile beyond the highest bound crosses a critical threshold that is not below this bound', () => {
  expect(measureQuantile(0.9, buckets(0, 0, 10), { above: 1, critical: 2 })).toBe(Infinity);
  expect(measureQuantile(0.9, buckets(0, 0, 10), { above: 1, critical: 1.5 })).toBe(2);
});

it('the events of a first bucket that is not positive lie at its bound', () => {
  expect(measureQuantile(0.9, [{ lower: -Infinity, upper: -5, count: 10 }], { above: -10 })).toBe(-5);
});

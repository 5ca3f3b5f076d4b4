import { expect, test } from 'vitest';
import { boundsOfBucket, bucketNames, percentileName, quantileOfBuckets } from './histogram.ts';

const bucketsOf = (counts: Record<string, number>) =>
  Object.entries(counts).map(([name, count]) => ({ ...boundsOfBucket(name)!, count }));

test.each([
  ['interpolates within a bucket', 0.95, { '0:0.1': 80, '0.1:0.5': 20 }, 0.4],
  ['ends with its bucket, and not in the next bucket with events', 0.9, { '0:0.1': 0.27, '5:10': 0.03 }, 0.1],
  ['of the last bucket is the highest finite bound', 0.99, { '0:1': 5, '1:Infinity': 5 }, 1],
  ['of a first bucket below zero is its upper bound', 0.1, { '-Infinity:-5': 5, '-5:5': 5 }, -5],
  ['merges overlapping buckets', 0.5, { '0:2': 10, '1:2': 10 }, 4 / 3],
  ['passes an unbounded bucket that lies within other buckets', 0.75, { '1:Infinity': 10, '0:4': 10 }, 2],
])('a quantile %s', (_, quantile, counts, expected) => {
  expect(quantileOfBuckets(quantile, bucketsOf(counts))).toBeCloseTo(expected, 8);
});

test('a histogram without events has no quantile', () => {
  expect(quantileOfBuckets(0.5, bucketsOf({ '0:1': 0, '1:2': Number.NaN }))).toBeUndefined();
});

test('a bucket is named by both bounds, and no other text is a bucket', () => {
  expect(bucketNames([0.25, 1, Infinity])).toEqual(['0:0.25', '0.25:1', '1:Infinity']);
  expect(bucketNames([0, 1])).toEqual(['-Infinity:0', '0:1']);
  expect(['', '1', '2:1', ':1', '0:1:2', 'a:b'].filter((name) => boundsOfBucket(name))).toEqual([]);
});

test('a percentile is named without the errors of rounding', () => {
  expect([0.5, 0.999, 0.07].map(percentileName)).toEqual(['p50', 'p99.9', 'p7']);
});

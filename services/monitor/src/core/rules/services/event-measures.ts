/**
 * Computes a share or a quantile from the events of one time window, for the rules and for their preview in the web UI. Both
 * tell little about a few events: at night, one failure among two requests is a share of 50 %. So a value that crosses the
 * threshold counts only if enough events lie on the bad side. Without a value, a rule neither fires nor resolves.
 */
import { type Bucket, quantileOfBuckets } from '@starling/contract';
import type { Rule } from '../rule.ts';

export const minOffendingEvents = 10;

type Threshold = Pick<Rule, 'above' | 'below' | 'critical'>;

/** Returns undefined without events, and if too few events cross the threshold. */
export function measureShare(matching: number, all: number, threshold: Threshold): number | undefined {
  if (all <= 0) return undefined;
  return ifSignificant(matching / all, threshold.above === undefined ? all - matching : matching, threshold);
}

/**
 * Returns undefined without events, and if too few events cross the threshold. A quantile beyond the highest bound is infinite
 * if that bound does not decide the rule, since the rule could otherwise never fire, or never become critical.
 */
export function measureQuantile(
  quantile: number,
  buckets: readonly Bucket[],
  threshold: Threshold,
): number | undefined {
  const estimate = quantileOfBuckets(quantile, buckets);
  if (estimate === undefined) return undefined;
  const limit = threshold.above ?? threshold.below ?? 0;
  const all = sumOf(buckets, () => 1);
  const isUnbounded = sumOf(buckets, ({ upper }) => Number(upper === Infinity)) > (1 - quantile) * all;
  const higher = sumOf(buckets, (bucket) => partAbove(limit, bucket));
  const value = isUnbounded && estimate <= Math.max(limit, threshold.critical ?? limit) ? Infinity : estimate;
  return ifSignificant(value, threshold.above === undefined ? all - higher : higher, threshold);
}

function ifSignificant(value: number, offending: number, { above, below = 0 }: Threshold): number | undefined {
  // Rounding errors must not carry a value across a threshold that it equals.
  const rounded = Number(value.toPrecision(10));
  const isCrossed = above === undefined ? rounded < below : rounded > above;
  return isCrossed && Math.round(offending) < minOffendingEvents ? undefined : rounded;
}

function sumOf(buckets: readonly Bucket[], weightOf: (bucket: Bucket) => number): number {
  return buckets.reduce((sum, bucket) => sum + bucket.count * weightOf(bucket), 0);
}

/** The events of a bucket spread evenly between its bounds, as in the estimate of a quantile. */
function partAbove(limit: number, { lower, upper }: Bucket): number {
  if (upper === Infinity || limit <= lower) return 1;
  if (limit >= upper) return 0;
  return lower === -Infinity ? 1 : (upper - limit) / (upper - lower);
}

/** Names the buckets of a histogram, and estimates a quantile from them, for the charts and for the rules. */

/**
 * The label of a series that counts the events in one bucket, and not in all lower buckets too. Its value has both bounds,
 * as in `0.25:0.5`, so histograms with different buckets can be merged.
 */
export const bucketLabel = 'starling.bucket';
/** The series of the buckets have the name of their histogram with this suffix. */
export const bucketSuffix = '_bucket';

export interface BucketBounds {
  readonly lower: number;
  readonly upper: number;
}

export interface Bucket extends BucketBounds {
  /** The number, or the rate, of the events in this bucket alone. */
  readonly count: number;
}

/**
 * Returns the values of `bucketLabel` for the increasing upper bounds of one histogram. As in Prometheus, the first bucket
 * begins at zero if its upper bound is positive.
 */
export function bucketNames(upperBounds: readonly number[]): string[] {
  return upperBounds.map((upper, index) => `${upperBounds[index - 1] ?? (upper > 0 ? 0 : -Infinity)}:${upper}`);
}

/** Returns undefined for a text that names no bucket. */
export function boundsOfBucket(name: string): BucketBounds | undefined {
  const [lower = Number.NaN, upper = Number.NaN] = name.split(':').map(Number);
  return lower < upper && name === `${lower}:${upper}` ? { lower, upper } : undefined;
}

/** A bound at which the density of the events changes, or at which some events lie. */
interface Edge {
  readonly at: number;
  readonly densityChange: number;
  readonly count: number;
}

/**
 * Returns the value below which this share of the events lies, or undefined without events. The buckets may overlap. The
 * events of a bucket spread evenly between its bounds, and the events of an unbounded bucket lie at its finite bound. For
 * histograms with equal buckets, this is the result of Prometheus's `histogram_quantile`.
 */
export function quantileOfBuckets(quantile: number, buckets: Iterable<Bucket>): number | undefined {
  const counting = [...buckets].filter(({ count }) => count > 0);
  const edges = counting.flatMap(edgesOf).sort((a, b) => a.at - b.at);
  // Rounding must not carry a rank at the end of one bucket over to the next bucket that has events.
  let remaining = quantile * counting.reduce((sum, { count }) => sum + count, 0) * (1 - 1e-12);
  let density = 0;
  let position = edges[0]?.at ?? 0;
  for (const { at, densityChange, count } of edges) {
    const spread = density * (at - position);
    if (spread > 0 && remaining <= spread) return Number((position + remaining / density).toPrecision(10));
    remaining -= spread + count;
    if (remaining <= 0) return at;
    density += densityChange;
    position = at;
  }
  return edges.at(-1)?.at;
}

function edgesOf({ lower, upper, count }: Bucket): Edge[] {
  if (upper === Infinity) return [{ at: lower, densityChange: 0, count }];
  if (lower === -Infinity) return [{ at: upper, densityChange: 0, count }];
  const density = count / (upper - lower);
  return [
    { at: lower, densityChange: density, count: 0 },
    { at: upper, densityChange: -density, count: 0 },
  ];
}

/** Returns `p99` for 0.99, and `p99.9` for 0.999. */
export function percentileName(quantile: number): string {
  return `p${Number((100 * quantile).toPrecision(12))}`;
}

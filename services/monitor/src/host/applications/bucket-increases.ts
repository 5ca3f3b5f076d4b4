/** Compares two readings of one replica's histograms. */
import { metricIdOf } from '@starling/gossip';
import type { SingleBuckets } from '@starling/telemetry/machine';

/** The histograms of one reading, by their names and labels. */
export type HistogramReading = ReadonlyMap<string, SingleBuckets>;

/** The new events in one bucket. A bucket without new events has the count 0. */
export interface BucketIncrease extends Pick<SingleBuckets, 'name' | 'labels'> {
  /** Equal for the same bucket of all replicas. */
  readonly key: string;
  readonly bucket: string;
  readonly count: number;
}

export function readingOf(histograms: readonly SingleBuckets[]): Map<string, SingleBuckets> {
  return new Map(histograms.map((one) => [metricIdOf(one.name, one.labels), one]));
}

/** @param isNew returns true if a histogram of this name that `previous` lacks had no events at that time */
export function increasesBetween(
  previous: HistogramReading,
  current: HistogramReading,
  isNew: (name: string) => boolean,
): BucketIncrease[] {
  return [...current].flatMap(([id, { name, labels, totals }]) => {
    const before = previous.get(id)?.totals;
    if (before === undefined && !isNew(name)) return [];
    const start = before !== undefined && continues(before, totals) ? before : undefined;
    return Array.from(totals, ([bucket, total]) => {
      const count = Math.max(0, total - (start?.get(bucket) ?? 0));
      return { key: `${id} ${bucket}`, name, labels, bucket, count };
    });
  });
}

/** Returns false after a restart. One bucket alone may dip, because some clients do not read all buckets at once. */
function continues(before: SingleBuckets['totals'], totals: SingleBuckets['totals']): boolean {
  const sumOf = (buckets: SingleBuckets['totals']): number => buckets.values().reduce((a, b) => a + b, 0);
  return sumOf(totals) >= sumOf(before);
}

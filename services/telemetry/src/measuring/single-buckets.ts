/** Turns the cumulative buckets of Prometheus into single buckets, for text files, exporters, pods and programs. */
import { bucketNames, bucketSuffix } from '@starling/contract';
import { type Distribution, numberOfBound, type SnapshotMetric } from '@starling/gossip';

/** A histogram with one set of labels. */
export interface SingleBuckets {
  /** The name of the histogram with `bucketSuffix`. */
  readonly name: string;
  readonly labels: Distribution['labels'];
  /** The totals of the buckets that have ever counted, by their values of `bucketLabel`. Most buckets never count. */
  readonly totals: ReadonlyMap<string, number>;
}

/** Leaves out other metrics, and histograms that tell nothing about their values. */
export function singleBucketsOf(metrics: readonly SnapshotMetric[]): SingleBuckets[] {
  return metrics.flatMap((metric) =>
    metric.type === 'histogram'
      ? metric.series.flatMap((one) => {
          const totals = totalsOf(one);
          return totals === undefined ? [] : { name: metric.name + bucketSuffix, labels: one.labels, totals };
        })
      : [],
  );
}

function totalsOf({ bounds, values, count }: Distribution): Map<string, number> | undefined {
  const uppers = bounds.map(numberOfBound);
  const cumulative = [...values];
  // Without its last bucket, a histogram would hide its slowest events.
  if (uppers.at(-1) !== Infinity) {
    uppers.push(Infinity);
    cumulative.push(count ?? Number.NaN);
  }
  const isOrdered = uppers.every((upper, index) => upper > (uppers[index - 1] ?? -Infinity));
  if (uppers.length < 2 || !isOrdered || !cumulative.every(Number.isFinite)) return undefined;
  const singles = bucketNames(uppers).map(
    (name, index) => [name, (cumulative[index] as number) - (cumulative[index - 1] ?? 0)] as const,
  );
  return new Map(singles.filter(([, total]) => total > 0));
}

/** Chooses the metrics that an application stores. A part of a metric would give wrong sums, so only whole metrics are left out. */
import type { MetricDefinition } from '@starling/gossip';

/** The sum and the count of a histogram are one metric, and so are an untyped series and its rate. */
export function familyOf({ name, type }: MetricDefinition): string {
  return type === 'counter' ? name.replace(/(?:_sum|_count|:rate)$/, '') : name;
}

/** Returns the metrics that must go so that the other series fit into the room, the largest first. */
export function surplusFamilies(series: readonly { readonly metric: MetricDefinition }[], room: number): Set<string> {
  const surplus = new Set<string>();
  if (series.length <= room) return surplus;
  // Of equal metrics, the metric that comes later goes first.
  const families = [...Map.groupBy(series, ({ metric }) => familyOf(metric))].reverse();
  let count = series.length;
  for (const [family, { length }] of families.sort(([, a], [, b]) => b.length - a.length)) {
    if (count <= room) break;
    surplus.add(family);
    count -= length;
  }
  return surplus;
}

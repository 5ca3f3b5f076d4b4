/** The metrics in a snapshot, and their conversion from and to the single series that Prometheus knows. */

type Labels = Readonly<Record<string, string>>;

export interface PlainSeries {
  readonly labels: Labels;
  /** NaN and the infinities are valid. */
  readonly value: number;
}

/** A histogram or a summary with one set of labels. */
export interface Distribution {
  readonly labels: Labels;
  /** The labels `le` or `quantile` as the source wrote them, in increasing order. A histogram usually ends with `+Inf`. */
  readonly bounds: readonly string[];
  /** For each bound, the number of events up to that bound, or the value of that quantile. */
  readonly values: readonly number[];
  readonly sum: number | undefined;
  readonly count: number | undefined;
}

interface Metric<Type, Series> {
  readonly name: string;
  /** A unit of UCUM. For a histogram or a summary, this is the unit of the observed values. */
  readonly unit: string;
  readonly type: Type;
  readonly series: readonly Series[];
}

export type PlainMetric = Metric<'counter' | 'gauge' | 'untyped', PlainSeries>;
export type DistributionMetric = Metric<'histogram' | 'summary', Distribution>;
export type SnapshotMetric = PlainMetric | DistributionMetric;

/** One line of a page for Prometheus. */
export interface FlatSeries extends PlainSeries {
  /** The name of the family, with `_bucket`, `_sum` or `_count` for those parts of a distribution. */
  readonly name: string;
  readonly type: 'counter' | 'gauge';
  readonly family: Pick<SnapshotMetric, 'name' | 'type'> & { readonly unit?: string };
  readonly detail?: 'bucket' | 'quantile';
}

const boundLabels = { histogram: 'le', summary: 'quantile' } as const;

export function isDistribution<Family extends Pick<SnapshotMetric, 'type'>>(
  family: Family,
): family is Family & Pick<DistributionMetric, 'type'> {
  return family.type === 'histogram' || family.type === 'summary';
}

/** Returns the number in a label `le` or `quantile`. */
export function numberOfBound(bound: string): number {
  return Number(bound.replace(/inf(?:inity)?$/i, 'Infinity'));
}

export function* flatSeriesOf(metric: SnapshotMetric): Generator<FlatSeries> {
  const { name } = metric;
  const family = { name, type: metric.type, unit: metric.unit };
  if (!isDistribution(metric)) {
    const isCounter = metric.type === 'counter' || (metric.type === 'untyped' && name.endsWith('_total'));
    const type = isCounter ? 'counter' : 'gauge';
    for (const { labels, value } of metric.series) yield { name, labels, type, value, family };
    return;
  }
  const [partName, type, detail] =
    metric.type === 'histogram'
      ? ([`${name}_bucket`, 'counter', 'bucket'] as const)
      : ([name, 'gauge', 'quantile'] as const);
  const boundLabel = boundLabels[metric.type];
  for (const { labels, bounds, values, sum, count } of metric.series) {
    for (const [index, bound] of bounds.entries()) {
      // A spread with a computed key takes V8's slow path.
      const withBound: Record<string, string> = { ...labels };
      withBound[boundLabel] = bound;
      yield { name: partName, labels: withBound, type, value: values[index] as number, family, detail };
    }
    if (sum !== undefined) yield { name: `${name}_sum`, labels, type: 'counter', value: sum, family };
    if (count !== undefined) yield { name: `${name}_count`, labels, type: 'counter', value: count, family };
  }
}

export type GivenSeries = Pick<FlatSeries, 'name' | 'labels' | 'value' | 'family'>;

/**
 * Joins the series of each family into one metric.
 * @param unitOf returns the unit of a family that states none
 */
export function metricsOfSeries(series: Iterable<GivenSeries>, unitOf: (name: string) => string): SnapshotMetric[] {
  const families = Map.groupBy(series, ({ family }) => `${family.type} ${family.name}`);
  return Array.from(families.values(), (members): SnapshotMetric => {
    const { name, type, unit = unitOf(name) } = (members[0] as GivenSeries).family;
    if (type === 'histogram' || type === 'summary')
      return { name, unit, type, series: distributionsOf(members, name, boundLabels[type]) };
    return { name, unit, type, series: members.map(({ labels, value }) => ({ labels, value })) };
  });
}

interface Parts {
  readonly labels: Labels;
  readonly points: { readonly bound: string; readonly value: number }[];
  sum?: number;
  count?: number;
}

function distributionsOf(members: readonly GivenSeries[], familyName: string, boundLabel: string): Distribution[] {
  const byLabels = new Map<string, Parts>();
  for (const { name, labels: all, value } of members) {
    const { [boundLabel]: bound, ...others } = all;
    const total = name === `${familyName}_sum` ? 'sum' : name === `${familyName}_count` ? 'count' : null;
    const labels = total === null ? others : all;
    const key = JSON.stringify(Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1)));
    const parts = byLabels.get(key) ?? { labels, points: [] };
    byLabels.set(key, parts);
    if (total !== null) parts[total] = value;
    else if (bound !== undefined) parts.points.push({ bound, value });
  }
  return Array.from(byLabels.values(), ({ labels, points, sum, count }) => {
    points.sort((a, b) => numberOfBound(a.bound) - numberOfBound(b.bound));
    return { labels, bounds: points.map(({ bound }) => bound), values: points.map(({ value }) => value), sum, count };
  });
}

export interface MetricSize {
  /** The number of lines on a page for Prometheus. */
  readonly series: number;
  /** The length of the names and labels in these lines. */
  readonly characters: number;
}

export function sizeOfMetrics(metrics: readonly SnapshotMetric[]): MetricSize {
  let series = 0;
  let characters = 0;
  for (const metric of metrics)
    for (const one of metric.series) {
      const isPlain = 'value' in one;
      const lines = isPlain ? 1 : one.bounds.length + Number(one.sum !== undefined) + Number(one.count !== undefined);
      series += lines;
      characters += lines * (metric.name.length + lengthOf(Object.entries(one.labels).flat()));
      if (!isPlain) characters += lengthOf(one.bounds);
    }
  return { series, characters };
}

function lengthOf(texts: readonly string[]): number {
  return texts.reduce((sum, { length }) => sum + length, 0);
}

/**
 * Selects the series that a node publishes. Rules see all of them, but a descriptor has room for few. A snapshot has
 * all series of users, so the descriptor has only an excerpt of them, and leaves the others out silently.
 */
import { countFitting, type Descriptor, limits, metricError, metricId } from '@starling/gossip';
import { gauge, type Rank, type RankedReading, rounding } from './reading.ts';

export interface Selection {
  readonly descriptor: Descriptor;
  /** Adds the count of what was left out to the slow readings of a measurement. */
  readonly withCounts: (slow: readonly RankedReading[]) => readonly RankedReading[];
  /** The reason for each series that was left out, by its id. */
  readonly omitted: Readonly<Record<string, string>>;
}

type Identity = Pick<Descriptor, 'name' | 'version' | 'labels'>;

/** Each node of the network receives them. */
const maxUserSeries = 64;
/** Published only while something is left out. */
const omittedSeries = gauge('starling.series.omitted', '{series}', rounding.whole);
const ranks: readonly Rank[] = ['machine', 'user', 'detail', 'job'];

export function selectSeries(
  identity: Identity,
  fast: readonly RankedReading[],
  slow: readonly RankedReading[],
  idsWithCondition: readonly string[],
): Selection {
  const fastIds = new Set(fast.map(({ metric }) => metricId(metric)));
  const all = [
    ...new Map(
      candidatesOf([...fast, ...slow], idsWithCondition).map((reading) => [metricId(reading.metric), reading]),
    ).values(),
  ];
  const [urgent, others] = partition(all, ({ metric }) => idsWithCondition.includes(metricId(metric)));
  const ordered = [...urgent, ...ranks.flatMap((wanted) => others.filter(({ rank = 'machine' }) => rank === wanted))];
  const counter = { metric: omittedSeries, value: 0 };
  const positions = new Map([...all, counter].map((reading, i) => [reading, i]));
  /** In the order of the readings, so that a new condition alone does not change the descriptor. */
  const describe = (kept: readonly RankedReading[]): Descriptor => {
    const sorted = [...kept]
      .sort((a, b) => (positions.get(a) ?? 0) - (positions.get(b) ?? 0))
      .map(({ metric }) => metric);
    const [metrics, slowMetrics] = partition(sorted, (metric) => fastIds.has(metricId(metric)));
    return { ...identity, metrics, slowMetrics };
  };
  const complete = fit(ordered, fastIds, describe);
  const { descriptor, omitted } =
    complete.omitted.size === 0 ? complete : fit([counter, ...ordered], fastIds, describe);
  const withCounts: Selection['withCounts'] = (given) => [...given, { ...counter, value: omitted.size }];
  return {
    descriptor,
    withCounts: omitted.size === 0 ? (given): typeof given => given : withCounts,
    omitted: Object.fromEntries(omitted),
  };
}

/** Returns everything on which the descriptor depends. Comparing this list is much cheaper than selecting again. */
export function selectionKeyOf(
  identity: Identity,
  fast: readonly RankedReading[],
  slow: readonly RankedReading[],
  idsWithCondition: readonly string[],
): unknown[] {
  const key: unknown[] = [JSON.stringify([identity, idsWithCondition]), fast.length];
  for (const { metric, rank, exceedsSample } of candidatesOf([...fast, ...slow], idsWithCondition))
    key.push(metricId(metric), metric.unit, metric.type, metric.exponent, rank, exceedsSample);
  return key;
}

/** A series of another rank, such as a bucket, is published only while it has a condition. */
function candidatesOf(readings: readonly RankedReading[], idsWithCondition: readonly string[]): RankedReading[] {
  return readings.filter(
    ({ metric, rank = 'machine' }) => ranks.includes(rank) || idsWithCondition.includes(metricId(metric)),
  );
}

/** Keeps as many of the first readings as a descriptor can contain. */
function fit(
  readings: readonly RankedReading[],
  fastIds: ReadonlySet<string>,
  describe: (kept: readonly RankedReading[]) => Descriptor,
): { readonly descriptor: Descriptor; readonly omitted: ReadonlyMap<string, string> } {
  const omitted = new Map<string, string>();
  const omit = ({ metric, rank }: RankedReading, reason: string): void => {
    if (rank !== 'user') omitted.set(metricId(metric), reason);
  };
  const candidates: RankedReading[] = [];
  const counts = { fast: 0, slow: 0, user: 0 };
  for (const reading of readings) {
    const group = fastIds.has(metricId(reading.metric)) ? 'fast' : 'slow';
    const isOfUser = reading.rank === 'user';
    if (reading.exceedsSample === true || (isOfUser && counts.user === maxUserSeries)) continue;
    const isFull = counts[group] === limits.maxMetrics;
    const reason = isFull ? `there are more than ${limits.maxMetrics} metrics` : metricError(reading.metric);
    if (reason !== null) {
      omit(reading, reason);
      continue;
    }
    candidates.push(reading);
    counts[group] += 1;
    counts.user += Number(isOfUser);
  }
  const { count, error } = countFitting(candidates, describe);
  if (error !== null) for (const reading of candidates.slice(count)) omit(reading, error);
  return { descriptor: describe(candidates.slice(0, count)), omitted };
}

function partition<T>(items: readonly T[], isFirst: (item: T) => boolean): [T[], T[]] {
  return [items.filter(isFirst), items.filter((item) => !isFirst(item))];
}

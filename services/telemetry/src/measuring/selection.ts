/** Selects the series that a node publishes. Rules see all of them, but a descriptor has room for few. */
import { countFitting, type Descriptor, limits, metricError, metricId } from '@starling/gossip';
import { describeUngossiped, type Omission } from './ungossiped.ts';
import { gauge, type Obstacle, type Rank, type RankedReading, rounding } from './reading.ts';
import { droppedUserSeries } from './user-metrics.ts';

export interface Selection {
  readonly descriptor: Descriptor;
  /** Adds the counts of what was left out to the slow readings of a measurement. */
  readonly withCounts: (slow: readonly RankedReading[]) => readonly RankedReading[];
  /** The reason for each series that was left out, by its id. */
  readonly omitted: Readonly<Record<string, string>>;
}

type Identity = Pick<Descriptor, 'name' | 'version' | 'labels'>;

/** Each node of the network receives them. */
const maxUserSeries = 64;
/** Published only while something is left out. */
const omittedSeries = gauge('starling.series.omitted', '{series}', rounding.whole);
const obstacleTexts: Readonly<Record<Obstacle, string>> = {
  detail: 'it is a bucket or a creation time',
  value: 'its value is NaN, infinite, too large or too close to zero',
};
const ranks: readonly Rank[] = ['machine', 'user', 'detail', 'job'];

export function selectSeries(
  identity: Identity,
  fast: readonly RankedReading[],
  slow: readonly RankedReading[],
  idsWithCondition: readonly string[],
): Selection {
  const fastIds = new Set(fast.map(({ metric }) => metricId(metric)));
  const all = [...new Map([...fast, ...slow].map((reading) => [metricId(reading.metric), reading])).values()];
  const [urgent, others] = partition(all, ({ metric }) => idsWithCondition.includes(metricId(metric)));
  const ordered = [
    ...urgent,
    ...ranks.flatMap((wanted) => others.filter(({ rank = 'machine' }) => rank === wanted)),
    ...others.filter(({ rank, obstacle }) => rank === 'local' && obstacle === 'detail'),
  ];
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
  const dropped = [...omitted.values()].filter(({ rank, cause }) => rank === 'user' || cause === 'detail');
  const counts = new Map([
    [omittedSeries, { value: omitted.size }],
    [droppedUserSeries, { value: dropped.length, facts: describeUngossiped(dropped) }],
  ]);
  const withCounts: Selection['withCounts'] = (given) =>
    [...given, counter].map((reading) => {
      const count = counts.get(reading.metric);
      return count === undefined ? reading : { ...reading, ...count };
    });
  return {
    descriptor,
    withCounts: omitted.size === 0 ? (given): typeof given => given : withCounts,
    omitted: Object.fromEntries([...omitted].map(([id, { reason }]) => [id, reason])),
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
  for (const { metric, rank, obstacle } of [...fast, ...slow])
    key.push(metricId(metric), metric.unit, metric.type, metric.exponent, rank, obstacle);
  return key;
}

/** Keeps as many of the first readings as a descriptor can contain. */
function fit(
  readings: readonly RankedReading[],
  fastIds: ReadonlySet<string>,
  describe: (kept: readonly RankedReading[]) => Descriptor,
): { readonly descriptor: Descriptor; readonly omitted: ReadonlyMap<string, Omission> } {
  const omitted = new Map<string, Omission>();
  const omit = ({ metric, rank }: RankedReading, cause: Omission['cause'], reason: string): void =>
    void omitted.set(metricId(metric), { name: metric.name, rank, cause, reason });
  const candidates: RankedReading[] = [];
  const counts = { fast: 0, slow: 0, user: 0 };
  for (const reading of readings) {
    const id = metricId(reading.metric);
    const group = fastIds.has(id) ? 'fast' : 'slow';
    const isOfUser = reading.rank === 'user';
    if (reading.obstacle !== undefined) omit(reading, reading.obstacle, obstacleTexts[reading.obstacle]);
    else if (counts[group] === limits.maxMetrics)
      omit(reading, 'room', `there are more than ${limits.maxMetrics} metrics`);
    else if (isOfUser && counts.user === maxUserSeries)
      omit(reading, 'room', `there are more than ${maxUserSeries} series from text files and exporters`);
    else {
      const error = metricError(reading.metric);
      if (error !== null) omit(reading, 'name', error);
    }
    if (omitted.has(id)) continue;
    candidates.push(reading);
    counts[group] += 1;
    counts.user += Number(isOfUser);
  }
  const { count, error } = countFitting(candidates, describe);
  if (error !== null) for (const reading of candidates.slice(count)) omit(reading, 'room', error);
  return { descriptor: describe(candidates.slice(0, count)), omitted };
}

function partition<T>(items: readonly T[], isFirst: (item: T) => boolean): [T[], T[]] {
  return [items.filter(isFirst), items.filter((item) => !isFirst(item))];
}

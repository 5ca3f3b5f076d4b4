/** The one table that says how the series of a metric combine: replicas on a machine, and series in the line of a chart. */
import { isRatio } from './quantities.js';

/** `unknown` stands for a gauge whose name and unit do not tell whether its values add up. */
export type MetricCombination = 'sum' | 'mean' | 'max' | 'unknown';

/** A rule whose `where` has this label evaluates each replica of a service, and not the replicas of a machine together. */
export const replicaLabel = 'starling.replica';
/** The second and each further replica of a machine store a gauge of unknown meaning under this label. */
export const replicaNumberLabel = 'starling.replica_number';
/** With this grouping, a chart has one line for each stored series. */
export const eachSeries = 'machine,labels';

const builtInName = /^(?:starling|system|hw|container|process|nodejs)\./;
const averagedUnits: ReadonlySet<string> = new Set(['s', 'ms', '%', 'Cel']);
const amountName =
  /(?:^|[._])(?:count|total|sum|length|size|depth|bytes|connections|sessions|requests|jobs|tasks|items|messages|rows|users|threads|goroutines|fds|active|pending|waiting|in_?flight|in_?progress)$/;
const levelName =
  /(?:^|[._])(?:ms|millis|(?:milli|micro|nano)?seconds|latency|duration|temperature|celsius|percent(?:age)?|avg|average|mean)(?:$|[._])/;

type Test = (name: string, unit: string) => boolean;

/** The first row that fits decides. */
const table: readonly (readonly [Test, MetricCombination])[] = [
  // The machine's own seconds per second are shares of the time, except for CPU time.
  [(name, unit) => unit === 's/s' && builtInName.test(name) && !name.endsWith('cpu.time'), 'mean'],
  [(_, unit) => unit.endsWith('/s'), 'sum'],
  // The maximum of an amount may be a peak, or the capacity of a pool, which adds up.
  [(name) => !builtInName.test(name) && name.endsWith('_max') && amountName.test(name.slice(0, -4)), 'unknown'],
  [(name) => !builtInName.test(name) && /_max$|timestamp|unixtime/.test(name), 'max'],
  [(name, unit) => averagedUnits.has(unit) || isRatio(name, unit) || /(?:^|[._])up$/.test(name), 'mean'],
  [(name, unit) => builtInName.test(name) || unit === 'By' || amountName.test(name), 'sum'],
  [(name) => levelName.test(name), 'mean'],
];

/** @param unit the unit of a gauge, or the unit per second of a counter */
export function combinationOf(name: string, unit: string): MetricCombination {
  return table.find(([fits]) => fits(name, unit))?.[1] ?? 'unknown';
}

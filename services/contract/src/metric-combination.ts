/** Says how the series in the line of a chart combine if the reader has not chosen, and names the labels of replicas. */
import { isRatio } from './quantities.ts';

export type MetricCombination = 'sum' | 'mean';

/** A rule whose `where` has this label gives each container or pod of a service an alert of its own. */
export const replicaLabel = 'starling.replica';
/** The second and each further replica of a machine store their series under this label. */
export const replicaNumberLabel = 'starling.replica_number';
/** With this grouping, a chart has one line for each stored series. */
export const eachSeries = 'machine,labels';

/** These names are reserved, so Starling has defined each such metric itself. */
const builtInName = /^(?:starling|system|hw|container|process|nodejs)\./;
const averagedUnits: ReadonlySet<string> = new Set(['s', 'ms', '%', 'Cel']);

/**
 * Returns true for a gauge of a user. Nothing tells whether such values add up: three replicas may report three queues, or
 * one shared queue.
 * @param unit the unit of a gauge, or the unit per second of a counter
 */
export function isMeaningUnknown(name: string, unit: string): boolean {
  return !builtInName.test(name) && !unit.endsWith('/s');
}

/** @param unit the unit of a gauge, or the unit per second of a counter */
export function combinationOf(name: string, unit: string): MetricCombination {
  if (!builtInName.test(name)) return isMeaningUnknown(name, unit) ? 'mean' : 'sum';
  // The machine's own seconds per second are shares of the time, except for CPU time.
  if (unit.endsWith('/s')) return unit === 's/s' && !name.endsWith('cpu.time') ? 'mean' : 'sum';
  return averagedUnits.has(unit) || isRatio(name, unit) || /[._]up$/.test(name) ? 'mean' : 'sum';
}

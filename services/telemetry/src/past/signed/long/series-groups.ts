/**
 * Chooses which series get a month and a year of history. Fixed metrics, file systems, custom metrics and checks have
 * separate quotas, so that no category can crowd out another.
 */
import { mainMetrics } from '@starling/contract';

const fixedMetrics: ReadonlySet<string> = new Set([
  ...mainMetrics,
  'system.cpu.load_average.1m',
  'system.network.io{network.io.direction="receive"}',
  'system.network.io{network.io.direction="transmit"}',
  'system.disk.io{disk.io.direction="read"}',
  'system.disk.io{disk.io.direction="write"}',
]);

/**
 * The maximum number of series in each category of the long-term history. If space is short, series are dropped from
 * the last category first.
 */
export const groupQuotas = { fixed: fixedMetrics.size, filesystem: 8, custom: 16, check: 24 } as const;
export type SeriesGroup = keyof typeof groupQuotas;

const groupsOfNames: ReadonlyMap<string, SeriesGroup> = new Map([
  ['system.filesystem.utilization', 'filesystem'],
  ['starling.check.up', 'check'],
  ['starling.check.duration', 'check'],
]);

export function nameOfMetric(id: string): string {
  return id.replace(/\{.*/s, '');
}

/** Returns the names of the metrics that may get a month and a year of history. `custom` lists the user's additions. */
export function recordedNames(custom: readonly string[]): ReadonlySet<string> {
  return new Set([...fixedMetrics, ...groupsOfNames.keys(), ...custom].map(nameOfMetric));
}

/** Returns the quota category of a series in the long-term history. */
export function groupOf(id: string): SeriesGroup {
  return fixedMetrics.has(id) ? 'fixed' : (groupsOfNames.get(nameOfMetric(id)) ?? 'custom');
}

export function isWanted(id: string, custom: readonly string[]): boolean {
  if (groupOf(id) === 'custom') return custom.includes(id) || custom.includes(nameOfMetric(id));
  // Skip /dev/shm and /run unless the user asks for them. They are nearly always empty, and would take space from other
  // series.
  return !/mountpoint="\/(?:dev\/shm|run)"/.test(id) || custom.includes(id);
}

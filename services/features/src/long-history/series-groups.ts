/** Which series have a month and a year. Each group has its own quota, so that no group can displace another. */
import { mainMetrics } from '@starling/contract';

const fixedMetrics: ReadonlySet<string> = new Set([
  ...mainMetrics,
  'system.cpu.load_average.1m',
  'system.network.io{network.io.direction="receive"}',
  'system.network.io{network.io.direction="transmit"}',
  'system.disk.io{disk.io.direction="read"}',
  'system.disk.io{disk.io.direction="write"}',
]);

/** The number of series in each group. If a record has no room for all series, the last groups are left out first. */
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

/**
 * Returns the names of the metrics that may have a long history. `custom` has the names or ids that the policy lists.
 */
export function recordedNames(custom: readonly string[]): ReadonlySet<string> {
  return new Set([...fixedMetrics, ...groupsOfNames.keys(), ...custom].map(nameOfMetric));
}

/** Returns the group of a series that has a long history. */
export function groupOf(id: string): SeriesGroup {
  return fixedMetrics.has(id) ? 'fixed' : (groupsOfNames.get(nameOfMetric(id)) ?? 'custom');
}

export function isWanted(id: string, custom: readonly string[]): boolean {
  if (groupOf(id) === 'custom') return custom.includes(id) || custom.includes(nameOfMetric(id));
  // These file systems are in memory and nearly always empty. A series of each would halve the resolution of the
  // others.
  return !/mountpoint="\/(?:dev\/shm|run)"/.test(id) || custom.includes(id);
}

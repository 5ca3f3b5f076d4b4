/**
 * Chooses which series get a signed month and year. Fixed metrics, file systems, custom metrics and checks have separate
 * quotas, so that no category can crowd out another.
 */
import { ageSuffix, groupBy, mainMetrics } from '@starling/contract';
import { encodeUtf8 } from '@starling/gossip/format';
import { maxMetricBytes } from '../../format/recap.ts';
import { sitesSource } from '../../series.ts';

const fixedMetrics: ReadonlySet<string> = new Set([
  ...mainMetrics,
  'system.cpu.load_average.1m',
  'system.network.io{network.io.direction="receive"}',
  'system.network.io{network.io.direction="transmit"}',
  'system.disk.io{disk.io.direction="read"}',
  'system.disk.io{disk.io.direction="write"}',
]);

/** The maximum number of series in each category. If a record lacks room, the last category loses its series first. */
const groupQuotas = { fixed: fixedMetrics.size, filesystem: 8, custom: 16, check: 24 } as const;
type SeriesGroup = keyof typeof groupQuotas;

const groupsOfNames: ReadonlyMap<string, SeriesGroup> = new Map([
  ['system.filesystem.utilization', 'filesystem'],
  ['starling.check.up', 'check'],
  ['starling.check.duration', 'check'],
]);

function nameOfMetric(id: string): string {
  const end = id.indexOf('{');
  return end === -1 ? id : id.slice(0, end);
}

/** The store has a Unix time as the series `NAME:age`. Returns the id of a stored series without that suffix. */
export function signedIdOf(storedId: string): string {
  return nameOfMetric(storedId).endsWith(ageSuffix) ? storedId.replace(ageSuffix, '') : storedId;
}

function groupOf(id: string): SeriesGroup {
  return fixedMetrics.has(id) ? 'fixed' : (groupsOfNames.get(nameOfMetric(id)) ?? 'custom');
}

/** @param custom the names or ids of the metrics that the policy adds */
export function isWanted(id: string, source: string, custom: readonly string[]): boolean {
  if (source === sitesSource) return false;
  if (groupOf(id) === 'custom') return custom.includes(id) || custom.includes(nameOfMetric(id));
  // Skip /dev/shm and /run unless the user asks for them. They are nearly always empty, and would take space from other
  // series.
  return !/mountpoint="\/(?:dev\/shm|run)"/.test(id) || custom.includes(id);
}

/** Returns the first ids of each category, up to its quota. */
export function withinQuotas(ids: readonly string[]): string[] {
  const groups = groupBy(
    [...new Set(ids)].filter((id) => encodeUtf8(id).length <= maxMetricBytes),
    groupOf,
  );
  return Object.entries(groupQuotas).flatMap(
    ([group, quota]) => groups.get(group as SeriesGroup)?.slice(0, quota) ?? [],
  );
}

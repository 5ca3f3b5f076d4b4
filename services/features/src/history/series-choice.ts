/**
 * Chooses the series of a machine that have a history. A recap has room for few, and a post-mortem needs these most.
 */
import { mainMetrics } from '@starling/contract';
import { limits, metricId } from '@starling/gossip';
import type { Reading } from '../feature.js';
import { maxMetricBytes, maxSeriesBytes, seriesBytes } from './record.js';

/** The main metrics without the metrics of the Starling process, which rank below the series of a condition. */
const machineMetrics = mainMetrics.filter((id) => !id.startsWith('process.'));
const contextMetrics = [
  'system.cpu.load_average.1m',
  'system.network.io{network.io.direction="receive"}',
  'system.network.io{network.io.direction="transmit"}',
];
/** Maximum number of file systems to choose, including the root file system. */
const maxFileSystems = 5;

export interface SeriesCandidates {
  /** The ids of the series that have a condition at present. */
  readonly judged: readonly string[];
  /** The series that have values. They keep their place, so that the history outlasts a condition. */
  readonly recorded: readonly string[];
  readonly fileSystems: readonly string[];
}

/** Returns the ids of the series to record, most important first. */
export function chooseSeries({ judged, recorded, fileSystems }: SeriesCandidates): string[] {
  const chosen: string[] = [];
  let bytes = 0;
  const candidates = [...machineMetrics, ...judged, ...mainMetrics, ...contextMetrics, ...recorded, ...fileSystems];
  for (const id of new Set(candidates)) {
    const idBytes = new TextEncoder().encode(id).length;
    if (id === '' || idBytes > maxMetricBytes || bytes + seriesBytes(idBytes) > maxSeriesBytes) continue;
    bytes += seriesBytes(idBytes);
    chosen.push(id);
  }
  return chosen.slice(0, limits.maxRecapSeries);
}

/** The utilization of the fullest file systems, as ids of metrics. */
export function fullestFileSystems(readings: readonly Reading[]): string[] {
  return readings
    .filter(({ metric, value }) => metric.name === 'system.filesystem.utilization' && value !== undefined)
    .sort((a, b) => (b.value ?? 0) - (a.value ?? 0))
    .slice(0, maxFileSystems)
    .map(({ metric }) => metricId(metric));
}

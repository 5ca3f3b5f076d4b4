/**
 * Chooses which series get a 24-hour history. A published history has room for only a few series, so the series that
 * help most in a post-mortem are preferred.
 */
import { mainMetrics } from '@starling/contract';
import { limits, metricId } from '@starling/gossip';
import type { SeriesReading } from '../series.ts';
import { maxMetricBytes, maxSeriesBytes, seriesBytes } from '../format/recap.ts';

/**
 * The machine's main metrics, which are chosen first for the 24-hour history. Starling's own CPU and memory usage is
 * left out here, so that it does not take the place of a series with a firing condition.
 */
const machineMetrics = mainMetrics.filter((id) => !id.startsWith('process.'));
const contextMetrics = [
  'system.cpu.load_average.1m',
  'system.network.io{network.io.direction="receive"}',
  'system.network.io{network.io.direction="transmit"}',
];
/** Maximum number of file systems that get a history, including the root file system. */
const maxFileSystems = 5;

export interface SeriesCandidates {
  /** The ids of the series that are firing a condition at present. */
  readonly judged: readonly string[];
  /**
   * The series that already have a history. A series that was chosen because of a condition stays chosen after the condition
   * ends, so that its history is not lost.
   */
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

/** Returns the series ids for the utilization of the fullest file systems. */
export function fullestFileSystems(readings: readonly Pick<SeriesReading, 'metric' | 'value'>[]): string[] {
  return readings
    .filter(({ metric, value }) => metric.name === 'system.filesystem.utilization' && value !== undefined)
    .sort((a, b) => (b.value ?? 0) - (a.value ?? 0))
    .slice(0, maxFileSystems)
    .map(({ metric }) => metricId(metric));
}

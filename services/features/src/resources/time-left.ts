/**
 * Forecasts when memory, disks and limits will be exhausted, and publishes the result as the metric
 * `starling.time_left`.
 */
import type { Reading } from '../feature.js';
import { Forecast } from './forecast.js';
import { type ShareKind, shareKinds, timeLeftMetric } from './share-kinds.js';
import type { Peak } from './stored-peaks.js';

/** A resource below this utilization gets no forecast, so that many nearly empty file systems cost no memory. */
const minTrackedShare = 0.05;
const maxShares = 128;
/**
 * Only utilization peaks above this level are saved to disk. Lower peaks are below the range in which forecasts begin.
 */
const minStoredPeak = 0.55;
/**
 * A forecast ends when the growth has not been steady for this long, or for a tenth of the time left if that is longer.
 */
const minHoldMs = 120_000;
/**
 * A "will run out" forecast is withdrawn if the utilization has fallen by this much since the forecast was last
 * updated.
 */
const reliefShare = 0.05;
/**
 * The length of the warm-up period after a boot. In this period, databases and JVMs fill their memory at a steady rate,
 * which must not be mistaken for a leak.
 */
const warmUpSeconds = 15 * 60;

interface Tracked {
  readonly forecast: Forecast;
  estimate: { readonly leftMs: number; readonly atMs: number; readonly share: number } | null;
}

export class TimeLeft {
  /** The forecasts by resource name. */
  #tracked: ReadonlyMap<string, Tracked> = new Map();
  /**
   * The peak utilizations that were loaded from disk at startup, by resource. An entry is removed when its resource is
   * measured again.
   */
  readonly #restoredPeaks: Map<string, Peak>;

  constructor(peaks: readonly Peak[] = []) {
    this.#restoredPeaks = new Map(peaks.map((peak) => [peak.resource, peak]));
  }

  /**
   * Returns each resource's highest harmless utilization, for saving to disk. The present level also counts as harmless
   * if the resource is not forecast to run out. Growing back to that level after a reboot then causes no warning.
   */
  peaks(): Peak[] {
    const current = [...this.#tracked].flatMap(([resource, { forecast, estimate: last }]): Peak[] => {
      const peak = forecast.peak(last === null);
      return peak === null || peak.share < minStoredPeak ? [] : [{ resource, share: peak.share, atMs: peak.atMs }];
    });
    return [...current, ...this.#restoredPeaks.values()].slice(0, maxShares);
  }

  /**
   * Updates the forecasts. `readings` must contain all of the machine's metrics, because a resource without a reading
   * loses its forecast.
   */
  update(readings: readonly Reading[], nowMs: number): void {
    const tracked = new Map<string, Tracked>();
    const uptimeSeconds = readings.find(({ metric }) => metric.name === 'system.uptime')?.value;
    const isWarmingUp = uptimeSeconds !== undefined && uptimeSeconds < warmUpSeconds;
    for (const { metric, value: share } of readings) {
      const kind = shareKinds.get(metric.name);
      if (kind === undefined) continue;
      const resource = kind.resource(metric.attributes);
      const known = this.#tracked.get(resource);
      if (known === undefined && ((share ?? 0) < minTrackedShare || tracked.size >= maxShares)) continue;
      const entry = known ?? { forecast: new Forecast(this.#restoredPeaks.get(resource)), estimate: null };
      this.#restoredPeaks.delete(resource);
      tracked.set(resource, entry);
      const from = isWarmingUp ? (kind.fromAfterBoot ?? kind.from) : kind.from;
      if (share !== undefined) estimate(entry, { ...kind, from }, share, nowMs);
    }
    this.#tracked = tracked;
  }

  /** Returns a `starling.time_left` value for each resource that is forecast to run out. */
  readings(): Reading[] {
    return [...this.#tracked].flatMap(([resource, { estimate: last }]): Reading[] => {
      if (last === null) return [];
      const metric = { name: timeLeftMetric, attributes: { resource }, unit: 's', type: 'gauge', exponent: 0 } as const;
      return [{ metric, value: Math.round(last.leftMs / 1_000), reason: describeTime(last.leftMs) }];
    });
  }
}

function estimate(entry: Tracked, { from, until }: ShareKind, share: number, nowMs: number): void {
  const last = entry.estimate;
  entry.forecast.add(share, nowMs);
  if (last === null && (share < from || share > until)) return;
  const leftMs = entry.forecast.timeLeftMs(last !== null);
  if (leftMs !== null) entry.estimate = { leftMs, atMs: nowMs, share };
  else if (last !== null) {
    const isOver = nowMs - last.atMs > Math.max(minHoldMs, last.leftMs / 10);
    if (isOver || share < last.share - reliefShare) entry.estimate = null;
  }
}

function describeTime(leftMs: number): string {
  const minutes = Math.round(leftMs / 60_000);
  if (minutes < 2) return 'about a minute';
  return minutes < 100 ? `about ${minutes} minutes` : `about ${Math.round(minutes / 60)} hours`;
}

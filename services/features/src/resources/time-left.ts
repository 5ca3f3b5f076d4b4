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
/** A reported forecast also ends when the utilization has fallen by this much since the last estimate. */
const reliefShare = 0.05;
/** For this long after a boot, databases and JVMs fill their memory at a steady rate, which looks like a leak. */
const warmUpSeconds = 15 * 60;

interface Tracked {
  readonly forecast: Forecast;
  estimate: { readonly leftMs: number; readonly atMs: number; readonly share: number } | null;
}

export class TimeLeft {
  /** The forecasts by resource name. */
  #tracked: ReadonlyMap<string, Tracked> = new Map();
  /**
   * The saved utilization peaks from before the restart, by resource, for resources that have not been measured again
   * yet.
   */
  readonly #restoredPeaks: Map<string, Peak>;

  constructor(peaks: readonly Peak[] = []) {
    this.#restoredPeaks = new Map(peaks.map((peak) => [peak.resource, peak]));
  }

  /**
   * Returns, for each resource, the highest utilization that has proved harmless, so that it can be saved. The current
   * utilization counts too if it is stable. After a reboot, growing back to that level then causes no warning.
   */
  peaks(): Peak[] {
    const current = [...this.#tracked].flatMap(([resource, { forecast, estimate: last }]): Peak[] => {
      const peak = forecast.peak(last === null);
      return peak === null || peak.share < minStoredPeak ? [] : [{ resource, share: peak.share, atMs: peak.atMs }];
    });
    return [...current, ...this.#restoredPeaks.values()].slice(0, maxShares);
  }

  /** Updates the forecasts. `readings` must be the complete readings of the machine. */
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

/**
 * Forecasts when memory, disks and limits will be exhausted, and publishes the result as the metric
 * `starling.time_left`.
 */
import type { Reading } from '@starling/telemetry/feature';
import { exhaustedShare, Forecast, maxHorizonMs } from './forecast.ts';
import { mountpoint, type ShareKind, shareKinds, timeLeftMetric } from './share-kinds.ts';
import type { Peak } from './stored-peaks.ts';

/** A resource below this utilization gets no forecast, so that many nearly empty file systems cost no memory. */
const minTrackedShare = 0.05;
export const maxShares = 128;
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

interface Estimate {
  readonly leftMs: number;
  readonly atMs: number;
  readonly share: number;
  /** The used share of the swap space at the time of an estimate for the memory. */
  readonly swapShare: number | undefined;
  /** The used share of the swap space when the forecast began. */
  readonly firstSwapShare: number | undefined;
  /** True if the growth often ends without harm. The rule `disk-growing` then shows the forecast without a notification. */
  readonly mayEnd: boolean;
  /** True if the growth has ended, but only because the resource is all but exhausted. */
  readonly hasPaused?: boolean;
}

interface Tracked {
  readonly forecast: Forecast;
  readonly volume: string | undefined;
  estimate: Estimate | null;
}

interface Measured extends Pick<Estimate, 'atMs' | 'share' | 'swapShare'> {
  /** True for a disk on which the kubelet deletes unused images. The rule `kubelet-disk-full` notifies if that fails. */
  readonly isCleaned: boolean;
  /** True if processes wait for memory. The used share of the memory then stays level, because the kernel evicts pages. */
  readonly isUnderPressure: boolean;
}

/** A rise of the swap space's used share by this much shows that a leak continues there. */
const minSwapGrowth = 0.002;
/**
 * Swapping keeps the used share of the memory below 95 %. So memory counts as exhausted from `share` on, once a leak has
 * taken the share `swapGrowth` of the swap space.
 */
const swapping = { share: 0.85, swapGrowth: 0.1 } as const;
/** Memory counts as exhausted while processes wait for it during this share of the time. */
const minMemoryPressure = 0.1;
const pressureWindowMs = 60_000;

export class TimeLeft {
  /** The forecasts by resource name. */
  #tracked: ReadonlyMap<string, Tracked> = new Map();
  /**
   * The peak utilizations that were loaded from disk at startup, by resource. An entry is removed when its resource is
   * measured again.
   */
  readonly #restoredPeaks: Map<string, Peak>;
  /** The kernel's total of the time in which processes waited for memory, and its moving average, at the last update. */
  #waited: { readonly seconds: number; readonly average: number; readonly atMs: number } | undefined;

  constructor(peaks: readonly Peak[] = []) {
    this.#restoredPeaks = new Map(peaks.map((peak) => [peak.resource, peak]));
  }

  get isFull(): boolean {
    return this.#tracked.size >= maxShares;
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
  // oxlint-disable-next-line complexity
  update(readings: readonly Reading[], nowMs: number): void {
    const tracked = new Map<string, Tracked>();
    const named = (name: string): Reading[] => readings.filter(({ metric }) => metric.name === name);
    const uptimeSeconds = named('system.uptime')[0]?.value;
    const cleaned = named('starling.kubernetes.disk.utilization').map(({ metric }) => metric.attributes[mountpoint]);
    const isWarmingUp = uptimeSeconds !== undefined && uptimeSeconds < warmUpSeconds;
    const memoryPressure = this.#memoryPressure(named('starling.pressure.memory.some')[0]?.value ?? 0, nowMs);
    for (const { metric, value: share, facts } of readings) {
      const kind = shareKinds.get(metric.name);
      if (kind === undefined) continue;
      const resource = kind.resource(metric.attributes);
      const known = this.#tracked.get(resource);
      // The forecast for a ZFS pool stands for the datasets that share its free space.
      if (facts?.['partOf'] !== undefined && !known?.estimate) continue;
      if (known === undefined && ((share ?? 0) < minTrackedShare || tracked.size >= maxShares)) continue;
      const entry = known ?? {
        forecast: new Forecast(this.#restoredPeaks.get(resource)),
        volume: kind.volume?.(metric.attributes),
        estimate: null,
      };
      this.#restoredPeaks.delete(resource);
      tracked.set(resource, entry);
      const from = isWarmingUp ? (kind.fromAfterBoot ?? kind.from) : kind.from;
      if (share === undefined) continue;
      const swapShare = resource === 'memory' ? named('system.paging.utilization')[0]?.value : undefined;
      const isCleaned =
        metric.name === 'system.filesystem.utilization' && cleaned.includes(metric.attributes[mountpoint]);
      entry.forecast.add(share, nowMs);
      // The forecast for the memory follows a leak into the swap space, which then needs no forecast of its own.
      if (resource === 'swap space' && entry.estimate === null && this.#tracked.get('memory')?.estimate) continue;
      const isUnderPressure = resource === 'memory' && memoryPressure >= minMemoryPressure;
      const measured = { share, atMs: nowMs, swapShare, isCleaned, isUnderPressure };
      entry.estimate = nextEstimate(entry, { ...kind, from }, measured);
    }
    this.#tracked = tracked;
  }

  /** Returns a `starling.time_left` value for each resource that is forecast to run out. */
  readings(): Reading[] {
    return [...this.#tracked].flatMap(([resource, { estimate: last, volume }]): Reading[] => {
      if (last === null) return [];
      const attributes = { resource, ...(last.mayEnd && { growth: 'may end' }) };
      const reason = describeTime(last.leftMs) + (last.hasPaused === true ? ' if its use grows again' : '');
      const metric = { name: timeLeftMetric, attributes, unit: 's', type: 'gauge', exponent: 0 } as const;
      return [
        { metric, value: Math.round(last.leftMs / 1_000), reason, ...(volume !== undefined && { facts: { volume } }) },
      ];
    });
  }

  /** Returns the share of the time in which processes waited for memory, as a moving average, since waits come in bursts. */
  #memoryPressure(seconds: number, atMs: number): number {
    const before = this.#waited ?? { seconds, average: 0, atMs };
    const waitedMs = 1_000 * Math.max(0, seconds - before.seconds);
    const average = (before.average * pressureWindowMs + waitedMs) / (pressureWindowMs + atMs - before.atMs);
    this.#waited = { seconds, average, atMs };
    return average;
  }
}

// oxlint-disable-next-line complexity
function nextEstimate({ forecast, estimate: last }: Tracked, kind: ShareKind, measured: Measured): Estimate | null {
  const { share, atMs, swapShare, isCleaned, isUnderPressure } = measured;
  if (last === null && (share < kind.from || share > kind.until)) return null;
  const firstSwapShare = last?.firstSwapShare ?? swapShare;
  const prediction = forecast.predict(last !== null);
  if (prediction !== null) {
    const mayEnd = isCleaned || (kind.isDisk === true && prediction.isYoung && last?.mayEnd !== false);
    return { leftMs: prediction.leftMs, atMs, share, swapShare, firstSwapShare, mayEnd };
  }
  if (last === null) return null;
  const isRelieved = share < last.share - reliefShare;
  if (!isRelieved && atMs - last.atMs <= Math.max(minHoldMs, last.leftMs / 10)) return last;
  const swapGrowth = (swapShare ?? 0) - (last.swapShare ?? 1);
  if (swapGrowth >= minSwapGrowth && share >= kind.from) {
    const leftMs = Math.min(maxHorizonMs, ((1 - (swapShare ?? 0)) * (atMs - last.atMs)) / swapGrowth);
    return { leftMs, atMs, share, swapShare, firstSwapShare, mayEnd: false };
  }
  // A resource that has stopped growing because it is full must not be announced as resolved.
  const hasMovedToSwap = share >= swapping.share && (swapShare ?? 0) - (firstSwapShare ?? 1) >= swapping.swapGrowth;
  const isExhausted = share >= exhaustedShare || ((isUnderPressure || hasMovedToSwap) && !isRelieved);
  return isExhausted && !last.mayEnd ? { ...last, hasPaused: true } : null;
}

function describeTime(leftMs: number): string {
  const minutes = Math.round(leftMs / 60_000);
  if (minutes < 2) return 'about a minute';
  return minutes < 100 ? `about ${minutes} minutes` : `about ${Math.round(minutes / 60)} hours`;
}

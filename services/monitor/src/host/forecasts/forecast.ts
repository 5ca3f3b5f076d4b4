/**
 * Forecasts when a resource's utilization will reach 100 %. The recent values are examined over several time windows,
 * from three minutes to half a day. To avoid false alarms, all of the following must hold:
 * - The utilization has grown in every part of the window, unlike after writing one large file.
 * - The growth is not slowing down, unlike a cache that is warming up.
 * - The forecast looks ahead at most twice the window's length, so a short burst is not extrapolated far.
 * - The utilization is above its earlier peaks, unlike a disk that is cleaned up every night.
 */
import { hourMs } from '@starling/contract';

export interface TimedShare {
  readonly atMs: number;
  readonly share: number;
}

/**
 * A forecast keeps its past values at four resolutions. These are the intervals between two values, in milliseconds.
 */
const stepsMs = [9_000, 60_000, 300_000, 1_200_000];
const parts = 6;
/**
 * A forecast splits its time window into six equal parts. It tries each of these numbers of data points per part. The
 * largest number is tried first, because a longer window is less noisy.
 */
const partSizes = [8, 6, 4, 3, 2];
const maxPoints = parts * 8;
const minWindowMs = 140_000;
export const maxHorizonMs = 12 * hourMs;
/**
 * If a resource has been filling for less than this time, the warning is delayed until the resource is about to run
 * out. This avoids false alarms from backups and cache warm-ups, which grow steadily for an hour or two and then stop.
 */
const youngGrowthMs = 2.75 * hourMs;
const youngHorizonMs = 20 * 60_000;
/** Growth counts as steady only if each part of the window grows by at least this fraction of the average rate. */
const minSteadiness = 0.5;
/**
 * Growth must not be levelling off: its rate at the end of the window must be at least this fraction of its rate at the
 * start.
 */
const minMomentum = 0.8;
/**
 * If a resource's utilization falls by this much, the peak before the fall is remembered as harmless. For the next
 * eight days, growth below that peak causes no forecast, so that a weekly backup raises no false alarm.
 */
const peakDrop = 0.05;
const peakMemoryMs = 8 * 24 * hourMs;
const peakMargin = 0.02;
/**
 * A utilization peak above this level is never remembered as harmless. If the utilization falls from so high, the cause
 * was probably a crash or an emergency cleanup.
 */
export const exhaustedShare = 0.95;
/** After a longer gap between two measurements, the forecast discards its data and starts again. */
const maxPauseMs = 150_000;

class Resolution {
  readonly points: TimedShare[] = [];
  readonly #stepMs: number;
  #open: TimedShare[] = [];
  #closedAtMs = Number.NEGATIVE_INFINITY;

  constructor(stepMs: number) {
    this.#stepMs = stepMs;
  }

  /**
   * Adds a measurement to the current time interval. If that completes the interval, stores the interval's mean and
   * returns it. Otherwise returns null.
   */
  add(point: TimedShare): TimedShare | null {
    this.#open.push(point);
    if (point.atMs - this.#closedAtMs < this.#stepMs) return null;
    const mean = meanOf(this.#open);
    this.#open = [];
    this.#closedAtMs = point.atMs;
    if (this.points.push(mean) > maxPoints) this.points.shift();
    return mean;
  }
}

export interface Prediction {
  readonly leftMs: number;
  /** True if the growth has been steady for less than about three hours. */
  readonly isYoung: boolean;
}

export class Forecast {
  #resolutions: readonly Resolution[] = [];
  #newest: TimedShare | null = null;
  /** The resource's highest utilization since its utilization last fell by `peakDrop` or more. */
  #rise = 0;
  #peak: TimedShare | null;

  /** `peak` is the resource's highest utilization that has proved harmless, as saved before the node restarted. */
  constructor(peak: TimedShare | null = null) {
    this.#peak = peak;
  }

  /**
   * Returns the resource's highest utilization that is known to be harmless. Normally a peak counts only after the
   * utilization has fallen again. If `isRiseOver` is true, the latest peak counts even without a fall.
   */
  peak(isRiseOver: boolean): TimedShare | null {
    const isNewPeak = isRiseOver && this.#rise < exhaustedShare && this.#rise > (this.#peak?.share ?? 0);
    return isNewPeak && this.#newest !== null ? { atMs: this.#newest.atMs, share: this.#rise } : this.#peak;
  }

  add(share: number, atMs: number): void {
    if (this.#newest === null || atMs - this.#newest.atMs > maxPauseMs)
      this.#resolutions = stepsMs.map((stepMs) => new Resolution(stepMs));
    this.#newest = { atMs, share };
    let point: TimedShare | null = this.#newest;
    for (const resolution of this.#resolutions) point &&= resolution.add(point);
    this.#notePeak(share, atMs);
  }

  /**
   * Returns the time until the utilization reaches 100 %, or null if it does not grow steadily.
   * @param isForecasting true while a forecast is already reported; the limits are then looser, so that the finding
   * does not flap
   */
  predict(isForecasting: boolean): Prediction | null {
    const newest = this.#newest;
    if (newest === null || (!isForecasting && newest.share <= (this.#peak?.share ?? 0) + peakMargin)) return null;
    for (const { points } of [...this.#resolutions].reverse())
      for (const size of partSizes) {
        const window = points.slice(-parts * size);
        const windowMs = newest.atMs - (window[0]?.atMs ?? newest.atMs);
        const slope =
          window.length === parts * size && windowMs >= minWindowMs ? steadySlope(window, size, newest) : null;
        const leftMs = slope === null ? Number.POSITIVE_INFINITY : Math.max(0, 1 - newest.share) / slope;
        const isYoung = windowMs < youngGrowthMs;
        const horizonMs = Math.min(2 * windowMs, isYoung ? youngHorizonMs : maxHorizonMs);
        if (leftMs <= horizonMs * (isForecasting ? 1.5 : 1)) return { leftMs, isYoung };
      }
    return null;
  }

  #notePeak(share: number, atMs: number): void {
    if (this.#peak !== null && atMs - this.#peak.atMs > peakMemoryMs) this.#peak = null;
    this.#rise = Math.max(this.#rise, share);
    if (this.#rise - share < peakDrop) return;
    if (this.#rise >= exhaustedShare) {
      // The resource was nearly full, and its utilization is now falling. Resume tracking peaks only when the
      // utilization is well below full. Otherwise a level on the way down would be remembered as a harmless peak.
      if (share < exhaustedShare - 4 * peakDrop) this.#rise = share;
      return;
    }
    if (this.#rise >= (this.#peak?.share ?? 0) - peakMargin) this.#peak = { atMs, share: this.#rise };
    this.#rise = share;
  }
}

/**
 * Returns how much the utilization grows per millisecond. Returns null if the growth is uneven, is slowing down or has
 * stopped.
 */
function steadySlope(window: readonly TimedShare[], partSize: number, newest: TimedShare): number | null {
  const means = Array.from({ length: parts }, (_, part) =>
    meanOf(window.slice(part * partSize, (part + 1) * partSize)),
  );
  const slopeOf = (from: number, to: number): number => {
    const first = means[from] as TimedShare;
    const last = means[to] as TimedShare;
    return (last.share - first.share) / (last.atMs - first.atMs);
  };
  const slope = slopeOf(0, parts - 1);
  const lastMean = means[parts - 1] as TimedShare;
  const isSteady = slope > 0 && means.slice(1).every((_, part) => slopeOf(part, part + 1) >= minSteadiness * slope);
  const hasMomentum = slopeOf(parts - 3, parts - 1) >= minMomentum * slopeOf(0, 2);
  const isGoingOn = newest.share - lastMean.share >= minSteadiness * slope * (newest.atMs - lastMean.atMs);
  return isSteady && hasMomentum && isGoingOn ? slope : null;
}

function meanOf(points: readonly TimedShare[]): TimedShare {
  const mean = (field: keyof TimedShare): number =>
    points.reduce((sum, point) => sum + point[field], 0) / points.length;
  return { atMs: mean('atMs'), share: mean('share') };
}

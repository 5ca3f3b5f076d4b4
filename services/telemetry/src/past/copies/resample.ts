/** Resamples history of several resolutions to the evenly spaced points of a chart. */
import { limits } from '@starling/gossip';
import type { TimeRange } from '../../view/network-reader.ts';

/** The past values of one metric at one resolution, oldest first. */
export interface PastValues {
  /** The Unix time at which the interval of the newest value ends. */
  readonly endMs: number;
  /** The length of the interval that each past value covers. */
  readonly stepMs: number;
  /** The time of each value. Present only if the values were measured at irregular intervals. */
  readonly timesMs?: readonly number[];
  readonly means: readonly (number | undefined)[];
  /** The maximum of each interval. If absent, the means serve as maxima. */
  readonly maxima?: readonly (number | undefined)[];
  /**
   * Returns false if these values must not be used for the given time, because a history with a finer resolution shows
   * a gap there. A mean over a longer interval would hide that gap.
   */
  readonly isKnownAt?: (atMs: number) => boolean;
}

export interface Resampled {
  readonly means: (number | null)[];
  readonly maxima: (number | null)[];
}

/**
 * The longest gap between two values of a node that does not indicate an outage. Gaps this long are normal in idle
 * mode, in which nodes publish less often to save CPU.
 */
export const maxIdleGapMs = 1.2 * limits.idleIntervalMs;
/** The longest gap between two samples of a calm node, which skips the measurements that show no change. */
export const maxCalmGapMs = 1.2 * limits.calmIntervalMs;

/**
 * Builds the points of a chart from histories of several resolutions. Each point's mean comes from the history whose
 * resolution best fits the chart, among the histories that have data for that time. Each point's maximum also takes all
 * finer histories into account.
 */
export function resample(range: TimeRange, sources: readonly PastValues[]): Resampled {
  const { fromMs, stepMs, steps, lastStepMs } = range;
  if (lastStepMs === undefined) return resampleWholeSteps(range, sources);
  const whole = resampleWholeSteps({ fromMs, stepMs, steps: steps - 1 }, sources);
  const last = resampleCutStep(fromMs + (steps - 1) * stepMs, lastStepMs, sources);
  return { means: [...whole.means, ...last.means], maxima: [...whole.maxima, ...last.maxima] };
}

/**
 * Returns the step in which a period ends. Each history continues where the next coarser history ends, so the step reaches
 * its last sample. A value that lasts beyond the end counts only if the step has no other value.
 */
function resampleCutStep(fromMs: number, stepMs: number, sources: readonly PastValues[]): Resampled {
  let sum = 0;
  let weight = 0;
  let highest = Number.NEGATIVE_INFINITY;
  let coveredUntilMs = fromMs;
  for (const source of sources.toSorted((a, b) => b.stepMs - a.stepMs)) {
    const sinceMs = coveredUntilMs;
    const { means, maxima = means } = source;
    for (let i = means.length - 1; i >= 0 && endOf(source, i) > fromMs; i--) {
      const value = means[i];
      const endMs = endOf(source, i);
      const lengthMs = lengthOf(source, i);
      if (value === undefined || endMs > fromMs + stepMs || endMs - lengthMs / 2 < fromMs) continue;
      highest = Math.max(highest, maxima[i] ?? value);
      if (endMs - lengthMs / 2 < sinceMs) continue;
      sum += value * lengthMs;
      weight += lengthMs;
      coveredUntilMs = Math.max(coveredUntilMs, endMs);
    }
  }
  if (weight > 0) return { means: [rounded(sum / weight)], maxima: [rounded(highest)] };
  // If the node did not run at the end of the period, a value that lasts beyond it has only later measurements.
  const known = sources.filter((source) => isKnown(source, fromMs + stepMs - 1));
  return resampleWholeSteps({ fromMs, stepMs, steps: 1 }, known);
}

function resampleWholeSteps(range: TimeRange, sources: readonly PastValues[]): Resampled {
  const isCoarse = ({ stepMs }: PastValues) => stepMs > range.stepMs;
  const inOrder = [...sources].sort((a, b) => (isCoarse(a) || isCoarse(b) ? a.stepMs - b.stepMs : b.stepMs - a.stepMs));
  const means = new Array<number | null>(range.steps).fill(null);
  const maxima = new Array<number | null>(range.steps).fill(null);
  for (const source of inOrder) {
    const sums = new Array<number>(range.steps).fill(0);
    const weights = new Array<number>(range.steps).fill(0);
    const highest = new Array<number>(range.steps).fill(Number.NEGATIVE_INFINITY);
    const { means: values, maxima: highs = values } = source;
    for (let i = 0; i < values.length; i++) {
      const value = values[i];
      if (value === undefined) continue;
      const lengthMs = lengthOf(source, i);
      const { first, last } = stepsOf(range, endOf(source, i) - lengthMs, lengthMs);
      const weight = Math.min(lengthMs, range.stepMs);
      for (let step = Math.max(0, first); step <= last && step < range.steps; step++) {
        sums[step] = (sums[step] as number) + value * weight;
        weights[step] = (weights[step] as number) + weight;
        highest[step] = Math.max(highest[step] as number, highs[i] ?? value);
      }
    }
    for (let step = 0; step < range.steps; step++) {
      const weight = weights[step] as number;
      if (weight === 0 || (isCoarse(source) && !isKnown(source, range.fromMs + (step + 0.5) * range.stepMs))) continue;
      const isFirst = means[step] === null;
      if (isFirst) means[step] = rounded((sums[step] as number) / weight);
      if (isFirst || !isCoarse(source))
        maxima[step] = rounded(Math.max(maxima[step] ?? Number.NEGATIVE_INFINITY, highest[step] as number));
    }
  }
  return { means, maxima };
}

function isKnown({ isKnownAt }: PastValues, atMs: number): boolean {
  return isKnownAt === undefined || isKnownAt(atMs);
}

function endOf({ endMs, stepMs, timesMs, means }: PastValues, index: number): number {
  return timesMs?.[index] ?? endMs - (means.length - 1 - index) * stepMs;
}

/** Returns the length of time that one value stands for. Recent values may be between 1 and 15 seconds apart. */
function lengthOf({ stepMs, timesMs }: PastValues, index: number): number {
  if (timesMs === undefined) return stepMs;
  // The series may not have existed before its first value.
  if (index === 0) return Math.min(stepMs, 1_250);
  const gapMs = (timesMs[index] as number) - (timesMs[index - 1] as number);
  if (gapMs > maxIdleGapMs) return stepMs;
  return Math.max(gapMs, Math.min(stepMs, 1.25 * Math.max(gapMs, 1_000)));
}

/**
 * Returns the value at this time from the first source that has a value, or undefined. `sources` must be finest first.
 */
export function valueAt(sources: readonly PastValues[], atMs: number): number | undefined {
  for (const source of sources) {
    if (!isKnown(source, atMs)) continue;
    const { endMs, stepMs, timesMs, means } = source;
    const next = timesMs?.findIndex((timeMs) => timeMs >= atMs) ?? Math.floor((atMs - endMs) / stepMs) + means.length;
    // If the requested time is at most one interval after the newest value, use the newest value. The next value has
    // not arrived yet.
    const index = next === -1 && atMs - endMs <= stepMs ? means.length - 1 : next;
    const value = means[index];
    if (value !== undefined && endOf(source, index) - lengthOf(source, index) <= atMs) return value;
  }
  return undefined;
}

/**
 * Returns the indexes of the first and last chart point whose centres lie in a time interval. If the interval is too
 * short to contain a centre, both indexes are the point nearest to the interval.
 */
function stepsOf({ fromMs, stepMs }: TimeRange, atMs: number, lengthMs: number): { first: number; last: number } {
  const first = Math.ceil((atMs - fromMs) / stepMs - 0.5);
  const last = Math.ceil((atMs + lengthMs - fromMs) / stepMs - 0.5) - 1;
  const own = Math.floor((atMs + lengthMs / 2 - fromMs) / stepMs);
  return { first: first <= last ? first : own, last: first <= last ? last : own };
}

/**
 * Rounds to four significant digits, because published values are only accurate to about 1/250 of their range. Very
 * large values may be Unix times, and are rounded only to whole numbers.
 */
function rounded(value: number): number {
  return value >= 1e9 ? Math.round(value) : Number(value.toPrecision(4));
}

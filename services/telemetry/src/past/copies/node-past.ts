/** Reads a node's past values from its published 24-hour history (PROTOCOL 4.11) and from its recent live values. */
import type { MetricInfo, Span } from '@starling/contract';
import { type Recap, recapSteps, type RecapValues } from '../format/recap.ts';
import { limits } from '@starling/gossip';
import { recentSampleLimits, type SampledValues } from './recent-samples.ts';
import { maxCalmGapMs, maxIdleGapMs, type PastValues } from './resample.ts';

/**
 * The shortest times over which a rate is taken. Two fast samples may be milliseconds apart, so that rounding would decide
 * their rate. A slow metric is read up to 2.5 s before the measurement that dates it, which is 5 % of its window.
 */
const rateWindowsMs = { fast: 500, slow: 50_000 } as const;

interface FilledValues extends Pick<SampledValues, 'timesMs' | 'values'> {
  /** When each value was measured. A slow sample may have waited for its publication. */
  readonly measuredAtMs: number[];
  /**
   * True if no rate can be taken since the previous sample. A counter begins anew with its node. And the mean
   * rate of a time in which the node was not heard is not its present rate.
   */
  readonly followsBreak: boolean[];
}

/**
 * Returns each metric's last hour and last day from a node's published history, optionally only for the given metrics.
 */
export function valuesOf(
  { endMs, lag, series }: Recap,
  metrics?: ReadonlySet<string>,
): ReadonlyMap<string, readonly [PastValues, PastValues]> {
  const hourStepMs = 1_000 * recapSteps.hour.seconds;
  const hourSteps = Math.max(0, ...series.map(({ hour }) => hour.length));
  // Do not let a 5-minute mean fill in a time for which the finer values of the last hour show an outage or no series.
  const isKnownAt = (hour: RecapValues, atMs: number): boolean => {
    const ago = 1 + Math.floor((endMs - atMs) / hourStepMs);
    return ago <= 0 || ago > hourSteps || hour[hour.length - ago] !== undefined;
  };
  const wanted = series.filter(({ metric }) => metrics?.has(metric) ?? true);
  return new Map(
    wanted.map(({ metric, hour, day, dayMaxima }) => [
      metric,
      [
        { endMs, stepMs: hourStepMs, means: hour },
        {
          endMs: endMs - lag * hourStepMs,
          stepMs: 1_000 * recapSteps.day.seconds,
          means: day,
          maxima: dayMaxima,
          isKnownAt: (atMs: number) => isKnownAt(hour, atMs),
        },
      ],
    ]),
  );
}

/**
 * Converts recent live values to chart input. `offsetMs` turns their monotonic times into Unix times. Counters become
 * rates.
 */
export function sampledValues(
  samples: SampledValues,
  definition: Pick<MetricInfo, 'type' | 'slow'> | undefined,
  offsetMs: number,
): PastValues {
  const filled = withSkippedValues(samples, definition);
  const { timesMs, values } = filled;
  const means = definition?.type === 'counter' ? ratesOf(filled, definition.slow === true) : values;
  return {
    endMs: (timesMs.at(-1) ?? 0) + offsetMs,
    // Treat each value as covering 25 % more than the usual time between values, so that a slightly late value leaves
    // no gap in a chart.
    stepMs: 1.25 * usualInterval(filled),
    timesMs: timesMs.map((atMs) => atMs + offsetMs),
    means,
  };
}

/** Returns the rate at each sample, since the newest sample that is more than a window older and follows the last break. */
function ratesOf(samples: FilledValues, isSlow: boolean): (number | undefined)[] {
  const { measuredAtMs, values: totals, followsBreak } = samples;
  const windowMs = isSlow ? rateWindowsMs.slow : rateWindowsMs.fast;
  let base = 0;
  return totals.map((total, i) => {
    const ageOf = (index: number): number => (measuredAtMs[i] as number) - (measuredAtMs[index] as number);
    if (followsBreak[i] === true || total < (totals[i - 1] ?? 0)) base = i;
    while (base < i && ageOf(base + 1) > windowMs) base += 1;
    return ageOf(base) > windowMs ? (1_000 * (total - (totals[base] as number))) / ageOf(base) : undefined;
  });
}

/**
 * Fills in the measurements that a calm node has not published, so that a chart has gaps only for outages. The skipped
 * measurements showed no change: a gauge kept its value, and a counter grew steadily.
 */
function withSkippedValues(
  samples: SampledValues,
  definition: Pick<MetricInfo, 'type' | 'slow'> | undefined,
): FilledValues {
  const timesMs: number[] = [];
  const values: number[] = [];
  const measuredAtMs: number[] = [];
  const followsBreak: boolean[] = [];
  for (const [i, atMs] of samples.timesMs.entries()) {
    const value = samples.values[i] as number;
    const previous = samples.values[i - 1] ?? value;
    const gapMs = atMs - (samples.timesMs[i - 1] ?? atMs);
    const unbrokenMs = samples.unbrokenMs[i] ?? 0;
    const isSameRun = samples.incarnations[i] === samples.incarnations[i - 1];
    const wasHeard = Math.min(gapMs, recentSampleLimits.unbrokenMs) <= Math.max(maxIdleGapMs, unbrokenMs);
    const hasSkipped = isSameRun && gapMs > maxIdleGapMs && gapMs <= Math.min(maxCalmGapMs, unbrokenMs);
    const steps = hasSkipped ? Math.max(2, Math.round(gapMs / limits.idleIntervalMs)) : 1;
    // A new counter of a user is published as zero, although it has had its first events by then.
    const followsFirstZero = i === 1 && definition?.slow === true && previous === 0;
    const toMs = atMs - (samples.waitedMs[i] ?? 0);
    const fromMs = measuredAtMs.at(-1) ?? toMs;
    for (let step = 1; step < steps; step++) {
      measuredAtMs.push(fromMs + ((toMs - fromMs) * step) / steps);
      timesMs.push(atMs - gapMs * (1 - step / steps));
      values.push(definition?.type === 'counter' ? previous + ((value - previous) * step) / steps : previous);
      followsBreak.push(followsFirstZero);
    }
    measuredAtMs.push(toMs);
    timesMs.push(atMs);
    values.push(value);
    followsBreak.push(!isSameRun || !wasHeard || followsFirstZero);
  }
  return { timesMs, measuredAtMs, values, followsBreak };
}

/**
 * Returns the lower median of up to 30 intervals between samples. The median ignores long gaps in which the node or the
 * series was away. A single interval may be such a gap, and so does not count.
 */
function usualInterval({ timesMs, followsBreak }: FilledValues): number {
  const skipped = Math.ceil(timesMs.length / 30);
  const intervals: number[] = [];
  for (let i = 1; i < timesMs.length; i += skipped)
    if (followsBreak[i] !== true) intervals.push((timesMs[i] ?? 0) - (timesMs[i - 1] ?? 0));
  return intervals.length < 2 ? 1_000 : (intervals.sort((a, b) => a - b)[(intervals.length - 1) >> 1] as number);
}

/** Returns the periods in which the node has values, oldest first. */
export function measuredPeriods(recap: Recap): Span[] {
  const periods: { fromMs: number; toMs: number }[] = [];
  const add = (fromMs: number, toMs: number) => {
    const last = periods.at(-1);
    if (last !== undefined && last.toMs >= fromMs) last.toMs = toMs;
    else periods.push({ fromMs, toMs });
  };
  const hourSteps = Math.max(0, ...recap.series.map(({ hour }) => hour.length));
  const hourStartMs = recap.endMs - hourSteps * 1_000 * recapSteps.hour.seconds;
  for (const resolution of ['day', 'hour'] as const) {
    const series = recap.series.map((one) => one[resolution]);
    const stepMs = 1_000 * recapSteps[resolution].seconds;
    const endMs = recap.endMs - (resolution === 'day' ? recap.lag * 1_000 * recapSteps.hour.seconds : 0);
    const steps = Math.max(0, ...series.map(({ length }) => length));
    for (let ago = steps; ago > 0; ago--) {
      const fromMs = endMs - ago * stepMs;
      // The day's history has one value for each 5 minutes. Ignore its last hour, because the hour's history is more
      // precise.
      const toMs = resolution === 'day' ? Math.min(fromMs + stepMs, hourStartMs) : fromMs + stepMs;
      if (toMs > fromMs && series.some((means) => means[means.length - ago] !== undefined)) add(fromMs, toMs);
    }
  }
  return periods;
}

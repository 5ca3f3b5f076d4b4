/**
 * Buffers the last day of the signed series in memory, as means over 30 seconds and over 5 minutes. The day is not read from
 * the store, because a machine must still publish it while its disk hangs or its clock is unset.
 */
import { metricId, type Now } from '@starling/gossip';
import {
  type Incident,
  maxOwnSteps,
  type Recap,
  type RecapPredecessor,
  type RecapSeries,
  recapSteps,
} from '../format/recap.ts';
import type { MeasuredValue } from '../series.ts';

/** Accumulates the measurements of one 30-second or 5-minute interval. */
interface Interval {
  /** The sum of the measured values, each multiplied by the seconds that it covers. */
  sum: number;
  /**
   * The total seconds that the measured values cover. The mean is weighted by time, because the sampling rate varies.
   */
  weight: number;
  max: number;
}

type Values = (number | undefined)[];

interface Series {
  hour: Values;
  day: Values;
  dayMaxima: Values;
  /**
   * The measurements collected so far for the series' next 30-second mean (`short`) and next 5-minute mean (`long`).
   */
  short: Interval;
  long: Interval;
}

const stepMs = recapSteps.hour.seconds * 1_000;
/** The number of 30-second intervals in a 5-minute interval. */
const ratio = recapSteps.day.seconds / recapSteps.hour.seconds;

const emptyInterval = (): Interval => ({ sum: 0, weight: 0, max: Number.NEGATIVE_INFINITY });

export class Recorder {
  #metrics: ReadonlySet<string> = new Set();
  /**
   * The names of the recorded metrics, without attributes. Readings are first filtered by name, which is cheaper than
   * building the full series id of every reading.
   */
  #names: ReadonlySet<string> = new Set();
  readonly #series = new Map<string, Series>();
  /** The end of the newest complete 30-second interval, on the monotonic clock. */
  #endMs: number;
  #steps = 0;
  /** How many 30-second means have been recorded since the newest 5-minute mean. */
  #lag: number;

  #predecessor: RecapPredecessor | undefined;

  /**
   * Starts recording. `saved` is an existing history to continue, saved before a restart or inherited from a replaced
   * node.
   */
  constructor(metrics: readonly string[], saved: Recap | null, now: Now) {
    const recap = saved && withRoundDay(saved);
    this.select(metrics);
    this.#endMs = now.monotonicMs;
    this.#predecessor = recap?.predecessor;
    this.#lag = recap?.lag ?? roundLagAt(now.wallMs);
    if (recap === null) return;
    for (const { metric, hour, day, dayMaxima } of recap.series) {
      const long = emptyInterval();
      for (const value of hour.slice(Math.max(0, hour.length - recap.lag)))
        if (value !== undefined) add(long, value, recapSteps.hour.seconds);
      const values = { hour: [...hour], day: [...day], dayMaxima: [...dayMaxima] };
      this.#series.set(metric, { ...values, short: emptyInterval(), long });
    }
    // Record the time in which the node was down as missing values. If the system clock was set back, add no missing
    // values and simply continue, so that the history stays in order.
    const downMs = Math.max(0, now.wallMs - recap.endMs);
    const missed = Math.floor(downMs / stepMs);
    // Continue the intervals of the saved history, or its values would move to later times with each restart.
    this.#endMs -= downMs % stepMs;
    for (let i = 0; i < Math.min(missed, recapSteps.day.max * ratio); i++) this.#endStep();
    // If the history was just inherited from a replaced node, the gap added above precedes this node's start. Reset
    // `ownSteps` to 0, so that the gap does not count as measured by this node.
    if (recap.predecessor?.ownSteps === 0) this.#predecessor = recap.predecessor;
  }

  /** The number of complete 30-second intervals since this node began to record its metric history. */
  get steps(): number {
    return this.#steps;
  }

  /** The ids of the series that have at least one value in the 24-hour history. */
  get recorded(): string[] {
    const isKnown = (value: number | undefined): boolean => value !== undefined;
    return [...this.#series]
      .filter(([, { hour, day, short }]) => short.weight > 0 || hour.some(isKnown) || day.some(isKnown))
      .map(([id]) => id);
  }

  /** Sets which metrics are recorded from now on, and discards the history of all other metrics. */
  select(metrics: readonly string[]): void {
    this.#metrics = new Set(metrics);
    this.#names = new Set(metrics.map((id) => id.replace(/\{.*/s, '')));
    for (const id of this.#series.keys()) if (!this.#metrics.has(id)) this.#series.delete(id);
  }

  update(values: readonly MeasuredValue[], { monotonicMs }: Now): void {
    const steps = Math.floor((monotonicMs - this.#endMs) / stepMs);
    for (let i = 0; i < Math.min(steps, recapSteps.day.max * ratio); i++) this.#endStep();
    this.#endMs += steps * stepMs;
    this.#steps += steps;
    for (const { metric, value, seconds } of values) {
      if (!this.#names.has(metric.name)) continue;
      const id = metricId(metric);
      if (this.#metrics.has(id)) this.#add(id, value, Math.min(seconds, recapSteps.hour.seconds));
    }
  }

  /** Returns a snapshot of the history. The 30-second interval that is still in progress is left out. */
  recap({ monotonicMs, wallMs }: Now, incidents: readonly Incident[]): Recap {
    const endMs = Math.max(0, Math.round(wallMs - (monotonicMs - this.#endMs)));
    const series: RecapSeries[] = [...this.#series].map(([metric, { hour, day, dayMaxima }]) => ({
      ...{ metric, hour, day, dayMaxima },
    }));
    const predecessor = this.#predecessor;
    return { endMs, lag: this.#lag, ...(predecessor && { predecessor }), series, incidents };
  }

  #add(id: string, value: number, seconds: number): void {
    const series = this.#series.get(id) ?? {
      hour: [],
      day: [],
      dayMaxima: [],
      short: emptyInterval(),
      long: emptyInterval(),
    };
    this.#series.set(id, series);
    add(series.short, value, seconds);
    add(series.long, value, seconds);
  }

  #endStep(): void {
    this.#lag = (this.#lag + 1) % ratio;
    const { nodeId, ownSteps } = this.#predecessor ?? { nodeId: '', ownSteps: maxOwnSteps };
    this.#predecessor = ownSteps < maxOwnSteps ? { nodeId, ownSteps: ownSteps + 1 } : undefined;
    // A mean of the first minutes of a machine would also be drawn for the minutes before the machine's first start.
    const isFirstInterval = this.#series.values().every(({ hour }) => hour.length < ratio - 1);
    for (const series of this.#series.values()) {
      const { short, long } = series;
      push(series.hour, short.weight === 0 ? undefined : short.sum / short.weight, recapSteps.hour.max);
      series.short = emptyInterval();
      if (this.#lag !== 0) continue;
      pushDay(series, isFirstInterval ? emptyInterval() : long);
      series.long = emptyInterval();
    }
  }
}

/** Returns the lag with which the 5-minute intervals end within 15 seconds of the steps of a chart. */
function roundLagAt(wallMs: number): number {
  return Math.round(wallMs / stepMs) % ratio;
}

/** Moves the 5-minute values of an earlier release, or from before a step of the clock, to the nearest steps of a chart. */
function withRoundDay(recap: Recap): Recap {
  const lag = roundLagAt(recap.endMs);
  const shift = recap.lag - lag;
  const series = recap.series.map(({ metric, hour, day, dayMaxima }): RecapSeries => {
    // The newest value now lies in the open interval, which continues from the values of the hour.
    if (shift < -ratio / 2) return { metric, hour, day: day.slice(0, -1), dayMaxima: dayMaxima.slice(0, -1) };
    if (shift <= ratio / 2) return { metric, hour, day, dayMaxima };
    // The open interval has now ended.
    const open = emptyInterval();
    for (const value of hour.slice(-recap.lag, hour.length - lag)) if (value !== undefined) add(open, value, 1);
    const closed = { metric, hour, day: [...day], dayMaxima: [...dayMaxima] };
    pushDay(closed, open);
    return closed;
  });
  return { ...recap, lag, series };
}

function pushDay({ day, dayMaxima }: Pick<Series, 'day' | 'dayMaxima'>, { sum, weight, max }: Interval): void {
  push(day, weight === 0 ? undefined : sum / weight, recapSteps.day.max);
  push(dayMaxima, weight === 0 ? undefined : max, recapSteps.day.max);
}

function add(interval: Interval, value: number, seconds: number): void {
  interval.sum += value * seconds;
  interval.weight += seconds;
  interval.max = Math.max(interval.max, value);
}

function push(values: Values, value: number | undefined, max: number): void {
  values.push(value);
  if (values.length > max) values.shift();
}

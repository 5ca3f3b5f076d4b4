/** Reads the signed month and year out of the store, and joins them with the values from before the store. */
import { ageSuffix } from '@starling/contract';
import { type LongRecap, type LongSeries, longKinds, type LongSpan, longSpans } from '../../format/long-recap.ts';
import { shareOf, whole } from '../../query/coverage.ts';
import type { SeriesStore, StoredSeries } from '../../store/series-store.ts';
import type { StepRange } from '../../store/step-totals.ts';
import { signedIdOf } from './series-groups.ts';

export interface Step {
  readonly mean: number;
  readonly max: number;
  /** True if the store has the series for only a part of the step, so that an earlier value of that step is better. */
  readonly isPartial?: boolean;
}

/** Returns the step of one series that begins at a Unix time. */
export type StepReader = (startMs: number) => Step | undefined;
/** The steps of several series, by their ids. */
export type StepSource = (metric: string) => StepReader | undefined;

/** Returns the Unix times at which the steps of a span begin. */
export function startsOf(span: LongSpan, endMs: number): number[] {
  const { stepMs, count } = longSpans[span];
  return Array.from({ length: count }, (_, step) => endMs - (count - step) * stepMs);
}

/** A record that has lacked room has longer steps, of which each stands for several steps of its span. */
function stepReaderOf({ endMs, stepMs }: LongRecap, { means, maxima }: LongSeries): StepReader {
  return (startMs) => {
    const index = means.length - Math.ceil((endMs - startMs) / stepMs);
    const mean = means[index];
    return mean === undefined ? undefined : { mean, max: maxima[index] ?? mean };
  };
}

export function sourceOfRecap(recap: LongRecap): StepSource {
  return (metric) => {
    const series = recap.series.find((one) => one.metric === metric);
    return series && stepReaderOf(recap, series);
  };
}

/** Returns the steps of a span that ends at `endMs`. */
export function rangeOf(span: LongSpan, endMs: number): StepRange {
  const { stepMs, count } = longSpans[span];
  return { fromMs: endMs - count * stepMs, stepMs, steps: count };
}

/** Rejects if a file cannot be read. */
export async function sourceOfStore(
  store: SeriesStore,
  range: StepRange,
  isSigned: (series: StoredSeries) => boolean,
): Promise<StepSource> {
  const { stepMs } = range;
  const wanted = [...store.series].filter(isSigned);
  const maxima = new Map<StoredSeries, Float64Array>();
  await store.read(wanted, range, 'max', (series, { values }) => maxima.set(series, values));
  const readers = new Map<string, StepReader[]>();
  await store.read(wanted, range, 'mean', (series, { values, partial }) => {
    readers.getOrInsert(signedIdOf(series.id), []).push((startMs) => {
      const step = (startMs - range.fromMs) / stepMs;
      const mean = values[step] ?? Number.NaN;
      if (Number.isNaN(mean)) return undefined;
      const isPartial = shareOf(partial.get(step) ?? whole) < 1;
      if (!series.entry.name.endsWith(ageSuffix)) return { mean, max: maxima.get(series)?.[step] ?? mean, isPartial };
      // The store has the age of a Unix time, and the records have the time.
      const time = (startMs + stepMs / 2) / 1_000 - mean;
      return { mean: time, max: time, isPartial };
    });
  });
  return (metric) => joinReaders(readers.get(metric) ?? []);
}

/** The first reader with a whole step gives the mean, so that the first minutes of a store replace no inherited day. */
export function joinReaders(readers: readonly StepReader[]): StepReader {
  return (startMs) => {
    const steps = readers.flatMap((read) => read(startMs) ?? []);
    const best = steps.find(({ isPartial }) => isPartial !== true) ?? steps[0];
    return best && { ...best, max: Math.max(...steps.map(({ max }) => max)) };
  };
}

/**
 * Returns a day as the mean of its steps in the month, if the store lacks some of these steps. That is the day on which a
 * predecessor ended, and each day of a node without a file of series.
 */
export function dayOfMonth(startMs: number, month: StepReader, storedMonth: StepReader): Step | undefined {
  const { stepMs } = longSpans.month;
  const startsMs = Array.from({ length: longSpans.year.stepMs / stepMs }, (_, step) => startMs + step * stepMs);
  if (startsMs.every((atMs) => month(atMs) === undefined || storedMonth(atMs) !== undefined)) return undefined;
  const steps = startsMs.flatMap((atMs) => month(atMs) ?? []);
  const sum = steps.reduce((total, { mean }) => total + mean, 0);
  return { mean: sum / steps.length, max: Math.max(...steps.map(({ max }) => max)) };
}

/** Returns the record of a span that ends at `endMs`. Series without a value are left out. */
export function recapOfSteps(span: LongSpan, endMs: number, metrics: readonly string[], source: StepSource): LongRecap {
  const series = metrics.flatMap((metric) => {
    const read = source(metric);
    const all = startsOf(span, endMs).map((startMs) => read?.(startMs));
    const first = all.findIndex((step) => step !== undefined);
    const steps = all.slice(first);
    return first === -1
      ? []
      : { metric, means: steps.map((step) => step?.mean), maxima: steps.map((step) => step?.max) };
  });
  const recap = { endMs, stepMs: longSpans[span].stepMs, series };
  // A decoded record takes one byte of memory for each value.
  return longKinds[span].decode(longKinds[span].encode(recap)) ?? recap;
}

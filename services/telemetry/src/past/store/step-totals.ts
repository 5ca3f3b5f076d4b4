/**
 * Adds up stored rows into the steps of a chart. A day of 200 series has 288,000 values, so the loops here are small and
 * use only typed arrays, which lets V8 compile them within the first rows.
 */
import {
  type Coverage,
  isWhole,
  wholeSpan,
  joinCoverages,
  type MeasuredWindow,
  shareOf,
  whole,
  type Window,
} from '../query/coverage.ts';
import { endOfRange, type TimeRange } from '../query/query-time.ts';
import { decodeValue, missingCode } from './value-code.ts';
import type { PartialSlots } from './coverage-block.ts';
import { type Entry, maximumCodeAt, meanCodeAt, minFirstRowMs, minuteMs, slotsPerFile } from './layout.ts';
import { coveredSecondsOf, type Row } from './open-interval.ts';

export type Statistic = 'mean' | 'max';

/** All times are multiples of a minute. */
export type StepRange = TimeRange;

export interface StepValues {
  /** The mean or the maximum of the time in which the series existed. NaN stands for a step without a value. */
  readonly values: Float64Array;
  /** The coverage of each step that has a value, if the series existed for only a part of that step. */
  readonly partial: ReadonlyMap<number, Coverage>;
  /** For how long the node measured in each step while the series existed. A coverage also includes an outage of the node. */
  readonly measuredSeconds: Float32Array;
}

/** The steps in which a file begins within a range. The first row of a store also has the values of a short minute before it. */
export interface Beginning {
  readonly rowStep: number;
  readonly valueStep: number;
}

interface AddedRow extends MeasuredWindow {
  readonly sequence: number;
  /** Has a 1 for each wanted series that did not exist in the row; null if all existed. */
  absent: Uint8Array | null;
  readonly partial: PartialSlots;
}

/** A step counts as measured if it lacks less than both: a restart of the node, and a twentieth of the step's time so far. */
const negligible = { seconds: 45, share: 0.05 } as const;

type WantedSeries = Entry & { readonly slot: number };

export class StepTotals {
  /** True if the file has rows from before the range. */
  hasEarlierRows = false;
  /** The Unix time of the file's first measurement, if that time is known. A crash may have lost the first rows. */
  beganAtMs = Number.POSITIVE_INFINITY;
  readonly #range: StepRange;
  readonly #isMaximum: boolean;
  /** The weighted sums or the maxima. The values of one step lie side by side, as they do in a row. */
  readonly #totals: Float64Array;
  readonly #weights: Float32Array;
  /** Has a 1 where a series lacks a row of the step, or a part of one. */
  readonly #hasGap: Uint8Array;
  /** For how long each series existed without a value; null until there is such a time. */
  #unknownSeconds: Float32Array | null = null;
  /** The Unix time at which the measurements of the range begin. */
  #firstMs = Number.POSITIVE_INFINITY;
  readonly #measuredSeconds: Float64Array;
  /** The rows of each step, sorted by time. */
  readonly #rows: AddedRow[][];
  readonly #slots: Uint8Array;
  readonly #firstSequences: Uint32Array;

  constructor(wanted: readonly WantedSeries[], range: StepRange, statistic: Statistic) {
    const { steps } = range;
    this.#range = range;
    this.#isMaximum = statistic === 'max';
    this.#totals = new Float64Array(wanted.length * steps).fill(this.#isMaximum ? Number.NEGATIVE_INFINITY : 0);
    this.#weights = new Float32Array(wanted.length * steps);
    this.#hasGap = new Uint8Array(wanted.length * steps);
    this.#measuredSeconds = new Float64Array(steps);
    this.#rows = Array.from({ length: steps }, () => []);
    this.#slots = Uint8Array.from(wanted, ({ slot }) => slot);
    this.#firstSequences = Uint32Array.from(wanted, ({ firstSequence }) => firstSequence);
  }

  /** The first step in which the file has a row, or the number of steps if it has no row. */
  get firstMeasuredStep(): number {
    const step = this.#measuredSeconds.findIndex((seconds) => seconds > 0);
    return step === -1 ? this.#measuredSeconds.length : step;
  }

  get beginning(): Beginning {
    const { fromMs, stepMs } = this.#range;
    const rowStep = this.firstMeasuredStep;
    return { rowStep, valueStep: Math.max(0, Math.min(rowStep, Math.floor((this.#beginsAtMs - fromMs) / stepMs))) };
  }

  get #beginsAtMs(): number {
    return Math.min(this.beganAtMs, this.#firstMs);
  }

  /** @param window the Unix times that the row stands for */
  addRow({ bytes, header, partial }: Row, window: Window): void {
    const step = Math.floor((window.from - this.#range.fromMs) / this.#range.stepMs);
    const rows = this.#rows[step];
    if (rows === undefined) return;
    this.#firstMs = Math.min(this.#firstMs, window.to - 1_000 * header.seconds, firstCoveredMs(window, bytes, partial));
    const { seconds, sequence } = header;
    const row = { from: window.from, to: window.to, seconds, sequence, absent: null, partial };
    rows.push(row);
    if (window.from <= (rows.at(-2)?.from ?? 0)) rows.sort((a, b) => a.from - b.from || a.sequence - b.sequence);
    this.#measuredSeconds[step] = (this.#measuredSeconds[step] as number) + seconds;
    this.#addCells(bytes, row, step);
  }

  #addCells(bytes: Uint8Array, row: AddedRow, step: number): void {
    const { sequence, partial } = row;
    const totals = this.#totals;
    const weights = this.#weights;
    const slots = this.#slots;
    const hasPartialSlots = partial.size > 0;
    for (let i = 0, at = step * slots.length; i < slots.length; i++, at++) {
      const slot = slots[i] as number;
      if (sequence < (this.#firstSequences[i] as number) || maximumCodeAt(bytes, slot) === missingCode) {
        (row.absent ??= new Uint8Array(slots.length))[i] = 1;
        this.#hasGap[at] = 1;
        continue;
      }
      const coverage = hasPartialSlots ? partial.get(slot) : undefined;
      if (coverage !== undefined) this.#hasGap[at] = 1;
      const seconds = coverage ? coveredSecondsOf(row.seconds, row, shareOf(coverage)) : row.seconds;
      const meanCode = meanCodeAt(bytes, slot);
      if (meanCode === missingCode) {
        this.#addUnknown(at, seconds);
        continue;
      }
      weights[at] = (weights[at] as number) + seconds;
      totals[at] = this.#isMaximum
        ? Math.max(totals[at] as number, decodeValue(maximumCodeAt(bytes, slot)))
        : (totals[at] as number) + decodeValue(meanCode) * seconds;
    }
  }

  #addUnknown(at: number, seconds: number): void {
    const unknown = (this.#unknownSeconds ??= new Float32Array(this.#weights.length));
    unknown[at] = (unknown[at] as number) + seconds;
  }

  /** Returns the values of one wanted series. */
  valuesOf(index: number): StepValues {
    const values = new Float64Array(this.#measuredSeconds.length).fill(Number.NaN);
    const partial = new Map<number, Coverage>();
    const measuredSeconds = new Float32Array(values.length);
    const firstStep = this.hasEarlierRows ? -1 : this.firstMeasuredStep;
    for (let step = 0, at = index; step < values.length; step++, at += this.#slots.length) {
      const weight = this.#weights[at] as number;
      if (weight === 0) continue;
      values[step] = (this.#totals[at] as number) / (this.#isMaximum ? 1 : weight);
      measuredSeconds[step] = weight + (this.#unknownSeconds?.[at] ?? 0);
      if (step !== firstStep && this.#hasGap[at] === 0) continue;
      const coverage = this.#coverageOf(index, step, step === firstStep);
      if (!isWhole(coverage)) partial.set(step, coverage);
    }
    return { values, partial, measuredSeconds };
  }

  #coverageOf(index: number, step: number, isFirst: boolean): Coverage {
    const from = this.#range.fromMs + step * this.#range.stepMs;
    const coverageIn = ({ absent, partial }: AddedRow): Coverage | undefined =>
      absent?.[index] === 1 ? undefined : (partial.get(this.#slots[index] as number) ?? whole);
    return joinCoverages({ from, to: from + this.#range.stepMs }, this.#rows[step] ?? [], coverageIn, isFirst);
  }

  /**
   * Marks the steps in which the node did not measure, or in which a wanted series existed without a value.
   * @param untilMs the Unix time of the last measurement
   * @param isFirstFile false for a file that the node has added when its other files were full
   */
  markUnmeasured(unmeasured: Uint8Array, untilMs: number, isFirstFile: boolean): void {
    const { fromMs, stepMs, steps } = this.#range;
    const count = this.#slots.length;
    // The step in which a file begins has the mean of the time since that beginning.
    const beginsAtMs = this.hasEarlierRows ? Number.NEGATIVE_INFINITY : this.#beginsAtMs;
    const firstStep = this.hasEarlierRows ? -1 : this.firstMeasuredStep;
    for (let step = 0; step < steps; step++) {
      const startMs = fromMs + step * stepMs;
      const endMs = Math.min(startMs + stepMs, untilMs, endOfRange(this.#range));
      const isBeforeNode = isFirstFile && startMs + stepMs <= beginsAtMs && startMs < untilMs;
      // The first row may also have the seconds of a short minute before its step.
      const sinceMs = Math.max(beginsAtMs, step === firstStep ? startMs - minFirstRowMs : startMs);
      const absentSeconds = (endMs - sinceMs) / 1_000 - (this.#measuredSeconds[step] as number);
      const limit = Math.max(negligible.seconds, (negligible.share * (endMs - sinceMs)) / 1_000);
      const unknown = this.#unknownSeconds?.subarray(step * count, (step + 1) * count) ?? [];
      if (isBeforeNode || Math.max(0, absentSeconds) + Math.max(0, ...unknown) > limit) unmeasured[step] = 1;
    }
  }
}

/** The first half hour and the first day of a file may have an outage, so only their coverages tell when they began. */
function firstCoveredMs({ from, to }: Window, bytes: Uint8Array, partial: PartialSlots): number {
  // A coverage counts the first minute in full. That error is negligible in a half hour, but not in a row of one minute.
  if (to - from <= minuteMs) return Number.POSITIVE_INFINITY;
  let units = Number.POSITIVE_INFINITY;
  for (let slot = 0; slot < slotsPerFile && units > 0; slot++)
    if (maximumCodeAt(bytes, slot) !== missingCode) units = Math.min(units, partial.get(slot)?.[0]?.[0] ?? 0);
  return from + ((to - from) * units) / wholeSpan;
}

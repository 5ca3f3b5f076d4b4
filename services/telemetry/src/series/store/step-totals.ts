/**
 * Adds up stored rows into the steps of a chart. A day of 200 series has 288,000 values, so the loops here are small and
 * use only typed arrays, which lets V8 compile them within the first rows.
 */
import { decodeValue, missingCode } from '../value-code.js';
import { type Entry, maximumCodeAt, meanCodeAt, type RowHeader } from './layout.js';

export type Statistic = 'mean' | 'max';

/** Equal steps. The start and the step are multiples of a minute. */
export interface StepRange {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly steps: number;
}

export interface ReadOptions {
  /** Whether a series counts as zero while it is absent, as in a sum. By default, that is so for amounts and rates. */
  readonly isZeroWhenAbsent?: boolean;
  /** Gets a 1 for each step in which the node did not measure, or a wanted series had no value. */
  readonly unmeasured?: Uint8Array;
}

/** A step counts as measured if it lacks less than both: a restart of the node, and a twentieth of the step. */
const negligible = { seconds: 45, share: 0.05 } as const;

type WantedSeries = Entry & { readonly slot: number };

export class StepTotals {
  /** True if the file has rows from before the range. */
  hasEarlierRows = false;
  readonly #range: StepRange;
  readonly #wanted: readonly WantedSeries[];
  readonly #isMaximum: boolean;
  /** The weighted sums or the maxima. The values of one step lie side by side, as they do in a row. */
  readonly #totals: Float64Array;
  readonly #weights: Float32Array;
  /** For how long each series existed without a value; null until there is such a time. */
  #unknownSeconds: Float32Array | null = null;
  /** The Unix time at which the measurements of the range begin. */
  #firstMs = Number.POSITIVE_INFINITY;
  readonly #measuredSeconds: Float64Array;
  readonly #slots: Uint8Array;
  readonly #firstSequences: Uint32Array;

  constructor(wanted: readonly WantedSeries[], range: StepRange, statistic: Statistic) {
    const { steps } = range;
    this.#range = range;
    this.#wanted = wanted;
    this.#isMaximum = statistic === 'max';
    this.#totals = new Float64Array(wanted.length * steps).fill(this.#isMaximum ? Number.NEGATIVE_INFINITY : 0);
    this.#weights = new Float32Array(wanted.length * steps);
    this.#measuredSeconds = new Float64Array(steps);
    this.#slots = Uint8Array.from(wanted, ({ slot }) => slot);
    this.#firstSequences = Uint32Array.from(wanted, ({ firstSequence }) => firstSequence);
  }

  /** The first step in which the file has a row, or the number of steps if it has no row. */
  get firstMeasuredStep(): number {
    const step = this.#measuredSeconds.findIndex((seconds) => seconds > 0);
    return step === -1 ? this.#measuredSeconds.length : step;
  }

  addRow(step: number, row: Uint8Array, { sequence, seconds, interval }: RowHeader, rowStepMs: number): void {
    this.#firstMs = Math.min(this.#firstMs, (interval + 1) * rowStepMs - 1_000 * seconds);
    const totals = this.#totals;
    const weights = this.#weights;
    const slots = this.#slots;
    this.#measuredSeconds[step] = (this.#measuredSeconds[step] as number) + seconds;
    for (let i = 0, at = step * slots.length; i < slots.length; i++, at++) {
      const meanCode = meanCodeAt(row, slots[i] as number);
      if (sequence < (this.#firstSequences[i] as number)) continue;
      if (meanCode === missingCode) {
        if (maximumCodeAt(row, slots[i] as number) !== missingCode) this.#addUnknown(at, seconds);
        continue;
      }
      weights[at] = (weights[at] as number) + seconds;
      totals[at] = this.#isMaximum
        ? Math.max(totals[at] as number, decodeValue(maximumCodeAt(row, slots[i] as number)))
        : (totals[at] as number) + decodeValue(meanCode) * seconds;
    }
  }

  #addUnknown(at: number, seconds: number): void {
    const unknown = (this.#unknownSeconds ??= new Float32Array(this.#weights.length));
    unknown[at] = (unknown[at] as number) + seconds;
  }

  /** Returns the values of one wanted series, with NaN where nothing is known. */
  valuesOf(
    index: number,
    isZeroWhenAbsent: boolean = (this.#wanted[index] as WantedSeries).isZeroWhenAbsent,
  ): Float64Array {
    const values = new Float64Array(this.#measuredSeconds.length).fill(Number.NaN);
    for (let step = 0, at = index; step < values.length; step++, at += this.#slots.length) {
      const weight = this.#weights[at] as number;
      if (weight === 0) continue;
      const presentSeconds = weight + (this.#unknownSeconds?.[at] ?? 0);
      const share = isZeroWhenAbsent ? presentSeconds / (this.#measuredSeconds[step] as number) : 1;
      values[step] = (this.#totals[at] as number) * (this.#isMaximum ? 1 : share / weight);
    }
    return values;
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
    const beginsAtMs = this.hasEarlierRows ? Number.NEGATIVE_INFINITY : this.#firstMs;
    const limit = Math.max(negligible.seconds, (negligible.share * stepMs) / 1_000);
    for (let step = 0; step < steps; step++) {
      const startMs = fromMs + step * stepMs;
      const endMs = Math.min(startMs + stepMs, untilMs);
      const isBeforeNode = isFirstFile && startMs + stepMs <= beginsAtMs && startMs < untilMs;
      const absentSeconds = (endMs - Math.max(startMs, beginsAtMs)) / 1_000 - (this.#measuredSeconds[step] as number);
      const unknown = this.#unknownSeconds?.subarray(step * count, (step + 1) * count) ?? [];
      if (isBeforeNode || Math.max(0, absentSeconds) + Math.max(0, ...unknown) > limit) unmeasured[step] = 1;
    }
  }
}

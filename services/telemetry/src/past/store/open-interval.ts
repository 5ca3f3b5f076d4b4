/** Collects the values of a minute, a half hour or a day that has not ended yet, for all series of one file. */
import {
  isWhole,
  joinCoverages,
  type Coverage,
  type MeasuredWindow,
  whole,
  wholeSpan,
  type Window,
} from '../query/coverage.ts';
import { encodeValue } from './value-code.ts';
import { noPartialSlots, type PartialSlots } from './coverage-block.ts';
import { encodeRow, type RowHeader, slotsPerFile, unknownCell } from './layout.ts';

/** A time for which it is known which series existed: a complete measurement in a minute, or a finer row. */
interface Part extends MeasuredWindow {
  /** Has a 1 for each slot whose series existed, with or without a value. */
  readonly present: Uint8Array;
  readonly partial: PartialSlots;
}

export interface Row {
  readonly bytes: Uint8Array;
  readonly header: RowHeader;
  readonly partial: PartialSlots;
}

export class OpenInterval implements RowHeader {
  sequence = 0;
  interval = 0;
  /** Zero while the interval is empty. */
  seconds = 0;
  #parts: Part[] = [];
  readonly #sums = new Float64Array(slotsPerFile);
  readonly #weights = new Float64Array(slotsPerFile);
  readonly #maxima = new Float64Array(slotsPerFile);

  /** The end of the newest part, in milliseconds. */
  get partsEndMs(): number {
    return this.#parts.at(-1)?.to ?? 0;
  }

  has(slot: number): boolean {
    return (this.#weights[slot] as number) > 0;
  }

  add(slot: number, mean: number, maximum: number, seconds: number): void {
    this.#maxima[slot] = this.has(slot) ? Math.max(this.#maxima[slot] as number, maximum) : maximum;
    this.#sums[slot] = (this.#sums[slot] as number) + mean * seconds;
    this.#weights[slot] = (this.#weights[slot] as number) + seconds;
  }

  addPart({ from, to }: Window, seconds: number, partial: PartialSlots = noPartialSlots): void {
    this.#parts.push({ from, to, seconds, present: new Uint8Array(slotsPerFile), partial });
  }

  /** Takes the parts of another file's interval, without any series, unless this interval has its own parts. */
  adoptParts(other: OpenInterval): void {
    if (this.#parts.length === 0) for (const part of [...other.#parts]) this.addPart(part, part.seconds);
  }

  /** Marks a series as present in the newest part, and in each part whose middle lies in the last `seconds`. */
  addPresence(slot: number, seconds: number = 0): void {
    const sinceMs = this.partsEndMs - 1_000 * seconds;
    for (let i = this.#parts.length - 1; i >= 0; i--) {
      const { from, to, present } = this.#parts[i] as Part;
      if (i < this.#parts.length - 1 && (from + to) / 2 < sinceMs) return;
      present[slot] = 1;
    }
  }

  clearSlot(slot: number): void {
    for (const { present } of this.#parts) present[slot] = 0;
    this.#sums[slot] = 0;
    this.#weights[slot] = 0;
  }

  clear(): void {
    this.seconds = 0;
    this.#parts = [];
    this.#sums.fill(0);
    this.#weights.fill(0);
  }

  /**
   * @param window the time that the row stands for, on the clock of its parts
   * @param isFirst true if the file has no earlier measurement
   * @param mayExist decides which series exist in an interval without a part, such as the last seconds before a restart
   * @param standIns the values, by slot, of series that exist and have no value yet
   */
  toRow(
    window: Window,
    isFirst: boolean,
    mayExist: (slot: number) => boolean,
    standIns?: ReadonlyMap<number, number>,
  ): Row {
    const header = { sequence: this.sequence, interval: this.interval, seconds: Math.ceil(this.seconds) };
    const partial = new Map<number, Coverage>();
    const bytes = encodeRow(header, (slot) => {
      const isPresent =
        this.#parts.length === 0 ? mayExist(slot) : this.#parts.some(({ present }) => present[slot] === 1);
      if (!isPresent && !this.has(slot)) return null;
      const coverage = this.#coverageOf(slot, window, isFirst);
      if (coverage.length > 0 && !isWhole(coverage)) partial.set(slot, coverage);
      const standIn = standIns?.get(slot);
      if (!this.has(slot)) return standIn === undefined ? unknownCell : [encodeValue(standIn), encodeValue(standIn)];
      const mean = (this.#sums[slot] as number) / (this.#weights[slot] as number);
      return [encodeValue(mean), encodeValue(this.#maxima[slot] as number)];
    });
    return { bytes, header, partial };
  }

  #coverageOf(slot: number, window: Window, isFirst: boolean): Coverage {
    if (!isFirst && this.#parts.every(({ present, partial }) => present[slot] === 1 && !partial.has(slot)))
      return whole;
    const coverageIn = ({ present, partial }: Part): Coverage | undefined =>
      present[slot] === 1 ? (partial.get(slot) ?? whole) : undefined;
    const coverage = joinCoverages(window, this.#parts, coverageIn, isFirst);
    if (coverage.length > 0 || this.#parts.length === 0) return coverage;
    // The first measurement after a start is no part, so a series that has ended right after it has only its weight.
    const share = (1_000 * (this.#weights[slot] as number)) / (window.to - window.from);
    return [[0, Math.min(wholeSpan, Math.ceil(wholeSpan * share))]];
  }
}

/** Returns the weight of a series' mean in a row: the seconds in which the node measured and the series existed. */
export function coveredSecondsOf(measuredSeconds: number, { from, to }: Window, share: number): number {
  return Math.min(measuredSeconds, (share * (to - from)) / 1_000);
}

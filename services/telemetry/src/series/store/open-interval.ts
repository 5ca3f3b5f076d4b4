/** Collects the values of a minute, a half hour or a day that has not ended yet, for all series of one file. */
import { encodeValue } from '../value-code.js';
import { encodeRow, type RowHeader, slotsPerFile, unknownCell } from './layout.js';

export class OpenInterval implements RowHeader {
  sequence = 0;
  interval = 0;
  /** Zero while the interval is empty. */
  seconds = 0;
  /** The time for which it is known which series existed. */
  surveyedSeconds = 0;
  /** For how much of the surveyed time each series existed, with or without a value. */
  readonly #presentSeconds = new Float64Array(slotsPerFile);
  readonly #sums = new Float64Array(slotsPerFile);
  readonly #weights = new Float64Array(slotsPerFile);
  readonly #maxima = new Float64Array(slotsPerFile);

  has(slot: number): boolean {
    return (this.#weights[slot] as number) > 0;
  }

  add(slot: number, mean: number, maximum: number, seconds: number): void {
    this.#maxima[slot] = this.has(slot) ? Math.max(this.#maxima[slot] as number, maximum) : maximum;
    this.#sums[slot] = (this.#sums[slot] as number) + mean * seconds;
    this.#weights[slot] = (this.#weights[slot] as number) + seconds;
  }

  /** A moment that is not surveyed still marks the series as present. */
  addPresence(slot: number, seconds: number): void {
    this.#presentSeconds[slot] = (this.#presentSeconds[slot] as number) + Math.max(seconds, Number.MIN_VALUE);
  }

  clearSlot(slot: number): void {
    this.#presentSeconds[slot] = 0;
    this.#sums[slot] = 0;
    this.#weights[slot] = 0;
  }

  clear(): void {
    this.seconds = 0;
    this.surveyedSeconds = 0;
    this.#presentSeconds.fill(0);
    this.#sums.fill(0);
    this.#weights.fill(0);
  }

  /**
   * @param isZeroWhenAbsent returns true for a slot whose absence counts as zero. A time without a value never does.
   * @param mayExist decides which series exist in an interval without a survey, such as the last seconds before a restart
   */
  toRow(isZeroWhenAbsent: (slot: number) => boolean, mayExist: (slot: number) => boolean): Uint8Array {
    const header = { sequence: this.sequence, interval: this.interval, seconds: Math.ceil(this.seconds) };
    return encodeRow(header, (slot) => {
      const presentSeconds = this.#presentSeconds[slot] as number;
      if (!this.has(slot))
        return presentSeconds > 0 || (this.surveyedSeconds === 0 && mayExist(slot)) ? unknownCell : null;
      const isPartial = presentSeconds >= 1e-3 && presentSeconds < this.surveyedSeconds && isZeroWhenAbsent(slot);
      const share = isPartial ? presentSeconds / this.surveyedSeconds : 1;
      const mean = (share * (this.#sums[slot] as number)) / (this.#weights[slot] as number);
      return [encodeValue(mean), encodeValue(this.#maxima[slot] as number)];
    });
  }
}

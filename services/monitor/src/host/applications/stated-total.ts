/** The total of a counter of a program, which states the time of its totals. */

/** The monotonic times of a program's previous and newest totals. Both are equal while no newer totals have arrived. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * The total rises in steps, and `readAtMs` says for which time it holds. So the rates are exact at any pace of the program.
 * A `RisingTotal` spreads each increase over later readings instead, which would delay the rates.
 */
export class StatedTotal {
  /** The time at which the total was zero. */
  readonly beganAtMs: number;
  readAtMs: number;
  #total = 0;
  /** The increases that end before `readAtMs`, as after a change of the replica. They wait for the next step. */
  #pending = 0;
  #isKnown = true;

  constructor({ fromMs }: Period) {
    this.beganAtMs = fromMs;
    this.readAtMs = fromMs;
  }

  get value(): number | undefined {
    return this.#isKnown ? this.#total : undefined;
  }

  /**
   * Adds the increases of one round. NaN stands for an unknown increase, and `spanMs` is the time that an increase covers.
   * @param isWhole false if the round lacks a replica
   */
  add(increases: readonly { value: number; spanMs?: number }[], isWhole: boolean, { toMs }: Period): void {
    const openMs = Math.max(0, toMs - this.readAtMs);
    for (const { value, spanMs = 0 } of increases) {
      if (Number.isNaN(value)) continue;
      // The previous replica of this number has filled the earlier part of the span.
      this.#pending += spanMs > openMs ? (value * openMs) / spanMs : value;
    }
    this.#isKnown = isWhole && increases.every(({ value }) => !Number.isNaN(value));
    if (!this.#isKnown || openMs === 0) return;
    this.#total += this.#pending;
    this.#pending = 0;
    this.readAtMs = toMs;
  }
}

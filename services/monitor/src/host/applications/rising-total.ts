/** The total of a counter of an application, as the recorder and the rules see it. */

export const scrapeIntervalMs = 15_000;

/**
 * The node measures at another pace than it scrapes, so a total that rose in steps would give rates of zero and of twice
 * the truth. The total therefore rises evenly during the interval after each scrape.
 */
export class RisingTotal {
  #total = 0;
  #from = 0;
  /** The monotonic time of the last round after which the total was known. */
  #knownAtMs: number;
  #isKnown = true;
  /** False while all pages were first pages, which tell nothing about a rate. */
  #hasBegun = false;
  /** The total before the last round, and whether the round before the last round had no events. */
  #earlierTotal = 0;
  #followsRest = true;

  constructor(nowMs: number) {
    this.#knownAtMs = nowMs - scrapeIntervalMs;
  }

  valueAt(nowMs: number): number | undefined {
    if (!this.#isKnown) return undefined;
    const progress = Math.min(1, Math.max(0, nowMs - this.#knownAtMs) / scrapeIntervalMs);
    return this.#from + (this.#total - this.#from) * progress;
  }

  /** Shows the first events after a rest at once, so that the message of a rule does not speak of 0.24 failures. */
  promptValueAt(nowMs: number): number | undefined {
    const value = this.valueAt(nowMs);
    return value === undefined ? undefined : Math.max(value, this.#followsRest ? this.#total : this.#earlierTotal);
  }

  /** Call it when the last replica has left. The first page of the next replica then gives no rate of zero. */
  end(): void {
    this.#hasBegun = false;
  }

  /**
   * Adds the increases of one round. NaN stands for an unknown increase, and `spanMs` is the time that an increase covers.
   * @param isWhole false if the round lacks a replica
   */
  add(increases: readonly { value: number; spanMs?: number }[], isWhole: boolean, nowMs: number): void {
    const openMs = nowMs - this.#knownAtMs;
    const shown = openMs < 1.5 * scrapeIntervalMs ? this.valueAt(nowMs) : undefined;
    this.#followsRest = this.#total === this.#earlierTotal && this.#isKnown;
    this.#earlierTotal = this.#total;
    let lastInterval = 0;
    for (const { value, spanMs = 0 } of increases) {
      if (Number.isNaN(value)) continue;
      // The part of a backlog that belongs to a time for which the total was already shown would look like a spike.
      this.#total += spanMs > openMs + scrapeIntervalMs / 2 ? (value * openMs) / spanMs : value;
      lastInterval += value / Math.max(1, Math.round(spanMs / scrapeIntervalMs));
    }
    this.#hasBegun ||= increases.some(({ value, spanMs = 0 }) => value > 0 || spanMs > 0);
    this.#isKnown = this.#hasBegun && isWhole && increases.every(({ value }) => !Number.isNaN(value));
    if (!this.#isKnown) return;
    this.#from = shown ?? Math.max(this.#from, this.#total - lastInterval);
    this.#knownAtMs = nowMs;
  }
}

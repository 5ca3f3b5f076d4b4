/** Hysteresis: decides when a threshold no longer counts as crossed, so that a condition does not flap. */

/** A value is clearly good if it is at least this share of the threshold away from the threshold, on the good side. */
const hysteresis = 0.02;
/**
 * A good value close to the threshold resolves the condition after this time. Such a value may be the best possible,
 * such as 1 for `up`.
 */
const marginMs = 30_000;
/** How long values must be good, by the number of times that the problem has returned. */
const holdsMs = [0, 15_000, 300_000];
/** The count of returns is reset after this time without a bad value. */
const memoryMs = 30 * 60_000;

export class Latch {
  #isSet: boolean;
  #badAtMs = Number.NEGATIVE_INFINITY;
  #goodSinceMs: number | null = null;
  #wasRelieved = false;
  #returns = 0;

  constructor(isSet: boolean) {
    this.#isSet = isSet;
  }

  /**
   * Returns whether the threshold counts as crossed.
   * @param excess how far the value is beyond the threshold; 0 or negative for a good value
   * @param keepMs how long values must be good; overrides `holdsMs` and `marginMs`
   */
  update(excess: number, threshold: number, nowMs: number, keepMs?: number): boolean {
    if (excess > 0) {
      if (nowMs - this.#badAtMs > memoryMs) this.#returns = 0;
      else if (this.#wasRelieved) this.#returns += 1;
      this.#badAtMs = nowMs;
      this.#goodSinceMs = null;
      this.#wasRelieved = false;
      this.#isSet = true;
    } else if (this.#isSet) {
      this.#goodSinceMs ??= nowMs;
      const isClear = -excess >= hysteresis * Math.abs(threshold);
      const holdMs = holdsMs[Math.min(this.#returns, holdsMs.length - 1)] ?? 0;
      this.#isSet = nowMs - this.#goodSinceMs < (keepMs ?? Math.max(holdMs, isClear ? 0 : marginMs));
      this.#wasRelieved ||= isClear || !this.#isSet;
    }
    return this.#isSet;
  }

  /** Restarts the wait for good values, because time without values does not count as good. */
  interrupt(): void {
    this.#goodSinceMs = null;
  }
}

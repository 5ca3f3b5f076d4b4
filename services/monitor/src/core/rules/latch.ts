/** Hysteresis: decides when a crossed threshold counts as recovered, so that a condition does not flap. */

/**
 * A condition resolves without delay only if the value is back on the good side of the threshold by a margin. The margin
 * is this fraction of the threshold.
 */
const hysteresis = 0.02;
/**
 * How long a condition waits before it resolves if the value is good but still close to the threshold. The condition must
 * resolve eventually, because some metrics cannot move further from the threshold: `up` never exceeds 1.
 */
const marginMs = 30_000;
/**
 * How long values must stay good before a condition resolves: the first time, after one relapse, and after further
 * relapses.
 */
const holdsMs = [0, 15_000, 300_000];
/** After this time without a bad value, earlier relapses of a condition are forgotten. */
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
   * Updates the condition's state with a new measurement, and returns true if the condition is firing.
   * @param excess by how much the value violates the threshold; 0 or negative for a good value
   * @param keepMs how long values must be good before the condition resolves; overrides the default delays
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

  /** Returns true if the latch is not set, and remembers no bad value that would lengthen a later delay. */
  isBlank(nowMs: number): boolean {
    return !this.#isSet && nowMs - this.#badAtMs > memoryMs;
  }

  /**
   * Call this when the metric has no value. A missing value is not a good value, so the delay before the condition resolves
   * starts again.
   */
  interrupt(): void {
    this.#goodSinceMs = null;
  }
}

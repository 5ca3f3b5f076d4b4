/**
 * Compares the round trip of one link with its usual value. Busy processes can only lengthen a round trip, so the
 * shortest round trip in a window is taken as the network's round trip.
 */
import type { LinkFault } from './record.js';

const hourMs = 3_600_000;
/** A round trip that stays long for this time becomes the new usual round trip. */
const acceptAfterMs = 24 * hourMs;
/** A new link is sampled quickly until it has this many samples, to learn its usual round trip. */
const firstSamples = 8;
const minLongSamples = 5;
/** A round trip counts as long only above this multiple of the usual round trip, which matters on slow paths. */
const minFactor = 1.5;

export class DelayWindow {
  readonly #windowMs: number;
  /** The samples of the last two windows, oldest first. */
  readonly #samples: { readonly ms: number; readonly atMs: number }[] = [];
  #count = 0;
  /**
   * The shortest round trips of this hour and of the previous hour. Both values are frozen while the round trip is
   * long.
   */
  #shortestMs = { current: Number.POSITIVE_INFINITY, previous: Number.POSITIVE_INFINITY };
  #hourEndsAtMs = Number.NEGATIVE_INFINITY;
  /** The current run of long samples: its start and its length. Null if the last sample was not long. */
  #long: { readonly sinceMs: number; samples: number } | null = null;
  #isBad = false;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** Whether the link needs samples more often than usual, because it is new or its round trip is long. */
  get needsSamples(): boolean {
    return this.#count < firstSamples || this.#long !== null;
  }

  /** The shortest recent round trip; null if there is no sample. */
  get roundTripMs(): number | null {
    const sinceMs = this.#isBad ? (this.#long?.sinceMs ?? 0) : Number.NEGATIVE_INFINITY;
    const recent = this.#samples.filter(({ atMs }) => atMs >= sinceMs);
    return recent.length === 0 ? null : Math.min(...recent.map(({ ms }) => ms));
  }

  get fault(): Extract<LinkFault, { fault: 'delay' }> | null {
    const roundTripMs = this.#isBad ? this.roundTripMs : null;
    return roundTripMs === null ? null : { fault: 'delay', roundTripMs, usualRoundTripMs: this.#usualMs };
  }

  get #usualMs(): number {
    return Math.min(this.#shortestMs.current, this.#shortestMs.previous);
  }

  /** `ms` is null if there is no new sample. `thresholdMs` is null while the delay rule is off. */
  update(ms: number | null, thresholdMs: number | null, nowMs: number): void {
    while ((this.#samples[0]?.atMs ?? nowMs) < nowMs - 2 * this.#windowMs) this.#samples.shift();
    if (this.#samples.length === 0) [this.#long, this.#isBad] = [null, false];
    if (ms === null) return;
    this.#samples.push({ ms, atMs: nowMs });
    this.#count += 1;
    if (nowMs - (this.#long?.sinceMs ?? nowMs) >= acceptAfterMs) this.#shortestMs = { current: ms, previous: ms };
    if (thresholdMs === null || !this.#isLong(ms, thresholdMs)) return this.#onUsual(ms, nowMs);
    this.#long ??= { sinceMs: nowMs, samples: 0 };
    this.#long.samples += 1;
    this.#isBad = nowMs - this.#long.sinceMs >= this.#windowMs && this.#long.samples >= minLongSamples;
  }

  /**
   * Hysteresis: a bad link recovers only below half of the threshold rise, so that a link near the threshold does not
   * flap.
   */
  #isLong(ms: number, thresholdMs: number): boolean {
    const riseMs = Math.max(thresholdMs, (minFactor - 1) * this.#usualMs);
    return ms > this.#usualMs + (this.#isBad ? riseMs / 2 : riseMs);
  }

  #onUsual(ms: number, nowMs: number): void {
    [this.#long, this.#isBad] = [null, false];
    if (nowMs >= this.#hourEndsAtMs) {
      this.#shortestMs = { current: ms, previous: this.#shortestMs.current };
      this.#hourEndsAtMs = nowMs + hourMs;
    }
    this.#shortestMs.current = Math.min(this.#shortestMs.current, ms);
  }
}

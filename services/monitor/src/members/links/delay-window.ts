/**
 * Detects a rise in one link's round-trip time. The shortest round trip in a time window is used, because busy
 * processes can only make a round trip longer.
 */
import { hourMs } from '@starling/contract';
import { acceptedAfterMs } from '../../platform/learning.ts';
import type { LinkFault } from './record.ts';

/** A new link is measured more often until it has this many samples, in order to learn its usual round-trip time. */
const firstSamples = 8;
const minLongSamples = 5;
/**
 * A link counts as slow only above this multiple of its usual round trip, so that long-distance links may vary more.
 */
const minFactor = 1.5;

export class DelayWindow {
  readonly #windowMs: number;
  /** The recent round-trip samples, oldest first. They cover twice the evaluation window. */
  readonly #samples: { readonly ms: number; readonly atMs: number }[] = [];
  #count = 0;
  /**
   * The link's baseline: its shortest round trips in this hour and the previous hour. Both are frozen while the link is
   * slow.
   */
  #shortestMs = { current: Number.POSITIVE_INFINITY, previous: Number.POSITIVE_INFINITY };
  #hourEndsAtMs = Number.NEGATIVE_INFINITY;
  /** The start and length of the current streak of slow round trips. Null if the last round trip was normal. */
  #long: { readonly sinceMs: number; samples: number } | null = null;
  #isBad = false;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** True if the link should be measured more often than usual, because it is new or slow. */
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

  /**
   * Adds a round-trip sample. `ms` is null if there is no new sample, and `thresholdMs` is null while the delay rule is
   * off.
   */
  update(ms: number | null, thresholdMs: number | null, nowMs: number): void {
    while ((this.#samples[0]?.atMs ?? nowMs) < nowMs - 2 * this.#windowMs) this.#samples.shift();
    if (this.#samples.length === 0) [this.#long, this.#isBad] = [null, false];
    if (ms === null) return;
    this.#samples.push({ ms, atMs: nowMs });
    this.#count += 1;
    if (nowMs - (this.#long?.sinceMs ?? nowMs) >= acceptedAfterMs) this.#shortestMs = { current: ms, previous: ms };
    if (thresholdMs === null || !this.#isLong(ms, thresholdMs)) return this.#onUsual(ms, nowMs);
    this.#long ??= { sinceMs: nowMs, samples: 0 };
    this.#long.samples += 1;
    this.#isBad = nowMs - this.#long.sinceMs >= this.#windowMs && this.#long.samples >= minLongSamples;
  }

  /**
   * Returns true if a round trip is too long. A slow link recovers only below half the threshold, so that it does not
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

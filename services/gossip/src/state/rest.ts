/**
 * A network that is too large for idle mode rests while nobody reads it (PROTOCOL 8.20). A resting node keeps its turns
 * to publish, but uses only one turn a minute. A reader or a lost peer ends the rest of all nodes. Each node then uses
 * its next turn, so the network never exceeds `maxSamplesPerSecond`.
 */
import { limits } from '../limits.ts';
import type { Timers } from './timers.ts';

export class Rest {
  isActive = false;
  readonly #timers: Timers;
  #awakeUntilMs = Number.NEGATIVE_INFINITY;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** The factor by which this node lengthens the waits of samples, announcements and grafts. */
  get delayFactor(): number {
    return this.isActive ? limits.restingDelayFactor : 1;
  }

  /** Call this method with each measurement, before the sample is published. */
  update(nowMs: number, isAllowed: boolean): void {
    if (isAllowed && nowMs >= this.#awakeUntilMs) this.isActive = true;
    else this.#end(nowMs);
  }

  /** Ends the rest, and prevents another rest for this duration. */
  interrupt(nowMs: number, durationMs: number = limits.awakeMs): void {
    this.#awakeUntilMs = Math.max(this.#awakeUntilMs, nowMs + durationMs);
    this.#end(nowMs);
  }

  #end(nowMs: number): void {
    if (!this.isActive) return;
    this.isActive = false;
    for (const timer of ['detect', 'overlay', 'anti-entropy'] as const)
      this.#timers.setNoLaterThan(timer, nowMs + limits.reviewDelayMs);
  }
}

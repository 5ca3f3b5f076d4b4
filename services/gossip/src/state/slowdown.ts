/**
 * Slows down a node that keeps falling behind (PROTOCOL 8.19). At full speed, overload feeds itself: late bundles cause
 * grafts, duplicates, suspicions and roll calls, which make the next bundles later still.
 */
import { limits } from '../limits.ts';
import type { Output } from '../output.ts';

export class Slowdown {
  /** The factor by which the node lengthens its intervals and its timeouts. It is a power of two. */
  factor = 1;
  readonly #emit: (output: Output) => void;
  #laggedAtMs = Number.NEGATIVE_INFINITY;
  #changedAtMs = Number.NEGATIVE_INFINITY;

  constructor(emit: (output: Output) => void) {
    this.#emit = emit;
  }

  /** A single lag, such as a garbage collection or a large request, changes nothing. */
  onLagged(nowMs: number, members: number): void {
    // Lags are ignored in a small network, which causes little work, and in a huge network, whose intervals are long.
    if (members < limits.minSlowdownMembers || members > limits.maxIdleMembers) return;
    const isRepeated = nowMs - this.#laggedAtMs <= limits.repeatedLagMs;
    this.#laggedAtMs = nowMs;
    if (isRepeated) this.#setFactor(Math.min(limits.maxSlowdown, 2 * this.factor), nowMs);
  }

  /** Call this method after a sample is published, so that the sample's lifetime covers the planned interval. */
  recover(nowMs: number): void {
    if (this.factor === 1 || nowMs - this.#changedAtMs < limits.slowdownRecoveryMs) return;
    this.#setFactor(this.factor / 2, nowMs);
  }

  #setFactor(factor: number, nowMs: number): void {
    if (factor !== this.factor) this.#emit({ type: 'slowdown-changed', factor });
    this.factor = factor;
    this.#changedAtMs = nowMs;
  }
}

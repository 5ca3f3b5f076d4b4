/** The time at which a connection counts as dead, unless the peer answers before (PROTOCOL 2.5). */
import type { LostTime } from '@starling/runtime';
import { limits } from '@starling/gossip';
import { transportLimits } from './transport-limits.ts';

export class AnswerDeadline {
  /** On the clock of `performance.now()`. Infinite while no answer is awaited. */
  atMs = Number.POSITIVE_INFINITY;
  readonly #lostTime: Pick<LostTime, 'totalMs' | 'isStarved'>;
  /** The lost time of the process when the wait began. */
  #lostBeforeMs = 0;
  #excusedMs = 0;
  /** The earliest end of the wait in a starved process; null once that time has passed. */
  #starvedUntilMs: number | null = null;

  constructor(lostTime: Pick<LostTime, 'totalMs' | 'isStarved'>) {
    this.#lostTime = lostTime;
  }

  /** Starts the wait, or shortens a running wait. */
  expectWithin(waitMs: number, nowMs: number): void {
    if (this.atMs === Number.POSITIVE_INFINITY) {
      this.#lostBeforeMs = this.#lostTime.totalMs();
      this.#excusedMs = 0;
      this.#starvedUntilMs = nowMs + transportLimits.starvedUnansweredMs;
    }
    this.atMs = Math.min(this.atMs, nowMs + waitMs);
  }

  onAnswered(): void {
    this.atMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Returns true if the peer has not answered in time. Stalls of this process first postpone the deadline, because the
   * answer may wait in the socket. They do so within a budget, so that a process that keeps stalling still notices a dead peer.
   */
  hasPassed(nowMs: number): boolean {
    if (this.atMs > nowMs) return false;
    if (this.#lostTime.isStarved()) return this.#hasPassedWhileStarved(nowMs);
    const stallMs = this.#lostTime.totalMs() - this.#lostBeforeMs - this.#excusedMs;
    if (stallMs === 0 || this.#excusedMs >= transportLimits.stallBudgetMs) return true;
    this.#excusedMs += stallMs;
    this.atMs = Math.max(this.atMs + stallMs, nowMs + limits.readAfterStallMs);
    return false;
  }

  /**
   * Waits out a long stall of the peer, because machines often starve together (Lifeguard's local health awareness). An open
   * connection carries records between processes that never run at the same moment, while a new handshake needs both at once.
   */
  #hasPassedWhileStarved(nowMs: number): boolean {
    if (this.#starvedUntilMs === null) return true;
    this.atMs = Math.max(this.#starvedUntilMs, nowMs + limits.readAfterStallMs);
    if (nowMs >= this.#starvedUntilMs) this.#starvedUntilMs = null;
    return false;
  }
}

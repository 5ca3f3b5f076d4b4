/**
 * After a suspend, the view of a sender shows the network as it was. This file decides when the view is current again.
 */
import type { AsOf, NodeStatus } from '@starling/contract';
import type { Now } from '@starling/gossip';

export const wakeUpLimits = {
  /** A process that did not run for this time was suspended or stalled. */
  minPauseMs: 10_000,
  /** After this time the sender works with the view that it has, so that it can report that it is cut off. */
  maxWaitMs: 120_000,
} as const;

type Member = Pick<NodeStatus, 'id' | 'state' | 'ageSeconds'>;

export class WakeUp {
  #lastRun: Now;
  /** The end of the last pause, and the end of the wait, on the monotonic clock. Null while the view is current. */
  #waiting: { readonly wokeAtMs: number; readonly untilMs: number } | null = null;

  constructor(now: Now) {
    this.#lastRun = now;
  }

  /**
   * Detects pauses. Call this method at least once a second. It checks the wall clock too, since the monotonic clock
   * stops in a paused virtual machine.
   */
  onRunning(now: Now): void {
    const { monotonicMs, wallMs } = now;
    const pauseMs = Math.max(monotonicMs - this.#lastRun.monotonicMs, wallMs - this.#lastRun.wallMs);
    this.#lastRun = now;
    if (pauseMs < wakeUpLimits.minPauseMs) return;
    // A machine that stalls again and again must not postpone its messages forever.
    const untilMs = pauseMs < wakeUpLimits.maxWaitMs ? this.#waiting?.untilMs : undefined;
    this.#waiting = { wokeAtMs: monotonicMs, untilMs: untilMs ?? monotonicMs + wakeUpLimits.maxWaitMs };
  }

  /** Returns true until every node that counts as alive or suspect has published since the last pause. */
  isViewStale(self: AsOf['node'], members: () => readonly Member[], nowMs: number): boolean {
    if (this.#waiting === null) return false;
    const { wokeAtMs, untilMs } = this.#waiting;
    const isStale = ({ id, state, ageSeconds }: Member): boolean =>
      id !== self && (state === 'suspect' || (state === 'alive' && nowMs - 1_000 * ageSeconds < wokeAtMs));
    if (nowMs === wokeAtMs || (nowMs < untilMs && members().some(isStale))) return true;
    this.#waiting = null;
    return false;
  }
}

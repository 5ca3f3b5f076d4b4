/** Notices when the wall clock of this machine is set, by comparing the wall clock with the monotonic clock. */
import type { Now } from '@starling/gossip';

/** A smaller difference between the two clocks is drift, which is corrected when it has added up to this much. */
const minStepMs = 2_000;

export class ClockSteps {
  #offsetMs: number;

  constructor({ wallMs, monotonicMs }: Now) {
    this.#offsetMs = wallMs - monotonicMs;
  }

  /** Returns how far the wall clock was set forward since the last step; 0 if it was not set. */
  take({ wallMs, monotonicMs }: Now): number {
    const stepMs = Math.round(wallMs - monotonicMs - this.#offsetMs);
    if (Math.abs(stepMs) < minStepMs) return 0;
    this.#offsetMs += stepMs;
    return stepMs;
  }
}

/** Notices when the wall clock of this machine is set, by comparing the wall clock with the monotonic clock. */
import type { Now } from '@starling/gossip';

/**
 * The smallest jump of the wall clock that is reported. Smaller drift is reported once it has added up to this much.
 */
const minStepMs = 2_000;

export class ClockSteps {
  #offsetMs: number;

  constructor({ wallMs, monotonicMs }: Now) {
    this.#offsetMs = wallMs - monotonicMs;
  }

  /**
   * Returns how many milliseconds the wall clock has jumped since the last reported jump (negative if backwards), or 0.
   */
  take({ wallMs, monotonicMs }: Now): number {
    const stepMs = Math.round(wallMs - monotonicMs - this.#offsetMs);
    if (Math.abs(stepMs) < minStepMs) return 0;
    this.#offsetMs += stepMs;
    return stepMs;
  }
}

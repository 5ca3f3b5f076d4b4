/** Measures how long problems last, on the monotonic clock, so that a jump of the wall clock gives no false duration. */
import type { Now } from '@starling/gossip';
import { ClockSteps } from '@starling/telemetry/machine';

/** The network's clock reports no smaller error, and a smaller step hardly changes a duration. */
const toleranceMs = 60_000;
/** For this time after a step, the node may not know its new offset, and takes the times of other nodes as they are. */
const offsetLearningMs = 45_000;

export interface Start {
  /** On the monotonic clock. */
  readonly atMs: number;
  /** The number of steps that the wall clock had made when the start was measured. */
  readonly stepCount: number;
  /** The sum of these steps, without the part that has made the clock differ from the clocks of most nodes. */
  readonly skippedMs: number;
  /** True if the stated start may stem from a clock that had not made the last step. */
  readonly isDoubtful: boolean;
}

export class Stopwatch {
  readonly #steps: ClockSteps;
  #now: Now;
  #stepCount = 0;
  #steppedMs = 0;
  #errorMs = 0;
  #lastStep = { atMs: 0, lengthMs: 0 };

  constructor(start: Now) {
    this.#steps = new ClockSteps(start);
    this.#now = start;
  }

  /** @param errorMs how far the wall clock is ahead of the clocks of most nodes */
  update(now: Now, errorMs: number): void {
    const lengthMs = this.#steps.take(now);
    this.#now = now;
    this.#errorMs = errorMs;
    if (lengthMs === 0) return;
    this.#stepCount++;
    this.#steppedMs += lengthMs;
    this.#lastStep = { atMs: now.monotonicMs, lengthMs };
  }

  /** Measures a start that is stated as Unix time. After a step, the start that was measured before the step holds. */
  start(startMs: number, known?: Start): Start {
    if (known !== undefined && known.stepCount !== this.#stepCount) return known;
    const atMs = this.#now.monotonicMs - (this.#now.wallMs - startMs);
    const step = this.#lastStep;
    const isDoubtful = step.lengthMs >= toleranceMs && atMs <= step.atMs + offsetLearningMs - step.lengthMs;
    return { atMs, stepCount: this.#stepCount, skippedMs: this.#steppedMs - this.#errorMs, isDoubtful };
  }

  /**
   * Returns the time from a start to a moment of the monotonic clock, or null if that time is unknown. The monotonic
   * clock stops in a suspended machine, so it is right only if the other nodes show that a step was a mistake.
   */
  durationMs({ atMs, stepCount, skippedMs, isDoubtful }: Start, endMs: number): number | null {
    const mayHaveSlept =
      stepCount !== this.#stepCount && Math.abs(this.#steppedMs - this.#errorMs - skippedMs) >= toleranceMs;
    return isDoubtful || mayHaveSlept || endMs < atMs ? null : endMs - atMs;
  }
}

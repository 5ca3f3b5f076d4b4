/**
 * Plans the samples with which an idle node answers roll calls and requests (PROTOCOL 8.16).
 *
 * In an overloaded network, the answers delay packets, which ends connections and causes the next roll call. So a
 * slowed node answers with a sample whose lifetime is too short for a roll call, and then rests until that sample's
 * successor is due (PROTOCOL 8.19). A node that has missed the answer gets it by a graft.
 */
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';

export class AnswerPlanner {
  readonly #context: Context;
  /** Whether a call has arrived since the last sample. */
  #isCalled = false;
  #isResting = false;

  constructor(context: Context) {
    this.#context = context;
  }

  /** @param sampledAtMs when this node has published its last sample */
  onCalled(sampledAtMs: number): void {
    const { isIdle, nowMs, timers, config, sampleRoundMs, sampleIntervalMs } = this.#context;
    const { isSmallEnoughForIdle, maySaveWork, rest } = this.#context;
    // A resting node answers with its next turn (PROTOCOL 8.20).
    rest.interrupt(nowMs);
    if (isSmallEnoughForIdle || maySaveWork)
      this.#context.rollCallUntilMs = nowMs + sampleIntervalMs + limits.lossReportGraceMs;
    this.#isCalled = isIdle;
    if (!isIdle || this.#isResting) return;
    // All nodes answer, and no number of calls may make them publish more often than awake nodes do.
    const atMs = Math.max(nowMs + config.random() * sampleRoundMs, sampledAtMs + sampleIntervalMs);
    timers.setNoLaterThan('answer', atMs);
  }

  /** Whether the next sample must promise its successor within `slowedAnswerIntervalMs`. */
  get wantsRest(): boolean {
    return this.#isCalled && this.#context.isIdle && this.#context.slowdown.factor > 1;
  }

  onSamplePublished(): void {
    const { nowMs, timers } = this.#context;
    this.#isResting = this.wantsRest;
    this.#isCalled = false;
    timers.set('answer', this.#isResting ? nowMs + limits.slowedAnswerIntervalMs : Number.POSITIVE_INFINITY);
  }
}

/**
 * Measures the time that this process loses. The scheduler tells the meter when its timer is due, and a timer that is long
 * overdue is a stall. The failure detector, the transports, the notifier, the probes and the finding `overloaded` all read
 * this meter.
 */
import type { Now } from '@starling/gossip';

/** A shorter delay is the ordinary lag of a busy process. */
const minStallMs = 500;
const maxRememberedStalls = 16;
/** A process is starved while this many long stalls have ended within the window. A still longer stall is a suspension. */
const starvation = { count: 2, minStallMs: 3_000, maxStallMs: 30_000, windowMs: 90_000 } as const;

export interface LostTime {
  /** Returns the sum of all stalls so far, including a stall whose overdue timer has not run yet. */
  totalMs(): number;
  /** Returns the longest of the latest stalls since `totalMs` returned the given sum, or 0. */
  longestStallSince(totalMs: number): number;
  /** Returns true if the process keeps stalling for seconds at a time. */
  isStarved(): boolean;
  /** Returns the sum of all delays so far, including the delays that are too short for a stall. */
  totalLagMs(): number;
  /** Returns how late the running task of the scheduler has started. */
  taskLagMs(): number;
}

/** Returns a function that returns the longest stall since its previous call, or 0. */
export function followStalls(lostTime: LostTime): () => number {
  let seenMs = lostTime.totalMs();
  return () => {
    const beforeMs = seenMs;
    seenMs = lostTime.totalMs();
    return seenMs === beforeMs ? 0 : lostTime.longestStallSince(beforeMs);
  };
}

export class StallMeter implements LostTime {
  readonly #clock: { now(): Now };
  #dueAtMs = Number.POSITIVE_INFINITY;
  #totalMs = 0;
  #shortDelaysMs = 0;
  #taskLagMs = 0;
  #stalls: readonly { readonly totalBeforeMs: number; readonly durationMs: number; readonly endMs: number }[] = [];

  constructor(clock: { now(): Now }) {
    this.#clock = clock;
  }

  /** Notes when the process must run next. Pass infinity if no work is planned. */
  expectRun(dueAtMs: number, nowMs: number = this.#clock.now().monotonicMs): void {
    this.#countStall(nowMs);
    this.#shortDelaysMs += Math.max(0, nowMs - this.#dueAtMs);
    this.#dueAtMs = Math.max(dueAtMs, nowMs);
  }

  onTaskStarted(dueAtMs: number, nowMs: number): void {
    this.#taskLagMs = Math.max(0, nowMs - dueAtMs);
  }

  taskLagMs(): number {
    return this.#taskLagMs;
  }

  totalLagMs(): number {
    return this.#totalMs + this.#shortDelaysMs + Math.max(0, this.#clock.now().monotonicMs - this.#dueAtMs);
  }

  totalMs(): number {
    this.#countStall(this.#clock.now().monotonicMs);
    return this.#totalMs;
  }

  longestStallSince(totalMs: number): number {
    const since = this.#stalls.filter(({ totalBeforeMs }) => totalBeforeMs >= totalMs);
    return Math.max(0, ...since.map(({ durationMs }) => durationMs));
  }

  isStarved(): boolean {
    const nowMs = this.#clock.now().monotonicMs;
    this.#countStall(nowMs);
    const recent = this.#stalls.filter(
      ({ durationMs, endMs }) =>
        durationMs >= starvation.minStallMs &&
        durationMs <= starvation.maxStallMs &&
        nowMs - endMs < starvation.windowMs,
    );
    return recent.length >= starvation.count;
  }

  #countStall(nowMs: number): void {
    if (nowMs - this.#dueAtMs < minStallMs) return;
    const durationMs = Math.round(nowMs - this.#dueAtMs);
    this.#stalls = [...this.#stalls, { totalBeforeMs: this.#totalMs, durationMs, endMs: nowMs }].slice(
      -maxRememberedStalls,
    );
    this.#totalMs += durationMs;
    this.#dueAtMs = nowMs;
  }
}

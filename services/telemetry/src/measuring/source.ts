/** A source is whatever yields values and can fail by itself: a collector, a mount, a sensor, a text file, an exporter. */
import { withDeadline } from '@starling/runtime';
import type { Files } from '../machine/files.ts';
import { NoAnswerError, reasonOf, Unmeasurable } from '../machine/errors.ts';

export type SourceKind = 'collector' | 'mount' | 'sensor' | 'directory' | 'file' | 'exporter' | 'selection';

/** What one attempt to read a source has shown. */
export interface SourceReport {
  readonly kind: SourceKind;
  readonly name: string;
  /** `unmeasured`: it cannot be measured by design, so nobody is paged. `pending`: the first attempt has not ended. */
  readonly state: 'ok' | 'failed' | 'unmeasured' | 'pending';
  /** For people, with `failed` and `unmeasured`: a clause such as `it is empty`. */
  readonly reason?: string | undefined;
  /** True if the source has failed because it has not answered in time. */
  readonly isTimeout?: boolean | undefined;
  readonly durationMs?: number | undefined;
  /** When a file was written, by the wall clock. */
  readonly modifiedAtMs?: number | undefined;
}

export type Outcome<T> =
  | {
      readonly state: 'ok';
      readonly value: T;
      readonly reason?: undefined;
      readonly isTimeout?: undefined;
      readonly durationMs: number;
    }
  | (Pick<SourceReport, 'reason' | 'isTimeout' | 'durationMs'> & {
      readonly state: 'failed' | 'unmeasured' | 'pending';
      readonly value?: undefined;
    });

export function outcomeOfError(error: unknown, durationMs: number): Outcome<never> {
  const state = error instanceof Unmeasurable ? 'unmeasured' : 'failed';
  return { state, reason: reasonOf(error), ...(error instanceof NoAnswerError && { isTimeout: true }), durationMs };
}

export type Timing = Pick<Files, 'clock' | 'scheduler'>;

export interface TimeLimits {
  /** A reading waits so long for a source, and then continues with the source's previous outcome. */
  readonly waitMs: number;
  /** After this time, the attempt has failed and is cancelled. */
  readonly deadlineMs: number;
}

/** Reads a source again and again. While an attempt has not ended, even after its deadline, there is no second one. */
export class Poller<T> {
  readonly #read: (cancelled: AbortSignal) => Promise<T>;
  readonly #limits: TimeLimits;
  readonly #timing: Timing;
  #outcome: Outcome<T> = { state: 'pending' };
  #isRunning = false;

  constructor(read: (cancelled: AbortSignal) => Promise<T>, limits: TimeLimits, timing: Timing) {
    this.#timing = timing;
    this.#read = read;
    this.#limits = limits;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** Returns the newest outcome; never rejects. A source that was slow last time does not delay the caller again. */
  async poll(closing: AbortSignal): Promise<Outcome<T>> {
    if (this.#isRunning || closing.aborted) return this.#outcome;
    const { waitMs } = this.#limits;
    const wasSlow = (this.#outcome.durationMs ?? 0) > waitMs;
    const attempt = this.#attempt(closing);
    if (!wasSlow) await withDeadline(this.#timing.scheduler, waitMs, attempt);
    return this.#outcome;
  }

  async #attempt(closing: AbortSignal): Promise<void> {
    const { deadlineMs } = this.#limits;
    const { clock, scheduler } = this.#timing;
    const startMs = clock.now().monotonicMs;
    const attempt = new AbortController();
    const deadline = scheduler.after(deadlineMs, () => {
      const reason = `no answer within ${deadlineMs / 1_000} s`;
      this.#outcome = { state: 'failed', reason, isTimeout: true, durationMs: clock.now().monotonicMs - startMs };
      attempt.abort();
    });
    const running = runningUntil(closing).add(attempt);
    this.#isRunning = true;
    let outcome: Outcome<T>;
    try {
      const value = await this.#read(attempt.signal);
      outcome = { state: 'ok', value, durationMs: clock.now().monotonicMs - startMs };
    } catch (error) {
      outcome = outcomeOfError(error, clock.now().monotonicMs - startMs);
    }
    if (!attempt.signal.aborted) this.#outcome = outcome;
    this.#isRunning = false;
    deadline.cancel();
    running.delete(attempt);
  }
}

const attemptsBySignal = new WeakMap<AbortSignal, Set<AbortController>>();

/** The attempts that `closing` cancels. They share one listener, because Node.js warns about more than ten. */
function runningUntil(closing: AbortSignal): Set<AbortController> {
  const known = attemptsBySignal.get(closing);
  if (known !== undefined) return known;
  const attempts = new Set<AbortController>();
  attemptsBySignal.set(closing, attempts);
  closing.addEventListener('abort', () => attempts.forEach((attempt) => attempt.abort()));
  return attempts;
}

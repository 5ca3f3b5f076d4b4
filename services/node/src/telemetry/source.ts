/** A source is whatever yields values and can fail by itself: a collector, a mount, a sensor, a text file, an exporter. */
import { getSystemErrorMap } from 'node:util';

export type SourceKind = 'collector' | 'mount' | 'sensor' | 'directory' | 'file' | 'exporter' | 'selection';

/** What one attempt to read a source has shown. */
export interface SourceReport {
  readonly kind: SourceKind;
  readonly name: string;
  /** `unmeasured`: it cannot be measured by design, so nobody is paged. `pending`: the first attempt has not ended. */
  readonly state: 'ok' | 'failed' | 'unmeasured' | 'pending';
  /** For people, with `failed` and `unmeasured`: a clause such as `it is empty`. */
  readonly reason?: string | undefined;
  readonly durationMs?: number | undefined;
  /** When a file was written, by the wall clock. */
  readonly modifiedAtMs?: number | undefined;
}

/** Thrown for what this machine does not have or does not allow. The message is the reason. */
export class Unmeasurable extends Error {}

export type Outcome<T> =
  | { readonly state: 'ok'; readonly value: T; readonly reason?: undefined; readonly durationMs: number }
  | (Pick<SourceReport, 'reason' | 'durationMs'> & {
      readonly state: 'failed' | 'unmeasured' | 'pending';
      readonly value?: undefined;
    });

export function outcomeOfError(error: unknown, durationMs: number): Outcome<never> {
  return { state: error instanceof Unmeasurable ? 'unmeasured' : 'failed', reason: reasonOf(error), durationMs };
}

/** The innermost cause. An error of the system is given in words, without the path or address that the source's name has. */
export function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return reasonOf(error.errors[0]);
  if (!(error instanceof Error)) return String(error);
  if (error.cause instanceof Error) return reasonOf(error.cause);
  return getSystemErrorMap().get((error as NodeJS.ErrnoException).errno ?? 0)?.[1] ?? error.message;
}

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
  #outcome: Outcome<T> = { state: 'pending' };
  #isRunning = false;

  constructor(read: (cancelled: AbortSignal) => Promise<T>, limits: TimeLimits) {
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
    if (wasSlow) return this.#outcome;
    let timer: NodeJS.Timeout | undefined;
    await Promise.race([attempt, new Promise((resolve) => (timer = setTimeout(resolve, waitMs)))]);
    clearTimeout(timer);
    return this.#outcome;
  }

  async #attempt(closing: AbortSignal): Promise<void> {
    const { deadlineMs } = this.#limits;
    const startMs = performance.now();
    const attempt = new AbortController();
    const deadline = setTimeout(() => {
      const reason = `no answer within ${deadlineMs / 1_000} s`;
      this.#outcome = { state: 'failed', reason, durationMs: performance.now() - startMs };
      attempt.abort();
    }, deadlineMs).unref();
    const running = runningUntil(closing).add(attempt);
    this.#isRunning = true;
    let outcome: Outcome<T>;
    try {
      const value = await this.#read(attempt.signal);
      outcome = { state: 'ok', value, durationMs: performance.now() - startMs };
    } catch (error) {
      outcome = outcomeOfError(error, performance.now() - startMs);
    }
    if (!attempt.signal.aborted) this.#outcome = outcome;
    this.#isRunning = false;
    clearTimeout(deadline);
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

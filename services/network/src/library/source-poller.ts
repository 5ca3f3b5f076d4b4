/** Calls one reader of the program, and keeps its newest series. A slow reader is not called while it still runs. */
import { inspect } from 'node:util';
import { isPromise } from '@starling/runtime';
import type { MetricSource, Series } from './metric-sources.ts';

/** A reader counts as hanging after this time, which is also the default timeout of Prometheus. */
export const deadlineMs = 10_000;

export class SourcePoller {
  readonly source: MetricSource;
  /** After a failure, the series stay without values, so that a rule does not take them for gone. */
  series: readonly Series[];
  /** Why the last attempt has failed, or null. */
  error: Error | null = null;
  #hasAnswered = false;
  #attempt: { readonly startedAtMs: number } | null = null;

  constructor(source: MetricSource) {
    this.source = source;
    this.series = source.declared;
  }

  /** False if the source may have series or values that `series` lacks. */
  get isWhole(): boolean {
    return this.#hasAnswered && this.error === null && this.series.every(({ value }) => value !== undefined);
  }

  /**
   * Calls the reader, unless an earlier attempt has not ended. Returns a promise only if the new attempt has to wait for its
   * answer. That promise never rejects.
   */
  poll(nowMs: number): Promise<void> | null {
    if (this.#attempt !== null) {
      if (nowMs - this.#attempt.startedAtMs >= deadlineMs)
        this.#fail(`its reader has not answered within ${deadlineMs / 1_000} s`);
      return null;
    }
    try {
      const answer = this.source.read();
      if (isPromise(answer)) return this.#waitFor(answer, nowMs);
      this.#accept(answer);
    } catch (cause) {
      this.#failWith(cause);
    }
    return null;
  }

  /** Begins a new attempt even while an earlier attempt runs, and discards the earlier attempt's answer. */
  pollAfresh(nowMs: number): Promise<void> | null {
    this.#attempt = null;
    return this.poll(nowMs);
  }

  async #waitFor(answer: Promise<readonly Series[]>, nowMs: number): Promise<void> {
    const attempt = { startedAtMs: nowMs };
    this.#attempt = attempt;
    try {
      const series = await answer;
      if (this.#attempt === attempt) this.#accept(series);
    } catch (cause) {
      if (this.#attempt === attempt) this.#failWith(cause);
    }
  }

  #accept(series: readonly Series[]): void {
    this.#attempt = null;
    this.series = series;
    this.error = null;
    this.#hasAnswered = true;
  }

  #failWith(cause: unknown): void {
    this.#fail(`its reader has failed: ${describeThrown(cause)}`, { cause });
  }

  #fail(reason: string, options?: ErrorOptions): void {
    this.#attempt = null;
    this.error = new Error(`The metric "${this.source.name}" has no value, because ${reason}.`, options);
    this.series = this.series.map((series) => ({ ...series, value: undefined }));
  }
}

/** Returns the message of an error without its final full stop. A program can throw any value. */
export function describeThrown(thrown: unknown): string {
  return (thrown instanceof Error ? thrown.message : inspect(thrown)).replace(/\.$/, '');
}

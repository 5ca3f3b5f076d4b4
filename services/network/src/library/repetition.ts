/** Repeats work that fails while the API server, cert-manager or the release is away. */
import { ApiServerError } from '../kubernetes/api-server-error.ts';

export interface Waiting {
  readonly signal: AbortSignal;
  /** Rejects when the signal is aborted. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly monotonicMs: () => number;
}

export interface RepetitionOptions extends Waiting {
  /** Failures are reported only after they have lasted this long. */
  readonly patienceMs: number;
  /** Called again only when the message changes. */
  readonly onFailure: (error: Error) => void;
}

const firstPauseMs = 500;
const maxPauseMs = 30_000;

/** Repeats the attempt with back-off until it succeeds. Rejects only when the signal is aborted. */
export async function repeatUntilDone<Result>(
  attempt: () => Promise<Result>,
  options: RepetitionOptions,
): Promise<Result> {
  const { signal, sleep, monotonicMs, patienceMs, onFailure } = options;
  const reportFromMs = monotonicMs() + patienceMs;
  let reported = '';
  for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(maxPauseMs, pauseMs * 1.5)) {
    try {
      return await attempt();
    } catch (thrown) {
      signal.throwIfAborted();
      const error = thrown as Error;
      // Some messages contain the present time, so digits are not compared.
      const message = error.message.replaceAll(/\d/g, '');
      if (monotonicMs() >= reportFromMs && message !== reported) {
        reported = message;
        onFailure(error);
      }
      await sleep(pauseMs + (error instanceof ApiServerError ? error.retryAfterMs : 0), signal);
    }
  }
}

/** Leads the faults of a member to the program's `onError`, since the library writes no output. */
import type { NetworkLog } from '../log.ts';

export type ErrorListener = (error: Error) => void;

/** The network reports errors from inside its own work, so the program's listener runs afterwards, and cannot break that work. */
export function isolated(onError: ErrorListener | undefined): ErrorListener {
  return (error) =>
    void Promise.resolve(error)
      .then(onError)
      .catch(() => undefined);
}

/** @param subject what the listener follows, such as a quoted topic */
export function listenerError(subject: string, cause: unknown): Error {
  const reason = cause instanceof Error ? `: ${cause.message}` : '.';
  return new Error(`A listener of ${subject} has failed${reason}`, { cause });
}

/** Turns the warnings and errors of the log into errors for the program. */
export function logTo(onError: ErrorListener): NetworkLog {
  const report = (fields: object, text: string): void => {
    const details = Object.entries(fields).map(([name, value]) => `${name}: ${String(value)}`);
    onError(new Error(details.length === 0 ? text : `${text} (${details.join(', ')})`));
  };
  return { info: () => undefined, warn: report, error: report };
}

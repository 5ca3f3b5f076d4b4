/** Leads the faults of a member to the program's `onError`, or else to the warnings of the process. */
import { BoundedMap } from '@starling/gossip';
import type { NetworkLog } from '../log.ts';

export type ErrorListener = (error: Error) => void;

/** A warning may be repeated after this many other warnings. */
const maxRememberedWarnings = 1_024;

/**
 * The network reports errors from inside its own work, so the program's listener runs afterwards, and cannot break that work.
 * If there is no listener, or if the listener fails, the error becomes a warning of the process. Each text is said once.
 */
export function isolated(onError: ErrorListener | undefined): ErrorListener {
  const said = new BoundedMap<string, true>(maxRememberedWarnings);
  const warn = (message: string): void => {
    if (!said.has(message)) process.emitWarning(message, 'StarlingWarning');
    said.set(message, true);
  };
  if (onError === undefined) return ({ message }) => warn(message);
  return (error) =>
    void Promise.resolve(error)
      .then(onError)
      .catch((cause: unknown) => {
        warn(error.message);
        warn(`The function onError has failed${describeCause(cause)}`);
      });
}

/** @param subject what the listener follows, such as a quoted topic */
export function listenerError(subject: string, cause: unknown): Error {
  return new Error(`A listener of ${subject} has failed${describeCause(cause)}`, { cause });
}

/** Turns the warnings and errors of the log into errors for the program. */
export function logTo(onError: ErrorListener): NetworkLog {
  const report = (fields: object, text: string): void => {
    const details = Object.entries(fields).map(([name, value]) => `${name}: ${String(value)}`);
    onError(new Error(details.length === 0 ? text : `${text} (${details.join(', ')})`));
  };
  return { info: () => undefined, warn: report, error: report };
}

function describeCause(cause: unknown): string {
  return cause instanceof Error ? `: ${cause.message}` : '.';
}

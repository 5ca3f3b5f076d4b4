/** Tells apart what a machine does not have from what could not be read. */
import { getSystemErrorMap } from 'node:util';

/** Thrown for what this machine does not have or does not allow. The message is the reason. */
export class Unmeasurable extends Error {}

/** A program or a file system has not answered in time. */
export class NoAnswerError extends Error {}

/** The kernel has no such interface, the device or process is gone, or this user has no permission. */
const codesOfAbsence = new Set(['ENOENT', 'ENOTDIR', 'ENODEV', 'ENOTSUP', 'EINVAL', 'ESRCH', 'EACCES', 'EPERM']);

export function isAbsence(error: unknown): boolean {
  return codesOfAbsence.has((error as NodeJS.ErrnoException).code ?? '');
}

/** Returns the innermost cause. An error of the system is given in words, without its path or address. */
export function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return reasonOf(error.errors[0]);
  if (!(error instanceof Error)) return String(error);
  if (error.cause instanceof Error) return reasonOf(error.cause);
  return getSystemErrorMap().get((error as NodeJS.ErrnoException).errno ?? 0)?.[1] ?? error.message;
}

/** A read of the machine has failed, for example for lack of memory or file descriptors. The same read may succeed later. */
export class ReadError extends Error {}

/** Returns the result of some reads of the machine, or null ("unknown") if one of the reads fails. */
export function orUnknown<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch (error) {
    return ifUnread(error);
  }
}

/** The form of `orUnknown` for promises: `promise.catch(ifUnread)`. */
export function ifUnread(error: unknown): null {
  if (error instanceof ReadError) return null;
  throw error;
}

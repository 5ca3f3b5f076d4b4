/** Errors that end the process, with a message for the operator: what is wrong, where, and what to do. */
import { formatHostPort, type HostPort } from '@starling/runtime';

/** Exit codes of `starling-node`, as in sysexits.h. */
export const exitCodes = { ok: 0, software: 70, unavailable: 69, noPermission: 77, configuration: 78 } as const;

/** Only the message is shown, without a stack trace. */
export class StartError extends Error {
  readonly exitCode: number;

  constructor(message: string, exitCode: number = exitCodes.configuration) {
    super(message);
    this.name = 'StartError';
    this.exitCode = exitCode;
  }
}

/** Calls `listen`. @throws StartError that names the setting of the address. */
export async function withListenErrors<T>(setting: string, address: HostPort, listen: () => Promise<T>): Promise<T> {
  try {
    return await listen();
  } catch (error) {
    throw listenError(setting, formatHostPort(address), error);
  }
}

export function listenError(setting: string, address: string, error: unknown): StartError {
  const { code, syscall, message } = error as NodeJS.ErrnoException;
  // Errors of libraries have codes as well, but only the errors of system calls are about the address.
  if (syscall === undefined) return new StartError(message);
  switch (code) {
    case 'EADDRINUSE':
      return new StartError(
        `${address} is taken by another process. Choose another with ${setting}, or stop that process (ss -lnp).`,
        exitCodes.unavailable,
      );
    case 'EACCES':
      return new StartError(
        `No permission to listen on ${address}. Choose a port above 1023 with ${setting}.`,
        exitCodes.noPermission,
      );
    case 'EADDRNOTAVAIL':
      return new StartError(`${address} is not an address of this machine. Correct ${setting}.`, exitCodes.unavailable);
    default:
      return new StartError(`Cannot listen on ${address} (${setting}): ${message}`, exitCodes.unavailable);
  }
}

import type { Log } from './log.ts';

/** Signals whose default action ends the process or, for SIGUSR1, opens a debugger. */
const ignoredSignals = ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const;

/**
 * For the option `skip` of close-with-grace, which otherwise stops the program and exits with 0. The signals after SIGUSR2 report
 * a crash: Node.js may hang when it handles them, and the service manager must see a failure.
 */
export const skippedSignals = [
  'SIGHUP',
  'SIGUSR2',
  'SIGILL',
  'SIGTRAP',
  'SIGABRT',
  'SIGBUS',
  'SIGFPE',
  'SIGSEGV',
] as const;

/** Tools send SIGHUP to reload files, but the programs notice changed files without it. */
export function ignoreSignals(log: Log): void {
  for (const signal of ignoredSignals)
    process.on(signal, () =>
      log.info({ signal }, 'Signal ignored. Certificates reload automatically; send SIGTERM to stop'),
    );
}

/** Runs the command of a job if Node.js was started directly, as in `node starling.mjs job`. Otherwise bin/job.sh runs it. */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';

const forwardedSignals = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const;

/**
 * Runs a command without a shell, with the input and output of this process. Resolves to the exit code that a shell would
 * give: 127 if the program does not exist, 126 if it cannot run, and 128 plus the number of a signal that ended it.
 */
export async function runCommand(program: string, args: readonly string[]): Promise<number> {
  const child = spawn(program, args, { stdio: 'inherit' });
  // This process outlives a signal, so that it can record how the command ended.
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  for (const signal of forwardedSignals) process.on(signal, forward);
  const exitCode = await new Promise<number>((resolve) => {
    child.on('exit', (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
    child.on('error', ({ code }: NodeJS.ErrnoException) => {
      // A signal that cannot be forwarded, for example to sudo, also causes this event.
      if (child.pid !== undefined) return;
      process.stderr.write(`${program}: ${code === 'ENOENT' ? 'command not found' : `cannot be run (${code})`}\n`);
      resolve(code === 'ENOENT' ? 127 : 126);
    });
  });
  for (const signal of forwardedSignals) process.off(signal, forward);
  return exitCode;
}

/** Runs a command of a stage in a process group of its own, so that the nodes of a hanging test end with that test. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { root } from '../../scripts/setup.ts';

export interface GroupOptions {
  /** Ends the group. */
  readonly signal: AbortSignal;
  readonly env?: NodeJS.ProcessEnv;
  /** A file descriptor that takes the output of a command in the background. Such a command gets only idle CPU time. */
  readonly backgroundOutput?: number | undefined;
}

/** Vitest fails if a worker needs a minute to start, so the priority of a background command drops only after this time. */
const startMs = 20_000;
/** The time that a group has to clean up after SIGTERM. */
const graceMs = 10_000;

/** Returns the exit code, or null if a signal has ended the command. */
export async function runInGroup(
  [program = '', ...args]: readonly string[],
  options: GroupOptions,
): Promise<number | null> {
  const { signal, env, backgroundOutput } = options;
  if (signal.aborted) return null;
  const output = backgroundOutput ?? 'inherit';
  const child = spawn(program, args, { cwd: root, env, detached: true, stdio: ['ignore', output, output] });
  await once(child, 'spawn');
  const group = Number(child.pid);
  const end = (): void => {
    signalGroup(group, 'TERM');
    setTimeout(signalGroup, graceMs, group, 'KILL');
  };
  signal.addEventListener('abort', end);
  process.once('exit', end);
  using _ = backgroundOutput === undefined ? null : setTimeout(lowerPriority, startMs, group);
  const [code] = await once(child, 'exit');
  signal.removeEventListener('abort', end);
  process.off('exit', end);
  return code as number | null;
}

/** Unlike `process.kill`, the command does not throw if the group has ended. */
function signalGroup(group: number, signal: 'TERM' | 'KILL'): void {
  spawnSync('sh', ['-c', `kill -s ${signal} -- -${group}`]);
}

function lowerPriority(group: number): void {
  spawnSync('renice', ['-n', '19', '-g', String(group)]);
  // Linux shares the CPUs between sessions first, and each session has its own nice value (sched(7), "autogroup").
  // Other systems lack that file, and Linux may refuse the write. The tests then only take longer.
  spawnSync('sh', ['-c', `echo 19 >/proc/${group}/autogroup`]);
}

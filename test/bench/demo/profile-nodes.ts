/**
 * Preloaded into `starling demo`, which passes no variable on to its nodes. Gives the profiler to the node that the browser
 * shows, and to one other node.
 */
import childProcess, { type SpawnOptions } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { profilerSettings } from '../profiles.ts';

const { spawn } = childProcess;
childProcess.spawn = ((command: string, args: readonly string[], options: SpawnOptions = {}) => {
  const name = options.env?.['STARLING_NAME'];
  if (name !== 'node-1' && name !== 'node-2') return spawn(command, args, options);
  const env = { ...options.env, ...profilerSettings(process.env['PROFILE_FOLDER'], `demo ${name}`) };
  return spawn(command, args, { ...options, env });
}) as typeof spawn;
syncBuiltinESMExports();

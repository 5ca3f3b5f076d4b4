/** Runs the node or the gateway in this process, so that signals and exit codes need no forwarding. */
import { createRequire } from 'node:module';
import { setImmediate } from 'node:timers/promises';
import { commandExitCodes } from './usage.ts';

/** `program` is a `bundle.js`. The program keeps the process alive, and sets the exit code if it fails. */
export async function runServer(program: string, args: readonly string[]): Promise<number> {
  process.argv = [process.execPath, program, ...args];
  // The bundle of the command cannot import an ES module, so this calls the loader as `bundle.js` does.
  const loader = createRequire(program)('./bundle.cjs') as { load(): unknown };
  loader.load();
  // A program with invalid settings sets its exit code in this turn of the event loop.
  await setImmediate();
  return Number(process.exitCode ?? commandExitCodes.done);
}

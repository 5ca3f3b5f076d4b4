/** Runs the node or the gateway in this process, so that signals and exit codes need no forwarding. */
import { createRequire } from 'node:module';
import { commandExitCodes } from './usage.js';

/** `program` is a `bundle.js`. The program keeps the process alive, and sets the exit code if it fails. */
export function runServer(program: string, args: readonly string[]): Promise<number> {
  process.argv = [process.execPath, program, ...args];
  // The bundle of the command cannot import an ES module, so this calls the loader as `bundle.js` does.
  const loader = createRequire(program)('./bundle.cjs') as { load(): unknown };
  loader.load();
  return Promise.resolve(commandExitCodes.done);
}

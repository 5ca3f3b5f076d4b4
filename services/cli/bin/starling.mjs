#!/bin/sh
//bin/sh -c :; if [ "$1" = job ]; then starling_node=node starling_script=$(readlink -f "$0"); . "${starling_script%/*}/job.sh"; fi; exec node --max-semi-space-size=4 "$0" "$@"
/**
 * The command `starling`, which runs the bundle of the command line. The line above is a comment for Node.js, and a command
 * for the shell, which must wrap a job before Node.js starts (job.sh). The shell also limits V8's young generation, as
 * the images and the packages do: V8 reads that flag only at the start of the process.
 */
import './require-node.mjs';
import { existsSync } from 'node:fs';

// Without a listener, this signal opens a debugger.
process.on('SIGUSR1', () => undefined);
const bundle = new URL('../dist/bundle.js', import.meta.url);
if (existsSync(bundle)) {
  const { main } = await import(bundle.href);
  process.exitCode = await main(process.argv.slice(2));
} else {
  process.stderr.write('Starling is not built yet. Run `npm start` (or `npm run build`) once.\n');
  process.exitCode = 1;
}

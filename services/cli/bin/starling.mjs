#!/bin/sh
//bin/sh -c :; if [ "$1" = job ]; then starling_node=node starling_script=$(readlink -f "$0"); . "${starling_script%/*}/job.sh"; fi; exec node "$0" "$@"
/**
 * The command `starling`. The package has only the bundle; a checkout also has the compiled sources. The line above is a
 * comment for Node.js, and a command for the shell, which must wrap a job before Node.js starts (job.sh).
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { fail, requireNode } from '../setup.mjs';

// Without a listener, this signal opens a debugger.
process.on('SIGUSR1', () => undefined);
requireNode();
const compiled = new URL('../dist/main.js', import.meta.url);
const bundle = new URL('../dist/bundle.js', import.meta.url);
// The bundle starts in a fraction of the time, but lacks what `tsc -b` has compiled since.
const isBundleCurrent = existsSync(bundle) && (!existsSync(compiled) || statSync(bundle).mtimeMs >= lastCompiledMs());
const program = isBundleCurrent ? bundle : compiled;
if (!existsSync(program)) fail('Starling is not built yet. Run `npm start` (or `npm run build`) once.');
const { requireOpenFiles } = await import('../../runtime/dist/open-files.js');
// A job runs whatever its limits are.
if (process.argv[2] !== 'job') requireOpenFiles(256, 1);
const { main } = await import(program.href);
process.exitCode = await main(process.argv.slice(2));

function lastCompiledMs() {
  const services = new URL('../../', import.meta.url);
  const files = readdirSync(services).map((name) => new URL(`${name}/dist/.tsbuildinfo`, services));
  return Math.max(...files.map((file) => (existsSync(file) ? statSync(file).mtimeMs : 0)));
}

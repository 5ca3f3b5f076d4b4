#!/usr/bin/env node
/** The command `starling`. The package has only the bundle; a checkout also has the compiled sources. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { fail, requireNode } from '../setup.mjs';

requireNode();
const compiled = new URL('../dist/main.js', import.meta.url);
const bundle = new URL('../dist/bundle.js', import.meta.url);
// The bundle starts in a fraction of the time, but lacks what `tsc -b` has compiled since.
const isBundleCurrent = existsSync(bundle) && (!existsSync(compiled) || statSync(bundle).mtimeMs >= lastCompiledMs());
const program = isBundleCurrent ? bundle : compiled;
if (!existsSync(program)) fail('Starling is not built yet. Run `npm start` (or `npm run build`) once.');
const { requireOpenFiles } = await import('../../runtime/dist/open-files.js');
requireOpenFiles(256, 1);
const { main } = await import(program.href);
process.exitCode = await main(process.argv.slice(2));

function lastCompiledMs() {
  const services = new URL('../../', import.meta.url);
  const files = readdirSync(services).map((name) => new URL(`${name}/dist/.tsbuildinfo`, services));
  return Math.max(...files.map((file) => (existsSync(file) ? statSync(file).mtimeMs : 0)));
}

/**
 * `npm run search` and `npm run oracle`: bundles the `main.ts` of a folder with the sources of the services, and runs the
 * bundle. Vitest would run the same fleet at half the speed.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';

const [folder = '', ...options] = process.argv.slice(2);
const here = join(import.meta.dirname, folder);
const dist = join(here, 'dist');

/** Lets bundled modules find the files that lie beside their sources. */
const keepModuleUrls = {
  name: 'keep-module-urls',
  transform: (/** @type {string} */ code, /** @type {string} */ path) =>
    code.includes('import.meta.url') ? code.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path))) : null,
};

await build({
  configFile: false,
  root: here,
  logLevel: 'error',
  plugins: [keepModuleUrls],
  ssr: { noExternal: [/^@starling\//], resolve: { conditions: ['source', 'node', 'default'] } },
  build: { target: 'node26', minify: false, outDir: dist, ssr: join(here, 'main.ts') },
});
// A large young generation spares most collections of garbage.
const flags = ['--max-semi-space-size=64'];
const run = spawnSync(process.execPath, [...flags, join(dist, 'main.js'), ...options], {
  stdio: 'inherit',
});
process.exit(run.status ?? 1);

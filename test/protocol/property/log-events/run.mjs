/** `node test/protocol/property/log-events/run.mjs FILE`: bundles main.ts with the sources of the services, and runs the bundle. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';

const here = import.meta.dirname;
const dist = join(here, 'dist');

await build({
  configFile: false,
  root: here,
  logLevel: 'error',
  ssr: { noExternal: [/^@starling\//], resolve: { conditions: ['source', 'node', 'default'] } },
  build: { target: 'node26', minify: false, outDir: dist, ssr: join(here, 'main.ts') },
});
await import(pathToFileURL(join(dist, 'main.js')).href);

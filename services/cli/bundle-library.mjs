/**
 * Bundles `starling-telemetry/network`. Unlike the services, the library is a plain ES module without a code cache, because
 * it runs in other people's programs, with their flags and their version of Node.js.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'vite';
import { root } from './setup.mjs';

/** @param {string} dist the folder `dist` of services/network */
export async function bundleLibrary(dist) {
  await build({
    configFile: false,
    root,
    logLevel: 'warn',
    ssr: { noExternal: true, resolve: { conditions: ['source', 'node', 'default'] } },
    build: {
      target: 'node20',
      minify: false,
      // The library finds its package.json two folders above its entry.
      outDir: join(dist, 'bundle-library'),
      ssr: true,
      license: { fileName: 'licenses.md' },
      rollupOptions: {
        input: { index: join(dist, '..', 'src', 'library', 'index.ts') },
        // The shared packages also export what only the services use, such as the log. Unused modules are left out.
        treeshake: { moduleSideEffects: false },
        output: { entryFileNames: '[name].js', chunkFileNames: '[name].js' },
      },
    },
  });
  // The entry is written last, because its time marks the bundle as current.
  writeFileSync(join(dist, 'bundle.js'), `export { startNetwork } from './bundle-library/index.js';\n`);
}

/**
 * Bundles each named service and its packages into its `dist` folder: `node services/cli/bundle.mjs node gateway`.
 * The npm package and the images consist of these bundles. Without a bundle, Node.js spends most of a start on finding
 * and reading 500 files.
 *
 * `dist/bundle.js` starts the service. The code is in the chunks `dist/bundle-*.js`, which `bundle-loader.cjs` loads on
 * first use. The chunks are CommonJS, because `node:vm` has no stable way to give an ES module a code cache.
 *
 * The binaries of the QUIC library stay outside, as the only dependencies of the npm package. Their loader, `@matrixai/quic`,
 * must not be a dependency: it names versions of the binaries that were never published, so `npm ci` would reject a user's
 * lock file. The `overrides` in package.json correct those versions only in a checkout.
 */
import { copyFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'vite';
import { bundleLibrary } from './bundle-library.mjs';
import { buildCodeCache } from './code-cache.mjs';
import { root } from './setup.mjs';

/**
 * Fastify requires these packages for `inject` and for its default schema compilers, which Starling replaces. The bundle
 * leaves these calls unresolved, because the source of the packages would stay in the memory of every server.
 */
const unusedByFastify = ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request'];

const entrySource = `import { createRequire } from 'node:module';

export const { main } = createRequire(import.meta.url)('./bundle.cjs').load();
`;

for (const service of process.argv.slice(2)) {
  const folder = join(root, 'services', service);
  const dist = join(folder, 'dist');
  removeBundle(dist);
  if (service === 'network') {
    await bundleLibrary(dist);
    continue;
  }
  await buildChunks(join(folder, 'src', 'main.ts'), dist);
  copyFileSync(join(import.meta.dirname, 'bundle-loader.cjs'), join(dist, 'bundle.cjs'));
  buildCodeCache(process.execPath, dist);
  // The entry is written last, because its time marks the bundle as current.
  writeFileSync(join(dist, 'bundle.js'), entrySource);
}

/** @param {string} dist */
function removeBundle(dist) {
  mkdirSync(dist, { recursive: true });
  for (const name of readdirSync(dist))
    if (name.startsWith('bundle') || name === 'code-cache') rmSync(join(dist, name), { recursive: true });
}

/**
 * @param {string} main
 * @param {string} dist
 */
async function buildChunks(main, dist) {
  await build({
    configFile: false,
    root,
    logLevel: 'warn',
    ssr: {
      noExternal: true,
      resolve: { conditions: ['source', 'node', 'default'] },
    },
    build: {
      target: 'node26',
      minify: false,
      outDir: dist,
      emptyOutDir: false,
      ssr: true,
      license: { fileName: 'bundle-licenses.md' },
      rollupOptions: {
        input: { main },
        external: (id, importer = '') => unusedByFastify.includes(id) && importer.includes('/node_modules/fastify/'),
        // The Kubernetes client has 970 modules. Without this, the bundle would load all of them.
        treeshake: { moduleSideEffects: (id) => (id.includes('/@kubernetes/client-node/') ? false : undefined) },
        output: {
          format: 'cjs',
          strict: true,
          dynamicImportInCjs: false,
          postBanner: '(function (exports, require, module, __filename, __dirname) {',
          postFooter: '})',
          entryFileNames: 'bundle-[name].js',
          chunkFileNames: 'bundle-[name].js',
          // Node.js keeps the source in memory, with two bytes for each character if a single one is not ASCII. Names and lines
          // stay, for stack traces.
          comments: false,
          minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
        },
      },
    },
  });
}

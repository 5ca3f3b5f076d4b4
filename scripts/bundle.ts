/**
 * Bundles the service in the current folder, with its packages, into the folder `dist`. build.ts runs this file.
 * The npm package and the images consist of these bundles. Without a bundle, Node.js spends most of a start on finding
 * and reading 500 files.
 *
 * `dist/bundle.js` starts the service. The code is in the chunks `dist/bundle-*.js`, which `bundle-loader.cjs` loads on
 * first use. The chunks are CommonJS, because `node:vm` has no stable way to give an ES module a code cache.
 *
 * A file `NAME.entry.ts` is a further entry, which a script outside the bundle gets from `load('NAME')` of that loader.
 *
 * The binaries of the QUIC library stay outside, as the only dependencies of the npm package.
 */
import { copyFileSync, globSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'vite';
import { bundleLibrary } from './bundle-library.ts';
import { buildCodeCache } from './code-cache.ts';
import { root } from './setup.ts';

/**
 * Fastify requires these packages for `inject` and for its default schema compilers, which Starling replaces. The bundle
 * leaves these calls unresolved, because the source of the packages would stay in the memory of every server.
 */
const unusedByFastify = ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request'];

const entrySource = `import { createRequire } from 'node:module';

export const { main } = createRequire(import.meta.url)('./bundle.cjs').load();
`;

const folder = process.cwd();
const dist = join(folder, 'dist');
rmSync(dist, { recursive: true, force: true });
if (basename(folder) === 'network') await bundleLibrary(folder);
else await bundleProgram();

async function bundleProgram(): Promise<void> {
  await buildChunks();
  copyFileSync(join(import.meta.dirname, 'bundle-loader.cjs'), join(dist, 'bundle.cjs'));
  buildCodeCache(process.execPath, dist);
  // The entry is written last, because its time marks the bundle as current.
  writeFileSync(join(dist, 'bundle.js'), entrySource);
}

async function buildChunks(): Promise<void> {
  const entries = globSync(join('src', '**', '*.entry.ts')).map(
    (path) => [basename(path, '.entry.ts'), join(folder, path)] as const,
  );
  await build({
    configFile: false,
    root,
    logLevel: 'warn',
    ssr: {
      noExternal: true,
      resolve: { conditions: ['node', 'default'] },
    },
    build: {
      target: 'node26',
      minify: false,
      outDir: dist,
      ssr: true,
      license: { fileName: 'bundle-licenses.md' },
      rolldownOptions: {
        // On a busy computer, the bundler would warn about the time of its plugins, which a user cannot change.
        checks: { bundlerTimings: false },
        input: { main: join(folder, 'src', 'main.ts'), ...Object.fromEntries(entries) },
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

/**
 * Bundles `starling-telemetry/network`. Unlike the services, the library is a plain ES module without a code cache, because
 * it runs in other people's programs, with their flags and their version of Node.js. Those programs may bundle
 * the library again, so the library must not read a file of its package.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'vite';
import { root } from './setup.ts';

const builtInVersion: Plugin = {
  name: 'built-in-version',
  load(id) {
    if (!id.endsWith('/services/network/src/library/version.ts')) return null;
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
    return `export const version = ${JSON.stringify(version)};`;
  },
};

/**
 * Makes `import.meta.url` work after esbuild has converted the library to CommonJS, where `import.meta` is empty. The
 * loader of the QUIC library needs that URL to find its binary.
 */
const portableModuleUrl: Plugin = {
  name: 'portable-module-url',
  renderChunk(code) {
    if (!code.includes('import.meta.url')) return null;
    const portable = code.replaceAll('import.meta.url', '(import.meta.url ?? urlOfFile(__filename).href)');
    return `import { pathToFileURL as urlOfFile } from "node:url";\n${portable}`;
  },
};

/** @param folder the folder services/network */
export async function bundleLibrary(folder: string): Promise<void> {
  const entry = join(folder, 'src', 'library', 'index.ts');
  const dist = join(folder, 'dist');
  await build({
    configFile: false,
    root,
    logLevel: 'warn',
    plugins: [builtInVersion, portableModuleUrl],
    ssr: { noExternal: true, resolve: { conditions: ['node', 'default'] } },
    build: {
      target: 'node26',
      minify: false,
      outDir: join(dist, 'bundle-library'),
      ssr: true,
      license: { fileName: 'licenses.md' },
      rolldownOptions: {
        checks: { bundlerTimings: false },
        input: { index: entry },
        // The shared packages also export what only the services use, such as the log. Unused modules are left out.
        treeshake: { moduleSideEffects: false },
        output: { entryFileNames: '[name].js', chunkFileNames: '[name].js' },
      },
    },
  });
  writeDeclarations([entry, join(entry, '..', 'api.ts')], join(dist, 'library'));
  // The entry is written last, because its time marks the bundle as current.
  // The entry names its exports, because behind `export *`, esbuild omits the initialization of the library's main chunk.
  writeFileSync(
    join(dist, 'bundle.js'),
    `export { startNetwork, startTestNetwork } from './bundle-library/index.js';\n`,
  );
}

/** Writes the published types. These files state all their types themselves, so the compiler need not read their imports. */
function writeDeclarations(sources: readonly string[], folder: string): void {
  const compiler = join(root, 'node_modules', '@typescript', 'native', 'bin', 'tsc');
  const options = ['--ignoreConfig', '--declaration', '--emitDeclarationOnly', '--noCheck', '--noResolve'];
  execFileSync(process.execPath, [compiler, ...options, '--outDir', folder, ...sources], { stdio: 'inherit' });
}

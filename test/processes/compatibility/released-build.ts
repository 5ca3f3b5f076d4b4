/** Builds the last release once for each machine, with the packages of its own lock file. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { commits, isInHistory, lastRelease, unpack } from './releases.ts';

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'starling-releases');
/** Raise the number when the way of building changes. */
const buildNumber = 5;
const services = ['node', 'gateway', 'cli'];

/** Scripts that Node.js runs. */
export interface Programs {
  readonly node: string;
  readonly gateway: string;
  readonly cli: string;
}

/** The folder with the sources, packages and bundles of the last release. */
export const releaseFolder = join(cache, `${commits[lastRelease]}-${buildNumber}`);

export const released: Programs = {
  node: join(releaseFolder, 'services', 'node', 'dist', 'bundle.js'),
  gateway: join(releaseFolder, 'services', 'gateway', 'dist', 'bundle.js'),
  cli: join(releaseFolder, 'services', 'cli', 'dist', 'starling.js'),
};

/** The modules of the last release that tests import, by name. Paths begin in `services/node/src`. */
const modules = {
  history: '../../features/src/past/history/history.ts',
  // The library reads its version from the file `package.json` two folders up.
  'library/index': '../../network/src/library/index.ts',
  policy: '../../features/src/core/policy/index.ts',
  'record-kinds': '../../features/src/record-kinds.ts',
};

export async function importReleased<Module>(name: keyof typeof modules): Promise<Module> {
  return (await import(pathToFileURL(join(releaseFolder, 'services', 'node', 'dist', `${name}.js`)).href)) as Module;
}

/** Builds the last release if the cache lacks it and the git history has it. Vitest calls this as a global setup. */
export async function setup(): Promise<void> {
  if (existsSync(releaseFolder) || !isInHistory(lastRelease)) return;
  process.stdout.write(`Building ${lastRelease} in ${releaseFolder} ...\n`);
  const startMs = Date.now();
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(`${releaseFolder}.partial-`);
  try {
    await buildIn(folder);
    // Another checkout may have finished first.
    if (!existsSync(releaseFolder)) renameSync(folder, releaseFolder);
    process.stdout.write(`Building ${lastRelease}: done in ${((Date.now() - startMs) / 1_000).toFixed(1)} s\n`);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function buildIn(folder: string): Promise<void> {
  unpack(lastRelease, folder);
  const options = ['--omit=dev', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'];
  execFileSync('npm', ['ci', ...options, ...services.map((name) => `--workspace=services/${name}`)], { cwd: folder });
  for (const name of services) await bundle(join(folder, 'services', name), name === 'node' ? modules : {});
  const loader = `exports.load = () => import('./bundle.js');\n`;
  const files = {
    'services/cli/dist/starling.js': `import { main } from './bundle.js';\nprocess.exitCode = await main(process.argv.slice(2));\n`,
    // `starling node` and `starling gateway` start their programs through this file.
    'services/node/dist/bundle.cjs': loader,
    'services/gateway/dist/bundle.cjs': loader,
    // The gateway does not start without a page, and no test opens the released one.
    'ui/dist/index.html': '<!doctype html>\n',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** Bundles with the options of the release's own `bundle.mjs`. */
async function bundle(service: string, entries: Record<string, string> = {}): Promise<void> {
  const { build } = await import('vite');
  const input = Object.entries({ bundle: 'main.ts', ...entries }).map(
    ([name, path]) => [name, join(service, 'src', path)] as const,
  );
  await build({
    root: service,
    configFile: false,
    logLevel: 'error',
    resolve: { alias: { 'whatwg-url': 'node:url' } },
    ssr: { noExternal: true, external: ['@matrixai/quic'], resolve: { conditions: ['source', 'node', 'default'] } },
    build: {
      target: 'node26',
      minify: false,
      ssr: true,
      rollupOptions: {
        input: Object.fromEntries(input),
        treeshake: { moduleSideEffects: (id) => !id.includes('/@kubernetes/client-node/') },
        output: { entryFileNames: '[name].js', chunkFileNames: 'chunk-[name].js' },
      },
    },
  });
}

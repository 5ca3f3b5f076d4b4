/** Builds the releases once for each machine, with the packages of their own lock files. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { commits, isInHistory, type Release, runningReleases, unpack } from './releases.js';

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'starling-releases');
/** Raise the number when the way of building changes. */
const buildNumber = 2;
const services = ['node', 'gateway', 'cli'];

/** Scripts that Node.js runs. */
export interface Programs {
  readonly node: string;
  readonly gateway: string;
  readonly cli: string;
}

/** Returns the folder with the sources, packages and bundles of a release. */
export function folderOf(release: Release): string {
  return join(cache, `${commits[release]}-${buildNumber}`);
}

export function programsOf(release: Release): Programs {
  const script = (service: string, name: string): string => join(folderOf(release), 'services', service, 'dist', name);
  return {
    node: script('node', 'bundle.js'),
    gateway: script('gateway', 'bundle.js'),
    cli: script('cli', 'starling.js'),
  };
}

/** The modules of the releases that tests import, by name. Paths begin in `services/node/src`. */
const modules: Partial<Record<Release, Record<string, string>>> = {
  '0.1.0-beta': { history: 'history/history.ts' },
  '0.2.0': { 'record-kinds': '../../features/src/record-kinds.ts', policy: '../../features/src/policy/index.ts' },
  '0.4.0': { policy: '../../features/src/base/policy/index.ts' },
  '0.7.0': { 'record-kinds': '../../features/src/record-kinds.ts', policy: '../../features/src/core/policy/index.ts' },
  '0.8.0': { 'record-kinds': '../../features/src/record-kinds.ts', policy: '../../features/src/core/policy/index.ts' },
  '0.9.0': { 'record-kinds': '../../features/src/record-kinds.ts', policy: '../../features/src/core/policy/index.ts' },
};

export async function importReleased<Module>(release: Release, name: string): Promise<Module> {
  return (await import(
    pathToFileURL(join(folderOf(release), 'services', 'node', 'dist', `${name}.js`)).href
  )) as Module;
}

/** The global setup of vitest. */
export function setup(): Promise<void> {
  return buildReleases(...runningReleases);
}

/** Builds each release that the cache lacks and the git history has. */
export async function buildReleases(...wanted: readonly Release[]): Promise<void> {
  for (const release of wanted) {
    const built = folderOf(release);
    if (existsSync(built) || !isInHistory(release)) continue;
    process.stdout.write(`Building ${release} in ${built} ...\n`);
    const startMs = Date.now();
    mkdirSync(cache, { recursive: true });
    const folder = mkdtempSync(`${built}.partial-`);
    try {
      await buildIn(folder, release);
      // Another checkout may have finished first.
      if (!existsSync(built)) renameSync(folder, built);
      process.stdout.write(`Building ${release}: done in ${((Date.now() - startMs) / 1_000).toFixed(1)} s\n`);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
}

async function buildIn(folder: string, release: Release): Promise<void> {
  unpack(release, folder);
  const options = ['--omit=dev', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'];
  execFileSync('npm', ['ci', ...options, ...services.map((name) => `--workspace=services/${name}`)], { cwd: folder });
  for (const name of services) await bundle(join(folder, 'services', name), name === 'node' ? modules[release] : {});
  const loader = `exports.load = () => import('./bundle.js');\n`;
  const files = {
    'services/cli/dist/starling.js': `import { main } from './bundle.js';\nprocess.exitCode = await main(process.argv.slice(2));\n`,
    // From 0.2.0 on, `starling node` and `starling gateway` start their programs through this file.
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
      target: 'node20',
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

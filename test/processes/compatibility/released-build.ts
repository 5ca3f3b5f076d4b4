/** Builds the last release once for each machine, with the release's own packages and build. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { commits, isInHistory, lastRelease, unpack } from './releases.ts';

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'starling-releases');

/**
 * The folder with the sources, packages and bundles of the last release. A build contains V8's code cache, which only
 * the same version of Node.js accepts.
 */
export const releaseFolder = join(cache, `${commits[lastRelease]}-${process.version}`);

/** Scripts that Node.js runs. */
export interface Programs {
  readonly node: string;
  readonly gateway: string;
  readonly cli: string;
}

export const released: Programs = {
  node: join(releaseFolder, 'services', 'node', 'dist', 'bundle.js'),
  gateway: join(releaseFolder, 'services', 'gateway', 'dist', 'bundle.js'),
  cli: join(releaseFolder, 'services', 'cli', 'bin', 'starling.mjs'),
};

/** The modules of the last release that tests import, below `services`. */
const modules = {
  history: 'telemetry/dist/history/history.js',
  policy: 'monitor/dist/core/policy/index.js',
  'record-kind-list': 'monitor/dist/record-kind-list.js',
  'saved-certificate': 'network/dist/certificates/saved-certificate.js',
};

export async function importReleased<Module>(name: keyof typeof modules): Promise<Module> {
  return (await import(pathToFileURL(join(releaseFolder, 'services', modules[name])).href)) as Module;
}

/** Builds the last release if the cache lacks it and the git history has it. Vitest calls this as a global setup. */
export function setup(): void {
  if (existsSync(releaseFolder) || !isInHistory(lastRelease)) return;
  process.stdout.write(`Building ${lastRelease} in ${releaseFolder} ...\n`);
  mkdirSync(cache, { recursive: true });
  using partial = mkdtempDisposableSync(`${releaseFolder}.partial-`);
  unpack(lastRelease, partial.path);
  const build = `import * as setup from './services/cli/setup.mjs'; setup.requirePackages(); setup.requireBuild();`;
  // Vitest sets NODE_ENV to `test`, with which Vite would make a build for development.
  const env = { ...process.env, NODE_ENV: undefined };
  execFileSync(process.execPath, ['--input-type=module', '--eval', build], {
    cwd: partial.path,
    env,
    stdio: 'inherit',
  });
  // Another checkout may have finished first.
  if (!existsSync(releaseFolder)) renameSync(partial.path, releaseFolder);
}

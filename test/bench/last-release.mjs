/** Builds the last release as this checkout is built, and runs parts of that release's own benchmark. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { fail, root } from '../../scripts/setup.ts';

export const lastRelease = { version: '0.9.0', commit: '0ea8dc8e' };

const cache = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'starling-releases');
// A build contains V8's code cache, which only the same version of Node.js accepts.
const folder = join(cache, `${lastRelease.commit}-bench-${process.version}`);

/**
 * Builds the release unless it is in the cache, and returns the path of its node's bundle.
 * @returns {string}
 */
export function buildLastRelease() {
  const program = join(folder, 'services/node/dist/bundle.js');
  const marker = join(folder, 'built');
  if (existsSync(marker)) return program;
  const archive = spawnSync('git', ['archive', lastRelease.commit], { cwd: root, maxBuffer: 2 ** 28 });
  if (archive.status !== 0)
    fail(`The git history lacks release ${lastRelease.version}. Run git fetch --unshallow, or add --no-baseline.`);
  process.stdout.write(`Building release ${lastRelease.version} in ${folder} ...\n`);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  execFileSync('tar', ['-x', '-C', folder], { input: archive.stdout });
  const build = `import * as setup from './services/cli/setup.mjs'; setup.requirePackages(); setup.requireBuild();`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', build], { cwd: folder, stdio: 'inherit' });
  writeFileSync(marker, '');
  return program;
}

/**
 * Returns the release's figures of one part, or no figures if the release lacks that part.
 * @param {string} part
 * @param {{ minutes: number, machines: number }} options
 * @returns {Promise<import('./verdict.mjs').Figure[]>}
 */
export async function measureLastRelease(part, { minutes, machines }) {
  const { parts } = await import(pathToFileURL(join(folder, 'test/bench/parts.mjs')).href);
  if (!parts.includes(part)) return [];
  const file = join(folder, `figures-${process.pid}.json`);
  const flags = [`--only=${part}`, `--minutes=${minutes}`, `--machines=${machines}`, `--json=${file}`];
  // The release would otherwise measure its own predecessor.
  flags.push('--no-baseline');
  execFileSync(process.execPath, ['test/bench/run.mjs', ...flags], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const { figures } = JSON.parse(readFileSync(file, 'utf8'));
  rmSync(file);
  return figures;
}

/** Runs parts of the last release's own benchmark. */
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { fail } from '../../scripts/setup.ts';
import { released, releaseFolder, setup } from '../processes/compatibility/released-build.ts';
import { isInHistory, lastRelease } from '../processes/compatibility/releases.ts';

/**
 * Builds the release unless it is in the cache, and returns the path of its node's bundle.
 * @returns {string}
 */
export function buildLastRelease() {
  if (!isInHistory(lastRelease))
    fail(`The git history lacks release ${lastRelease}. Run git fetch --unshallow, or add --no-baseline.`);
  setup();
  // The release was built in a temporary folder of mode 700, and the part `big-host` runs its node as the user nobody.
  chmodSync(releaseFolder, 0o755);
  return released.node;
}

/**
 * Returns the release's figures of one part, or no figures if the release lacks that part.
 * @param {string} part
 * @param {{ minutes: number, machines: number }} options
 * @returns {Promise<import('./verdict.mjs').Figure[]>}
 */
export async function measureLastRelease(part, { minutes, machines }) {
  const { parts } = await import(pathToFileURL(join(releaseFolder, 'test/bench/parts.mjs')).href);
  if (!parts.includes(part)) return [];
  const file = join(releaseFolder, `figures-${process.pid}.json`);
  const flags = [`--only=${part}`, `--minutes=${minutes}`, `--machines=${machines}`, `--json=${file}`];
  // The release would otherwise measure its own predecessor.
  flags.push('--no-baseline');
  execFileSync(process.execPath, ['test/bench/run.mjs', ...flags], {
    cwd: releaseFolder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const { figures } = JSON.parse(readFileSync(file, 'utf8'));
  rmSync(file);
  return figures;
}

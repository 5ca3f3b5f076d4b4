/** The released commits, taken from the git history. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '..', '..', '..');

export const currentVersion = (JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string })
  .version;

/** The commit of each release, newest first. */
export const commits = {
  '0.10.0': '024fd3f8',
  '0.9.0': '0ea8dc8e',
  '0.8.0': 'ac20d15d',
  '0.7.0': 'b1e539c1',
  '0.6.0': '223b2388',
  '0.5.0': '8c7fae2a',
  '0.4.0': '7062dd31',
  '0.3.0': '582c83ff',
  '0.2.0': '82d2dbe1',
  '0.1.0': '1a66a3bb',
  '0.1.0-beta': 'abbc974',
  '0.1.0-alpha': '4f608e4',
} as const;

export type Release = keyof typeof commits;

export const releases = Object.keys(commits) as Release[];
/** The release whose programs work with today's. Of earlier releases, only the stored files must open. */
export const lastRelease = '0.10.0' satisfies Release;

/** Returns false in a shallow clone and in a copy without `.git`. */
export function isInHistory(release: Release): boolean {
  return spawnSync('git', ['cat-file', '-e', `${commits[release]}^{commit}`], { cwd: root }).status === 0;
}

/** The suffix for the titles of tests that need the last release. It is empty if the tests can run. */
export const skipReason = isInHistory(lastRelease)
  ? ''
  : ' (skipped: the git history lacks the release; git fetch --unshallow)';

/** Writes the files of a release into a folder: all, or those below `paths`. */
export function unpack(release: Release, folder: string, ...paths: string[]): void {
  const archive = execFileSync('git', ['archive', commits[release], ...paths], {
    cwd: root,
    maxBuffer: 256 * 1024 * 1024,
  });
  execFileSync('tar', ['-x', '-C', folder], { input: archive });
}

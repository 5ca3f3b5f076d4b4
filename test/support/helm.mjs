/** Chooses the major version of Helm for a test. Scripts and the lines of the manual find that version as `helm` on the PATH. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { findProgram, testPath, toolCache } from './installed.mjs';

/** @typedef {3 | 4} HelmVersion */

/**
 * The tests use Helm 4, unless STARLING_TEST_HELM is 3.
 * @type {HelmVersion}
 */
export const chosenHelm = process.env['STARLING_TEST_HELM'] === '3' ? 3 : 4;

/**
 * Returns the path of `helm3` or `helm4`, or the path of `helm` if that program has the wanted version.
 * @param {HelmVersion} version
 */
export function findHelm(version) {
  const named = findProgram(`helm${version}`);
  if (named !== undefined) return named;
  const installed = findProgram('helm');
  if (installed === undefined) return undefined;
  const { stdout } = spawnSync(installed, ['version', '--short'], { encoding: 'utf8' });
  return stdout.startsWith(`v${version}.`) ? installed : undefined;
}

/**
 * Returns a PATH on which `helm` has this version. If this machine lacks the version, `helm` stays the installed Helm.
 * The link must be called `helm`, because Kubernetes records the program's name as the manager of each field.
 * @param {HelmVersion} version
 */
export function pathWithHelm(version) {
  const program = findHelm(version);
  if (program === undefined) return testPath;
  const folder = join(toolCache, 'helm-links', encodeURIComponent(program));
  mkdirSync(folder, { recursive: true });
  try {
    symlinkSync(program, join(folder, 'helm'));
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'EEXIST') throw error;
  }
  return [folder, testPath].join(delimiter);
}

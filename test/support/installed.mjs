import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';

/** The folder for programs that tools.mjs fetches without installing them in the system. */
export const toolCache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'starling-tools');

/**
 * The PATH of all tests. The cache comes first, because its programs replace older releases of the system. The PATH of a
 * user who is not root often lacks the `sbin` folders.
 */
export const testPath = [
  ...new Set([toolCache, ...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', '/sbin']),
].join(delimiter);

/**
 * Returns the absolute path of a program, or undefined if the program is not installed.
 * @param {string} program
 */
export function findProgram(program) {
  return testPath
    .split(delimiter)
    .map((folder) => join(folder, program))
    .find((path) => existsSync(path));
}

/** @param {string} program */
export function isInstalled(program) {
  return findProgram(program) !== undefined;
}

/** Assigns the test files of the checkout to the steps of test/stages.mjs. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { stages } from '../stages.mjs';

const root = join(import.meta.dirname, '..', '..');
const entries = stages.flatMap(({ steps }) => steps.flatMap(({ files }) => files));

/** The files that the table names itself, in the order in which they start. */
export const namedFiles = entries.filter((entry) => !entry.endsWith('/'));

/**
 * Returns the paths of all test files below a folder of the checkout.
 * @param {string} folder a path that ends with a slash, or nothing for the whole checkout
 * @returns {string[]}
 */
export function findTestFiles(folder = '') {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((child) => {
    if (!child.isDirectory()) return child.name.endsWith('.test.ts') ? [folder + child.name] : [];
    const isGenerated = child.name.startsWith('.') || ['node_modules', 'dist', 'release'].includes(child.name);
    return isGenerated ? [] : findTestFiles(`${folder}${child.name}/`);
  });
}

/**
 * Returns the files that a step runs. A folder stands for its files, except those that a more specific entry covers.
 * @param {import('../stages.mjs').Step} step
 * @returns {string[]}
 */
export function filesOf(step) {
  return step.files.flatMap((entry) => {
    if (!entry.endsWith('/')) return [entry];
    const longerEntries = entries.filter((other) => other.length > entry.length);
    return findTestFiles(entry).filter((file) => !longerEntries.some((other) => file.startsWith(other)));
  });
}

/** Stands in for Vitest's runner: collects the tests, so that one process can run them many times. */
export { expect, vi } from 'vitest';

/** @type {{ title: string, run: () => unknown }[]} */
export const tests = [];

/** @param {string} title @param {() => unknown} run */
export function it(title, run) {
  tests.push({ title, run });
}

it.each = (/** @type {unknown[]} */ rows) => (/** @type {string} */ title, /** @type {Function} */ run) => {
  for (const [i, row] of rows.entries())
    it(`${title} (row ${i + 1})`, () => run(...(Array.isArray(row) ? row : [row])));
};

/** @param {string} _title @param {() => void} define */
export function describe(_title, define) {
  define();
}

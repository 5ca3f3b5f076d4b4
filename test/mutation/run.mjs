/**
 * `npm run mutate`: forces each condition in core/causes to true and to false, and prints each forced condition that the
 * unit tests of that folder do not notice. The sources are bundled once, with a switch around every condition.
 */
import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import { build, normalizePath } from 'vite';
import { tests } from './collector.mjs';
import { instrument } from './conditions.mjs';

const here = import.meta.dirname;
const folder = normalizePath(join(here, '../../services/monitor/src/core/causes'));
const dist = join(here, 'dist');
const maxStepsOfSmallTest = 50_000;
const testFiles = readdirSync(folder).filter((name) => name.endsWith('.test.ts'));

/** @type {string[]} */
const conditions = [];
const switches = {
  name: 'switches',
  enforce: 'pre',
  resolveId: (/** @type {string} */ id) =>
    id === 'vitest' ? { id: pathToFileURL(join(here, 'collector.mjs')).href, external: true } : null,
  transform: (/** @type {string} */ source, /** @type {string} */ path) => {
    if (dirname(path) !== folder || /\.(?:test|fixture)\.ts$/.test(path)) return null;
    const { code, labels } = instrument(basename(path), source);
    conditions.push(...labels);
    return code;
  },
};

/** The state of the running test. */
let trial = { forced: '', value: false, steps: 0, maxSteps: Infinity, seen: { true: new Set(), false: new Set() } };

globalThis.decide = (/** @type {string} */ label, /** @type {unknown} */ value) => {
  if (++trial.steps > trial.maxSteps) throw new Error('The forced condition makes a loop endless.');
  if (trial.forced === '') (value ? trial.seen.true : trial.seen.false).add(label);
  return label === trial.forced && Boolean(value) !== trial.value ? trial.value : value;
};

/** Runs a test with one forced condition, or with none if `forced` is empty. */
async function play(test, forced = '', value = false, maxSteps = Infinity) {
  trial = { forced, value, steps: 0, maxSteps, seen: { true: new Set(), false: new Set() } };
  const failure = await Promise.resolve()
    .then(test.run)
    .then(() => null, String);
  return { test, failure, steps: trial.steps, seen: trial.seen };
}

await build({
  configFile: false,
  root: here,
  logLevel: 'error',
  plugins: [switches],
  ssr: { noExternal: [/^@starling\//] },
  build: {
    target: 'node26',
    minify: false,
    outDir: dist,
    ssr: true,
    rolldownOptions: { input: testFiles.map((name) => join(folder, name)) },
  },
});
// Each run of a property must get the same inputs.
fc.configureGlobal({ seed: 1, endOnFailure: true });
for (const name of testFiles) await import(pathToFileURL(join(dist, name.replace(/ts$/, 'js'))).href);

const baselines = [];
for (const test of tests) baselines.push(await play(test));
const broken = baselines.filter(({ failure }) => failure !== null);
for (const { test, failure } of broken) console.error(`Fails without a forced condition: ${test.title}\n${failure}\n`);
if (broken.length > 0) process.exit(1);
baselines.sort((a, b) => a.steps - b.steps);

/**
 * Only a test in which the condition has had the other value can notice the forced value. The tests of large networks
 * would take most of the time, so they run only for a value that no small test can notice.
 */
async function isNoticed(/** @type {string} */ label, /** @type {boolean} */ value) {
  const able = baselines.filter(({ seen }) => seen[String(!value)].has(label));
  const small = able.filter(({ steps }) => steps <= maxStepsOfSmallTest);
  for (const { test, steps } of small.length > 0 ? small : able)
    if ((await play(test, label, value, 3 * steps + maxStepsOfSmallTest)).failure !== null) return true;
  return false;
}

const chosenFiles = process.argv.slice(2).map((path) => `${basename(path)}:`);
const chosen = conditions.filter(
  (label) => chosenFiles.length === 0 || chosenFiles.some((file) => label.startsWith(file)),
);
let unnoticed = 0;
for (const label of chosen.sort((a, b) => a.localeCompare(b, 'en', { numeric: true })))
  for (const value of [true, false]) {
    if (await isNoticed(label, value)) continue;
    unnoticed++;
    console.log(`${String(value).padEnd(5)} ${label}`);
  }
console.log(
  `${tests.length} tests miss ${unnoticed} of ${2 * chosen.length} forced values of ${chosen.length} conditions.`,
);

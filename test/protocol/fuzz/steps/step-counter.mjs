/**
 * A worker thread that calls a function of the services with texts, and counts the steps of these calls. A step is a
 * block of JavaScript (from V8's coverage), an item that a built-in function visits, or an instruction of a regular expression.
 * The counter needs its own thread, because it replaces built-in functions, and must start before the modules are loaded.
 */
import { Session } from 'node:inspector/promises';
import { parentPort } from 'node:worker_threads';
import { countSearch } from './regex-steps.mjs';

const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

let steps = 0;
let maxSteps = 0;
let isCounting = false;

function charge(count = 1) {
  steps += count;
  if (steps > maxSteps) throw new Error('The limit of steps is reached.');
}

/** Replaces built-in functions by functions that call `count` first. */
function countCalls(owner, names, count) {
  for (const name of names) {
    const original = owner[name];
    owner[name] = function (...args) {
      if (isCounting) {
        isCounting = false;
        try {
          count(this, args);
        } finally {
          isCounting = true;
        }
      }
      return Reflect.apply(original, this, args);
    };
  }
}

const byLength = (receiver) => charge(receiver.length ?? receiver.size);
const stringMethods = ['split', 'replace', 'replaceAll', 'normalize', 'toLowerCase', 'toUpperCase', Symbol.iterator];
countCalls(String.prototype, stringMethods, byLength);
countCalls(Array.prototype, ['includes', 'indexOf', 'join', 'concat', Symbol.iterator], byLength);
countCalls(Map.prototype, [Symbol.iterator], byLength);
countCalls(Set.prototype, [Symbol.iterator], byLength);
countCalls(Object, ['keys', 'values', 'entries'], (_, args) => charge(Object.keys(args[0]).length));
countCalls(RegExp.prototype, ['exec'], (regex, args) => countSearch(regex, String(args[0]), charge));

async function takeBlockCount() {
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const scripts = result.filter(({ url }) => url.startsWith('file:') && !url.includes('/fuzz/steps/'));
  const ranges = scripts.flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges));
  return ranges.reduce((sum, { count }) => sum + count, 0);
}

// The answer has the steps of built-in functions for each text, and the blocks of all texts, because V8 reports blocks slowly.
parentPort.on('message', async ({ url, name, texts, args, limit }) => {
  const read = (await import(url))[name];
  const values = args.map((arg) => (arg.returns === undefined ? arg : () => arg.returns));
  const attempt = async (text) => {
    const result = await read(text, ...values);
    // A generator works only while it is consumed.
    if (typeof result?.next === 'function') Array.from(result);
  };
  // The first call may load a library.
  await attempt('a').catch(() => undefined);
  await takeBlockCount();
  const builtInSteps = [];
  for (const text of texts) {
    steps = 0;
    maxSteps = limit;
    isCounting = true;
    // Some readers reject a text by throwing.
    await attempt(text).catch(() => undefined);
    isCounting = false;
    builtInSteps.push(steps);
  }
  parentPort.postMessage({ builtInSteps, blocks: await takeBlockCount() });
});

/**
 * Counts by source what wakes the main thread of a node. Load it with `--require`. On SIGUSR2 it writes the counts since the
 * previous signal to the file `WAKE_UPS_FILE`. A callback is a wake-up if the event loop has waited since the previous callback.
 */
const { createHook, executionAsyncResource } = require('node:async_hooks');
const { writeFileSync } = require('node:fs');
const { performance } = require('node:perf_hooks');

const sourcesByType = {
  UDPWRAP: 'packets',
  FSREQCALLBACK: 'files',
  FSREQPROMISE: 'files',
  FILEHANDLECLOSEREQ: 'files',
  PROCESSWRAP: 'programs',
  PIPEWRAP: 'programs',
  TCPWRAP: 'TCP',
  TCPSERVERWRAP: 'TCP',
  TCPCONNECTWRAP: 'TCP',
  TLSWRAP: 'TCP',
};
/** A shorter wait is the system call itself. */
const minWaitMs = 0.02;

const sources = new WeakMap();
let counts = {};
let idleMs = 0;

/** Returns the name of the function that is starting a timer. */
function timerOwner() {
  const frames = new Error().stack.split('\n').filter((line) => !line.includes(__filename));
  const names = frames.flatMap((line) => /at (?:async |new )?(\S+) \(/.exec(line)?.[1] ?? []);
  return names.find((name) => !/Hook|Init|^init|Timeout$|^setInterval/.test(name)) ?? 'an unnamed function';
}

createHook({
  init(_id, type, _trigger, resource) {
    if (type === 'Timeout') sources.set(resource, `timer of ${timerOwner()}`);
    else if (type !== 'PROMISE') sources.set(resource, sourcesByType[type] ?? type);
  },
  before() {
    const previousMs = idleMs;
    idleMs = performance.nodeTiming.idleTime;
    if (idleMs - previousMs < minWaitMs) return;
    const source = sources.get(executionAsyncResource()) ?? 'promises';
    counts[source] = (counts[source] ?? 0) + 1;
  },
}).enable();

process.on('SIGUSR2', () => {
  writeFileSync(process.env.WAKE_UPS_FILE, JSON.stringify(counts));
  counts = {};
});

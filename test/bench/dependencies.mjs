/**
 * CPU time of the learned dependencies beside 20,000 real connections on the loopback interface, and the records of a database
 * with 1,000 clients that are not its peers. The feature runs in virtual time, so an hour takes seconds.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const features = '../../services/features/dist';
const firstPort = 14_300;
/** A helper holds both ends of each connection, so that four helpers fill the table with 20,000 lines. */
const connectionsPerHelper = 2_500;
const tickMs = 15_000;

export async function measure({ quick }) {
  const program = fileURLToPath(new URL('expectations.mjs', import.meta.url));
  const connections = quick ? 10 : connectionsPerHelper;
  const helpers = Array.from({ length: quick ? 1 : 4 }, (_, i) =>
    fork(program, ['--hold', firstPort + 2 * i, 2, connections].map(String), { execArgv: [] }),
  );
  try {
    const failure = (helper) =>
      once(helper, 'exit').then(() => Promise.reject(new Error('A helper could not open its sockets')));
    await Promise.all(helpers.map((helper) => Promise.race([once(helper, 'message'), failure(helper)])));
    const { percent, edges } = await measureCpu(quick ? 4 : 240);
    const from = `${2 * helpers.length * connections} sockets, ${edges} edges`;
    return [
      { name: 'CPU for learned dependencies', value: percent, unit: '% of a core', atMost: 0.05, from },
      await measureRecord(quick ? 10 : 1_000),
    ];
  } finally {
    for (const helper of helpers) helper.kill('SIGKILL');
  }
}

/** Includes the CPU time of `ss`, and leaves out the list of listening ports, which the part `expectations` measures. */
async function measureCpu(ticks) {
  const { dependenciesFeature } = await import(`${features}/traffic/dependencies/node.js`);
  const { TimerScheduler } = await import(`${features}/platform/scheduler.js`);
  const { openOwnMachine } = await import('./own-machine.mjs');
  let nowMs = 0;
  let timer;
  let pending = 0;
  const clock = { now: () => ({ monotonicMs: nowMs, wallMs: nowMs }) };
  const scheduler = new TimerScheduler(clock, (delayMs, onExpiry) => {
    timer = { atMs: nowMs + delayMs, onExpiry };
    return { cancel: () => undefined };
  });
  const tracked = (work) => () => (pending++, Promise.resolve(work()).finally(() => pending--));
  const own = openOwnMachine();
  const inventory = own.inventory();
  await inventory.ports();
  const records = new Map();
  await dependenciesFeature.start({
    settings: { dependencies: 'true', consumers: 'true' },
    self: { id: 'ab'.repeat(32) },
    machine: { ...own, inventory: () => inventory },
    network: {
      record: (kind) => records.get(kind.name),
      onRecord: () => undefined,
      statuses: () => [],
    },
    publish: (kind, value) => records.set(kind.name, value),
    state: async () => ({ loaded: null, track: (current, intervalMs) => scheduler.every(intervalMs, current) }),
    scheduler: {
      after: (delayMs, work) => scheduler.after(delayMs, tracked(work)),
      every: (intervalMs, work) => scheduler.every(intervalMs, tracked(work)),
    },
    log: console,
    random: Math.random,
    clock,
  });
  const startMs = cpuMs();
  while (timer.atMs <= ticks * tickMs) {
    nowMs = timer.atMs;
    timer.onExpiry();
    for (await setImmediate(); pending > 0;) await sleep(50);
  }
  return {
    percent: (100 * (cpuMs() - startMs)) / (ticks * tickMs),
    edges: records.get('dependencies')?.uses.length ?? 0,
  };
}

/** Returns the CPU time of this process and of the programs that it has run. */
function cpuMs() {
  const { user, system } = process.cpuUsage();
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  return (user + system) / 1_000 + 10 * (Number(fields[13]) + Number(fields[14]));
}

/** Each round is one scan of the server. A client withdraws its hint when the server has answered. */
async function measureRecord(clientCount) {
  const { matchHints } = await import(`${features}/traffic/dependencies/addresses.js`);
  const { emptyFlow } = await import(`${features}/traffic/dependencies/flows.js`);
  const { servedPortsKind, tagOf } = await import(`${features}/records/served-ports.js`);
  const hints = new Map();
  const flows = Array.from({ length: clientCount }, (_, i) => {
    const ports = Array.from({ length: 20 }, (_, j) => 32_768 + 2 * ((i * 7_919 + j * 613) % 14_000));
    hints.set(String(i).padStart(12, '0').padEnd(64, 'a'), [
      { port: 5_432, clientPorts: ports.slice(0, 3), connections: 20 },
    ]);
    return { ...emptyFlow(`10.0.${i >> 8}.${i & 255}`, 5_432), clientPorts: new Set(ports) };
  });
  let largest = 0;
  let rounds = 0;
  for (; hints.size > 0 && rounds < 100; rounds++) {
    const matches = matchHints(hints, flows, () => null);
    const ports = [{ port: 5_432, state: 'open', owner: 'postgres' }];
    largest = Math.max(largest, servedPortsKind.encode({ ports, shortClients: [], matches, stalls: [] }).length);
    for (const client of hints.keys())
      if (matches.some((match) => match.client === tagOf(client))) hints.delete(client);
  }
  const from = `${clientCount - hints.size} of ${clientCount} clients were matched in ${rounds} scans`;
  return {
    name: 'Largest record of a database',
    value: largest,
    unit: 'bytes',
    atMost: servedPortsKind.maxBytes,
    from,
  };
}

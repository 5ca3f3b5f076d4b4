// Measures in real time what learning the edges of 110 pods costs. Each pod is a real network namespace with 23 sockets and
// three edges. Needs root, and takes nine minutes: `npm run build && node test/bench/pod-edges.mjs`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { learnerLimits } from '../../services/features/dist/traffic/dependencies/learner.js';
import { regularPauseMs } from '../../services/features/dist/traffic/dependencies/namespaces.js';
import { learnPodEdges } from '../../services/features/dist/traffic/dependencies/pods.js';
import { openMachine, openSystemHost } from '../../services/features/dist/platform/machine/index.js';
import { systemClock as clock, systemScheduler as scheduler } from '../../services/node/dist/clock.js';
import { V8Tuning } from '../../services/runtime/dist/v8-tuning.js';
import { writePods } from './pod-files.mjs';

const podCount = 110;
/** A pod opens ten connections to three ports of an address that its namespace routes to itself. It ends with its input, even if this process is killed. */
const podProgram = `
  const ports = [80, 5432, 6379];
  for (const port of ports) net.createServer().listen(port);
  for (let i = 0; i < 10; i++) net.connect(ports[i % ports.length], '10.0.0.1');
  process.stdin.resume().on('end', process.exit);
  console.log('ready');`;
const inNamespace = [
  '--net',
  'sh',
  '-c',
  'ip link set lo up && ip route add local 10.0.0.0/24 dev lo && exec "$@"',
  'sh',
];

const root = mkdtempSync(join(tmpdir(), 'starling-bench-'));
for (const pid of writePods(root, podCount)) {
  const pod = spawn('unshare', [...inNamespace, process.execPath, '-e', podProgram]);
  const [hasStarted] = await Promise.race([once(pod.stdout, 'data'), once(pod, 'exit').then(() => [false])]);
  if (!hasStarted) throw new Error('A pod could not get a network namespace. Run this benchmark as root.');
  symlinkSync(`/proc/${pod.pid}/net`, `${root}/proc/${pid}/net`);
}

// An idle node runs without V8's compilers.
new V8Tuning({ setFlag: setFlagsFromString, cpuTimeMs: () => 0, nodeVersion: process.versions.node });
const machine = openMachine({ host: openSystemHost(), root, clock, scheduler });
// A node lists the pods anyway, so this benchmark lists them only once.
const inventory = machine.inventory();
machine.inventory = () => inventory;
let published = [];
await learnPodEdges(
  {
    machine,
    clock,
    scheduler,
    self: { id: 'self' },
    network: {
      asOf: () => ({ time: new Date().toISOString() }),
      statuses: () => [],
      record: () => undefined,
      onRecord: () => undefined,
    },
    probes: { namesOf: async () => ['backend.shop.svc.cluster.local'] },
    state: async () => ({ loaded: null, track: () => undefined }),
    publish: (_kind, edges) => (published = edges),
  },
  () => true,
);

// The first minute also loads and compiles code. In each of the next three, the table of every pod is read once.
await sleep(60_000);
const learningMs = await cpuMsPerMinute(learnerLimits.learningScans - 1);
const countersMs = await cpuMsPerMinute(5);
// The regular scans come too rarely to wait for them, so their share is calculated from the scans of the first minutes.
const regularScansMs = ((learningMs - countersMs) * 60_000) / regularPauseMs(podCount);
const percent = (msPerMinute) => `${(msPerMinute / 600).toFixed(3)} % of a core`;
console.log(`${published.flatMap(({ uses }) => uses).length} edges published`);
console.log(`while all pods are new: ${percent(learningMs)}`);
console.log(`afterwards: ${percent(countersMs + regularScansMs)}, of which the counters take ${percent(countersMs)}`);
rmSync(root, { recursive: true });
process.exit();

async function cpuMsPerMinute(minutes) {
  const before = process.cpuUsage();
  await sleep(60_000 * minutes);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000 / minutes;
}

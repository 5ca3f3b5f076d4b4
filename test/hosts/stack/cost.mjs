/**
 * Measures the CPU time of one sample of the examination, with 20,000 open connections and a log of 10 MB a minute. Run it as
 * root in a network namespace of its own, after a build: `unshare --net sh -c 'ip link set lo up; node test/hosts/stack/cost.mjs'`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LogJudge } from '../../../services/monitor/src/traffic/examination/log-judge.ts';
import { readConnections } from '../../../services/monitor/src/traffic/examination/sockets.ts';
import { WaitJudge } from '../../../services/monitor/src/traffic/examination/waits.ts';
import { openFiles } from '../../../services/telemetry/src/machine/files.ts';
import { openMachine } from '../../../services/monitor/src/machine/machine.ts';
import { openSystemHost } from '../../../services/telemetry/src/machine/system-host.ts';

const samples = 30;
const intervalMs = 10_000;
/** Holds 5,000 connections at one port. Both ends are on this machine, so each connection is two sockets. */
const holder = `import resource, socket, sys
resource.setrlimit(resource.RLIMIT_NOFILE, (10100, 10100))
server = socket.create_server(('127.0.0.1', int(sys.argv[1])))
held = []
for _ in range(5000):
    held += [socket.create_connection(server.getsockname()), server.accept()[0]]
    held[-2].send(b'request')
print('ready', flush=True)
sys.stdin.read()`;

const holders = [];
for (const port of [5_001, 5_002, 5_003, 5_004]) {
  holders.push(spawn('python3', ['-c', holder, String(port)], { stdio: ['pipe', 'pipe', 'inherit'] }));
  await once(holders.at(-1).stdout, 'data');
}
const folder = mkdtempSync(join(tmpdir(), 'starling-cost-'));
const log = join(folder, 'var/log/app.log');
mkdirSync(join(folder, 'var/log'), { recursive: true });
writeFileSync(log, '');
const line = (i) =>
  `2027-01-15 08:00:00,123 ${i % 10 ? 'INFO served' : 'ERROR rejected'} order ${i} ${'word '.repeat(12)}\n`;
const tenSeconds = Array.from({ length: 17_000 }, (_, i) => line(i)).join('');

const clock = { now: () => ({ monotonicMs: 0, wallMs: 0 }) };
const machine = openMachine(openFiles({ host: openSystemHost(), root: '', clock }));
const logs = new LogJudge(openMachine(openFiles({ host: openSystemHost(), root: folder, clock })));
const waits = new WaitJudge();
const listeners = new Map([5_001, 5_002, 5_003, 5_004].map((port) => [port, 'app.service']));
/** Returns the CPU time of this process and of the programs that it has run. */
const cpuMs = () =>
  10 *
  readFileSync('/proc/self/stat', 'utf8')
    .split(' ')
    .slice(13, 17)
    .reduce((a, b) => a + +b, 0);
const symptomAtMs = 12 * intervalMs;
let usedMs = 0;
for (let nowMs = 0; nowMs < symptomAtMs + samples * intervalMs; nowMs += intervalMs) {
  appendFileSync(log, tenSeconds);
  const beforeMs = cpuMs();
  await logs.mark('app.service', '/none', nowMs);
  if (nowMs < symptomAtMs) continue;
  const connections = await readConnections(machine, listeners);
  waits.update(connections, {
    nowMs,
    isRegular: true,
    isExamined: () => true,
    symptomAtMsOf: () => null,
    isKnownEdge: () => true,
  });
  const errors = await logs.newErrors('app.service', symptomAtMs, nowMs);
  if (!errors.ok || connections.length === 0) throw new Error('The sample has read nothing.');
  usedMs += cpuMs() - beforeMs;
}
console.log(
  `${(usedMs / samples).toFixed(0)} ms a sample, ${((100 * usedMs) / samples / intervalMs).toFixed(2)} % of a core`,
);
for (const { stdin } of holders) stdin.end();
rmSync(folder, { recursive: true });

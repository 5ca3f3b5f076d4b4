/**
 * CPU time of an examination on a Kubernetes machine with 110 pods, each a real network namespace with 50 connections. As many
 * pods are examined as a node allows, and all of them keep their clients waiting. The samples of five minutes are taken
 * without their pauses. Needs root and python3.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Sampler } from '../../services/features/dist/traffic/examination/sampler.js';
import { workloadUnitOf } from '../../services/features/dist/platform/machine/unit-names.js';
import { reportLimits } from '../../services/features/dist/records/service-reports.js';
import { openOwnMachine } from './own-machine.mjs';
import { writePods } from './pod-files.mjs';

const sampleIntervalMs = 10_000;
/** Each line of the input makes five further requests wait. The pod ends with its input. */
const podProgram = `
import socket, sys
server = socket.create_server(('::', 5432), family=socket.AF_INET6, dualstack_ipv6=True)
def connect(): return socket.create_connection(('127.0.0.1', 5432)), server.accept()[0]
connections = [connect() for _ in range(50)]
print('ready', flush=True)
for _ in sys.stdin:
    connections = connections[5:] + [connect() for _ in range(5)]
    for client, _ in connections[-5:]: client.send(b'query')
    print('waiting', flush=True)`;

export async function measure({ quick }) {
  const root = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  const pods = [];
  try {
    for (const pid of writePods(root, quick ? 2 : 110)) {
      const inNamespace = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
      const pod = spawn('unshare', [...inNamespace, 'python3', '-S', '-c', podProgram]);
      pods.push(pod);
      const [hasStarted] = await Promise.race([once(pod.stdout, 'data'), once(pod, 'exit').then(() => [false])]);
      if (!hasStarted) throw new Error('A pod could not get a network namespace. Run this benchmark as root.');
      symlinkSync(`/proc/${pod.pid}/net`, `${root}/proc/${pid}/net`);
    }
    const { value, waits } = await examine(root, pods, quick ? 2 : 30);
    const from = `${pods.length} pods, of which ${waits} were seen to keep their clients waiting`;
    return [{ name: 'CPU for an examination of pods', value, unit: '% of a core', atMost: 3, from }];
  } finally {
    for (const pod of pods) pod.stdin.end();
    rmSync(root, { recursive: true });
  }
}

async function examine(root, pods, samples) {
  const machine = { ...openOwnMachine(root), scheduler: { after: (_delayMs, work) => work() } };
  const edges = machine.namespaces.ofPods().map(({ owner }) => ({ owner, ports: [5_432], uses: [] }));
  const sampler = new Sampler({ self: { id: 'self' }, machine, network: { record: () => edges } }, false);
  const units = new Set(edges.slice(0, reportLimits.services).map(({ owner }) => workloadUnitOf(owner)));
  const context = {
    isExamined: (unit) => units.has(unit),
    symptomAtMsOf: () => null,
    isKnownEdge: () => false,
    isMember: () => true,
  };
  for (let minute = -20; minute < 0; minute++)
    await sampler.sampleNamespaces({ ...context, isExamined: () => false, nowMs: 60_000 * minute, isRegular: true });
  let cpuMs = 0;
  for (let i = 0; i < samples; i++) {
    await Promise.all(pods.map((pod) => (pod.stdin.write('\n'), once(pod.stdout, 'data'))));
    const before = process.cpuUsage();
    await sampler.sampleNamespaces({ ...context, nowMs: i * sampleIntervalMs, isRegular: i % 6 === 5 });
    const { user, system } = process.cpuUsage(before);
    cpuMs += (user + system) / 1_000;
  }
  return { value: (100 * cpuMs) / (samples * sampleIntervalMs), waits: sampler.waits.length };
}

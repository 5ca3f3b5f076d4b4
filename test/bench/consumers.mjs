/** CPU time for finding the largest consumers among 200 pods with 1,000 processes, in files that stand for /proc and /sys. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Scanner } from '../../services/features/dist/consumers/scanner.js';
import { openOwnMachine } from './own-machine.mjs';

const pods = 200;
const processesPerPod = 5;
const intervalMs = 30_000;
const groupFiles = {
  'cpu.stat': 'usage_usec 5000000\nuser_usec 1\nsystem_usec 1\n',
  'memory.stat': `anon 9000000\nfile 8000000\nshmem 4096\n${'workingset_refault_anon 0\n'.repeat(50)}`,
  'memory.max': '134217728\n',
  'memory.events': 'oom 0\noom_kill 0\n',
  'io.stat': '8:0 rbytes=4096 wbytes=4096 rios=1 wios=1 dbytes=0 dios=0\n',
};

export async function measure({ quick }) {
  const root = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  try {
    writeMachine(root);
    const machine = openOwnMachine(root);
    const scanner = new Scanner(machine);
    const scans = quick ? 1 : 20;
    scanner.scan(machine.inventory(0).workloads(), 0);
    let microseconds = 0;
    for (let i = 1; i <= scans; i++) {
      // The pause makes each scan as cold as in a node.
      await sleep(500);
      const start = process.cpuUsage();
      scanner.scan(machine.inventory(0).workloads(), i * intervalMs);
      const { user, system } = process.cpuUsage(start);
      microseconds += user + system;
    }
    const scanMs = microseconds / scans / 1_000;
    const from = `${pods} pods, ${scanMs.toFixed(1)} ms for each scan`;
    return [{ name: 'CPU for consumers', value: (100 * scanMs) / intervalMs, unit: '% of a core', atMost: 0.1, from }];
  } finally {
    rmSync(root, { recursive: true });
  }
}

function writeMachine(root) {
  const write = (directory, files) => {
    mkdirSync(root + directory, { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(root, directory, name), text);
  };
  write('/sys/fs/cgroup', { 'cgroup.controllers': 'cpu io memory\n' });
  write('/var/log/containers', {});
  for (let pod = 0; pod < pods; pod++) {
    const uid = `${String(pod).padStart(8, '0')}-5717-4562-b3fc-2c963f66afa6`;
    const group = `/kubepods/burstable/pod${uid}`;
    write(`/sys/fs/cgroup${group}`, groupFiles);
    symlinkSync(`/var/log/pods/shop_web-${pod}_${uid}/main/0.log`, `${root}/var/log/containers/web-${pod}.log`);
    for (let i = 0; i < processesPerPod; i++) write(`/proc/${pod * processesPerPod + i}`, { cgroup: `0::${group}\n` });
  }
}

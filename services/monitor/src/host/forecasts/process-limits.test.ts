import { spawn } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { isLinux, linuxSkipReason } from '../../../../../test/support/linux-only.ts';
import { openFiles, openSystemHost } from '@starling/telemetry/machine';
import { openMachine } from '../../machine/machine.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { openFileCounter, ProcessLimits } from './process-limits.ts';

function limitsOf(
  files: Readonly<Record<string, string>>,
  counts: Record<string, number>,
  showsNames = true,
): ProcessLimits {
  const host = new MemoryHost();
  for (const [path, text] of Object.entries(files)) host.files.set(path, text);
  return new ProcessLimits(host.open(), (pid) => counts[pid] ?? 0, showsNames);
}

const processFiles = (pid: number, name: string, limit: number) => ({
  [`/proc/${pid}/comm`]: `${name}\n`,
  [`/proc/${pid}/limits`]: `Max processes 9 9 processes\nMax open files            ${limit}      524288     files\n`,
});
const summary = (limits: ProcessLimits, scans = true) => {
  if (scans) limits.scan();
  return limits.readings().map(({ metric, value, reason }) => [metric.attributes['process'], value, reason]);
};

it('the worker that is nearest to its limit stands for its program, and a sandbox is ignored', () => {
  const files = {
    ...processFiles(1, 'nginx', 1_000),
    ...processFiles(2, 'nginx', 1_000),
    ...processFiles(3, 'sshd', 1),
    ...processFiles(4, 'java', 1_000),
  };
  const counts = { 1: 600, 2: 1_000, 3: 20, 4: 100 };
  const limits = limitsOf(files, counts);
  expect(summary(limits)).toEqual([['nginx', 1, '1,000 open files']]);
  Object.assign(counts, { 2: 30, 4: 900 });
  expect(summary(limits, false)).toEqual([['nginx', 0.6, '1,000 open files']]);
  expect(summary(limits).map(([name]) => name)).toEqual(['java', 'nginx']);
  expect(summary(limitsOf(files, counts, false))).toEqual([['a process', 0.9, '1,000 open files']]);
});

it('PostgreSQL has no share, because its cache of open files fills the limit by design', () => {
  expect(summary(limitsOf(processFiles(1, 'postgres', 1_024), { 1: 993 }))).toEqual([]);
});

it('a service at its limit of tasks has a share, unless that limit is a sandbox', () => {
  const unit = (name: string, used: number, max: string) => ({
    [`/sys/fs/cgroup/system.slice/${name}/pids.current`]: `${used}\n`,
    [`/sys/fs/cgroup/system.slice/${name}/pids.max`]: `${max}\n`,
  });
  const files = {
    '/sys/fs/cgroup/cgroup.controllers': 'pids',
    ...unit('shop.service', 512, '512'),
    ...unit('ntp.service', 1, '1'),
    ...unit('db.service', 900, 'max'),
  };
  expect(summary(limitsOf(files, {}))).toEqual([['shop.service', 1, '512 tasks']]);
});

it.runIf(isLinux)(`a real process that has used up its open files is found${linuxSkipReason}`, async () => {
  const script = 'ulimit -n 77; for fd in $(seq 3 76); do eval "exec $fd</dev/null"; done; echo ready; read -r line';
  const child = spawn('bash', ['-c', script]);
  onTestFinished(() => void child.kill());
  await new Promise((resolve) => child.stdout.once('data', resolve));
  const machine = openMachine(openFiles({ ...new MemoryHost().open(), host: openSystemHost() }));
  expect(summary(new ProcessLimits(machine, openFileCounter(machine), true))).toContainEqual([
    'bash',
    1,
    '77 open files',
  ]);
});

/** What a node publishes about this machine, compared with the tools that an operator would use, while the machine is busy. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { metricId } from '@starling/gossip';
import { expect, it } from 'vitest';
import { telemetryAt } from '../../../services/telemetry/src/measuring/machine.fixture.ts';
import { eventually } from '../../support/eventually.ts';
import { isInstalled } from '../../support/installed.mjs';
import type { Reading } from '../../../services/telemetry/src/feature/feature.ts';

const run = (command: string, ...args: string[]) => execFileSync(command, args, { encoding: 'utf8', timeout: 10_000 });
/** Empty if the file does not exist. Some kernels have no /proc/pressure. */
const read = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '');
/** The number after the text. */
const after = (text: string, start: string) =>
  Number(new RegExp(`(?:^|\\s)${start}\\s*(\\d+(?:\\.\\d+)?)`, 'm').exec(text)?.[1]);
const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
const devices = (folder: string) => readdirSync(folder).filter((name) => existsSync(`${folder}/${name}/device`));

const missing = ['stress-ng', 'ps', 'free', 'df', 'ip'].filter((tool) => !isInstalled(tool));
const skipReason =
  process.platform !== 'linux'
    ? ' (skipped: needs Linux)'
    : missing.length > 0
      ? ` (skipped: no ${missing.join(', ')}; apt-get install stress-ng procps iproute2)`
      : '';

/** Seconds of all CPUs, from their own lines: one column of /proc/stat. */
const cpuSeconds = (...columns: number[]) => {
  const cpus = [...read('/proc/stat').matchAll(/^cpu\d+ (.*)$/gm)].map(([, line = '']) => line.split(' ').map(Number));
  return sum(cpus.flatMap((cpu) => columns.map((column) => cpu[column] ?? 0))) / 100;
};
const diskStatistic = (column: number) => () =>
  sum(devices('/sys/block').map((name) => Number(read(`/sys/block/${name}/stat`).trim().split(/ +/)[column])));
const linkStatistic =
  (direction: 'rx' | 'tx', ...names: string[]) =>
  () => {
    const links = JSON.parse(run('ip', '-s', '-j', 'link')) as {
      ifname: string;
      stats64: Record<string, Record<string, number>>;
    }[];
    const physical = links.filter(({ ifname }) => existsSync(`/sys/class/net/${ifname}/device`));
    return sum(physical.flatMap(({ stats64 }) => names.map((name) => stats64[direction]?.[name] ?? 0)));
  };
const memory = (column: number) => Number(run('free', '-b').split('\n')[1]?.trim().split(/ +/)[column]);
const rootSpace = (column: string) => Number(run('df', '-B1', `--output=${column}`, '/').split('\n')[1]);
const pressure = (resource: string, kind: string) => () =>
  Number(new RegExp(`^${kind} .*total=(\\d+)`, 'm').exec(read(`/proc/pressure/${resource}`))?.[1]) / 1e6;
const load = (column: number) => () => Number(read('/proc/loadavg').split(' ')[column]);

/** By the start of the identity of a metric. The other way to measure it, and the error in units that is always allowed. */
const references: Readonly<Record<string, readonly [reference: () => number, allowed?: number]>> = {
  'system.cpu.time{cpu.mode="user"}': [() => cpuSeconds(0, 1), 0.1],
  'system.cpu.time{cpu.mode="system"}': [() => cpuSeconds(2, 5, 6), 0.1],
  'system.cpu.time{cpu.mode="idle"}': [() => cpuSeconds(3), 0.1],
  'system.cpu.time{cpu.mode="iowait"}': [() => cpuSeconds(4), 0.1],
  'system.cpu.time{cpu.mode="steal"}': [() => cpuSeconds(7), 0.1],
  'system.cpu.logical.count': [() => Number(run('getconf', '_NPROCESSORS_ONLN'))],
  'system.cpu.load_average.1m': [load(0)],
  'system.cpu.load_average.5m': [load(1)],
  'system.cpu.load_average.15m': [load(2)],
  'system.memory.usage': [() => memory(1) - memory(6)],
  'system.memory.utilization': [() => 1 - memory(6) / memory(1)],
  'system.memory.limit': [() => memory(1)],
  'starling.memory.cache': [() => Math.max(0, memory(6) - memory(3)), 2 ** 29],
  'starling.memory.free': [() => Math.min(memory(3), memory(6)), 2 ** 29],
  'system.paging.usage': [() => Number(run('free', '-b').split('\n')[2]?.trim().split(/ +/)[2])],
  'system.paging.operations{system.paging.direction="in"}': [() => after(read('/proc/vmstat'), 'pswpin')],
  'system.paging.operations{system.paging.direction="out"}': [() => after(read('/proc/vmstat'), 'pswpout')],
  'starling.memory.oom_kills': [() => after(read('/proc/vmstat'), 'oom_kill')],
  'system.disk.io{disk.io.direction="read"}': [() => diskStatistic(2)() * 512],
  'system.disk.io{disk.io.direction="write"}': [() => diskStatistic(6)() * 512],
  'system.disk.operations{disk.io.direction="read"}': [diskStatistic(0)],
  'system.disk.operations{disk.io.direction="write"}': [diskStatistic(4)],
  'system.disk.io_time': [
    () =>
      Math.max(
        ...devices('/sys/block').map((name) => Number(read(`/sys/block/${name}/stat`).trim().split(/ +/)[9]) / 1e3),
      ),
  ],
  'system.network.io{network.io.direction="receive"}': [linkStatistic('rx', 'bytes')],
  'system.network.io{network.io.direction="transmit"}': [linkStatistic('tx', 'bytes')],
  'system.network.errors{network.io.direction="receive"}': [linkStatistic('rx', 'errors')],
  'system.network.errors{network.io.direction="transmit"}': [linkStatistic('tx', 'errors')],
  'system.network.packet.dropped{network.io.direction="receive"}': [linkStatistic('rx', 'dropped', 'missed_errors')],
  'system.network.packet.dropped{network.io.direction="transmit"}': [linkStatistic('tx', 'dropped')],
  'starling.network.tcp.retransmissions': [
    () =>
      Number(
        read('/proc/net/snmp')
          .match(/^Tcp:.*\d$/m)?.[0]
          .split(' ')[12],
      ),
  ],
  'starling.pressure.cpu.some': [pressure('cpu', 'some')],
  'starling.pressure.memory.some': [pressure('memory', 'some')],
  'starling.pressure.memory.full': [pressure('memory', 'full')],
  'starling.pressure.io.some': [pressure('io', 'some')],
  'starling.pressure.io.full': [pressure('io', 'full')],
  // ps counts itself.
  'system.process.count': [() => run('ps', '-e', '--no-headers').trim().split('\n').length, 3],
  'starling.thread.count': [() => run('ps', '-eL', '--no-headers').trim().split('\n').length, 3],
  'starling.open_file.count': [() => Number(read('/proc/sys/fs/file-nr').split('\t')[0]), 32],
  'starling.kernel.limit.utilization{limit="threads"}': [
    () =>
      run('ps', '-eL', '--no-headers').trim().split('\n').length /
      Math.min(...['threads-max', 'pid_max'].map((name) => Number(read(`/proc/sys/kernel/${name}`)))),
    0.001,
  ],
  'system.paging.utilization': [
    () => {
      const [, total, used] = run('free', '-b').split('\n')[2]?.trim().split(/ +/) ?? [];
      return Number(used) / Number(total);
    },
  ],
  'system.uptime': [() => Number(read('/proc/uptime').split(' ')[0])],
  'system.filesystem.usage{system.filesystem.mountpoint="/"': [() => rootSpace('avail')],
  'system.filesystem.utilization{system.filesystem.mountpoint="/"}': [
    () => rootSpace('used') / (rootSpace('used') + rootSpace('avail')),
  ],
  'starling.filesystem.inode.utilization{system.filesystem.mountpoint="/"}': [
    () => rootSpace('iused') / rootSpace('itotal'),
  ],
  'starling.filesystem.read_only{system.filesystem.mountpoint="/"}': [
    () => Number(/^\S+ \/ \S+ ro\b/m.test(read('/proc/mounts'))),
  ],
  'process.cpu.time': [
    () =>
      sum(
        read('/proc/self/stat')
          .replace(/^.*\) /, '')
          .split(' ')
          .slice(11, 13)
          .map(Number),
      ) / 100,
    0.1,
  ],
  'process.memory.usage': [() => after(read('/proc/self/status'), 'VmRSS:') * 1_024],
  'process.unix.file_descriptor.count': [() => readdirSync('/proc/self/fd').length, 1],
  'process.uptime': [() => process.uptime()],
};

/** Not on every machine, or without another way to measure it. */
const withoutReference =
  /^(?:system\.cpu\.utilization|nodejs\.|hw\.|container\.|starling\.(?:container|source|system|swap|bond|zfs)\.|starling\.cpu\.steal|.*corrected_errors|starling\.kernel(?!.*"threads")|starling\.pressure\.disk|.*mountpoint="\/.|.*system\.device=)/;

interface Comparison {
  readonly id: string;
  readonly type: 'counter' | 'gauge';
  readonly value: number;
  /** Measured the other way, just before and just after. */
  readonly before: number;
  readonly after: number;
  readonly allowed: number;
}

type Telemetry = ReturnType<typeof telemetryAt>;

async function compare(telemetry: Telemetry): Promise<readonly Comparison[]> {
  const measure = () => Object.entries(references).map(([id, [reference]]) => [id, reference()] as const);
  const before = new Map(measure());
  const readings: readonly Reading[] = [...telemetry.read(), ...(await telemetry.readSlow())];
  const afterwards = new Map(measure());
  return readings.flatMap(({ metric, value, isUnmeasurable }) => {
    const id = metricId(metric);
    if (withoutReference.test(id) || isUnmeasurable === true) return [];
    const key = Object.keys(references).find((start) => id.startsWith(start)) ?? `no reference for ${id}`;
    const [, allowed = 0] = references[key] ?? [];
    const bounds = { before: before.get(key) ?? Number.NaN, after: afterwards.get(key) ?? Number.NaN };
    return [{ id, type: metric.type, value: value ?? Number.NaN, ...bounds, allowed }];
  });
}

function isBetween(value: number, bounds: readonly number[], share: number, allowed: number): boolean {
  return value >= Math.min(...bounds) * (1 - share) - allowed && value <= Math.max(...bounds) * (1 + share) + allowed;
}

/** The available memory does not show this reliably: it excludes the free pages in the kernel's per-CPU lists. */
function residentBytesOfLoad(): number {
  const processes = [...run('ps', '-eo', 'rss,comm').matchAll(/(\d+) stress-ng/g)];
  return sum(processes.map(([, kibibytes]) => Number(kibibytes))) * 1_024;
}

it.skipIf(skipReason !== '')(`each metric agrees with the tools of a busy machine${skipReason}`, async () => {
  const telemetry = telemetryAt();
  const first = await compare(telemetry);
  const cpu = telemetryAt();
  const [busy, idle] = [cpuSeconds(0, 1, 2, 5, 6, 7), cpuSeconds(3, 4)];
  const args = ['--cpu', '1', '--vm', '1', '--vm-bytes', '256M', '--vm-keep', '--hdd', '1', '--hdd-bytes', '32M'];
  const load = spawn('stress-ng', [...args, '--timeout', '5', '--temp-path', '/tmp'], { stdio: 'ignore' });
  const ended = new Promise((resolve) => load.once('exit', resolve));
  await eventually('the load takes memory', () => residentBytesOfLoad() > 200e6);
  const rounds: Comparison[] = [];
  for (let round = 0; round < 5; round++) rounds.push(...(await compare(telemetryAt())));
  const outliers = rounds.filter(
    // A counter begins at zero, so only its increase is compared, below.
    ({ type, value, before, after, allowed }) => type === 'gauge' && !isBetween(value, [before, after], 0.02, allowed),
  );
  // A gauge, such as the used memory, may rise and fall between its two references, so the majority of the rounds decides.
  expect(outliers.filter(({ id }) => outliers.filter((other) => other.id === id).length >= 3)).toEqual([]);
  await ended;
  const busySeconds = cpuSeconds(0, 1, 2, 5, 6, 7) - busy;
  const utilization = cpu.read().find(({ metric }) => metric.name === 'system.cpu.utilization')?.value;
  expect(utilization).toBeCloseTo(busySeconds / (busySeconds + cpuSeconds(3, 4) - idle), 1);
  const last = await compare(telemetry);
  for (const { id, type, value, before, after, allowed } of last) {
    const start = first.find((comparison) => comparison.id === id);
    if (type !== 'counter' || start === undefined) continue;
    // The reference follows the busiest disk since boot, which need not be the busiest one now.
    if (id === 'system.disk.io_time' && devices('/sys/block').length > 1) continue;
    // The time between the references is a little longer, or shorter, than that between the values.
    const bounds = [before - start.after, after - start.before];
    const increase = value - start.value;
    const message = `${id} increased by ${increase}, its reference by ${bounds.join(' to ')}`;
    expect(isBetween(increase, bounds, 0.05, allowed), message).toBe(true);
  }
});

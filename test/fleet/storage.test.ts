/** Faults of storage and limits of the kernel, replayed from the files that a real kernel showed during each fault. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';

type Files = Readonly<Record<string, string>>;

type Recording = { readonly slaves: readonly string[] } & Readonly<Record<string, Files>>;

const load = (name: string): Recording =>
  JSON.parse(readFileSync(new URL(`rig/${name}.json`, import.meta.url), 'utf8')) as Recording;
const recorded = load('debian-12-faults');
const lvm = load('debian-12-lvm');

function replay({ files }: Machine, moment: string, recording = recorded): void {
  for (const [path, text] of Object.entries(recording[moment] ?? {})) files.write(path, text);
}

function prepare(machine: Machine, recording = recorded): void {
  replay(machine, 'healthy', recording);
  for (const [path, target] of Object.entries(recording['links'] ?? {})) machine.files.link(path, target);
  for (const path of recording.slaves) machine.files.makeDirectory(path);
}

/** Replays the errors of /logs, as if they had just happened. */
function breakLogs(machine: Machine): void {
  replay(machine, 'wiped');
  machine.files.write('/sys/fs/ext4/dm-2/last_error_time', `${Math.floor(machine.wallMs() / 1_000)}\n`);
}

/** Keeps requests waiting on vdb, while a service writes to vda. */
function stall(machine: Machine, blockedProcesses: number): void {
  const { files } = machine;
  const others = recorded['stalled']?.['/proc/diskstats']?.replace(/^.*\n/, '');
  files.write('/proc/diskstats', () => {
    const ms = Math.floor(machine.uptimeMs());
    return `254 0 vda 1 0 8 1 ${ms} 0 ${ms} 1 0 1 1\n${others?.replace(/22200|21016/g, String(ms))}`;
  });
  files.write('/proc/stat', files.read('/proc/stat').replace(/procs_blocked \d+/, `procs_blocked ${blockedProcesses}`));
}

async function start(count: number, overrides: Parameters<typeof hosts>[1] = () => ({ prepare })): Promise<Fleet> {
  return Fleet.start({ machines: hosts(count, overrides), warmUp: '1m' });
}

it('an ext4 that an error made read-only is one message until it is mounted again, and a remount is none', async () => {
  const fleet = await start(2);
  const machine = fleet.machine('host-2');
  replay(machine, 'remounted');
  await fleet.run('1m');
  expect(fleet.sentences()).toEqual([]);
  breakLogs(machine);
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/\/logs on host-2 is read-only, since .*; device: vg-logs on vdb/),
  ]);
  machine.node.restart();
  await fleet.run('1m');
  expect(fleet.sentences()).toContainEqual(expect.stringContaining('/logs has become read-only'));
  // The new mount is writable, although the superblock keeps its errors.
  const lastError = machine.files.read('/sys/fs/ext4/dm-2/last_error_time');
  machine.files.remove('/sys/fs/ext4/dm-2');
  replay(machine, 'wiped');
  machine.files.write('/sys/fs/ext4/dm-2/last_error_time', lastError);
  await fleet.run('30s');
  expect(fleet.sentences()).toEqual([
    expect.stringMatching(/on dm-2 has recorded errors: 6.*vg-logs on vdb holds \/logs/),
  ]);
});

it.for([
  ['at once is an error', '0s', 1],
  ['minutes later is a remount', '2m', 0],
] as const)('an ext4 with errors=continue that is read-only after an error %s', async ([, delay, count]) => {
  const fleet = await start(2);
  const machine = fleet.machine('host-2');
  const { files } = machine;
  files.write('/proc/fs/ext4/dm-2/options', 'rw\nerrors=continue\n');
  breakLogs(machine);
  await fleet.run(delay);
  files.write('/proc/self/mountinfo', files.read('/proc/self/mountinfo').replace('vg-logs rw', 'vg-logs ro'));
  await fleet.run('1m');
  expect(fleet.findings().filter(({ cause }) => cause === 'filesystem-read-only')).toHaveLength(count);
});

it('a mount that is still missing after a reboot is not called resolved', async () => {
  const fleet = await start(2, (number) => (number === 2 ? { settings: { STARLING_REMOTE_MOUNTS: '/srv/nfs' } } : {}));
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringContaining('nothing is mounted there')]);
  fleet.machine('host-2').reboot();
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([]);
});

it('a degraded array names the mount of its logical volume, and a broken volume mutes no service', async () => {
  const services = [{ name: 'cache' }];
  const fleet = await start(2, (number) => (number === 2 ? { prepare: (host) => prepare(host, lvm), services } : {}));
  const machine = fleet.machine('host-2');
  expect(fleet.sentences()).toEqual([]);
  replay(machine, 'degraded', lvm);
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/md0 on host-2 is degraded.*md0 on loop1, loop2 holds \/srv\/db/),
  ]);
  replay(machine, 'wiped', lvm);
  machine.files.write('/sys/fs/ext4/dm-1/last_error_time', `${Math.floor(machine.wallMs() / 1_000)}\n`);
  machine.files.remove('/sys/block/dm-1/slaves/loop0');
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/\/srv\/logs on host-2 is read-only, since .*; device: main-logs\n/),
  ]);
  machine.service('cache').killAtMemoryLimit(32 * 2 ** 20);
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringContaining('cache on host-2 was killed for lack of memory')]);
});

it('a stalled disk and a suspended volume are one message each, and a miscounted request is none', async () => {
  const fleet = await start(3);
  const [miscounting, stalled, suspended] = fleet.machines as [Machine, Machine, Machine];
  stall(miscounting, 0);
  stall(stalled, 2);
  stalled.pressure.io = 0.97;
  stalled.service('systemd-journald').writtenBytesPerSecond = 500_000;
  replay(suspended, 'suspended');
  await fleet.run('3m');
  const messages = fleet.takeTexts().join('\n');
  expect(messages.match(/disk \S+ on host-\d .*/g)?.sort()).toEqual([
    expect.stringMatching(/^disk dm-0 on host-3 has stalled, since .*; vg-data on vdb holds \/data/),
    expect.stringMatching(/^disk vdb on host-2 has stalled, since .*; vdb holds \/backup, \/cont, \/data and 1 more/),
  ]);
  expect(fleet.findings().filter(({ cause }) => cause === 'io-pressure')).toMatchObject([
    {
      role: 'affected',
      text: expect.stringMatching(/2 min; busiest disk: vdb, with \/backup, \/cont, \/data and 1 more$/),
    },
  ]);
});

it('a boot ends the stall of a volume, and an array that is being assembled is not degraded', async () => {
  const fleet = await start(2);
  const machine = fleet.machine('host-2');
  replay(machine, 'suspended');
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/disk dm-0 on \S+ has stalled/)]);
  machine.reboot();
  await fleet.run('10s');
  replay(machine, 'healthy');
  machine.files.write('/sys/block/md0/md/array_state', 'inactive\n');
  await fleet.until(() => fleet.isAnswering('host-2'));
  await fleet.run('8s');
  expect(fleet.findings('host-2').filter(({ isCondition }) => isCondition)).toEqual([]);
  await fleet.run('1m');
  expect(fleet.sentences()).toEqual([expect.stringContaining('RAID array md0 is inactive')]);
});

it('a level that becomes critical takes the place of its forecast, which is not called a cause that has recovered', async () => {
  const fleet = await Fleet.start({ machines: hosts(2), warmUp: '16m' });
  const machine = fleet.machine('host-2');
  const leak = machine.install({ name: 'leak', memoryBytes: 0.65 * machine.memoryBytes });
  leak.start();
  leak.leakedBytesPerSecond = machine.memoryBytes / 1_000;
  await fleet.run('7m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Warning: host-2 will run out of memory/),
    expect.stringMatching(/^Critical: host-2 is short of memory \([\d.]+ % in use\)(?!.*recovered)/),
  ]);
});

it('refusals of the kernel are findings, and permanent neighbours are none', async () => {
  const fleet = await start(3, () => ({ prepare, services: [{ name: 'report' }] }));
  const [healthy, flooded, client] = fleet.machines as [Machine, Machine, Machine];
  replay(healthy, 'permanentNeighbours');
  let throttledPeriods = 0;
  healthy.files.write(
    '/sys/fs/cgroup/system.slice/report.service/cpu.stat',
    () => `nr_throttled ${throttledPeriods}\n`,
  );
  fleet.every('1s', () => (throttledPeriods += 10));
  replay(flooded, 'flooded');
  replay(flooded, 'tooManyNeighbours');
  replay(client, 'portsTaken');
  const connection = { localAddress: '127.0.0.1', remoteAddress: '127.0.0.1', remotePort: 7_000, state: 1, uid: 0 };
  client.connections.push(() =>
    Array.from({ length: 100 }, (_, i) => ({ ...connection, localPort: 40_000 + i, inode: i })),
  );
  await fleet.run('200s');
  expect(
    fleet
      .findings()
      .map(({ sentence, isQuiet }) => sentence + (isQuiet ? ' (quiet)' : ''))
      .sort(),
  ).toEqual([
    expect.stringMatching(/^host-1: report.service was throttled by its CPU quota .* \(quiet\)$/),
    "host-2: The kernel's table of ARP entries overflowed in the last 10 min; drops: 66",
    "host-2: The kernel's table of conntrack entries overflowed in the last 10 min; drops: 1.25 k",
    "host-3: 100 % of the kernel's limit of ports to one destination is in use",
  ]);
});

it('a machine that returns from a power cut does not show its old memory finding', async () => {
  const fleet = await start(2, () => ({ services: [{ name: 'worker' }] }));
  const machine = fleet.machine('host-2');
  machine.service('worker').memoryBytes = 0.93 * machine.memoryBytes;
  await fleet.until(() => fleet.findings().some(({ cause }) => cause === 'memory-used'), '3m');
  await fleet.run('10s');
  machine.cutPower();
  machine.service('worker').memoryBytes = 0;
  await fleet.run('30s');
  machine.boot();
  await fleet.until(() => fleet.isAnswering('host-2'), '3m');
  await fleet.run('10s');
  for (const { name } of fleet.machines)
    expect(fleet.findings(name).map(({ cause }) => cause)).not.toContain('memory-used');
});

// The mount's finding can come before or after the confirmation that the path is blocked.
it.for([0, 30])('an NFS mount that hangs %i s before its path fails is one message', async (seconds) => {
  const client = {
    prepare: (host: Machine) => prepare(host, lvm),
    services: [{ name: 'app', calls: ['host-1:2049'] }],
  };
  const server = { services: [{ name: 'nfs-server', ports: [2_049] }] };
  const fleet = await Fleet.start({ machines: hosts(2, (number) => (number === 2 ? client : server)), warmUp: '4m' });
  fleet.machine('host-2').files.failures.set('/srv/nfs', 'no-answer');
  await fleet.run(`${seconds}s`);
  fleet.network.impair({ from: ['host-2'], to: ['host-1'], port: 2_049 });
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/host-2 cannot reach port 2049.*\/srv\/nfs on host-2/s)]);
});

// The start times are 30 s apart, so the regular retry can hide the failed write in at most one of them.
it.for([
  { warmUp: '80s', duration: '0s', isUnsavedShown: false },
  { warmUp: '110s', duration: '0s', isUnsavedShown: false },
  { warmUp: '80s', duration: '1m', isUnsavedShown: true },
] as const)(
  'a disk that fills after $warmUp, and is freed $duration after a failed write, is one incident',
  async (story) => {
    const { warmUp, duration, isUnsavedShown } = story;
    const fleet = await Fleet.start({ machines: hosts(2), warmUp });
    const machine = fleet.machine('host-2');
    const disk = machine.mount('/');
    disk.usedBytes = disk.sizeBytes;
    await fleet.until(() => fleet.findings().length > 0, '2m');
    machine.node.isDiskFull = true;
    await fleet.until(() => machine.node.failedWrites > 0, '10m');
    await fleet.run(duration);
    expect(fleet.findings().some(({ cause }) => cause === 'state-unsaved')).toBe(isUnsavedShown);

    machine.node.isDiskFull = false;
    disk.usedBytes = disk.sizeBytes / 2;
    await fleet.run('4m');
    expect(fleet.takeTexts()).toEqual([
      expect.stringMatching(/\/ on host-2 is full/),
      expect.stringMatching(/^Resolved: \/ on host-2/),
    ]);
  },
);

/** Provokes the default rules on the machine that runs the tests, with shorter times. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { ConditionMonitor } from '../../../services/monitor/src/core/rules/condition-monitor.ts';
import { defaultRules, type Rules } from '../../../services/monitor/src/core/rules/rules.ts';
import { ConsumerMonitor } from '../../../services/monitor/src/host/consumers/monitor.ts';
import { openMachine } from '../../../services/monitor/src/machine/machine.ts';
import { Machine, readerAt, telemetryAt } from '../../../services/telemetry/src/measuring/machine.fixture.ts';
import { eventually } from '../../support/eventually.ts';

const rules: Rules = Object.fromEntries(
  Object.entries(defaultRules as Rules).map(([name, rule]) => [
    name,
    // Only as long as a test may take, and at a tenth of the pressure.
    rule.overSeconds === undefined || !Number.isFinite(rule.overSeconds)
      ? rule
      : { ...rule, overSeconds: 1, ...(/pressure/.test(name) && { above: 0.02 }) },
  ]),
);

const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

const run = (command: string, ...args: string[]) => spawnSync(command, args).status === 0;

/** Runs a shell command until the test ends. */
function start(command: string): void {
  const child = spawn('timeout', ['60', 'sh', '-c', command], { stdio: 'ignore' });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  cleanUps.push(() => {
    child.kill();
    return ended;
  });
}

function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'starling-conditions-'));
  cleanUps.push(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function createMachine(): Machine {
  const machine = new Machine();
  cleanUps.push(() => machine.remove());
  return machine;
}

/** A new file system of 16 MB with 64 inodes. Null where none can be mounted. */
function mountFileSystem(): string | null {
  const folder = createFolder();
  const [image, mountpoint] = [join(folder, 'image'), join(folder, 'data')];
  mkdirSync(mountpoint);
  const isMounted =
    run('truncate', '-s', '16M', image) &&
    run('mkfs.ext4', '-q', '-N', '64', image) &&
    run('mount', '-o', 'loop', image, mountpoint);
  if (!isMounted) return null;
  cleanUps.push(() => run('umount', '-l', mountpoint));
  return mountpoint;
}

/** The file that moves a process into a new control group with 4 MB of memory and no swap. Null where none can be made. */
function limitMemory(): string | null {
  const [parent, ...limits] = existsSync('/sys/fs/cgroup/memory')
    ? ['/sys/fs/cgroup/memory', 'memory.limit_in_bytes', 'memory.swappiness']
    : ['/sys/fs/cgroup', 'memory.max', 'memory.swap.max'];
  // The name is that of a systemd unit, so that the group counts as a consumer.
  const group = join(parent, `starling-conditions-${process.pid}.service`);
  if (!run('mkdir', group)) return null;
  cleanUps.push(() => eventually('the control group is empty', () => run('rmdir', group)));
  if (!limits.every((file) => existsSync(join(group, file)))) return null;
  limits.forEach((file, i) => writeFileSync(join(group, file), i === 0 ? '4M' : '0'));
  return join(group, 'cgroup.procs');
}

/** Judges a machine ten times a second, until a condition matches, or none does. */
function watch(root?: string) {
  const telemetry = telemetryAt(root);
  cleanUps.push(() => telemetry.close());
  const monitor = new ConditionMonitor(rules);
  const consumers = new ConsumerMonitor(openMachine(readerAt(root)), true);
  let texts: readonly string[] = [];
  const judge = async () => {
    const readings = [...telemetry.read(), ...(await telemetry.readSlow())];
    const now = { monotonicMs: performance.now(), wallMs: Date.now() };
    consumers.onReadings(readings);
    consumers.scan(now);
    readings.push(...consumers.readings(now, 60_000));
    texts = monitor.update(readings, true, now)?.current.map(({ text }) => text) ?? texts;
  };
  return (pattern: RegExp, isExpected = true) =>
    eventually(
      () => `${isExpected ? 'a' : 'no'} condition ${pattern.source}, but ${texts.join('; ')}`,
      async () => {
        await judge();
        return texts.some((text) => pattern.test(text)) === isExpected;
      },
      60_000,
      100,
    );
}

it('reports a file system that fills up, runs out of inodes, finds errors and becomes read-only', async ({ skip }) => {
  const data = mountFileSystem();
  if (data === null) return skip('no file system can be mounted here');
  const judged = watch();
  const name = data.replaceAll('/', '\\/');
  await judged(new RegExp(name), false);
  writeFileSync(join(data, 'large'), Buffer.alloc(14_000_000));
  await judged(new RegExp(`^${name} is 9\\d\\.\\d % full`));
  rmSync(join(data, 'large'));
  await judged(new RegExp(`^${name} is`), false);
  for (let i = 0; i < 50; i++) writeFileSync(join(data, String(i)), '');
  await judged(new RegExp(`of the inodes of ${name} are in use`));
  const device = basename(new RegExp(`^(\\S+) ${name} `, 'm').exec(readFileSync('/proc/mounts', 'utf8'))?.[1] ?? '');
  writeFileSync(`/sys/fs/ext4/${device}/trigger_fs_error`, 'test');
  await judged(new RegExp(`^The file system on ${device} has recorded errors: 1`));
  expect(run('mount', '-o', 'remount,ro', data)).toBe(true);
  await judged(new RegExp(`^${name} has become read-only`));
});

it('reports processes that are killed at their memory limit, and the pressure before', async ({ skip }) => {
  const group = limitMemory();
  if (group === null) return skip('no control group can be made here');
  const judged = watch();
  await judged(/killed/, false);
  start(`while :; do sh -c 'echo $$ > ${group}; exec tail /dev/zero'; done`);
  await judged(/^starling-conditions-\d+\.service was killed at its memory limit of 4 MiB/);
  await judged(/^Processes killed because memory ran out/, false);
  if (existsSync('/proc/pressure/memory')) await judged(/^Processes waited for memory/);
});

it('reports network errors', async ({ skip }) => {
  const addTunnel = 'ip link add tunnel type vxlan id 1 remote 192.0.2.1 dstport 4789';
  if (!run('unshare', '-n', 'sh', '-c', addTunnel)) return skip('no tunnel can be made here');
  const machine = createMachine();
  mkdirSync(join(machine.root, 'proc/1'), { recursive: true });
  // Every packet is an error, because there is no route to the other end. The machine has the network of this shell.
  const send = `${addTunnel}
    ip address add 198.51.100.1/24 dev tunnel
    ip link set tunnel up
    ip neighbor add 198.51.100.2 lladdr 02:00:00:00:00:01 dev tunnel
    ln -s /proc/$$/net ${machine.root}/proc/1/net
    while sleep 0.1; do echo > /dev/udp/198.51.100.2/9; done`;
  start(`exec unshare -n bash -c '${send}'`);
  await watch(machine.root)(/^Network errors \(transmit\)/);
});

it('reports heat and a lack of memory', async () => {
  const machine = createMachine();
  machine.link('sys/class/hwmon/hwmon0', '../../devices/platform/coretemp.0/hwmon/hwmon0');
  machine.write('sys/class/hwmon/hwmon0/name', 'coretemp\n');
  machine.write('sys/class/hwmon/hwmon0/temp1_input', '97000\n');
  const memory = existsSync('/proc/meminfo') ? readFileSync('/proc/meminfo', 'utf8') : 'MemTotal: 9999 kB\n';
  machine.write('proc/meminfo', `${memory.replace(/^MemAvailable.*\n/m, '')}MemAvailable: 100 kB\n`);
  const judged = watch(machine.root);
  await judged(/^The temperature of coretemp is 97\.0 °C/);
  await judged(/^\S+ % of the memory is in use/);
});

it('reports a burst of I/O', async ({ skip }) => {
  if (!existsSync('/proc/pressure/io')) return skip('this kernel does not measure pressure');
  const file = join(createFolder(), 'file');
  start(`while :; do dd if=/dev/zero of=${file} bs=4k count=2000 oflag=sync; done`);
  await watch()(/^Processes waited for disks/);
});

it('reports busy CPUs', async () => {
  for (let i = 0; i < 2 * availableParallelism(); i++) start('while :; do :; done');
  await watch()(/^The CPUs were \S+ % busy/);
});

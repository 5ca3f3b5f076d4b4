/** Made-up /proc and /sys trees, read by the real collectors and evaluated by the default rules in virtual time. */
import { expect, it, onTestFinished } from 'vitest';
import { ConditionMonitor } from './condition-monitor.ts';
import { defaultRules } from './rules.ts';
import { Machine, telemetryAt } from '../../../../telemetry/src/measuring/machine.fixture.ts';
import { filesystem, hardware, kernelLimits, swap } from '../../../../telemetry/src/measuring/collectors/index.ts';

type Files = Readonly<Record<string, string>>;

const meminfo = (available: number, swapFree: number): string =>
  `MemTotal: 1000 kB\nMemAvailable: ${available} kB\nSwapTotal: 1000 kB\nSwapFree: ${swapFree} kB\n`;
const bond = (status: string, flags = '0x1403'): Files => ({
  'sys/class/net/bonding_masters': 'bond0\n',
  'sys/class/net/bond0/flags': `${flags}\n`,
  'sys/class/net/bond0/bonding/slaves': 'eth0 eth1\n',
  'sys/class/net/eth0/bonding_slave/mii_status': 'up\n',
  'sys/class/net/eth1/bonding_slave/mii_status': `${status}\n`,
});
const swapping = (pagesIn: number, pagesOut: number): Files => ({
  'proc/meminfo': meminfo(100, 500),
  'proc/vmstat': `pswpin ${pagesIn}\npswpout ${pagesOut}\n`,
});

/** Returns the texts of the conditions that fire within 165 s. Each mount has 400 used and 100 free blocks. */
async function messagesOf(filesAt: (second: number) => Files): Promise<string[]> {
  const machine = new Machine();
  onTestFinished(() => machine.remove());
  const space = { blockBytes: 512, blocks: 500, free: 100, available: 100, inodes: 100, freeInodes: 99 };
  const mounts = { ask: async (paths: readonly string[]) => paths.map(() => space) };
  for (const [path, text] of Object.entries(filesAt(0))) machine.write(path, text);
  const telemetry = telemetryAt(machine.root, {
    collectors: [filesystem, hardware, kernelLimits, swap],
    mounts,
  });
  const conditions = new ConditionMonitor(defaultRules);
  const messages: string[] = [];
  for (let second = 0; second <= 165; second += 15) {
    for (const [path, text] of Object.entries(filesAt(second))) machine.write(path, text);
    const changes = conditions.update(await telemetry.readSlow(), true, { monotonicMs: second * 1_000, wallMs: 0 });
    messages.push(...(changes?.begun ?? []).map(({ text }) => text));
  }
  telemetry.close();
  return messages;
}

it.each<[string, (second: number) => Files]>([
  [
    "99.0 % of the kernel's limit of conntrack entries is in use",
    () => ({
      'proc/sys/net/netfilter/nf_conntrack_count': '990\n',
      'proc/sys/net/netfilter/nf_conntrack_max': '1000\n',
    }),
  ],
  ["95.0 % of the kernel's limit of open files is in use", () => ({ 'proc/sys/fs/file-nr': '9500\t0\t10000\n' })],
  [
    "96.0 % of the kernel's limit of threads is in use",
    () => ({
      'proc/loadavg': '0 0 0 2/960 7\n',
      'proc/sys/kernel/threads-max': '99999\n',
      'proc/sys/kernel/pid_max': '1000\n',
    }),
  ],
  [
    "100 % of the kernel's limit of TCP buffers is in use",
    () => ({
      'proc/net/sockstat': 'TCP: inuse 2 orphan 0 tw 1 alloc 5 mem 310\n',
      'proc/sys/net/ipv4/tcp_mem': '100\t200\t300\n',
    }),
  ],
  [
    "The kernel's table of ARP entries overflowed in the last 10 min; drops: 66",
    (second) => ({
      'proc/net/stat/arp_cache': `entries  table_fulls\n00000400 000000${second === 0 ? '00' : '42'}\n`,
      'proc/sys/net/ipv4/neigh/default/gc_thresh3': '1024\n',
    }),
  ],
  ['98.0 % of the swap space is in use, and little memory is available', () => ({ 'proc/meminfo': meminfo(80, 20) })],
  ['The machine is thrashing; pages swapped in and out: 900 /s', (second) => swapping(900 * second, 5_000 * second)],
  [
    'The hypervisor withheld 60.0 % of the CPU time in the last 2 min (CPU steal)',
    (second) => ({ 'proc/stat': `cpu  ${40 * second} 0 0 0 0 0 0 ${60 * second} 0 0\n` }),
  ],
  ['Uncorrectable memory errors since the boot: 2', () => ({ 'sys/devices/system/edac/mc/mc1/ue_count': '2\n' })],
  ['bond0 has lost a link: eth1; 1 of 2 links are up', () => bond('down')],
  [
    'ZFS pool tank is 92.3 % full',
    () => ({
      'proc/self/mountinfo': ['a', 'b', 'c']
        .map((name, i) => `1 1 0:${i} / /${name} rw - zfs tank/${name} rw\n`)
        .join(''),
    }),
  ],
])('a fault is the one message "%s"', async (text, filesAt) => {
  expect(await messagesOf(filesAt)).toEqual([text]);
});

it.each<[string, (second: number) => Files]>([
  ['a machine without any of these files', () => ({})],
  [
    'a limit of open files that systemd has lifted',
    () => ({ 'proc/sys/fs/file-nr': '9500\t0\t9223372036854775807\n' }),
  ],
  ['a full swap area beside plenty of memory', () => ({ 'proc/meminfo': meminfo(600, 0) })],
  ['a full swap area beside a database that holds 85 % of the memory', () => ({ 'proc/meminfo': meminfo(150, 0) })],
  ['a program that wakes up from swap', (second) => swapping(9_000 * second, 7)],
  [
    'swapping to compressed memory on a kernel with pressure figures',
    (second) => ({ ...swapping(900 * second, 900 * second), 'proc/pressure/memory': 'some total=1\n' }),
  ],
  ['a little steal', (second) => ({ 'proc/stat': `cpu  ${90 * second} 0 0 0 0 0 0 ${900_000 + 10 * second} 0 0\n` })],
  [
    'a burstable machine that is throttled by 40 %',
    (second) => ({ 'proc/stat': `cpu  ${60 * second} 0 0 0 0 0 0 ${40 * second} 0 0\n` }),
  ],
  [
    'a burstable instance of Amazon EC2 that is throttled by 80 %',
    (second) => ({
      'sys/class/dmi/id/product_name': 't3a.micro\n',
      'proc/stat': `cpu  ${20 * second} 0 0 0 0 0 0 ${80 * second} 0 0\n`,
    }),
  ],
  ['corrected memory errors', () => ({ 'sys/devices/system/edac/mc/mc0/ce_count': '5\n' })],
  ['a link of a bond that renegotiates', (second) => bond(second === 90 || second === 105 ? 'down' : 'up')],
  ['a bond that is switched off', () => bond('down', '0x1402')],
])('%s causes no message', async (_, filesAt) => {
  expect(await messagesOf(filesAt)).toEqual([]);
});

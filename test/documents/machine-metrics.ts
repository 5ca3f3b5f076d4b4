/** Generates the tables of docs/reference/metrics.md about machines from the names in the collectors. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectors } from '../../services/telemetry/src/measuring/telemetry.ts';
import { code, table } from './markdown.ts';

const folder = join(import.meta.dirname, '..', '..', 'services', 'telemetry', 'src', 'measuring');

export const meanings: Readonly<Record<string, string>> = {
  'system.cpu.utilization': 'Busy share of all CPUs since the last sample',
  'system.cpu.time': 'Seconds of all CPUs, by mode',
  'system.cpu.logical.count': 'Number of CPUs',
  'system.cpu.load_average.1m': 'Threads that run or wait, over 1 minute',
  'system.cpu.load_average.5m': 'Threads that run or wait, over 5 minutes',
  'system.cpu.load_average.15m': 'Threads that run or wait, over 15 minutes',
  'system.memory.usage': 'Total minus available memory, as in `free`; the cache of ZFS counts as available',
  'system.memory.utilization': 'Share of the memory that is in use',
  'system.memory.limit': 'Total memory',
  'starling.memory.cache': 'Memory in caches that shrink on demand, including the cache of ZFS',
  'starling.memory.free': 'Available memory that holds nothing',
  'system.paging.usage': 'Swap in use',
  'system.paging.operations': 'Pages swapped in and out',
  'starling.memory.oom_kills': 'Processes that were killed because the machine or their container ran out of memory',
  'system.filesystem.usage': 'Free bytes of each local file system, as `df` shows them',
  'system.filesystem.utilization': 'Used share of each local file system, as `df` shows it',
  'starling.filesystem.inode.utilization': 'Used share of the inodes of each local file system',
  'starling.filesystem.read_only': '1 if the file system cannot be written, according to the table of mounts',
  'starling.filesystem.forced_read_only':
    '1 if an error has made the file system [read-only](findings.md#filesystem-read-only); published during a condition',
  'starling.filesystem.errors': 'Errors that ext4 or btrfs has recorded since its last check, if there are any',
  'starling.raid.inactive': '1 for a software RAID array that has not been active since the node started',
  'starling.raid.degraded':
    '1 while a disk of a Linux RAID, of btrfs or of a ZFS pool has failed or is missing, or a Linux RAID is inactive',
  'system.disk.io': 'Bytes read and written, of all disks',
  'system.disk.operations': 'Reads and writes, of all disks',
  'system.disk.io_time': 'Busy seconds of the busiest disk',
  'system.network.io': 'Bytes received and sent, of all interfaces to other machines',
  'system.network.errors': 'Errors of all interfaces to other machines',
  'system.network.packet.dropped': 'Dropped packets of all interfaces to other machines',
  'starling.network.tcp.retransmissions': 'TCP segments that were sent again',
  'starling.pressure.cpu.some': 'Seconds in which some tasks waited for a CPU',
  'starling.pressure.memory.some': 'Seconds in which some tasks waited for memory',
  'starling.pressure.memory.full': 'Seconds in which all tasks waited for memory',
  'starling.pressure.io.some': 'Seconds in which some tasks waited for a disk',
  'starling.pressure.disk':
    'Seconds in which some tasks waited for I/O while a disk was busy; published during a condition',
  'starling.pressure.io.full': 'Seconds in which all tasks waited for a disk',
  'system.process.count': 'Processes of the machine',
  'starling.thread.count': 'Threads of the machine',
  'starling.open_file.count': 'Open files of the machine',
  'starling.kernel.limit.utilization':
    'Used share of each [limit of the kernel](../monitor/machines.md#limits-of-the-kernel)',
  'starling.kernel.limit.refusals':
    'Packets and entries that the kernel dropped because a table was full; published during a condition',
  'system.paging.utilization': 'Used share of the swap space',
  'starling.swap.shortage_ratio':
    'Used share of the swap space while less than a tenth of the memory is available; otherwise 0',
  'starling.swap.thrashed_pages':
    'Pages swapped in while as many were swapped out, on kernels without pressure figures',
  'starling.cpu.steal_ratio':
    'Share of the CPU time that the hypervisor gave to other machines; marked on a burstable instance',
  'starling.memory.uncorrected_errors': 'Errors that ECC memory could not correct since the boot, if there are any',
  'starling.memory.corrected_errors': 'Errors that ECC memory has corrected since the boot, if there are any',
  'starling.bond.links_down': 'Links of a bond that are down, if there are any',
  'starling.zfs.pool.utilization': 'Used share of each ZFS pool with several datasets, without snapshots and volumes',
  'starling.system.info': 'Always 1, with the operating system, the kernel and the architecture as attributes',
  'system.uptime': 'Seconds since the machine started',
  'hw.temperature': 'The highest temperature of each kind of sensor',
  'container.memory.working_set': 'Memory of a container with a limit, without the page cache',
  'container.memory.utilization': 'Share of its memory limit that a container uses',
  'starling.container.memory.limit': 'Memory limit of a container',
  'container.cpu.time': 'CPU seconds of a container',
  'starling.container.cpu.limit': 'CPU limit of a container',
  'starling.container.cpu.throttled_time': 'Seconds for which the CPU limit throttled a container',
  'process.cpu.time': 'CPU seconds of the node itself',
  'starling.process.cpu.utilization':
    'Share of one CPU that the node has used since the last sample; only in a replica',
  'process.memory.usage': 'Memory of the node itself',
  'process.unix.file_descriptor.count': 'Open files of the node itself',
  'process.uptime': 'Seconds since the node started',
  'nodejs.eventloop.utilization': 'Busy share of the event loop of the node',
  'starling.user_series.dropped': 'Custom series for which the snapshot of the node has no room',
  'starling.series.omitted':
    'Series of the machine that the node does not publish because of its limits, if there are any',
  'starling.source.failed': '1 while a [source](findings.md#source-failed) cannot be read',
  'starling.source.age': 'Seconds since a text file was written, or since another source was last read',
  'starling.source.unmeasured': '1 for each source that cannot be measured by design, with the reason',
};

/** A quoted name that a colon follows is the key of an attribute. */
const metricName = /'((?:system|starling|process|container|hw|nodejs)\.[a-z0-9_.]+)'(?!:)/g;

const commentLine = /^ *\*.*$/gm;

export function machineMetricNames(): readonly string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.test|\.fixture)\.ts$/.test(file))
    .flatMap((file) => [...readFileSync(join(folder, file), 'utf8').replaceAll(commentLine, '').matchAll(metricName)])
    .map(([, name = '']) => name);
  return [...new Set(names)].sort();
}

export function machineMetricsTable(): string {
  const rows = machineMetricNames().map((name) => [code(name), meanings[name] ?? '']);
  return table(['Metric', 'Meaning'], rows);
}

export function collectorsTable(): string {
  const rows = [...collectors]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, speed, description }) => [code(name), speed === 'fast' ? 'each sample' : 'every tenth', description]);
  return table(['Collector', 'Runs with', 'Measures'], rows);
}

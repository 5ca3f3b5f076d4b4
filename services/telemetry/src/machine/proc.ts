/** Parsers of the files of /proc (proc(5)). A number that is missing or invalid is undefined; nothing throws. */

/** Returns the whole content of a file, or an empty text when it cannot be read. */
export type ReadText = (path: string) => string;

/** A counter of the kernel that fell below zero appears as a number above this. */
const largestNumber = 2 ** 63;

export function parseNumber(text: string | undefined): number | undefined {
  const value = /^-?\d+(?:\.\d+)?$/.test(text?.trim() ?? '') ? Number(text) : Number.NaN;
  return Math.abs(value) <= largestNumber ? value : undefined;
}

/** Like `parseNumber`, without negative numbers, which some drivers report by mistake. */
function parseCount(text: string | undefined): number | undefined {
  const count = parseNumber(text);
  return count === undefined || count < 0 ? undefined : count;
}

/** Converts a value that may be missing to another unit. */
export function scale(value: number | undefined, factor: number): number | undefined {
  return value === undefined ? undefined : value * factor;
}

export function words(line: string): readonly string[] {
  return line.trim().split(/\s+/);
}

/** Clock ticks per second in /proc, on every processor that Node.js runs on. */
const ticksPerSecond = 100;

/** The times in /proc/stat, in seconds since boot, for all CPUs together. */
export interface CpuSeconds {
  readonly user: number | undefined;
  readonly system: number | undefined;
  readonly idle: number | undefined;
  readonly iowait: number | undefined;
  readonly steal: number | undefined;
}

export function parseCpuSeconds(text: string): CpuSeconds {
  const fields = words(/^cpu +(.*)$/m.exec(text)?.[1] ?? '');
  const seconds = fields.map((ticks) => scale(parseCount(ticks), 1 / ticksPerSecond));
  // Guest time is part of user time.
  const [user, nice, system, idle, iowait, interrupt, softInterrupt, steal] = seconds;
  return { user: add(user, nice ?? 0), system: add(system, interrupt ?? 0, softInterrupt ?? 0), idle, iowait, steal };
}

function add(...values: readonly (number | undefined)[]): number | undefined {
  return values.reduce((total, value) => (total === undefined || value === undefined ? undefined : total + value), 0);
}

export function countCpus(text: string): number | undefined {
  return text.match(/^cpu\d+ /gm)?.length;
}

export interface Memory {
  readonly total: number | undefined;
  readonly available: number | undefined;
  readonly free?: number | undefined;
  readonly swapTotal?: number | undefined;
  readonly swapUsed: number | undefined;
}

const memoryLine = /^(?:Mem(?:Total|Free|Available)|Swap(?:Total|Free)|Buffers|Cached): +\d+(?= kB$)/gm;

/** Parses /proc/meminfo, and returns bytes. */
export function parseMemory(text: string): Memory {
  const bytes = new Map<string, number | undefined>();
  for (const line of text.match(memoryLine) ?? []) {
    const colon = line.indexOf(':');
    bytes.set(line.slice(0, colon), scale(parseNumber(line.slice(colon + 1)), 1_024));
  }
  const free = bytes.get('MemFree');
  const swapTotal = bytes.get('SwapTotal');
  const swapFree = bytes.get('SwapFree');
  return {
    total: bytes.get('MemTotal'),
    available: bytes.get('MemAvailable') ?? add(free, bytes.get('Buffers'), bytes.get('Cached')),
    free,
    swapTotal,
    swapUsed: swapTotal === undefined || swapFree === undefined ? undefined : swapTotal - swapFree,
  };
}

/** A value of a file with one `name value` per line, such as /proc/vmstat or cpu.stat. */
export function parseField(text: string, name: string): number | undefined {
  return parseNumber(new RegExp(`^${name}\\s+(\\d+)$`, 'm').exec(text)?.[1]);
}

/**
 * Returns the bytes of the ZFS cache above its minimum. The kernel counts it as used, but it shrinks on demand. A cache
 * that exceeds the `used` bytes by far is not part of them: it belongs to the host of a container.
 */
export function parseZfsReclaimable(text: string, used: number): number {
  const size = parseNumber(/^size\s+\d+\s+(\d+)$/m.exec(text)?.[1]);
  const minimum = parseNumber(/^c_min\s+\d+\s+(\d+)$/m.exec(text)?.[1]);
  return size === undefined || minimum === undefined || size > 1.5 * used ? 0 : Math.max(0, size - minimum);
}

/** Parses a file in /proc/pressure, which has the seconds since boot in which some, or all, tasks waited. */
export function parsePressure(text: string): { readonly some: number | undefined; readonly full: number | undefined } {
  return {
    some: scale(parseNumber(/^some .*\btotal=(\d+)/m.exec(text)?.[1]), 1e-6),
    full: scale(parseNumber(/^full .*\btotal=(\d+)/m.exec(text)?.[1]), 1e-6),
  };
}

/** Parses the TCP counters of /proc/net/snmp and /proc/net/netstat, which have a line of names before each line of values. */
export function parseTcpCounters(text: string): ReadonlyMap<string, number | undefined> {
  const counters = new Map<string, number | undefined>();
  for (const [, names = '', valueLine = ''] of text.matchAll(/^Tcp(?:Ext)?: (.*)\nTcp(?:Ext)?: (.*)$/gm)) {
    const values = words(valueLine);
    words(names).forEach((name, index) => counters.set(name, parseNumber(values[index])));
  }
  return counters;
}

export interface DiskCounts {
  /** `major:minor` */
  readonly number: string;
  readonly reads: number | undefined;
  readonly readBytes: number | undefined;
  readonly writes: number | undefined;
  readonly writtenBytes: number | undefined;
  readonly busySeconds: number | undefined;
  /** Completed reads, writes, discards and flushes. */
  readonly completed: number;
  readonly inFlight: number;
}

const sectorBytes = 512;

/** Parses /proc/diskstats, and returns the counters since boot by device. */
export function parseDisks(text: string): ReadonlyMap<string, DiskCounts> {
  const disks = new Map<string, DiskCounts>();
  for (const line of text.split('\n')) {
    const fields = words(line);
    const name = fields[2];
    if (name === undefined) continue;
    // The kernel's documentation numbers the fields from 1, after the name.
    const count = (field: number): number | undefined => parseCount(fields[2 + field]);
    const reads = count(1);
    const writes = count(5);
    const discards = count(12) ?? 0;
    const flushes = count(16) ?? 0;
    disks.set(name, {
      number: `${fields[0]}:${fields[1]}`,
      reads,
      readBytes: scale(count(3), sectorBytes),
      writes,
      writtenBytes: scale(count(7), sectorBytes),
      busySeconds: scale(count(10), 1 / 1_000),
      completed: (reads ?? 0) + (writes ?? 0) + discards + flushes,
      inFlight: count(9) ?? 0,
    });
  }
  return disks;
}

export interface NetworkCounts {
  readonly receivedBytes: number | undefined;
  readonly receiveErrors: number | undefined;
  readonly receiveDrops: number | undefined;
  readonly sentBytes: number | undefined;
  readonly sendErrors: number | undefined;
  readonly sendDrops: number | undefined;
}

/** Parses /proc/net/dev, and returns the counters since boot by interface. */
export function parseInterfaces(text: string): ReadonlyMap<string, NetworkCounts> {
  const interfaces = new Map<string, NetworkCounts>();
  for (const line of text.split('\n')) {
    // A name may contain a colon too.
    const colon = line.lastIndexOf(':');
    if (colon === -1) continue;
    const name = line.slice(0, colon);
    const fields = words(line.slice(colon + 1)).map(parseCount);
    const [receivedBytes, , receiveErrors, receiveDrops, , , , , sentBytes, , sendErrors, sendDrops] = fields;
    interfaces.set(name.trim(), { receivedBytes, receiveErrors, receiveDrops, sentBytes, sendErrors, sendDrops });
  }
  return interfaces;
}

/** Parses /proc/filesystems, and returns the types without a block device, such as nfs, tmpfs and overlay. */
export function parseTypesWithoutDevice(text: string): ReadonlySet<string> {
  return new Set([...text.matchAll(/^nodev\t(\S+)$/gm)].map(([, type = '']) => type));
}

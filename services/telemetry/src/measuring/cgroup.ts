/** Usage and limits of the control group of this process: version 2, version 1, or both mounted together. */
import { parseField, parseNumber, type ReadText, scale, words } from '../machine/proc.ts';

/** The limits of the group, and functions that read its usage. Most groups have no limit, and their usage is not needed. */
export interface CgroupUsage {
  /** Undefined without a limit. */
  readonly memoryLimitBytes: number | undefined;
  /** In CPUs; undefined without a limit. */
  readonly cpuLimit: number | undefined;
  /** Memory without the page cache that the kernel frees first. */
  readonly readWorkingSetBytes: () => number | undefined;
  readonly readCpuSeconds: () => number | undefined;
  /** Time in which the CPU limit stopped the group. */
  readonly readThrottledSeconds: () => number | undefined;
}

/** Controller and file, in version 2 (where all controllers share a folder) and in version 1. */
const files = {
  memory: ['/memory.current', 'memory/memory.usage_in_bytes'],
  memoryLimit: ['/memory.max', 'memory/memory.limit_in_bytes'],
  memoryStatistics: ['/memory.stat', 'memory/memory.stat'],
  cpuUsage: ['/cpu.stat', 'cpuacct/cpuacct.usage'],
  cpuStatistics: ['/cpu.stat', 'cpu/cpu.stat'],
  cpuQuota: ['/cpu.max', 'cpu/cpu.cfs_quota_us'],
  cpuPeriod: ['cpu/cpu.cfs_period_us'],
} as const;

type FileName = keyof typeof files;

/** The readings after which the files are looked up again: a process may move to another group. */
const lookupInterval = 10;

/** The limit of a parent applies too, and to all that it contains. So the group with the smallest limit is measured. */
export function openCgroup(read: ReadText): () => CgroupUsage {
  let paths = new Map<FileName, string | undefined>();
  let count = 0;
  const textOf = (name: FileName): string => {
    const path = paths.get(name);
    return path === undefined ? '' : read(path);
  };
  const readWorkingSetBytes = (): number | undefined => {
    const memory = parseCgroupBytes(textOf('memory'));
    const cache = parseInactiveFile(textOf('memoryStatistics'));
    return memory === undefined || cache === undefined ? undefined : Math.max(0, memory - cache);
  };
  return () => {
    if (count++ % lookupInterval === 0) paths = findFiles(read);
    return {
      memoryLimitBytes: parseCgroupBytes(textOf('memoryLimit')),
      cpuLimit: parseCpuLimit(`${textOf('cpuQuota')} ${textOf('cpuPeriod')}`),
      readWorkingSetBytes,
      readCpuSeconds: () => parseCpuUsage(textOf('cpuUsage')),
      readThrottledSeconds: () => parseThrottled(textOf('cpuStatistics')),
    };
  };
}

function findFiles(read: ReadText): Map<FileName, string | undefined> {
  const groups = parseCgroupPaths(read('/proc/self/cgroup'));
  const find = (name: FileName, level: number) =>
    files[name].flatMap((file) => pathsOf(file, groups)[level] ?? []).find((path) => read(path) !== '');
  const textOf = (name: FileName, level: number) => {
    const path = find(name, level);
    return path === undefined ? '' : read(path);
  };
  const depth = Math.max(1, ...[...groups.values()].map((path) => path.split('/').length));
  /** The level with the smallest limit; without limits, the first level that has the file. */
  const levelOf = (name: FileName, limitAt: (level: number) => number | undefined) => {
    const levels = Array.from({ length: depth }, (_, level) => level).filter((level) => find(name, level));
    const limits = levels.map((level) => limitAt(level) ?? Number.POSITIVE_INFINITY);
    return levels[limits.indexOf(Math.min(...limits))] ?? 0;
  };
  const memory = levelOf('memoryLimit', (level) => parseCgroupBytes(textOf('memoryLimit', level)));
  const cpu = levelOf('cpuQuota', (level) =>
    parseCpuLimit(`${textOf('cpuQuota', level)} ${textOf('cpuPeriod', level)}`),
  );
  const names = Object.keys(files) as FileName[];
  return new Map(names.map((name) => [name, find(name, name.startsWith('memory') ? memory : cpu)]));
}

/**
 * The file in the own group, then in each parent. Inside a container, the own group is often mounted at the top, although
 * its path is the one outside.
 */
function pathsOf(file: string, groups: ReadonlyMap<string, string>): readonly string[] {
  const [controller = '', name = ''] = file.split('/');
  const top = controller === '' ? '/sys/fs/cgroup' : `/sys/fs/cgroup/${controller}`;
  const group = groups.get(controller) ?? '/';
  const folders = group.includes('..') ? [] : group.split('/').filter((folder) => folder !== '');
  return [...folders, ''].map((_, level) => [top, ...folders.slice(0, folders.length - level), name].join('/'));
}

/** The path of the group by controller. The path of version 2 has the empty name. */
function parseCgroupPaths(text: string): ReadonlyMap<string, string> {
  const paths = new Map<string, string>();
  for (const line of text.split('\n')) {
    const [, controllers, ...path] = line.split(':');
    if (controllers === undefined || path.length === 0) continue;
    for (const controller of controllers.split(',')) paths.set(controller, path.join(':'));
  }
  return paths;
}

/** A limit above this means that there is none: version 1 writes 2^63 minus a page, bytes. */
const unlimitedBytes = 2 ** 60;

/** A usage or a limit; undefined when there is no limit. */
function parseCgroupBytes(text: string): number | undefined {
  const bytes = parseNumber(text);
  return bytes === undefined || bytes >= unlimitedBytes ? undefined : bytes;
}

/** Version 1 counts the groups below only in the totals. */
function parseInactiveFile(text: string): number | undefined {
  return parseField(text, 'total_inactive_file') ?? parseField(text, 'inactive_file');
}

/** The quota and the period, both in microseconds, as a number of CPUs; undefined when there is no limit. */
function parseCpuLimit(text: string): number | undefined {
  const [quota, period] = words(text).map(parseNumber);
  return quota === undefined || period === undefined || quota <= 0 || period <= 0 ? undefined : quota / period;
}

/** Seconds, from cpu.stat (version 2, microseconds) or cpuacct.usage (nanoseconds). */
function parseCpuUsage(text: string): number | undefined {
  return scale(parseField(text, 'usage_usec'), 1e-6) ?? scale(parseNumber(text), 1e-9);
}

function parseThrottled(text: string): number | undefined {
  return scale(parseField(text, 'throttled_usec'), 1e-6) ?? scale(parseField(text, 'throttled_time'), 1e-9);
}

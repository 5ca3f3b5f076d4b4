/** Reads the resource usage of a control group, for cgroup v1 and v2. All values include the group's children. */
import { fieldOf } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { hierarchyOf } from '../../machine/workloads.ts';

export interface Usage {
  readonly cpuSeconds: number;
  /** The bytes of anonymous and shared memory in use. Unlike the page cache, the kernel cannot drop this memory. */
  readonly memoryBytes: number;
  /** The bytes that the cgroup has read and written since it was created. */
  readonly ioBytes: number;
}

export interface GroupUsage extends Usage {
  readonly cacheBytes: number;
  /** The scheduling periods in which the cgroup used up its CPU quota. Only cgroup v2 is asked. */
  readonly throttledPeriods?: number;
  /**
   * False if the kernel does not account this cgroup's memory, as on Raspberry Pi OS. The memory usage then reads as 0.
   */
  readonly hasMemoryAccounting: boolean;
}

export interface MemoryEvents {
  /** The number of OOM kills. Cgroup v1 counts only the kills in groups that still exist. */
  readonly kills: number;
  /**
   * How often the cgroup has reached its memory limit. Cgroup v1 also counts cases in which the kernel only had to drop
   * page cache and killed no process.
   */
  readonly limitHits: number;
}

export interface Cgroups {
  /** The root directory of the cgroup hierarchy. */
  readonly hierarchy: string;
  /** True for cgroup v2, whose count of memory limit hits proves that the limit caused an OOM kill. */
  readonly isExact: boolean;
  /** @param before an earlier result, which may be returned again if the group has used no CPU time since */
  usage(path: string, before?: GroupUsage): GroupUsage;
  /** Returns the cgroup's memory limit, or null if the cgroup has no limit. */
  limitBytes(path: string): number | null;
  memoryEvents(path: string): MemoryEvents;
  /**
   * Returns how often the cgroup has hit its memory limit. In cgroup v1 this count also grows without an OOM kill. The
   * count is therefore read on every scan, so that old hits are not attributed to a later kill.
   */
  limitHits?(path: string): number;
}

const mountpoint = '/sys/fs/cgroup';
/** Cgroup v1 shows "no memory limit" as about 2^63, so a limit above this value counts as none. */
const maxLimitBytes = 2 ** 60;

export function openCgroups(files: Machine): Cgroups {
  return hierarchyOf(files, 'memory') === mountpoint ? version2(files) : version1(files);
}

function version2({ read }: Machine): Cgroups {
  return {
    hierarchy: mountpoint,
    isExact: true,
    usage: (path, before) => {
      const cpu = read(`${mountpoint}${path}/cpu.stat`);
      const cpuSeconds = fieldOf(cpu, 'usage_usec') / 1e6;
      if (cpuSeconds === before?.cpuSeconds) return before;
      const memory = read(`${mountpoint}${path}/memory.stat`);
      return {
        cpuSeconds,
        throttledPeriods: fieldOf(cpu, 'nr_throttled'),
        memoryBytes: fieldOf(memory, 'anon') + fieldOf(memory, 'shmem'),
        hasMemoryAccounting: memory !== '',
        cacheBytes: fieldOf(memory, 'file') - fieldOf(memory, 'shmem'),
        ioBytes: busiestDevice(read(`${mountpoint}${path}/io.stat`), /rbytes=(\d+) wbytes=(\d+)/g),
      };
    },
    limitBytes: (path) => limitOf(read(`${mountpoint}${path}/memory.max`)),
    memoryEvents: (path) => {
      const events = read(`${mountpoint}${path}/memory.events`);
      return { kills: fieldOf(events, 'oom_kill'), limitHits: fieldOf(events, 'oom') };
    },
  };
}

function version1({ read, listDirectories }: Machine): Cgroups {
  const hierarchy = `${mountpoint}/memory`;
  const limitHits = (path: string): number => Number(read(`${hierarchy}${path}/memory.failcnt`));
  const killsIn = (path: string): number => fieldOf(read(`${hierarchy}${path}/memory.oom_control`), 'oom_kill');
  return {
    hierarchy,
    isExact: false,
    usage: (path) => {
      const memory = read(`${hierarchy}${path}/memory.stat`);
      const io = read(`${mountpoint}/blkio${path}/blkio.throttle.io_service_bytes_recursive`);
      return {
        cpuSeconds: Number(read(`${mountpoint}/cpuacct${path}/cpuacct.usage`)) / 1e9,
        memoryBytes: fieldOf(memory, 'total_rss') + fieldOf(memory, 'total_shmem'),
        hasMemoryAccounting: memory !== '',
        cacheBytes: fieldOf(memory, 'total_cache') - fieldOf(memory, 'total_shmem'),
        ioBytes: busiestDevice(io, /Read (\d+)\n\S+ Write (\d+)/g),
      };
    },
    limitBytes: (path) => limitOf(read(`${hierarchy}${path}/memory.limit_in_bytes`)),
    limitHits,
    memoryEvents: (path) => ({
      kills: listDirectories(hierarchy + path).reduce((sum, child) => sum + killsIn(`${path}/${child}`), killsIn(path)),
      limitHits: limitHits(path),
    }),
  };
}

function limitOf(text: string): number | null {
  const bytes = Number(text);
  return bytes > 0 && bytes < maxLimitBytes ? bytes : null;
}

/**
 * Returns the bytes of the busiest device. A sum over devices would count I/O through LVM, RAID or encryption twice.
 */
function busiestDevice(text: string, readAndWritten: RegExp): number {
  return Math.max(0, ...[...text.matchAll(readAndWritten)].map(([, read, written]) => Number(read) + Number(written)));
}

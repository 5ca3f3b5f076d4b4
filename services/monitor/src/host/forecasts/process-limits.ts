/**
 * Finds the processes that are near their limit of open files, and the workloads that are near their limit of tasks.
 */
import { formatCount } from '@starling/contract';
import type { Machine } from '../../machine/machine.ts';
import { orUnknown } from '@starling/telemetry/machine';
import { hierarchyOf, type Workload } from '../../machine/workloads.ts';
import type { Reading } from '@starling/telemetry/feature';

interface Usage {
  readonly name: string;
  readonly limit: 'open files' | 'tasks';
  readonly used: number;
  readonly max: number;
}

/** Measures one process or workload again. Returns null if it has ended. */
type Gauge = () => Usage | null;

/**
 * All processes are examined this often. In between, only the processes that use over half of their limit are measured.
 */
export const processScanIntervalMs = 60_000;
const notableShare = 0.5;
/**
 * Process limits below this value are ignored, because they are deliberate sandboxes, such as sshd's child that may
 * open no file.
 */
const minLimit = 32;
/**
 * Programs that are never reported as near their limit of open files. PostgreSQL deliberately keeps almost as many
 * files open as its limit allows.
 */
const fillsLimitByDesign = /^(?:postgres|postmaster)$/;
const maxSeries = 8;
const maxProcesses = 8_192;

/** Returns a function that counts the open files of a process. The count is 0 if the files are hidden from this user. */
export function openFileCounter({ stat, list }: Machine): (pid: string) => number {
  const sizeOf = (pid: string): number => stat(`/proc/${pid}/fd`)?.size ?? 0;
  // Since Linux 6.2, the size of /proc/<pid>/fd is the number of open files, and every user can read it. On older
  // kernels the directory must be listed, which only its owner may do. Only the real /proc has the size 0.
  const tellsSize = orUnknown(() => stat('/proc')?.size === 0 && sizeOf('self') > 0) === true;
  return (pid) => (tellsSize ? sizeOf(pid) : list(`/proc/${pid}/fd`).length);
}

export class ProcessLimits {
  readonly #files: Machine;
  readonly #countOpenFiles: (pid: string) => number;
  readonly #showsNames: boolean;
  /**
   * The processes that show no open files, because they are kernel threads or hidden from this user. Later scans skip
   * them.
   */
  #skipped: ReadonlySet<string> = new Set();
  /**
   * The number of open files at the last scan, by process id. Only processes far below their limit are listed. If such
   * a process still has the same number, its limit is not checked again.
   */
  #harmlessCounts: ReadonlyMap<string, number> = new Map();
  #gauges: readonly Gauge[] = [];
  #usages: readonly Usage[] = [];

  constructor(files: Machine, countOpenFiles: (pid: string) => number, showsNames: boolean) {
    this.#files = files;
    this.#countOpenFiles = countOpenFiles;
    this.#showsNames = showsNames;
  }

  /** Selects the processes and workloads that `readings` measures. A failed scan keeps the previous selection. */
  scan(): void {
    const workloads = this.#files.inventory().workloads();
    const notable =
      workloads &&
      this.#files.reads.attempt('limits of processes', () => [
        ...this.#scanProcesses(),
        ...this.#scanWorkloads(workloads),
      ]);
    if (notable === null) return;
    notable.sort((a, b) => shareOf(b.usage) - shareOf(a.usage));
    this.#gauges = notable.slice(0, 4 * maxSeries).map(({ gauge }) => gauge);
  }

  /**
   * Returns how close processes are to their limits. Processes with the same name share a series, which shows the worst
   * value.
   */
  readings(): Reading[] {
    const usages = orUnknown(() => this.#gauges.flatMap((gauge) => gauge() ?? []));
    this.#usages = usages?.sort((a, b) => shareOf(b) - shareOf(a)) ?? this.#usages;
    const readings = new Map<string, Reading>();
    for (const usage of this.#usages) {
      const attributes = { process: this.#showsNames ? usage.name : 'a process', limit: usage.limit };
      const key = `${attributes.limit} ${attributes.process}`;
      if (readings.has(key) || readings.size >= maxSeries) continue;
      const metric = {
        name: 'starling.process.limit.utilization',
        attributes,
        unit: '1',
        type: 'gauge',
        exponent: -3,
      } as const;
      readings.set(key, { metric, value: shareOf(usage), reason: `${formatCount(usage.max)} ${usage.limit}` });
    }
    // Sort the series, so that the node does not have to publish a new list of its metrics when only their order
    // changes.
    return [...readings].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, reading]) => reading);
  }

  #scanProcesses(): { usage: Usage; gauge: Gauge }[] {
    const skipped = new Set<string>();
    const harmlessCounts = new Map<string, number>();
    const pids = this.#files.list('/proc').filter((name) => /^\d+$/.test(name));
    const notable = this.#files.reads.limit('limits of further processes', pids, maxProcesses).flatMap((pid) => {
      const used = this.#skipped.has(pid) ? 0 : this.#countOpenFiles(pid);
      if (used === 0) skipped.add(pid);
      if (used < notableShare * minLimit) return [];
      const found = this.#harmlessCounts.get(pid) === used ? [] : ifNotable(() => this.#measureProcess(pid));
      if (found.length === 0) harmlessCounts.set(pid, used);
      return found;
    });
    this.#skipped = skipped;
    this.#harmlessCounts = harmlessCounts;
    return notable;
  }

  #measureProcess(pid: string): Usage | null {
    const max = Number(/^Max open files +(\d+)/m.exec(this.#files.read(`/proc/${pid}/limits`))?.[1]);
    if (!(max >= minLimit)) return null;
    const name = this.#files.read(`/proc/${pid}/comm`).trim() || 'a process';
    if (fillsLimitByDesign.test(name)) return null;
    return { name, limit: 'open files', used: this.#countOpenFiles(pid), max };
  }

  #scanWorkloads(workloads: readonly Workload[]): { usage: Usage; gauge: Gauge }[] {
    const files = this.#files;
    const hierarchy = hierarchyOf(files, 'pids');
    return workloads.flatMap(({ path, name }) =>
      ifNotable(() => {
        const used = Number(files.read(`${hierarchy}${path}/pids.current`));
        const max = used < notableShare * minLimit ? 0 : Number(files.read(`${hierarchy}${path}/pids.max`));
        return max >= minLimit ? { name, limit: 'tasks', used, max } : null;
      }),
    );
  }
}

function ifNotable(gauge: Gauge): { usage: Usage; gauge: Gauge }[] {
  const usage = gauge();
  return usage !== null && shareOf(usage) >= notableShare ? [{ usage, gauge }] : [];
}

function shareOf({ used, max }: Usage): number {
  return Math.min(1, used / max);
}

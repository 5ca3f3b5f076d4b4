/** Measures the processes that belong to no pod, container or service, such as the processes of a login session. */
import type { Usage } from './cgroups.ts';
import { fieldOf } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { workloadInPath } from '../../machine/workloads.ts';

export interface ProcessUsage extends Usage {
  /** The process id and start time, which together are unique within one boot. */
  readonly key: string;
  /** The display name, `process <program>`. The kernel keeps only 15 bytes of a program's name. */
  readonly name: string;
}

export interface ProcessScan {
  readonly loose: readonly ProcessUsage[];
  readonly memoryByWorkload: ReadonlyMap<string, number>;
}

const noWorkload = Symbol('no workload');
const kernelThread = Symbol('kernel thread');
const maxProcesses = 2_048;
/** The unit of CPU times in /proc (USER_HZ), which is the same on all architectures that Node.js supports. */
const ticksPerSecond = 100;
const kernelThreadFlag = 0x0020_0000;
/** Indexes of fields in /proc/<pid>/stat. Index 0 is the first field after the process name. */
const fields = { flags: 6, userTicks: 11, systemTicks: 12, startTicks: 19 } as const;

export class LooseProcesses {
  readonly #files: Machine;
  /**
   * Caches the workload of each process, by process id. Processes rarely move to another cgroup, so each process is
   * looked up only once.
   */
  #workloads = new Map<string, string | typeof noWorkload | typeof kernelThread>();
  /** The processes that the latest scan has measured, and the values that have been read ahead of the next scan. */
  #measured: readonly string[] = [];
  readonly #ahead = new Map<string, ProcessUsage | null>();

  constructor(files: Machine) {
    this.#files = files;
  }

  /** Returns one step for each process that the next scan will measure. */
  stepsAhead(): (() => unknown)[] {
    return this.#measured.map((id) => () => this.#ahead.set(id, this.#usageOf(id)));
  }

  /**
   * Measures the processes in /proc.
   * @param hasWorkloads false if no pods, containers or services were found; every process is then listed separately
   * @param unaccounted the workloads whose cgroup reports no memory usage; their processes' memory is added up instead
   */
  read(hasWorkloads: boolean, unaccounted: ReadonlySet<string>): ProcessScan {
    const known = this.#workloads;
    this.#workloads = new Map();
    const loose: ProcessUsage[] = [];
    const memoryByWorkload = new Map<string, number>();
    const measured: string[] = [];
    for (const id of this.#files.list('/proc').filter((name) => /^\d+$/.test(name))) {
      if (measured.length >= maxProcesses) break;
      const workload = known.get(id) ?? (hasWorkloads ? this.#workloadOf(id) : noWorkload);
      this.#workloads.set(id, workload);
      if (workload === kernelThread || (workload !== noWorkload && !unaccounted.has(workload))) continue;
      const usage = this.#ahead.get(id) ?? this.#usageOf(id);
      if (usage === null) this.#workloads.set(id, kernelThread);
      else if (workload === noWorkload) loose.push(usage);
      else memoryByWorkload.set(workload, (memoryByWorkload.get(workload) ?? 0) + usage.memoryBytes);
      if (usage !== null) measured.push(id);
    }
    this.#files.reads.noteLimit('the usage of further processes', measured.length >= maxProcesses, maxProcesses);
    this.#measured = measured;
    this.#ahead.clear();
    return { loose, memoryByWorkload };
  }

  #workloadOf(id: string): string | typeof noWorkload {
    const groups = this.#files.read(`/proc/${id}/cgroup`);
    const path = (/^\d+:memory:(.*)$/m.exec(groups) ?? /^0::(.*)$/m.exec(groups))?.[1] ?? '';
    return workloadInPath(path)?.name ?? noWorkload;
  }

  /** Measures one process. Returns null for a kernel thread, and for a process that has ended. */
  #usageOf(id: string): ProcessUsage | null {
    const [, program, rest = ''] = /^\d+ \((.*)\) (.*)/s.exec(this.#files.read(`/proc/${id}/stat`)) ?? [];
    const values = rest.split(' ');
    const field = (name: keyof typeof fields): number => Number(values[fields[name]] ?? 0);
    if (program === undefined || (field('flags') & kernelThreadFlag) !== 0) return null;
    const status = this.#files.read(`/proc/${id}/status`).replaceAll(':\t', ' ');
    return {
      key: `${id} ${field('startTicks')}`,
      name: `process ${program}`,
      cpuSeconds: (field('userTicks') + field('systemTicks')) / ticksPerSecond,
      // Leave out shared memory, which would be counted again for every process that maps it.
      memoryBytes: fieldOf(status, 'RssAnon') * 1_024,
      // Process I/O is not measured, because only the owner of a process may read its counters.
      ioBytes: 0,
    };
  }
}

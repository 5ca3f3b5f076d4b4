/**
 * Measures the CPU, memory and I/O of all pods, containers, services and processes, and compares with the previous
 * scan.
 */
import { type Cgroups, type GroupUsage, type MemoryEvents, openCgroups, type Usage } from './cgroups.ts';
import { attributeKills, type Kill, type KillEvidence, type MachineKills } from './oom-kills.ts';
import { LooseProcesses } from './processes.ts';
import { type Consumer, maxConsumers, type Resource } from './record.ts';
import type { Machine } from '../../machine/machine.ts';
import type { Workload } from '../../machine/workloads.ts';

export interface Scan {
  /**
   * The workloads that use the most CPU, memory and I/O. CPU and I/O need two scans, so their lists are empty at first.
   */
  readonly top: Readonly<Record<Resource, readonly Consumer[]>>;
  readonly kills: readonly Kill[];
  /** The systemd services that have used up their CPU quota, each with the share of the periods in which it did. */
  readonly throttled: readonly Consumer[];
  /** Returns the usage of every pod, container and service, by name. */
  readonly services: () => ReadonlyMap<string, ServiceUsage>;
}

export interface ServiceUsage {
  /** The number of CPUs in use; null at the first scan. */
  readonly cpu: number | null;
  /** Null if neither the cgroup nor its processes could be measured. */
  readonly memoryBytes: number | null;
}

interface NamedUsage extends Usage {
  readonly name: string;
}

interface Group extends Workload, GroupUsage, MemoryEvents, Pick<KillEvidence, 'limitBytes'> {
  /** True if the cgroup was recreated under the same path, as happens when systemd restarts a service. */
  readonly isRecreated: boolean;
}

/** The kernel and systemd hand out a CPU quota in periods of 100 ms by default. */
const periodsPerSecond = 10;
const noEvents: MemoryEvents = { kills: 0, limitHits: 0 };

export class Scanner {
  readonly #files: Machine;
  readonly #cgroups: Cgroups;
  readonly #processes: LooseProcesses;
  /** The cgroups of the previous scan, by path. */
  #groups: ReadonlyMap<string, Group> = new Map();
  /** The usage of each cgroup and process at the previous scan. */
  #usage: ReadonlyMap<string, NamedUsage> = new Map();
  #scannedAtMs: number | null = null;
  /** The usage that has been read ahead of the next scan, by path. */
  readonly #ahead = new Map<string, GroupUsage>();

  constructor(files: Machine) {
    this.#files = files;
    this.#cgroups = openCgroups(files);
    this.#processes = new LooseProcesses(files);
  }

  /** Returns the reads of the next scan as small steps, so that a large machine can spread them over several turns. */
  stepsAhead(): (() => unknown)[] {
    const groups = [...this.#groups].map(
      ([path, group]) =>
        () =>
          this.#ahead.set(path, this.#cgroups.usage(path, group)),
    );
    return [...groups, ...this.#processes.stepsAhead()];
  }

  scan(workloads: readonly Workload[], nowMs: number, newKills?: MachineKills): Scan {
    const hasKills = newKills !== undefined && newKills.count > 0;
    if (hasKills) this.#ahead.clear();
    const groups = this.#readGroups(workloads, hasKills);
    this.#ahead.clear();
    const unaccounted = [...groups].filter(([, group]) => !group.hasMemoryAccounting);
    const pathsByName = new Map(unaccounted.map(([path, { pathName }]) => [pathName, path]));
    const { loose: processes, memoryByWorkload } = this.#processes.read(groups.size > 0, new Set(pathsByName.keys()));
    for (const [path, group] of unaccounted)
      if (pathsByName.get(group.pathName) === path)
        groups.set(path, { ...group, memoryBytes: memoryByWorkload.get(group.pathName) ?? 0 });
    const usage = new Map<string, NamedUsage>([...groups, ...processes.map((one) => [one.key, one] as const)]);
    const seconds = (nowMs - (this.#scannedAtMs ?? nowMs)) / 1_000;
    const rateOf = (counter: 'cpuSeconds' | 'ioBytes'): Consumer[] =>
      seconds > 0 ? topOf(usage, (one, key) => increase(this.#usage.get(key)?.[counter], one[counter]) / seconds) : [];
    const top = { cpu: rateOf('cpuSeconds'), memory: topOf(usage, (one) => one.memoryBytes), io: rateOf('ioBytes') };
    const kills = hasKills ? attributeKills(this.#evidence(groups), newKills, this.#cgroups.isExact) : [];
    const throttled = topOf(groups, ({ name }, path) => {
      const before = this.#groups.get(path)?.throttledPeriods;
      if (before === undefined || seconds === 0 || !name.endsWith('.service')) return 0;
      return increase(before, groups.get(path)?.throttledPeriods ?? 0) / (seconds * periodsPerSecond);
    });
    const before = this.#usage;
    [this.#groups, this.#usage, this.#scannedAtMs] = [groups, usage, nowMs];
    return { top, kills, throttled, services: () => usageByName(groups, before, seconds) };
  }

  /**
   * Reads the usage of all cgroups. To save file reads, memory limits and OOM counters are read only for new cgroups
   * and after a kill.
   */
  #readGroups(workloads: readonly Workload[], hasKills: boolean): Map<string, Group> {
    const cgroups = this.#cgroups;
    return new Map(
      workloads.map((workload): [string, Group] => {
        const { path, inode } = workload;
        const previous = this.#groups.get(path);
        const usage = this.#ahead.get(path) ?? cgroups.usage(path);
        // A group that has used no CPU time is as it was.
        if (usage === previous && previous.inode === inode && !previous.isRecreated && previous.name === workload.name)
          return [path, previous];
        const isRecreated =
          previous !== undefined && (previous.inode !== inode || usage.cpuSeconds < previous.cpuSeconds);
        const known = isRecreated ? undefined : previous;
        const kept = hasKills ? undefined : known;
        const limitBytes = kept === undefined ? cgroups.limitBytes(path) : kept.limitBytes;
        const { kills, limitHits } = this.#eventsOf(path, kept, hasKills);
        return [path, { ...usage, ...workload, isRecreated, limitBytes, kills, limitHits }];
      }),
    );
  }

  #eventsOf(path: string, kept: Group | undefined, hasKills: boolean): MemoryEvents {
    const cgroups = this.#cgroups;
    if (kept === undefined) return hasKills || this.#scannedAtMs === null ? cgroups.memoryEvents(path) : noEvents;
    return kept.limitBytes === null ? kept : { ...kept, limitHits: cgroups.limitHits?.(path) ?? kept.limitHits };
  }

  #evidence(groups: ReadonlyMap<string, Group>): KillEvidence[] {
    const present = [...groups].map(([path, group]): KillEvidence => {
      const before = group.isRecreated ? undefined : this.#groups.get(path);
      const kills = increase(before?.kills, group.kills);
      const limitHits = increase(before?.limitHits, group.limitHits);
      const limits = kills + limitHits > 0 ? this.#limitsOfChildren(path) : [];
      const limitBytes = limits.length === 1 ? (limits[0] ?? null) : group.limitBytes;
      return { ...group, kills, limitHits, limitBytes, hasSeveralLimits: limits.length > 1, hasEnded: false };
    });
    const ended = [...this.#groups].flatMap(([path, group]) =>
      groups.get(path)?.isRecreated === false ? [] : { ...group, ...noEvents, hasSeveralLimits: false, hasEnded: true },
    );
    return [...present, ...ended];
  }

  #limitsOfChildren(path: string): number[] {
    const children = this.#files.listDirectories(this.#cgroups.hierarchy + path);
    return children.flatMap((child) => this.#cgroups.limitBytes(`${path}/${child}`) ?? []);
  }
}

/**
 * Returns how much a cgroup's counter has grown. A counter that has fallen was reset, because the cgroup was recreated.
 */
function increase(before: number | undefined, now: number): number {
  return before === undefined || now < before ? now : now - before;
}

function usageByName(
  groups: ReadonlyMap<string, NamedUsage>,
  before: ReadonlyMap<string, NamedUsage>,
  seconds: number,
): Map<string, ServiceUsage> {
  const byName = new Map<string, ServiceUsage>();
  for (const [path, { name, cpuSeconds, memoryBytes }] of groups) {
    const sum = byName.get(name);
    const cpu = seconds > 0 ? (sum?.cpu ?? 0) + increase(before.get(path)?.cpuSeconds, cpuSeconds) / seconds : null;
    byName.set(name, { cpu, memoryBytes: (sum?.memoryBytes ?? 0) + memoryBytes || null });
  }
  return byName;
}

/** Returns the largest consumers. The usage of consumers with the same name is added up. */
function topOf(usage: ReadonlyMap<string, NamedUsage>, measure: (one: NamedUsage, key: string) => number): Consumer[] {
  const byName = new Map<string, number>();
  for (const [key, one] of usage) byName.set(one.name, (byName.get(one.name) ?? 0) + measure(one, key));
  return [...byName]
    .flatMap(([name, value]) => (value > 0 ? { name, value } : []))
    .sort((a, b) => b.value - a.value)
    .slice(0, maxConsumers);
}

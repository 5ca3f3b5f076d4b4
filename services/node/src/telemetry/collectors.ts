/**
 * The metrics of the machine that change each second. Names, units and attributes follow the semantic conventions of
 * OpenTelemetry. To publish a new metric, return it from a collector; `openTelemetry` has the list of collectors.
 */
import type { MetricDefinition } from '@starling/gossip';
import type { CgroupUsage } from './cgroup.js';
import { DeviceTotal, Increase, maximum, sum, Total } from './counters.js';
import { findDisks, findInterfaces } from './devices.js';
import { platform } from './platform.js';
import {
  type CpuSeconds,
  type DiskCounts,
  type NetworkCounts,
  parseCpuSeconds,
  parseDisks,
  parseInterfaces,
  parseMemory,
  parsePressure,
  parseZfsReclaimable,
  type ReadText,
} from './proc.js';
import { counter, gauge, type Measurement, rounding } from './reading.js';

/** Returns one measurement for each metric that this machine has. */
export type Collector = () => readonly Measurement[];

const { thousandth, hundredth, whole, kilobyte, tenthOfMegabyte } = rounding;

const cpuUtilization = gauge('system.cpu.utilization', '1', thousandth);
const cpuModes = ['user', 'system', 'idle', 'iowait', 'steal'] as const;
const cpuTime = cpuModes.map((mode) => counter('system.cpu.time', 's', hundredth, { 'cpu.mode': mode }));

export function cpuCollector(read: ReadText): Collector {
  const totals = cpuModes.map(() => new Total());
  const increases = cpuModes.map(() => new Increase());
  return () => {
    const text = read('/proc/stat');
    const seconds: Partial<CpuSeconds> = text === '' ? platform.cpuSeconds() : parseCpuSeconds(text);
    const changes = increases.map((increase, i) => increase.next(seconds[cpuModes[i] ?? 'user']));
    const [, , idle = 0, iowait = 0] = changes;
    const elapsed = sum(changes);
    // Without one of the modes, the others do not add up to the time that has passed.
    const isComplete = [seconds.user, seconds.system, seconds.idle].every((value) => value !== undefined);
    return [
      {
        metric: cpuUtilization,
        value: !isComplete ? undefined : elapsed === 0 ? null : (elapsed - idle - iowait) / elapsed,
      },
      ...cpuTime.map((metric, i) => ({ metric, value: totals[i]?.next(seconds[cpuModes[i] ?? 'user']) })),
    ];
  };
}

const memoryUsage = gauge('system.memory.usage', 'By', tenthOfMegabyte, { 'system.memory.state': 'used' });
const memoryUtilization = gauge('system.memory.utilization', '1', thousandth);

export function memoryCollector(read: ReadText): Collector {
  return () => {
    const text = read('/proc/meminfo');
    const { total, available } = text === '' ? platform.memory() : parseMemory(text);
    const free = (available ?? Number.NaN) + parseZfsReclaimable(read('/proc/spl/kstat/zfs/arcstats'));
    const used = total === undefined || Number.isNaN(free) ? undefined : Math.max(0, total - free);
    return [
      { metric: memoryUsage, value: used },
      { metric: memoryUtilization, value: used === undefined || !total ? undefined : used / total },
    ];
  };
}

interface DeviceSource<Counts> {
  readonly read: () => ReadonlyMap<string, Counts>;
  /** Returns the devices that count. */
  readonly find: (names: readonly string[]) => readonly string[];
  readonly metrics: Readonly<Record<keyof Counts, MetricDefinition>>;
  /** How devices are added up, where it is not the sum. */
  readonly combine?: { readonly [Name in keyof Counts]?: typeof sum };
}

/** The readings after which the devices are examined again, even if their names are the same: one may have a new master. */
const examineInterval = 10;

function deviceCollector<Counts extends Readonly<Record<keyof Counts, number | undefined>>>({
  read,
  find,
  metrics,
  combine,
}: DeviceSource<Counts>): Collector {
  const columns = (Object.keys(metrics) as (keyof Counts)[]).map((column) => ({
    column,
    metric: metrics[column],
    total: new DeviceTotal(combine?.[column]),
  }));
  let names = '';
  let found: readonly string[] = [];
  let count = 0;
  return () => {
    const devices = read();
    const present = [...devices.keys()];
    if (present.join(' ') !== names || count++ % examineInterval === 0) found = find(present);
    names = present.join(' ');
    return columns.map(({ column, metric, total }) => ({
      metric,
      value: total.next(new Map(found.map((name) => [name, devices.get(name)?.[column]]))),
    }));
  };
}

export function diskCollector(read: ReadText, root: string): Collector {
  const direction = (value: string) => ({ 'disk.io.direction': value });
  return deviceCollector<DiskCounts>({
    read: () => parseDisks(read('/proc/diskstats')),
    find: (names) => findDisks(names, root),
    metrics: {
      readBytes: counter('system.disk.io', 'By', kilobyte, direction('read')),
      writtenBytes: counter('system.disk.io', 'By', kilobyte, direction('write')),
      reads: counter('system.disk.operations', '{operation}', whole, direction('read')),
      writes: counter('system.disk.operations', '{operation}', whole, direction('write')),
      busySeconds: counter('system.disk.io_time', 's', hundredth),
    },
    // Of the busiest disk: a sum would not tell one overloaded disk from many that are a little busy.
    combine: { busySeconds: maximum },
  });
}

export function networkCollector(read: ReadText, root: string): Collector {
  const direction = (value: string) => ({ 'network.io.direction': value });
  return deviceCollector<NetworkCounts>({
    read: () => parseInterfaces(read('/proc/net/dev')),
    find: (names) => findInterfaces(names, root),
    metrics: {
      receivedBytes: counter('system.network.io', 'By', kilobyte, direction('receive')),
      sentBytes: counter('system.network.io', 'By', kilobyte, direction('transmit')),
      receiveErrors: counter('system.network.errors', '{error}', whole, direction('receive')),
      sendErrors: counter('system.network.errors', '{error}', whole, direction('transmit')),
      receiveDrops: counter('system.network.packet.dropped', '{packet}', whole, direction('receive')),
      sendDrops: counter('system.network.packet.dropped', '{packet}', whole, direction('transmit')),
    },
  });
}

/** For a whole machine, the kernel does not define the full pressure of the CPU. */
const pressures = [
  ['starling.pressure.cpu.some', 'cpu', 'some'],
  ['starling.pressure.memory.some', 'memory', 'some'],
  ['starling.pressure.memory.full', 'memory', 'full'],
  ['starling.pressure.io.some', 'io', 'some'],
  ['starling.pressure.io.full', 'io', 'full'],
] as const;

/** Time in which some tasks waited for a resource, or all at once. */
export function pressureCollector(read: ReadText): Collector {
  const counters = pressures.map(([name, resource, kind]) => ({
    metric: counter(name, 's', hundredth),
    resource,
    kind,
    total: new Total(),
  }));
  return () => {
    const [cpu, memory, io] = ['cpu', 'memory', 'io'].map((name) => parsePressure(read(`/proc/pressure/${name}`)));
    const seconds = { cpu, memory, io };
    return counters.map(({ metric, resource, kind, total }) => ({
      metric,
      value: total.next(seconds[resource]?.[kind]),
    }));
  };
}

/** The container of this process, if it has limits: without them, it may use the whole machine. */
export function containerCollector(readCgroup: () => CgroupUsage): Collector {
  const workingSet = gauge('container.memory.working_set', 'By', tenthOfMegabyte);
  const utilization = gauge('container.memory.utilization', '1', thousandth);
  const time = { metric: counter('container.cpu.time', 's', hundredth), total: new Total() };
  const throttled = { metric: counter('starling.container.cpu.throttled_time', 's', hundredth), total: new Total() };
  return () => {
    const { workingSetBytes, memoryLimitBytes, cpuSeconds, throttledSeconds, cpuLimit } = readCgroup();
    const ifLimited = (limit: number | undefined, value: number | undefined) =>
      limit === undefined ? undefined : value;
    return [
      { metric: workingSet, value: ifLimited(memoryLimitBytes, workingSetBytes) },
      {
        metric: utilization,
        value: !memoryLimitBytes || workingSetBytes === undefined ? undefined : workingSetBytes / memoryLimitBytes,
      },
      { metric: time.metric, value: ifLimited(cpuLimit, time.total.next(cpuSeconds)) },
      { metric: throttled.metric, value: ifLimited(cpuLimit, throttled.total.next(throttledSeconds)) },
    ];
  };
}

/** A made-up machine with the metrics of a real one, computed from a few properties. */
import type { MetricDefinition, Random } from '@starling/gossip';
import { counter, gauge, rounding } from '../../../services/telemetry/src/measuring/reading.ts';
import type { Reading } from '../../../services/telemetry/src/feature/feature.ts';

export class Machine {
  /** Unix time. */
  readonly startedAtMs: number;
  readonly cpus: number;
  memoryUsed: number;
  /** Of the file system /srv/data. */
  dataUsed: number;
  readonly diskUsed: number;
  readonly bytesPerSecond: number;
  /** Work for the CPUs: 1 is as much as they can do. */
  cpuDemand: number;
  /** Share of the time in which processes wait for disks. */
  diskWait: number;
  /** Around 1; changes with each reading. */
  noise = 1;
  uptimeSeconds = 0;
  readonly #random: Random;
  /** The values of the counters, in the order of the metrics. */
  readonly #totals: number[] = [];

  constructor(random: Random, startedAtMs: number) {
    this.startedAtMs = startedAtMs;
    this.cpus = 8 * 2 ** Math.floor(3 * random());
    this.memoryUsed = 0.3 + 0.5 * random();
    this.diskUsed = 0.3 + 0.4 * random();
    this.bytesPerSecond = 10 ** (4 + 3 * random());
    this.cpuDemand = 0.05 + 0.5 * random();
    this.diskWait = 0.03 * random();
    this.dataUsed = 0.8 * this.diskUsed;
    this.#random = random;
  }

  get cpu(): number {
    return Math.min(1, this.cpuDemand * this.noise);
  }

  /** One reading for each of `metrics`. */
  read(nowMs: number): Reading[] {
    const seconds = (nowMs - this.startedAtMs) / 1_000 - this.uptimeSeconds;
    this.uptimeSeconds += seconds;
    this.noise += 0.3 * (0.8 + 0.4 * this.#random() - this.noise);
    return rows.map(([metric, valueOf], i) => {
      if (metric.type === 'gauge') return { metric, value: valueOf(this) };
      return { metric, value: (this.#totals[i] = (this.#totals[i] ?? 0) + valueOf(this) * seconds) };
    });
  }
}

/** Returns the value of a gauge, or the increase of a counter per second. */
type Row = readonly [MetricDefinition, (machine: Machine) => number];

const { thousandth, hundredth, whole, kilobyte, tenthOfMegabyte } = rounding;
const memoryBytes = 64 * 2 ** 30;
const diskBytes = 500e9;
const none = () => 0;
const waiting = ({ diskWait, noise }: Machine) => Math.min(1, diskWait * noise);
const traffic = ({ bytesPerSecond, noise }: Machine) => bytesPerSecond * noise;
const load = ({ cpuDemand, cpus }: Machine) => cpuDemand * cpus;
const uptime = ({ uptimeSeconds }: Machine) => uptimeSeconds;
const cpuTime = (mode: string) => counter('system.cpu.time', 's', hundredth, { 'cpu.mode': mode });
const disk = (direction: string) => ({ 'disk.io.direction': direction });
const network = (direction: string) => ({ 'network.io.direction': direction });
const paging = (direction: string) => ({ 'system.paging.direction': direction });
const root = { 'system.filesystem.mountpoint': '/' };
const data = { 'system.filesystem.mountpoint': '/srv/data' };

const fastRows: readonly Row[] = [
  [gauge('system.cpu.utilization', '1', thousandth), ({ cpu }) => cpu],
  [cpuTime('user'), ({ cpu, cpus }) => 0.8 * cpu * cpus],
  [cpuTime('system'), ({ cpu, cpus }) => 0.2 * cpu * cpus],
  [cpuTime('idle'), (machine) => (1 - machine.cpu) * (1 - waiting(machine)) * machine.cpus],
  [cpuTime('iowait'), (machine) => (1 - machine.cpu) * waiting(machine) * machine.cpus],
  [cpuTime('steal'), none],
  [
    gauge('system.memory.usage', 'By', tenthOfMegabyte, { 'system.memory.state': 'used' }),
    ({ memoryUsed }) => memoryUsed * memoryBytes,
  ],
  [gauge('system.memory.utilization', '1', thousandth), ({ memoryUsed }) => memoryUsed],
  [counter('system.disk.io', 'By', kilobyte, disk('read')), traffic],
  [counter('system.disk.io', 'By', kilobyte, disk('write')), traffic],
  [counter('system.disk.operations', '{operation}', whole, disk('read')), (machine) => traffic(machine) / 16_384],
  [counter('system.disk.operations', '{operation}', whole, disk('write')), (machine) => traffic(machine) / 16_384],
  [counter('system.disk.io_time', 's', hundredth), (machine) => Math.min(1, 1.2 * waiting(machine))],
  [counter('system.network.io', 'By', kilobyte, network('receive')), (machine) => 3 * traffic(machine)],
  [counter('system.network.io', 'By', kilobyte, network('transmit')), (machine) => 5 * traffic(machine)],
  [counter('system.network.errors', '{error}', whole, network('receive')), none],
  [counter('system.network.errors', '{error}', whole, network('transmit')), none],
  [counter('system.network.packet.dropped', '{packet}', whole, network('receive')), none],
  [counter('system.network.packet.dropped', '{packet}', whole, network('transmit')), none],
  [counter('starling.pressure.cpu.some', 's', hundredth), ({ cpu }) => 0.6 * cpu ** 4],
  [counter('starling.pressure.memory.some', 's', hundredth), none],
  [counter('starling.pressure.memory.full', 's', hundredth), none],
  [counter('starling.pressure.io.some', 's', hundredth), waiting],
  [counter('starling.pressure.disk', 's', hundredth), waiting],
  [counter('starling.pressure.io.full', 's', hundredth), (machine) => 0.6 * waiting(machine)],
];

const slowRows: readonly Row[] = [
  [gauge('system.cpu.logical.count', '{cpu}', whole), ({ cpus }) => cpus],
  [gauge('system.memory.limit', 'By', tenthOfMegabyte), () => memoryBytes],
  [gauge('system.cpu.load_average.1m', '{thread}', hundredth), load],
  [gauge('system.cpu.load_average.5m', '{thread}', hundredth), load],
  [gauge('system.cpu.load_average.15m', '{thread}', hundredth), load],
  [gauge('system.uptime', 's', whole), uptime],
  [gauge('system.process.count', '{process}', whole), ({ noise }) => 300 * noise],
  [gauge('starling.thread.count', '{thread}', whole), ({ noise }) => 900 * noise],
  [gauge('starling.open_file.count', '{file}', whole), ({ noise }) => 5_000 * noise],
  [gauge('starling.memory.cache', 'By', tenthOfMegabyte), ({ memoryUsed }) => 0.7 * (1 - memoryUsed) * memoryBytes],
  [gauge('starling.memory.free', 'By', tenthOfMegabyte), ({ memoryUsed }) => 0.3 * (1 - memoryUsed) * memoryBytes],
  [
    gauge('starling.kernel.limit.utilization', '1', thousandth, { limit: 'tracked connections' }),
    ({ noise }) => 0.2 * noise,
  ],
  [
    gauge('system.filesystem.utilization', '1', thousandth, { 'system.filesystem.mountpoint': '/dev/shm' }),
    () => 0.001,
  ],
  [gauge('system.paging.usage', 'By', tenthOfMegabyte, { 'system.paging.state': 'used' }), none],
  [counter('system.paging.operations', '{operation}', whole, paging('in')), none],
  [counter('system.paging.operations', '{operation}', whole, paging('out')), none],
  [counter('starling.memory.oom_kills', '{process}', whole), none],
  [counter('starling.network.tcp.retransmissions', '{segment}', whole), ({ noise }) => 0.2 * noise],
  [counter('process.cpu.time', 's', hundredth), ({ noise }) => 0.02 * noise],
  [gauge('process.memory.usage', 'By', tenthOfMegabyte), ({ noise }) => 90e6 * noise],
  [gauge('process.unix.file_descriptor.count', '{file_descriptor}', whole), () => 28],
  [gauge('process.uptime', 's', whole), uptime],
  [gauge('nodejs.eventloop.utilization', '1', thousandth), ({ noise }) => 0.02 * noise],
  [gauge('system.filesystem.utilization', '1', thousandth, root), ({ diskUsed }) => diskUsed],
  [
    gauge('system.filesystem.usage', 'By', tenthOfMegabyte, { ...root, 'system.filesystem.state': 'free' }),
    ({ diskUsed }) => (1 - diskUsed) * diskBytes,
  ],
  [gauge('system.filesystem.utilization', '1', thousandth, data), ({ dataUsed }) => dataUsed],
  [
    gauge('system.filesystem.usage', 'By', tenthOfMegabyte, { ...data, 'system.filesystem.state': 'free' }),
    ({ dataUsed }) => (1 - dataUsed) * diskBytes,
  ],
  [gauge('starling.filesystem.inode.utilization', '1', thousandth, root), () => 0.05],
  [gauge('starling.filesystem.read_only', '', whole, root), none],
];

const rows = [...fastRows, ...slowRows];
export const fastMetrics = fastRows.map(([metric]) => metric);

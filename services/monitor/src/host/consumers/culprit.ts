/**
 * Blames a process, container or service for a shortage, but only if it accounts for a substantial part of the total
 * usage.
 */
import { formatMetric } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';
import type { Resource, TopConsumers } from './record.ts';
import { parseCpuSeconds, parseMemory } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import type { ExplainingFacts } from '@starling/telemetry/records';

/** The whole machine's usage: CPUs, bytes of memory, and bytes of I/O per second. A value is 0 if it is unknown. */
export interface MachineUsage extends Readonly<Record<Resource, number>> {
  /** CPU steal: how much of the machine's busy CPU time the hypervisor gave to other guests, as a number of CPUs. */
  readonly stolenCpus: number;
}

interface Counters {
  readonly atMs: number;
  readonly busySeconds: number;
  readonly stolenSeconds: number;
  readonly diskBytes: number;
}

const substantialShare = 0.2;
/**
 * If CPU steal exceeds this fraction of the machine's busy CPU time, a CPU alert blames the hypervisor instead of the
 * busiest service.
 */
const dominantStealShare = 1 / 3;

/**
 * Returns the phrase that names a resource's largest user, such as `most: shop/postgres-0, 11.0 GiB`. Returns undefined
 * if the resource was hardly used.
 */
export function describeCulprit(
  resource: Resource,
  top: TopConsumers,
  usage: MachineUsage,
): ExplainingFacts | undefined {
  const withoutCulprit = (text: string): ExplainingFacts => ({ text, facts: { remark: text } });
  if (resource === 'cpu' && usage.stolenCpus > dominantStealShare * usage.cpu)
    return withoutCulprit(
      `the hypervisor withholds ${Math.round((100 * usage.stolenCpus) / usage.cpu)} % of that time`,
    );
  const [largest] = top[resource];
  if (largest === undefined || largest.value < substantialShare * usage[resource])
    return usage[resource] > 0 ? withoutCulprit('no known consumer explains it') : undefined;
  const { name, value } = largest;
  const { number, unit } = formatMetric(value, resource === 'io' ? 'By/s' : 'By', '');
  const amount = resource === 'cpu' ? `${value.toFixed(2)} CPUs` : `${number} ${unit}`;
  return { text: `most: ${name}, ${amount}`, culprit: name, facts: { remark: `${name} uses the most (${amount})` } };
}

/** Measures the whole machine's CPU, memory and disk usage, for comparison with the usage of single workloads. */
export class UsageMeter {
  readonly #files: Machine;
  #readings: readonly Reading[] = [];
  #previous: Counters | null = null;

  constructor(files: Machine) {
    this.#files = files;
  }

  onReadings(readings: readonly Reading[]): void {
    this.#readings = readings;
  }

  memory(): { readonly totalBytes: number; readonly usedBytes: number } {
    const { total = 0, available = 0 } = parseMemory(this.#files.read('/proc/meminfo'));
    return { totalBytes: total, usedBytes: total - available };
  }

  /** Returns the machine's usage. CPU and disk I/O are averaged over the time since the previous call. */
  measure(nowMs: number): MachineUsage {
    const now = this.#readCounters(nowMs);
    const before = this.#previous ?? now;
    this.#previous = now;
    const rateOf = (counter: keyof Counters): number =>
      nowMs > before.atMs ? (1_000 * Math.max(0, now[counter] - before[counter])) / (nowMs - before.atMs) : 0;
    return {
      cpu: rateOf('busySeconds'),
      stolenCpus: rateOf('stolenSeconds'),
      memory: this.memory().usedBytes,
      io: rateOf('diskBytes'),
    };
  }

  #readCounters(atMs: number): Counters {
    const { user = 0, system = 0, steal = 0 } = parseCpuSeconds(this.#files.read('/proc/stat'));
    const transfers = this.#readings.filter(({ metric }) => metric.name === 'system.disk.io');
    return {
      atMs,
      busySeconds: user + system + steal,
      stolenSeconds: steal,
      diskBytes: transfers.reduce((sum, { value = 0 }) => sum + value, 0),
    };
  }
}

/** The keys that `values` had in commit 4f608e4, derived from today's metrics. */

/** Today's metrics of one node, by id. Both return undefined if the node lacks the metric, and null without a value. */
export interface Source {
  readonly value: (id: string) => Value;
  /** Returns the increase of a counter per second. */
  readonly rate: (id: string) => Value;
}

export type Value = number | null | undefined;

export interface DeprecatedMetric {
  readonly name: string;
  readonly unit: string;
  readonly read: (source: Source) => Value;
}

function same(name: string, unit: string, id: string = name): DeprecatedMetric {
  return { name, unit, read: ({ value }) => value(id) };
}

function rateOf(name: string, unit: string, ...ids: string[]): DeprecatedMetric {
  return { name, unit, read: ({ rate }) => combine(ids.map(rate), (rates) => rates.reduce((sum, one) => sum + one)) };
}

/** The share of `cpus` that a counter of CPU seconds uses. */
function shareOf(name: string, seconds: string, cpus: string): DeprecatedMetric {
  const divide = ([used = 0, count = 0]: number[]): number | null => (count > 0 ? used / count : null);
  return { name, unit: '1', read: ({ rate, value }) => combine([rate(seconds), value(cpus)], divide) };
}

/** Nodes no longer measure it. */
function unmeasured(name: string, unit: string): DeprecatedMetric {
  return { name, unit, read: ({ value }) => (value('process.uptime') === undefined ? undefined : null) };
}

function combine(values: readonly Value[], compute: (numbers: number[]) => number | null): Value {
  if (values.includes(undefined)) return undefined;
  return values.includes(null) ? null : compute(values as number[]);
}

const networkErrors = ['receive', 'transmit'].map((one) => `system.network.errors{network.io.direction="${one}"}`);

/** All metrics of that commit, including the metrics whose key has not changed. */
export const deprecatedMetrics: readonly DeprecatedMetric[] = [
  same('system.cpu.utilization', '1'),
  shareOf('system.cpu.iowait', 'system.cpu.time{cpu.mode="iowait"}', 'system.cpu.logical.count'),
  unmeasured('system.processes.running', '{process}'),
  same('system.memory.usage', 'By', 'system.memory.usage{system.memory.state="used"}'),
  same('system.memory.limit', 'By'),
  same('system.memory.utilization', '1'),
  same('system.paging.usage', 'By', 'system.paging.usage{system.paging.state="used"}'),
  ...['1m', '5m', '15m'].map((span) => same(`system.cpu.load_average.${span}`, '1')),
  // The deprecated metric was the number of tasks in /proc/loadavg, which are threads.
  same('system.processes.count', '{process}', 'starling.thread.count'),
  same('system.uptime', 's'),
  ...['read', 'write'].flatMap((one) => [
    rateOf(`system.disk.io.${one}`, 'By/s', `system.disk.io{disk.io.direction="${one}"}`),
    rateOf(`system.disk.operations.${one}`, '{operation}/s', `system.disk.operations{disk.io.direction="${one}"}`),
  ]),
  ...['receive', 'transmit'].map((one) =>
    rateOf(`system.network.io.${one}`, 'By/s', `system.network.io{network.io.direction="${one}"}`),
  ),
  rateOf('system.network.errors', '{error}/s', ...networkErrors),
  ...['cpu.some', 'memory.some', 'memory.full', 'io.some', 'io.full'].map((one) =>
    rateOf(`system.pressure.${one}`, '1', `starling.pressure.${one}`),
  ),
  same('container.memory.usage', 'By', 'container.memory.working_set'),
  same('container.memory.utilization', '1'),
  shareOf('container.cpu.utilization', 'container.cpu.time', 'starling.container.cpu.limit'),
  rateOf('process.cpu.utilization', '1', 'process.cpu.time'),
  same('process.memory.usage', 'By'),
  same('process.open_file_descriptor.count', '{file_descriptor}', 'process.unix.file_descriptor.count'),
  same('process.uptime', 's'),
  unmeasured('nodejs.eventloop.delay.p99', 's'),
  same('nodejs.eventloop.utilization', '1'),
];

/** A total of a counter, and when the node published it by its own clock. */
export interface TimedTotal {
  readonly value: number;
  readonly atMs: number;
}

/** The totals that are kept of a counter are at least this far apart, so a rate covers about one to two such spans. */
export const totalSpanMs = 5_000;

/** Adds the total to the at most two that are kept, oldest first, if it is new enough. */
export function keepTotal(kept: readonly TimedTotal[], total: TimedTotal): readonly TimedTotal[] {
  const last = kept.at(-1);
  if (last === undefined || total.atMs < last.atMs || total.value < last.value) return [total];
  return total.atMs - last.atMs >= totalSpanMs ? [last, total] : kept;
}

/** Null until there is an earlier total. */
export function rateSince([oldest]: readonly TimedTotal[], total: TimedTotal): number | null {
  if (oldest === undefined || total.atMs <= oldest.atMs || total.value < oldest.value) return null;
  return (1_000 * (total.value - oldest.value)) / (total.atMs - oldest.atMs);
}

/** The counters of which `deprecatedMetrics` need rates. */
export const counterIds: string[] = [];
for (const { read } of deprecatedMetrics) read({ value: () => 0, rate: (id) => counterIds.push(id) });

/** The totals of one node, as `keepTotal` returns them. One array of numbers takes a fifth of the memory of objects. */
export class KeptTotals {
  /** For each counter: value and time of the older total, then of the newer one. NaN where there is none. */
  readonly #numbers = new Array<number>(4 * counterIds.length).fill(Number.NaN);

  get(id: string): readonly TimedTotal[] {
    const start = 4 * counterIds.indexOf(id);
    const totals: TimedTotal[] = [];
    for (let at = start; at < start + 4; at += 2) {
      const atMs = this.#numbers[at + 1] ?? Number.NaN;
      if (!Number.isNaN(atMs)) totals.push({ value: this.#numbers[at] ?? Number.NaN, atMs });
    }
    return totals;
  }

  set(id: string, totals: readonly TimedTotal[]): void {
    const start = 4 * counterIds.indexOf(id);
    for (const i of [0, 1]) {
      this.#numbers[start + 2 * i] = totals[i]?.value ?? Number.NaN;
      this.#numbers[start + 2 * i + 1] = totals[i]?.atMs ?? Number.NaN;
    }
  }
}

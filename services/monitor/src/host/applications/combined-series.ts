/** The series of one application on this machine. Each replica keeps its own values, and only a reader combines them. */
import { groupBy } from '@starling/contract';
import { chooseExponent, metricId, type MetricDefinition } from '@starling/gossip';
import { metricOfReplica, numberReplicas } from '../common/replica-numbers.ts';
import { RisingTotal } from './rising-total.ts';
import { type Period, StatedTotal } from './stated-total.ts';
import { familyOf, surplusFamilies } from './whole-metrics.ts';

export interface Sample {
  readonly metric: MetricDefinition;
  /** The value of a gauge, or the increase of a counter. NaN stands for an unknown increase. */
  readonly value: number;
  /** The time since the previous total of the counter. */
  readonly spanMs?: number;
  /** True for a counter that has left the page although its program has not restarted. */
  readonly hasVanished?: true;
}

export interface ReplicaSample extends Sample {
  readonly replica: string;
}

/** One round of scrapes of an application. */
export interface Round {
  /** The samples of older replicas come first. */
  readonly samples: readonly ReplicaSample[];
  /** The names of the replicas that have answered. */
  readonly answered: ReadonlySet<string>;
  /** The names of the replicas that are ready, but have not answered. */
  readonly failing: ReadonlySet<string>;
  /** The times of the totals, by the names of the replicas that state them. Either all replicas state them, or none. */
  readonly periods: ReadonlyMap<string, Period>;
  readonly atMs: number;
}

/** A series outlasts its gauge or its last replica by this time, which a deployment does not reach. */
export const heldMs = 5 * 60_000;
/** After a restart, a program lacks many counters until their first event. So an absent counter stays at rest for a day. */
export const counterHeldMs = 86_400_000;

export type Reader = 'rules' | 'recorder';

/** The values under one replica number. The total of a counter continues when another replica takes the number. */
export class ReplicaSeries {
  /** The exponent of this definition follows the values. */
  metric: MetricDefinition;
  /** The name of the container or pod that has the number. Empty if no replica has the series at present. */
  replica = '';
  /** True from a counter's vanishing until its next total. Such a counter is absent, and not at rest. */
  hasVanished = false;
  /** Null for a gauge, and before the first round. */
  #total: RisingTotal | StatedTotal | null = null;
  #gauge: number | undefined;
  /** The readers that must still see a new counter at zero, or they would miss its first events. Null before any round. */
  #awaitingZero: Set<Reader> | null = null;

  constructor(metric: MetricDefinition) {
    this.metric = metric;
  }

  /** The time for which the recorder's next total holds, if the replica states that time. */
  get statedAtMs(): number | undefined {
    if (!(this.#total instanceof StatedTotal)) return undefined;
    return this.#awaitingZero?.has('recorder') === true ? this.#total.beganAtMs : this.#total.readAtMs;
  }

  read(reader: Reader, nowMs: number): number | undefined {
    if (this.#total === null) return this.#gauge;
    if (this.#awaitingZero?.delete(reader) === true) return 0;
    if (this.#total instanceof StatedTotal) return this.#total.value;
    return reader === 'rules' ? this.#total.promptValueAt(nowMs) : this.#total.valueAt(nowMs);
  }

  /** Call it when the application has left the machine. */
  end(): void {
    if (this.#total instanceof RisingTotal) this.#total.end();
  }

  /** @param samples the samples of this series from the replica that has the number */
  add(samples: readonly Sample[], round: Round): void {
    this.#gauge = samples[0]?.value;
    this.#awaitingZero ??= new Set(samples.some(({ value }) => value > 0) ? ['rules', 'recorder'] : []);
    if (samples.length > 0) this.hasVanished = samples.every(({ hasVanished }) => hasVanished);
    const value = (this.metric.type === 'counter' ? this.#addIncreases(samples, round) : this.#gauge) ?? Number.NaN;
    const exponent = chooseExponent(value, this.metric.exponent);
    if (exponent !== this.metric.exponent) this.metric = { ...this.metric, exponent };
  }

  /** Returns the new total. */
  #addIncreases(samples: readonly Sample[], { failing, periods, atMs }: Round): number | undefined {
    const isWhole = !failing.has(this.replica) && !this.hasVanished;
    // A counter that no replica has stays at rest, at the pace of the oldest replica.
    const period = periods.get(this.replica) ?? periods.values().next().value;
    this.#total ??= period === undefined ? new RisingTotal(atMs) : new StatedTotal(period);
    if (this.#total instanceof RisingTotal) {
      this.#total.add(samples, isWhole, atMs);
      return this.#total.valueAt(Infinity);
    }
    if (period !== undefined) this.#total.add(samples, isWhole, period);
    return this.#total.value;
  }
}

/** One line of an application's page, with a series for each replica that has the line. */
export class CombinedSeries {
  readonly metric: MetricDefinition;
  /** The monotonic time of the last sample. */
  seenAtMs: number;
  /** The series in the order of their numbers. The first series stays without a replica, so that it keeps its alert. */
  replicas: readonly ReplicaSeries[];
  /** The names of the replicas that have a number, in the order of these numbers. */
  #names: readonly string[] = [];

  constructor(metric: MetricDefinition, nowMs: number) {
    this.metric = metric;
    this.seenAtMs = nowMs;
    this.replicas = [new ReplicaSeries(metric)];
  }

  /** True for a gauge that no replica has at present. */
  get isAbsent(): boolean {
    return this.metric.type === 'gauge' && this.#names.length === 0;
  }

  /** @param samples the samples of this series in the round */
  add(samples: readonly ReplicaSample[], round: Round): void {
    if (samples.length > 0) this.seenAtMs = round.atMs;
    const byReplica = groupBy(samples, ({ replica }) => replica);
    // A failing replica keeps its number without a value. A restarted program may not have created its counter yet.
    const staying = this.#names.filter(
      (name) => round.failing.has(name) || (this.metric.type === 'counter' && round.answered.has(name)),
    );
    this.#names = numberReplicas(this.#names, [...new Set([...byReplica.keys(), ...staying])]);
    this.replicas = Array.from({ length: Math.max(1, this.#names.length) }, (_, index) => {
      const series = this.replicas[index] ?? new ReplicaSeries(metricOfReplica(this.metric, index));
      series.replica = this.#names[index] ?? '';
      series.add(byReplica.get(series.replica) ?? [], round);
      return series;
    });
  }
}

/**
 * Adds one round of samples to the series of an application. Returns the series that fit into the room, and the metrics that do
 * not fit whole and are left out.
 */
export function combineSamples(
  known: readonly CombinedSeries[],
  round: Round,
  room: number,
): { readonly series: CombinedSeries[]; readonly surplus: ReadonlySet<string> } {
  const byId = groupBy(round.samples, ({ metric }) => metricId(metric));
  const samplesOf = ({ metric }: Pick<Sample, 'metric'>): readonly ReplicaSample[] =>
    (byId.get(metricId(metric)) ?? []).filter((sample) => sample.metric.type === metric.type);
  const present = known.filter((series) => samplesOf(series).length > 0);
  const presentIds = new Set(present.map(({ metric }) => metricId(metric)));
  const added = [...byId].flatMap(([id, [first]]) =>
    first === undefined || presentIds.has(id) ? [] : new CombinedSeries(first.metric, round.atMs),
  );
  const heldMsOf = ({ metric, replicas }: CombinedSeries): number =>
    metric.type === 'counter' && !replicas.every(({ hasVanished }) => hasVanished) ? counterHeldMs : heldMs;
  const absent = known.filter(
    (series) => !byId.has(metricId(series.metric)) && round.atMs - series.seenAtMs < heldMsOf(series),
  );
  const all = [...present, ...added];
  const surplus = surplusFamilies(all, room);
  const offered = [...all, ...absent.sort((a, b) => b.seenAtMs - a.seenAtMs)];
  const series = offered.filter(({ metric }) => !surplus.has(familyOf(metric))).slice(0, room);
  for (const one of series) one.add(samplesOf(one), round);
  return { series, surplus };
}

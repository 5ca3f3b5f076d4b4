/** The series of one application on this machine, into which the samples of all its replicas flow. */
import { combinationOf, groupBy, inTurns, type MetricCombination, replicaNumberLabel } from '@starling/contract';
import { metricId, type MetricDefinition } from '@starling/gossip';
import type { ReplicaValue, SeriesMetric } from '@starling/telemetry/series/series';
import { sum } from '@starling/telemetry/measuring/counters';
import { chooseExponent } from '@starling/telemetry/measuring/user-metrics';
import { RisingTotal } from './rising-total.js';

export interface Sample {
  readonly metric: MetricDefinition;
  /** The value of a gauge, or the increase of a counter. NaN stands for an unknown increase. */
  readonly value: number;
  /** The time since the previous total of the counter. */
  readonly spanMs?: number;
}

export interface ReplicaSample extends Sample {
  readonly replica: string;
}

/** One round of scrapes of an application. */
export interface Round {
  /** The samples of older replicas come first. */
  readonly samples: readonly ReplicaSample[];
  /** The names of the replicas that run, whether or not they have answered. */
  readonly replicas: ReadonlySet<string>;
  /** False if the round lacks a replica, so that a sum would be too low. */
  readonly isWhole: boolean;
  readonly atMs: number;
}

/** A series outlasts its gauge or its last replica by this time, which a deployment does not reach. */
export const heldMs = 5 * 60_000;
/** After a restart, a program lacks many counters until their first event. So an absent counter stays at rest for a day. */
const counterHeldMs = 86_400_000;
/** A number of seconds beyond this is a Unix time. */
const minUnixSeconds = 1e9;

export type Reader = 'rules' | 'recorder';

export class CombinedSeries {
  /** The definition for the rules, whose exponent follows the values. */
  metric: MetricDefinition;
  /** The monotonic time of the last sample. */
  seenAtMs: number;
  readonly #combination: MetricCombination;
  /** The definition for the recorder, followed by the definitions of the further replicas that are stored apart. */
  readonly #recorded: SeriesMetric[];
  /** Null for a gauge. */
  readonly #total: RisingTotal | null;
  readonly #replicaTotals = new Map<string, RisingTotal>();
  /** The values of a gauge in the last round. */
  #gauges: readonly ReplicaValue[] = [];
  /** The readers that must still see a new counter at zero, or they would miss its first events. */
  #awaitingZero: Set<Reader> | null = null;

  constructor(metric: MetricDefinition, nowMs: number) {
    const isCounter = metric.type === 'counter';
    this.metric = metric;
    this.seenAtMs = nowMs;
    this.#combination = isCounter ? 'sum' : combinationOf(metric.name, metric.unit);
    this.#recorded = [metric];
    this.#total = isCounter ? new RisingTotal(nowMs) : null;
  }

  /** Returns the value of all replicas together. A gauge of unknown meaning gives the sum, on which stored rules rely. */
  read(reader: Reader, nowMs: number): number | undefined {
    if (this.#total === null) return this.#combineGauges();
    if (this.#awaitingZero?.delete(reader) === true) return 0;
    return reader === 'rules' ? this.#total.promptValueAt(nowMs) : this.#total.valueAt(nowMs);
  }

  readReplicas(nowMs: number): readonly ReplicaValue[] {
    if (this.#total === null) return this.#gauges;
    return Array.from(this.#replicaTotals, ([name, total]) => ({ name, value: total.valueAt(nowMs) }));
  }

  /** Returns the series to store. An absent gauge has none, and a gauge of unknown meaning has one for each replica. */
  readRecorded(nowMs: number): { metric: SeriesMetric; value: number | undefined }[] {
    const metric = this.#recorded[0] as SeriesMetric;
    if (this.#combination !== 'unknown')
      return this.#total === null && this.#gauges.length === 0 ? [] : [{ metric, value: this.read('recorder', nowMs) }];
    // Numbers outlast the names of pods, so that a rollout takes no further room in the store.
    return this.#gauges.map(({ value }, index) => {
      const attributes = (): SeriesMetric['attributes'] => ({
        ...metric.attributes,
        [replicaNumberLabel]: `${index + 1}`,
      });
      return { metric: (this.#recorded[index] ??= { ...metric, attributes: attributes() }), value };
    });
  }

  /** @param samples the samples of this series in the round */
  add(samples: readonly ReplicaSample[], round: Round): void {
    const isFirst = this.seenAtMs === round.atMs && this.#replicaTotals.size === 0;
    if (samples.length > 0) this.seenAtMs = round.atMs;
    if (this.#total === null) this.#setGauges(samples, round);
    else {
      if (isFirst && samples.some(({ value }) => value > 0)) this.#awaitingZero = new Set(['rules', 'recorder']);
      this.#total.add(samples, round.isWhole, round.atMs);
      this.#addToReplicas(samples, round);
    }
    const value = (this.#total === null ? this.#combineGauges() : this.#total.valueAt(Infinity)) ?? Number.NaN;
    const exponent = chooseExponent({ value, type: this.metric.type }, this.metric.exponent);
    if (exponent !== this.metric.exponent) this.metric = { ...this.metric, exponent };
  }

  /** A replica that has only just failed stays without a value, so that it keeps its condition. */
  #setGauges(samples: readonly ReplicaSample[], { replicas, isWhole }: Round): void {
    const isFailing = ({ name }: ReplicaValue): boolean =>
      replicas.has(name) && !samples.some(({ replica }) => replica === name);
    const failing = isWhole ? [] : this.#gauges.filter(isFailing).map(({ name }) => ({ name, value: undefined }));
    this.#gauges = [...samples.map(({ replica, value }) => ({ name: replica, value })), ...failing];
  }

  #addToReplicas(samples: readonly ReplicaSample[], { replicas, isWhole, atMs }: Round): void {
    for (const { replica } of samples)
      if (!this.#replicaTotals.has(replica)) this.#replicaTotals.set(replica, new RisingTotal(atMs));
    const byReplica = groupBy(samples, ({ replica }) => replica);
    for (const [name, total] of this.#replicaTotals) {
      if (replicas.has(name)) total.add(byReplica.get(name) ?? [], isWhole, atMs);
      else this.#replicaTotals.delete(name);
    }
  }

  #combineGauges(): number | undefined {
    const values = this.#gauges.flatMap(({ value }) => value ?? []);
    if (values.length === 0) return undefined;
    const highest = Math.max(...values);
    // A new replica gives 0 as the time of its last success, and a mean with 0 would lie decades back.
    if (this.#combination === 'max' || (this.metric.unit === 's' && highest > minUnixSeconds)) return highest;
    return sum(values) / (this.#combination === 'mean' ? values.length : 1);
  }
}

/**
 * Adds one round of samples to the series of an application. Returns the series that fit into the room, and the names of the
 * metrics that have lost series. Known series keep their place, and a metric with ever new labels cannot displace a small metric.
 */
export function combineSamples(
  known: readonly CombinedSeries[],
  round: Round,
  room: number,
): { readonly series: CombinedSeries[]; readonly cutMetrics: string[] } {
  const byId = groupBy(round.samples, ({ metric }) => metricId(metric));
  const samplesOf = ({ metric }: Pick<Sample, 'metric'>): readonly ReplicaSample[] =>
    (byId.get(metricId(metric)) ?? []).filter((sample) => sample.metric.type === metric.type);
  const present = known.filter((series) => samplesOf(series).length > 0);
  const presentIds = new Set(present.map(({ metric }) => metricId(metric)));
  const added = [...byId].flatMap(([id, [first]]) =>
    first === undefined || presentIds.has(id) ? [] : new CombinedSeries(first.metric, round.atMs),
  );
  const absent = known.filter(
    ({ metric, seenAtMs }) =>
      !byId.has(metricId(metric)) && round.atMs - seenAtMs < (metric.type === 'counter' ? counterHeldMs : heldMs),
  );
  const offered = inTurns([...present, ...added], ({ metric }) => metric.name);
  const series = [...offered, ...absent.sort((a, b) => b.seenAtMs - a.seenAtMs)].slice(0, room);
  for (const one of series) one.add(samplesOf(one), round);
  return { series, cutMetrics: [...new Set(offered.slice(room).map(({ metric }) => metric.name))] };
}

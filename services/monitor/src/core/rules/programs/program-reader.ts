/**
 * Reads the present numbers of one run of a program, for the rules and for the store. The counters come from the program's
 * snapshot, which has all of them with the time of their totals. A gauge comes from the newer sample if the sample has it.
 */
import { bucketLabel, type NodeSummary } from '@starling/contract';
import {
  flatSeriesOf,
  isDistribution,
  mayLackMetric,
  type MetricDefinition,
  metricId,
  type NodeId,
  type SnapshotMetric,
  unitOfName,
} from '@starling/gossip';
import type { KnownNetwork, ReceivedSnapshot } from '@starling/telemetry/feature';
import { singleBucketsOf } from '@starling/telemetry/machine';

export type ProgramSources = Pick<KnownNetwork, 'node' | 'metrics' | 'snapshotOf' | 'publishesSnapshots'>;

export interface ProgramValue {
  readonly metric: MetricDefinition;
  readonly value: number | undefined;
  /** True if the previous totals may have lacked the series although it existed. */
  readonly hasPast?: boolean;
}

export interface ProgramTotals {
  readonly counters: readonly ProgramValue[];
  /** The time of the totals on this node's monotonic clock. */
  readonly atMs: number;
  /** True if the program has stopped with these totals. */
  readonly isLast: boolean;
}

export interface ProgramNumbers {
  readonly gauges: readonly ProgramValue[];
  /** The newest totals, if any have arrived. The object is replaced only when newer totals arrive. */
  readonly totals: ProgramTotals | undefined;
}

export class ProgramReader {
  readonly #network: ProgramSources;
  readonly #id: NodeId;
  readonly #incarnation: number;
  readonly #histograms: ReadonlySet<string>;
  #snapshot: ReceivedSnapshot | undefined;
  /** The gauges of the snapshot that no sample has had since, by id. */
  #snapshotGauges = new Map<string, ProgramValue>();
  #totals: ProgramTotals | undefined;
  #sampleTime: NodeSummary['sampleTime'] = null;

  /** @param histograms the names of the histograms whose buckets the totals have too */
  constructor(
    network: ProgramSources,
    { id, incarnation }: Pick<NodeSummary, 'id' | 'incarnation'>,
    histograms: ReadonlySet<string> = new Set(),
  ) {
    this.#histograms = histograms;
    this.#network = network;
    this.#id = id;
    this.#incarnation = incarnation;
  }

  /** Also returns the last totals of a program that has just left. */
  read(nowMs: number): ProgramNumbers {
    const snapshot = this.#network.snapshotOf(this.#id);
    const isValid = snapshot?.incarnation === this.#incarnation;
    if (isValid && snapshot !== this.#snapshot) this.#takeSnapshot(snapshot);
    if (!isValid)
      for (const [id, { metric }] of this.#snapshotGauges) this.#snapshotGauges.set(id, { metric, value: undefined });
    const program = this.#network.node(this.#id);
    const sampled = program?.incarnation === this.#incarnation ? this.#takeSample(program, nowMs) : [];
    // A gauge that leaves the sample has ended, and must not return to the older value in the snapshot.
    for (const { metric } of sampled) this.#snapshotGauges.delete(metricId(metric));
    return { gauges: [...sampled, ...this.#snapshotGauges.values()], totals: this.#totals };
  }

  #takeSnapshot(snapshot: ReceivedSnapshot): void {
    const previous = this.#snapshot;
    const series = snapshot.metrics().flatMap((family) => {
      const hasPast = previous === undefined || mayLackMetric(previous, family.name);
      const hasBuckets = this.#histograms.has(family.name);
      const plain = [...flatSeriesOf(family)].flatMap(({ name, labels, type, value, detail }): ProgramValue | [] => {
        if (detail === 'bucket') return [];
        const unit = isDistribution(family) ? unitOfName(name) : family.unit;
        const metric = { name, attributes: labels, unit, type, exponent: 0 };
        return { metric, value: Number.isNaN(value) ? undefined : value, hasPast };
      });
      return hasBuckets ? [...plain, ...bucketsOf(family, hasPast)] : plain;
    });
    this.#snapshot = snapshot;
    this.#totals = { counters: series.filter(isCounter), atMs: snapshot.readAtMs, isLast: snapshot.isLast };
    this.#snapshotGauges = new Map(series.filter((one) => !isCounter(one)).map((one) => [metricId(one.metric), one]));
  }

  /** Returns the gauges of the newest sample. A program of release 0.10.0 has only its sample, which may lack any series. */
  #takeSample({ id, values, sampleTime, ageSeconds }: NodeSummary, nowMs: number): ProgramValue[] {
    const definitions = this.#network.metrics([id]);
    const series = Object.entries(values).flatMap(([seriesId, value]): ProgramValue | [] => {
      const definition = definitions[seriesId];
      if (definition === undefined) return [];
      const { name, attributes, unit, type } = definition;
      return { metric: { name, attributes, unit, type, exponent: 0 }, value: value ?? undefined, hasPast: true };
    });
    const hasOnlySample = this.#snapshot === undefined && !this.#network.publishesSnapshots(id);
    if (hasOnlySample && sampleTime !== this.#sampleTime)
      this.#totals = { counters: series.filter(isCounter), atMs: nowMs - 1_000 * ageSeconds, isLast: false };
    this.#sampleTime = sampleTime;
    return series.filter((one) => !isCounter(one));
  }
}

/** Returns a counter for each single bucket that has had an event. */
function bucketsOf(histogram: SnapshotMetric, hasPast: boolean): ProgramValue[] {
  return singleBucketsOf([histogram]).flatMap(({ name, labels, totals }) =>
    Array.from(totals, ([bucket, value]): ProgramValue => {
      const attributes = { ...labels, [bucketLabel]: bucket };
      return { metric: { name, attributes, unit: '1', type: 'counter', exponent: 0 }, value, hasPast };
    }),
  );
}

function isCounter({ metric }: ProgramValue): boolean {
  return metric.type === 'counter';
}

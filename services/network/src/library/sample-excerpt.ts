/**
 * Chooses the series that a program's sample carries, for the live graph and for nodes of earlier releases. A snapshot has
 * all series, so a series that does not fit here is no fault.
 */
import {
  chooseExponent,
  countFitting,
  type Descriptor,
  fitsSample,
  limits,
  type MetricDefinition,
  metricId,
  sampleValuesOf,
} from '@starling/gossip';
import { type Series, seriesError } from './metric-sources.ts';

export type MemberIdentity = Pick<Descriptor, 'name' | 'version' | 'labels'>;

export interface Measurement {
  readonly metrics: readonly MetricDefinition[];
  readonly values: readonly (number | undefined)[];
}

interface Reading {
  readonly metric: MetricDefinition;
  readonly value: number | undefined;
  /** The position among the series of its source. */
  readonly position: number;
}

/** A new descriptor has up to 8 kB and goes to every member, so series that come and go change it at most this often. */
const selectionIntervalMs = 10_000;

export class SampleExcerpt {
  #published: readonly MetricDefinition[] = [];
  /** What the last selection was made from. */
  #selection = { seriesKey: '', identityKey: '', atMs: Number.NEGATIVE_INFINITY };
  /** A registry keeps its series for many samples. */
  readonly #candidates = new WeakMap<readonly Series[], readonly Series[]>();

  /** Lets the next measurement have the new series at once. */
  allowSelection(): void {
    this.#selection.atMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns the newest values, with as many series as fit into a descriptor beside the name and the labels. */
  measure(identity: MemberIdentity, sources: readonly (readonly Series[])[], nowMs: number): Measurement {
    const readings = this.#readings(sources);
    this.#select(identity, [...readings.values()], nowMs);
    // A new exponent cannot wait for the next selection, and takes no more room than the previous exponent.
    const metrics = this.#published.map((metric) => {
      const { exponent } = readings.get(metricId(metric))?.metric ?? metric;
      return exponent === metric.exponent ? metric : { ...metric, exponent };
    });
    this.#published = metrics;
    return { metrics, values: sampleValuesOf(metrics, [...readings.values()]) };
  }

  /** Returns the series that a sample can have, by their ids. */
  #readings(sources: readonly (readonly Series[])[]): Map<string, Reading> {
    const previous = new Map(this.#published.map((metric) => [metricId(metric), metric]));
    const readings = new Map<string, Reading>();
    for (const series of sources) {
      const candidates = this.#candidates.getOrInsertComputed(series, candidatesOf);
      for (const [position, { definition, value = Number.NaN }] of candidates.entries()) {
        const id = metricId(definition);
        if (readings.has(id)) continue;
        const exponent = chooseExponent(value, previous.get(id)?.exponent);
        const metric = { ...definition, exponent };
        readings.set(id, { metric, value: fitsSample(value, exponent) ? value : undefined, position });
      }
    }
    return readings;
  }

  /** The sources take turns, so only the metrics with the most series lose series. */
  #select(identity: MemberIdentity, readings: readonly Reading[], nowMs: number): void {
    const last = this.#selection;
    const identityKey = JSON.stringify(identity.labels);
    const keyOf = ({ metric }: Reading): string => `${metricId(metric)} ${metric.type} ${metric.unit}`;
    const seriesKey = readings.map(keyOf).join('\n');
    const isDue = seriesKey !== last.seriesKey && nowMs - last.atMs >= selectionIntervalMs;
    if (!isDue && identityKey === last.identityKey) return;
    const inTurns = readings.toSorted((a, b) => a.position - b.position);
    const candidates = inTurns.slice(0, limits.maxMetrics).map(({ metric }) => metric);
    const { count } = countFitting(candidates, (metrics) => ({ ...identity, metrics, slowMetrics: [] }));
    const kept = new Set(candidates.slice(0, count));
    this.#published = readings.map(({ metric }) => metric).filter((metric) => kept.has(metric));
    this.#selection = { seriesKey, identityKey, atMs: nowMs };
  }
}

/** A part of a histogram's buckets would mislead, so the sample has none. */
function candidatesOf(series: readonly Series[]): Series[] {
  return series
    .values()
    .filter(({ definition, family }) => definition.name !== `${family.name}_bucket` && seriesError(definition) === null)
    .take(limits.maxMetrics)
    .toArray();
}

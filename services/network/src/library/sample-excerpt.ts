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
} from '@starling/gossip';
import { type Series, type SeriesDefinition, seriesError } from './metric-sources.ts';

export type MemberIdentity = Pick<Descriptor, 'name' | 'version' | 'labels'>;

export interface Measurement {
  readonly metrics: readonly MetricDefinition[];
  readonly values: readonly (number | undefined)[];
}

/** The series of each source. */
type Sources = readonly (readonly Series[])[];

/** A series that a sample can have. */
interface Candidate {
  readonly definition: SeriesDefinition;
  /** The series is `sources[source][index]`. */
  readonly source: number;
  readonly index: number;
  /** The position among the candidates of its metric, which may come from several sources. */
  readonly position: number;
}

/** A new descriptor has up to 8 kB and goes to every member, so series that come and go change it at most this often. */
const selectionIntervalMs = 10_000;

export class SampleExcerpt {
  #published: readonly MetricDefinition[] = [];
  /** What the last selection was made from. */
  #selection = { seriesKey: '', identityKey: '', atMs: Number.NEGATIVE_INFINITY };
  /** The candidates by their ids. They are kept until a source has other series, so that a sample only reads values. */
  #candidates: ReadonlyMap<string, Candidate> = new Map();
  #seriesKey = '';
  #sources: Sources = [];

  /** Lets the next measurement have the new series at once. */
  allowSelection(): void {
    this.#selection.atMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns the newest values, with as many series as fit into a descriptor beside the name and the labels. */
  measure(identity: MemberIdentity, sources: Sources, nowMs: number): Measurement {
    if (!haveSameDefinitions(sources, this.#sources)) {
      this.#candidates = candidatesOf(sources);
      const keys = Array.from(
        this.#candidates,
        ([id, { definition }]) => `${id} ${definition.type} ${definition.unit}`,
      );
      this.#seriesKey = keys.join('\n');
    }
    this.#sources = sources;
    this.#select(identity, nowMs);
    const values: (number | undefined)[] = [];
    this.#published = this.#published.map((metric) => {
      const value = this.#valueOf(metric);
      // A new exponent cannot wait for the next selection, and takes no more room than the previous exponent.
      const exponent = chooseExponent(value, metric.exponent);
      values.push(fitsSample(value, exponent) ? value : undefined);
      return exponent === metric.exponent ? metric : { ...metric, exponent };
    });
    return { metrics: this.#published, values };
  }

  /** Returns NaN if the series has no value, or is gone. */
  #valueOf(metric: MetricDefinition): number {
    const candidate = this.#candidates.get(metricId(metric));
    return (candidate && this.#sources[candidate.source]?.[candidate.index]?.value) ?? Number.NaN;
  }

  /** The metrics take turns, so only the metrics with the most series lose series. */
  #select(identity: MemberIdentity, nowMs: number): void {
    const last = this.#selection;
    const identityKey = JSON.stringify(identity.labels);
    const isDue = this.#seriesKey !== last.seriesKey && nowMs - last.atMs >= selectionIntervalMs;
    if (!isDue && identityKey === last.identityKey) return;
    const exponents = new Map(this.#published.map((metric) => [metricId(metric), metric.exponent]));
    const all = Array.from(this.#candidates, ([id, { definition, position }]) => ({
      metric: { ...definition, exponent: exponents.get(id) ?? 0 },
      position,
    }));
    const inTurns = all.toSorted((a, b) => a.position - b.position);
    const first = inTurns.slice(0, limits.maxMetrics).map(({ metric }) => metric);
    const { count } = countFitting(first, (metrics) => ({ ...identity, metrics, slowMetrics: [] }));
    const kept = new Set(first.slice(0, count));
    this.#published = all.map(({ metric }) => metric).filter((metric) => kept.has(metric));
    this.#selection = { seriesKey: this.#seriesKey, identityKey, atMs: nowMs };
  }
}

/** A source keeps the object of a definition for as long as the series stays at its index. */
function haveSameDefinitions(sources: Sources, earlier: Sources): boolean {
  const isSame = (series: readonly Series[], other: readonly Series[] = []): boolean =>
    series === other ||
    (series.length === other.length && series.every(({ definition }, i) => definition === other[i]?.definition));
  return sources.length === earlier.length && sources.every((series, i) => isSame(series, earlier[i]));
}

function candidatesOf(sources: Sources): Map<string, Candidate> {
  const candidates = new Map<string, Candidate>();
  const countsByMetric = new Map<string, number>();
  for (const [source, series] of sources.entries()) {
    const suitable = series.entries().filter(([, one]) => suitsSample(one));
    for (const [index, { definition, family }] of suitable.take(limits.maxMetrics)) {
      const position = countsByMetric.get(family.name) ?? 0;
      countsByMetric.set(family.name, position + 1);
      candidates.getOrInsert(metricId(definition), { definition, source, index, position });
    }
  }
  return candidates;
}

/** A part of a histogram's buckets would mislead, so the sample has none. */
function suitsSample({ definition, family }: Series): boolean {
  return definition.name !== `${family.name}_bucket` && seriesError(definition) === null;
}

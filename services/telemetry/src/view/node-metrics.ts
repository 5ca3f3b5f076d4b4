/**
 * Holds one node's descriptor (its name, labels and list of metrics), and uses it to decode the node's published
 * values.
 */
import { isDeepStrictEqual } from 'node:util';
import type { MetricResponse, NodeDetail, NodeSummary } from '@starling/contract';
import {
  type Bundle,
  type DecodedBundle,
  decodeSample,
  decodeSlowSample,
  type Descriptor,
  descriptorSequenceOf,
  fromMultiple,
  kinds,
  type NodeId,
  type SlowSample,
  toHex,
  viewDigestBytes,
} from '@starling/gossip';
import type { ReadDescriptor } from './descriptor-reader.ts';
import type { MetricList } from './metric-registry.ts';
import type { NodeSources } from './node-sources.ts';
import { DelayedCounters } from '../past/copies/delayed-counters.ts';
import type { RecentSamples } from '../past/copies/recent-samples.ts';

/**
 * How many versions of a node's list of metrics are kept. Published values can be decoded only with the list that they
 * were written for, and delayed values may need an older list.
 */
const maxDescriptors = 2;

interface KnownDescriptor extends ReadDescriptor {
  /**
   * The sequence number by which published values refer to this metric list; 0 for a list from before the node's
   * restart.
   */
  readonly sequence: number;
}

type Values = Pick<NodeSummary, 'values' | 'view' | 'sampleTime' | 'slowSampleTime'>;

export class NodeMetrics {
  readonly counters = new DelayedCounters();
  readonly #id: NodeId;
  readonly #sources: NodeSources;
  /** The latest versions of the node's name, labels and metric list, newest first. */
  #descriptors: readonly KnownDescriptor[] = [];

  constructor(id: NodeId, sources: NodeSources) {
    this.#id = id;
    this.#sources = sources;
  }

  /** The node's latest name, version and labels; undefined until the node has announced them. */
  get description(): Pick<Descriptor, 'name' | 'version' | 'labels'> | undefined {
    return this.#descriptors[0];
  }

  /**
   * After the node restarts, keep its old name and labels until new ones arrive, but do not decode new values with its
   * old metric list.
   */
  onRestart(): void {
    this.#keepDescriptors(1);
    this.#descriptors = this.#descriptors.map((descriptor) => ({ ...descriptor, sequence: 0 }));
  }

  /**
   * Returns the encoded metric values in a gossip record, together with the metric list that is needed to decode them.
   * Returns null if the record holds no metric values, or if the metric list is unknown.
   */
  sampleOf(kind: number, payload: Uint8Array): { readonly metrics: MetricList; readonly values: Uint8Array } | null {
    if (kind !== kinds.sample && kind !== kinds.slowSample) return null;
    const values = kind === kinds.sample ? payload.subarray(viewDigestBytes) : payload;
    const sequence = descriptorSequenceOf(values);
    const descriptor = this.#descriptors.find((one) => one.sequence === sequence && sequence !== 0);
    const metrics = kind === kinds.sample ? descriptor?.lists.metrics : descriptor?.lists.slowMetrics;
    return metrics === undefined ? null : { metrics, values };
  }

  /**
   * Stores a node's newly published name, labels and metric list. Returns whether they have changed, or null if they
   * are unreadable.
   */
  describe(bundle: Bundle): boolean | null {
    const record = bundle.records.find(({ kind }) => kind === kinds.descriptor);
    const read = record === undefined ? null : this.#sources.descriptors.read(record.payload);
    if (read === null) return null;
    const { name, version, labels, lists } = read;
    const { sequence } = bundle;
    const descriptor = { sequence, name, version, labels, lists };
    const previous = this.#descriptors[0];
    const isSame = previous !== undefined && isDeepStrictEqual({ ...previous, sequence }, descriptor);
    // If the node's description is unchanged, reuse the previous strings, so that they are in memory only once.
    this.#descriptors = [isSame ? { ...previous, sequence, lists } : descriptor, ...this.#descriptors];
    this.#keepDescriptors(maxDescriptors);
    return !isSame;
  }

  /** Keeps the newest `count` versions of the node's metric list, and releases the older versions. */
  #keepDescriptors(count: number): void {
    for (const { lists } of this.#descriptors.slice(count)) this.#sources.descriptors.release(lists);
    this.#descriptors = this.#descriptors.slice(0, count);
  }

  /** Releases the node's metric lists. Call this method when the node is forgotten. */
  release(): void {
    this.#keepDescriptors(0);
  }

  /** Returns the ids of the metrics that this node publishes, as far as the ids begin with `prefix`. */
  metricIds(prefix = ''): string[] {
    const ids: string[] = [];
    for (const { lists } of this.#descriptors)
      for (const list of [lists.metrics, lists.slowMetrics])
        for (const { id } of list) if (id.startsWith(prefix)) ids.push(id);
    return ids;
  }

  /** Replaces the counters among the node's latest values by the values that Prometheus gets. */
  delayCounters(values: Values['values'], samples: RecentSamples, nowMs: number, hasLeft: boolean): void {
    const lists = {
      metrics: this.#storedSample(kinds.sample)?.metrics ?? [],
      slowMetrics: this.#storedSample(kinds.slowSample)?.metrics ?? [],
    };
    this.counters.delay(values, lists, samples, nowMs, hasLeft);
  }

  #storedSample(kind: number): ReturnType<NodeMetrics['sampleOf']> {
    const payload = this.#sources.storedWith(this.#id, kind)?.bundle.payload(kind) ?? null;
    return payload === null ? null : this.sampleOf(kind, payload);
  }

  unmeasured(): NonNullable<NodeDetail['unmeasured']> {
    const ids = (this.#descriptors[0]?.lists.slowMetrics ?? []).map(({ id }) => id);
    return Object.values(this.#sources.metrics.definitions(ids)).flatMap(({ name, attributes }) => {
      const { kind = '', source = '', reason = '' } = attributes;
      return name === 'starling.source.unmeasured' ? [{ kind, source, reason }] : [];
    });
  }

  /** The newest value of a metric; null if the node does not report it. */
  reading(metric: string, isSlow: boolean): Pick<MetricResponse['nodes'][number], 'value' | 'time'> | null {
    const { values, sampleTime, slowSampleTime } = this.values(new Set([metric]));
    const value = values[metric];
    if (value === undefined) return null;
    return { value, time: isSlow ? slowSampleTime : sampleTime };
  }

  /**
   * Returns the node's latest values, for all metrics or for the metrics in `only`. Each call decodes them again,
   * because keeping the decoded values of 10,000 nodes would take too much memory.
   */
  values(only?: ReadonlySet<string>): Values {
    const bundle = this.#sources.storedWith(this.#id, kinds.sample)?.bundle;
    const slowBundle = this.#sources.storedWith(this.#id, kinds.slowSample)?.bundle;
    const sample = decodeSample(bundle?.payload(kinds.sample) ?? new Uint8Array());
    const slowSample = decodeSlowSample(slowBundle?.payload(kinds.slowSample) ?? new Uint8Array());
    const values: Values['values'] = {};
    this.#addValues(values, sample, 'metrics', only);
    this.#addValues(values, slowSample, 'slowMetrics', only);
    return {
      values,
      view: sample === null ? null : toHex(sample.viewDigest),
      sampleTime: timeOf(bundle),
      slowSampleTime: timeOf(slowBundle),
    };
  }

  /**
   * Decodes a measurement into `values`. Adds nothing until the matching metric list has arrived, since another list
   * would give wrong values.
   */
  #addValues(
    values: Record<string, number | null>,
    sample: SlowSample | null,
    group: 'metrics' | 'slowMetrics',
    only?: ReadonlySet<string>,
  ): void {
    const descriptor = this.#descriptors.find(({ sequence }) => sequence === sample?.descriptorSequence);
    descriptor?.lists[group].forEach((metric, i) => {
      if (only?.has(metric.id) === false) return;
      const multiple = sample?.multiples[i];
      values[metric.id] = multiple === undefined ? null : fromMultiple(multiple, metric);
    });
  }
}

/** Returns the timestamp of a gossip message as ISO 8601, or null if its author has stated an invalid time. */
function timeOf(bundle: DecodedBundle | undefined): string | null {
  const time = new Date(bundle?.timeMs ?? Number.NaN);
  return Number.isNaN(time.getTime()) ? null : time.toISOString();
}

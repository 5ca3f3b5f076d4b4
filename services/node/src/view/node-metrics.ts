/** The descriptor of one node, and the values of its samples. */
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
import type { TimedValue } from '../network-reader.js';
import type { ReadDescriptor } from './descriptor-reader.js';
import type { MetricList } from './metric-registry.js';
import type { NodeSources } from './node-sources.js';

/**
 * How many descriptors are kept. A sample can be read only with the descriptor that it refers to, and may arrive just
 * after a newer descriptor.
 */
const maxDescriptors = 2;

interface KnownDescriptor extends ReadDescriptor {
  /**
   * The sequence number of the descriptor's bundle; 0 for a descriptor of an earlier incarnation, to which no sample
   * refers.
   */
  readonly sequence: number;
}

type Values = Pick<NodeSummary, 'values' | 'view' | 'sampleTime' | 'slowSampleTime'>;

export class NodeMetrics {
  readonly #id: NodeId;
  readonly #sources: NodeSources;
  /** The descriptors, newest first. */
  #descriptors: readonly KnownDescriptor[] = [];

  constructor(id: NodeId, sources: NodeSources) {
    this.#id = id;
    this.#sources = sources;
  }

  /** The name, version and labels from the newest descriptor; undefined until the first descriptor arrives. */
  get description(): Pick<Descriptor, 'name' | 'version' | 'labels'> | undefined {
    return this.#descriptors[0];
  }

  /** The old descriptor provides name and labels until the new one arrives, but must not decode new samples. */
  onRestart(): void {
    this.#keepDescriptors(1);
    this.#descriptors = this.#descriptors.map((descriptor) => ({ ...descriptor, sequence: 0 }));
  }

  /**
   * Returns the values of a sample or slow sample, with their metrics. Returns null for other records, or if the
   * descriptor is unknown.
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
   * Returns whether the new descriptor differs from the previous one, apart from its sequence; null if it is
   * unreadable.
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
    // If nothing has changed, reuse the previous descriptor's strings, so that they are in memory only once.
    this.#descriptors = [isSame ? { ...previous, sequence, lists } : descriptor, ...this.#descriptors];
    this.#keepDescriptors(maxDescriptors);
    return !isSame;
  }

  /** Keeps the newest `count` descriptors, and releases the metrics of the older descriptors. */
  #keepDescriptors(count: number): void {
    for (const { lists } of this.#descriptors.slice(count)) this.#sources.descriptors.release(lists);
    this.#descriptors = this.#descriptors.slice(0, count);
  }

  /** Releases all descriptors. Call this method when the node is forgotten. */
  release(): void {
    this.#keepDescriptors(0);
  }

  /** Ids of the metrics that can occur in `values`. */
  metricIds(): string[] {
    return this.#descriptors.flatMap(({ lists }) => [...lists.metrics, ...lists.slowMetrics].map(({ id }) => id));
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

  /** The measured values of some metrics, at a fraction of the cost of `values`. Null if the node has no sample. */
  timedValues(only: ReadonlySet<string>): TimedValue[] | null {
    const found: TimedValue[] = [];
    for (const kind of [kinds.sample, kinds.slowSample]) {
      const bundle = this.#sources.storedWith(this.#id, kind)?.bundle;
      if (bundle === undefined && kind === kinds.sample) return null;
      const sample = bundle && this.sampleOf(kind, bundle.payload(kind) ?? new Uint8Array());
      const multiples = sample && decodeSlowSample(sample.values)?.multiples;
      if (!bundle || !sample || !multiples) continue;
      sample.metrics.forEach((metric, i) => {
        const multiple = multiples[i];
        if (multiple !== undefined && only.has(metric.id))
          found.push({ metric: metric.id, value: fromMultiple(multiple, metric), atMs: bundle.timeMs });
      });
    }
    return found;
  }

  /**
   * Returns the newest values of all metrics, or of the metrics in `only`. Each call decodes them again, because the
   * decoded values of 10,000 nodes would take more memory than their bundles.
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
   * Adds no values until the sample's own descriptor has arrived, because another descriptor would give wrong values.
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

/** Returns the bundle's time as ISO 8601, or null if the origin has stated a time that is not a valid date. */
function timeOf(bundle: DecodedBundle | undefined): string | null {
  const time = new Date(bundle?.timeMs ?? Number.NaN);
  return Number.isNaN(time.getTime()) ? null : time.toISOString();
}

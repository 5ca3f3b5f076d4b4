/**
 * Remembers what a member has signed in its recent records, and compares the answers of a gateway with that.
 *
 * A member may publish between two requests, so an answer and a record often describe different moments. A value is
 * therefore compared only with the sample of its own time, and a name with each of the recent descriptors.
 */
import type { MetricInfo, NodeSummary } from '@starling/contract';
import {
  type Bundle,
  decodeDescriptor,
  decodeSample,
  decodeSlowSample,
  type Descriptor,
  fromMultiple,
  kinds,
  metricId,
  qualifiedMetricId,
} from '@starling/gossip/format';
import { type BundleNumber, bundleNumberOf } from './checks.ts';
import { payloadOf } from './signature-check.ts';

export type Description = Pick<NodeSummary, 'name' | 'version' | 'labels'>;
export type Measurement = Pick<NodeSummary, 'values' | 'sampleTime' | 'slowSampleTime'>;

/** The newest description and values of a member. Each metric has its `keyOfMetric` as id. */
export interface SignedState extends Description, Measurement {
  readonly metrics: ReadonlyMap<string, SignedMetric>;
}

export interface SignedMetric extends MetricInfo {
  /** The id of the metric in a network whose members agree on its definition. */
  readonly plainId: string;
}

export interface AlteredValue {
  /** See `keyOfMetric`. */
  readonly key: string;
  readonly metric: MetricInfo;
  readonly sent: number;
  /** Null if the member signed no value of a metric with this definition. */
  readonly signed: number | null;
}

export interface AlteredText {
  /** `name`, `version`, or `label` followed by a space and the label's key. */
  readonly field: string;
  /** Null for a label that is absent. */
  readonly sent: string | null;
  readonly signed: string | null;
}

interface SignedDescriptor extends Description, BundleNumber {
  /** The metrics of each kind of sample with their keys, in the order of the values. */
  readonly lists: Readonly<Record<number, readonly (readonly [string, SignedMetric, Descriptor['metrics'][number]])[]>>;
}

interface SignedSample {
  readonly timeMs: number;
  readonly values: Measurement['values'];
  readonly metrics: readonly (readonly [string, SignedMetric])[];
}

const maxDescriptors = 4;
const maxSamples = 32;

/** Identifies a metric by its whole definition, so that a value with another unit or title counts as altered. */
export function keyOfMetric({ name, attributes, unit, type, slow }: MetricInfo): string {
  return qualifiedMetricId({ name, attributes, unit, type, exponent: 0 }, slow);
}

const timeOf = (atMs: number): string | null => new Date(atMs).toJSON();

export class SignedMember {
  /** By the number of the bundle, oldest first. */
  readonly #descriptors = new Map<string, SignedDescriptor>();
  /** By the kind and the time of the sample, oldest first. */
  readonly #samples = new Map<string, SignedSample>();
  #descriptor: SignedDescriptor | undefined;

  /**
   * Adds a record, and returns its content. Returns null if the record lacks a descriptor that its samples need.
   * @param bundles verified, newest first
   */
  add(bundles: readonly Bundle[]): SignedState | null {
    const newestWith = (kind: number): Bundle | undefined =>
      bundles.find(
        ({ incarnation, records }) =>
          incarnation === bundles[0]?.incarnation && records.some((record) => record.kind === kind),
      );
    const descriptor = this.#addDescriptor(newestWith(kinds.descriptor));
    this.#descriptor = descriptor;
    const [fast, slow] = [kinds.sample, kinds.slowSample].map((kind) => this.#addSample(newestWith(kind), kind));
    if (descriptor === undefined || fast === null || slow === null) return null;
    return {
      name: descriptor.name,
      version: descriptor.version,
      labels: descriptor.labels,
      values: { ...fast?.values, ...slow?.values },
      metrics: new Map([...(fast?.metrics ?? []), ...(slow?.metrics ?? [])]),
      sampleTime: timeOf(fast?.timeMs ?? Number.NaN),
      slowSampleTime: timeOf(slow?.timeMs ?? Number.NaN),
    };
  }

  /** Returns the values that differ from the signed sample of their time. Values of an unknown time are left out. */
  compareValues(sent: Measurement, metrics: ReadonlyMap<string, MetricInfo>): AlteredValue[] {
    const fast = this.#samples.get(`${kinds.sample} ${Date.parse(sent.sampleTime ?? '')}`);
    const slow = this.#samples.get(`${kinds.slowSample} ${Date.parse(sent.slowSampleTime ?? '')}`);
    return Object.entries(sent.values).flatMap(([id, value]) => {
      const metric = metrics.get(id);
      const sample = metric?.slow === true ? slow : fast;
      // An honest node answers with null until it has the descriptor of a sample.
      if (metric === undefined || sample === undefined || value === null) return [];
      const key = keyOfMetric(metric);
      const signed = sample.values[key] ?? null;
      return signed === value ? [] : { key, metric, sent: value, signed };
    });
  }

  /** Returns the differences from the newest descriptor, or none if a recent descriptor has this description. */
  compareDescription(sent: Description): AlteredText[] {
    const isSigned = [...this.#descriptors.values()].some((signed) => differencesOf(sent, signed).length === 0);
    return isSigned || this.#descriptor === undefined ? [] : differencesOf(sent, this.#descriptor);
  }

  /** Returns false if an answer with this record number may be older than the newest descriptor, or of another start. */
  isDescribedAt({ incarnation, sequence }: BundleNumber): boolean {
    return this.#descriptor?.incarnation === incarnation && this.#descriptor.sequence <= sequence;
  }

  #addDescriptor(bundle: Bundle | undefined): SignedDescriptor | undefined {
    if (bundle === undefined) return undefined;
    const known = this.#descriptors.get(bundleNumberOf(bundle));
    const decoded = known === undefined ? decodeDescriptor(payloadOf(bundle, kinds.descriptor)) : null;
    if (decoded === null) return known;
    const listOf = (metrics: Descriptor['metrics'], slow: boolean): SignedDescriptor['lists'][number] =>
      metrics.map((definition) => {
        const { name, attributes, unit, type } = definition;
        const metric = { name, attributes, unit, type, slow, plainId: metricId(definition) };
        return [keyOfMetric(metric), metric, definition];
      });
    const lists = {
      [kinds.sample]: listOf(decoded.metrics, false),
      [kinds.slowSample]: listOf(decoded.slowMetrics, true),
    };
    const descriptor = { ...decoded, incarnation: bundle.incarnation, sequence: bundle.sequence, lists };
    return remember(this.#descriptors, bundleNumberOf(bundle), descriptor, maxDescriptors);
  }

  /** Returns undefined without a bundle, and null for a sample that cannot be read. */
  #addSample(bundle: Bundle | undefined, kind: number): SignedSample | null | undefined {
    if (bundle === undefined) return undefined;
    const { incarnation, timeMs } = bundle;
    const known = this.#samples.get(`${kind} ${timeMs}`);
    if (known !== undefined) return known;
    const sample = (kind === kinds.sample ? decodeSample : decodeSlowSample)(payloadOf(bundle, kind));
    const sequence = sample?.descriptorSequence ?? 0;
    const list = this.#descriptors.get(bundleNumberOf({ incarnation, sequence }))?.lists[kind];
    if (sample === null || list === undefined) return null;
    const values = list.map(([key, , definition], i) => {
      const multiple = sample.multiples[i];
      return [key, multiple === undefined ? null : fromMultiple(multiple, definition)] as const;
    });
    const metrics = list.map(([key, metric]) => [key, metric] as const);
    return remember(
      this.#samples,
      `${kind} ${timeMs}`,
      { timeMs, values: Object.fromEntries(values), metrics },
      maxSamples,
    );
  }
}

function remember<Value>(memory: Map<string, Value>, key: string, value: Value, maxSize: number): Value {
  memory.set(key, value);
  for (const oldest of [...memory.keys()].slice(0, -maxSize)) memory.delete(oldest);
  return value;
}

function differencesOf(sent: Description, signed: Description): AlteredText[] {
  const fieldsOf = ({ name, version, labels }: Description): Map<string, string> =>
    new Map([
      ['name', name],
      ['version', version],
      ...Object.entries(labels).map(([key, value]) => [`label ${key}`, value] as const),
    ]);
  const sentFields = fieldsOf(sent);
  const signedFields = fieldsOf(signed);
  return [...new Set([...signedFields.keys(), ...sentFields.keys()])]
    .map((field) => ({ field, sent: sentFields.get(field) ?? null, signed: signedFields.get(field) ?? null }))
    .filter((text) => text.sent !== text.signed);
}

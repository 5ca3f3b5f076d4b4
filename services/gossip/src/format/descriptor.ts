/** Descriptors (record kind 1): name, labels and metrics of a node (PROTOCOL 4.6). */
import { limits } from '../limits.ts';
import { Reader } from './reader.ts';
import { encodeUtf8, utf8Length } from './utf8.ts';
import { Writer } from './writer.ts';
import { compareBytes } from './bytes.ts';

/** A `counter` is cumulative. */
export type MetricType = 'counter' | 'gauge';

export interface MetricDefinition {
  /**
   * From the OpenTelemetry semantic conventions, such as `system.cpu.utilization`; at most 80 characters: a letter, then
   * letters, digits and `_.:/-`.
   */
  readonly name: string;
  /**
   * What tells metrics of one name apart, such as `network.interface.name`: at most 8. Keys are like names; values have at
   * most 192 bytes, and no control characters.
   */
  readonly attributes: Readonly<Record<string, string>>;
  /** UCUM unit, such as `1`, `By`, `s`, `By/s`; at most 24 bytes. */
  readonly unit: string;
  readonly type: MetricType;
  /** Samples contain values as integer multiples of 10^exponent; -9 to 9. */
  readonly exponent: number;
}

export interface Descriptor {
  /** For people; 1 to 63 bytes, no control characters. */
  readonly name: string;
  /** The version of the software; at most 32 bytes. */
  readonly version: string;
  /** At most limits.maxLabels pairs; keys 1 to 63 bytes, values at most 256. */
  readonly labels: Readonly<Record<string, string>>;
  /** In the order of the values in a sample; at most limits.maxMetrics. */
  readonly metrics: readonly MetricDefinition[];
  /** The metrics of slow samples, in the order of their values. No metric is in both lists. */
  readonly slowMetrics: readonly MetricDefinition[];
}

const max = {
  nameBytes: 63,
  versionBytes: 32,
  keyBytes: 63,
  valueBytes: 256,
  attributes: 8,
  /** The mount point of a Kubernetes volume has 131 bytes and more. */
  attributeBytes: 192,
  unitBytes: 24,
  exponent: 9,
} as const;
const metricName = /^[A-Za-z][A-Za-z0-9_.:/-]{0,79}$/;
const controlCharacter = /\p{Cc}/u;

type MetricIdentity = Pick<MetricDefinition, 'name' | 'attributes'>;

/** A node asks for the ids of its own metrics several times for each sample. */
const metricIds = new WeakMap<MetricIdentity, string>();

/** The identity of a metric as text: `system.filesystem.utilization{system.filesystem.mountpoint="/var"}`. */
export function metricId(metric: MetricIdentity): string {
  const known = metricIds.get(metric);
  if (known !== undefined) return known;
  const id = metricIdOf(metric.name, metric.attributes);
  metricIds.set(metric, id);
  return id;
}

/** Returns the `metricId` without remembering it, because short-lived keys of a WeakMap slow the garbage collector. */
export function metricIdOf(name: string, attributes: MetricDefinition['attributes']): string {
  const keys = Object.keys(attributes).sort();
  if (keys.length === 0) return name;
  return `${name}{${keys.map((key) => `${key}=${JSON.stringify(attributes[key])}`).join(',')}}`;
}

/** Tells metrics apart that have one id, but not the same unit, type or group. No `metricId` is equal to it. */
export function qualifiedMetricId(metric: MetricDefinition, isSlow: boolean): string {
  return `${metricId(metric)} (${isSlow ? 'slow ' : ''}${metric.type}, ${metric.unit})`;
}

function sortedAttributes(attributes: MetricDefinition['attributes']): [string, string][] {
  return Object.entries(attributes).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Size of the texts in the `metricId`, without building it. */
function idBytes({ name, attributes }: MetricDefinition): number {
  return [name, ...Object.entries(attributes).flat()].reduce((total, text) => total + utf8Length(text), 0);
}

/** Why a descriptor cannot contain the metric, in words for an operator; null when it can. */
export function metricError({ name, attributes, unit, exponent }: MetricDefinition): string | null {
  const pairs = Object.entries(attributes);
  const invalid = [name, ...pairs.map(([key]) => key)].find((text) => !metricName.test(text));
  if (invalid !== undefined)
    return `"${invalid}" must be a letter, followed by at most 79 letters, digits or characters of _.:/-`;
  if (pairs.length > max.attributes) return `it has ${pairs.length} attributes, more than ${max.attributes}`;
  const long = pairs.find(([, value]) => utf8Length(value) > max.attributeBytes);
  if (long !== undefined) return `the value of "${long[0]}" has more than ${max.attributeBytes} bytes`;
  const unprintable = pairs.find(([, value]) => controlCharacter.test(value));
  if (unprintable !== undefined) return `the value of "${unprintable[0]}" contains a control character`;
  if (utf8Length(unit) > max.unitBytes) return `the unit "${unit}" has more than ${max.unitBytes} bytes`;
  return Number.isInteger(exponent) && Math.abs(exponent) <= max.exponent ? null : 'its exponent is not in -9 to 9';
}

/** Why the descriptor cannot be encoded, in words for an operator; null when it can. */
export function descriptorError(descriptor: Descriptor): string | null {
  const labels = Object.entries(descriptor.labels);
  if (descriptor.name === '' || utf8Length(descriptor.name) > max.nameBytes)
    return `the name must have 1 to ${max.nameBytes} bytes`;
  if (controlCharacter.test(descriptor.name)) return 'the name must not contain control characters';
  if (utf8Length(descriptor.version) > max.versionBytes)
    return `the version must have at most ${max.versionBytes} bytes`;
  if (labels.length > limits.maxLabels) return `at most ${limits.maxLabels} labels, not ${labels.length}`;
  for (const [key, value] of labels) {
    if (key === '' || utf8Length(key) > max.keyBytes)
      return `the label key "${key}" must have 1 to ${max.keyBytes} bytes`;
    if (utf8Length(value) > max.valueBytes)
      return `the value of label "${key}" must have at most ${max.valueBytes} bytes`;
  }
  const { metrics, slowMetrics } = descriptor;
  const count = Math.max(metrics.length, slowMetrics.length);
  if (count > limits.maxMetrics) return `at most ${limits.maxMetrics} metrics of each group, not ${count}`;
  for (const metric of [...metrics, ...slowMetrics]) {
    const error = metricError(metric);
    if (error !== null) return `the metric ${metricId(metric)} is invalid: ${error}`;
  }
  const totalIdBytes = [...metrics, ...slowMetrics].reduce((total, metric) => total + idBytes(metric), 0);
  if (totalIdBytes > limits.maxMetricIdBytes)
    return `names and attributes of the metrics together take ${totalIdBytes} bytes, more than ${limits.maxMetricIdBytes}: use fewer or shorter attributes`;
  if (hasDuplicates(descriptor)) return 'a metric occurs twice';
  const total = encodeDescriptor(descriptor).length;
  return total > limits.maxDescriptorBytes
    ? `name, labels and metrics together take ${total} bytes, more than ${limits.maxDescriptorBytes}: use fewer or shorter labels`
    : null;
}

export function encodeDescriptor(descriptor: Descriptor): Uint8Array {
  const writer = new Writer(new Uint8Array(1_024));
  const labels = Object.entries(descriptor.labels).sort(([a], [b]) => compareBytes(encodeUtf8(a), encodeUtf8(b)));
  writer.text(descriptor.name).text(descriptor.version).varint(labels.length);
  for (const [key, value] of labels) writer.text(key).text(value);
  const words = new Map<string, number>();
  for (const group of [descriptor.metrics, descriptor.slowMetrics]) {
    writer.varint(group.length);
    for (const metric of group) writeMetric(writer, words, metric);
  }
  return writer.finish();
}

function writeMetric(writer: Writer, words: Map<string, number>, metric: MetricDefinition): void {
  const writeWord = (text: string) => {
    const number = words.get(text);
    writer.varint(number ?? 0);
    if (number !== undefined) return;
    writer.text(text);
    words.set(text, words.size + 1);
  };
  const attributes = sortedAttributes(metric.attributes);
  writeWord(metric.name);
  writer.varint(attributes.length);
  for (const pair of attributes) pair.forEach(writeWord);
  writeWord(metric.unit);
  writer.u8(metric.type === 'counter' ? 1 : 0).svarint(metric.exponent);
}

function hasDuplicates({ metrics, slowMetrics }: Descriptor): boolean {
  return new Set([...metrics, ...slowMetrics].map(metricId)).size < metrics.length + slowMetrics.length;
}

/** Null for invalid bytes. */
export function decodeDescriptor(payload: Uint8Array): Descriptor | null {
  if (payload.length > limits.maxDescriptorBytes) return null;
  const reader = new Reader(payload);
  const name = reader.text(max.nameBytes);
  const version = reader.text(max.versionBytes);
  const labels = readLabels(reader);
  const seen: SeenText = { words: [], wordSet: new Set(), idBytes: 0 };
  const metrics = readMetrics(reader, seen);
  const slowMetrics = readMetrics(reader, seen);
  const descriptor = { name, version, labels, metrics, slowMetrics };
  if (reader.failed || name === '' || controlCharacter.test(name)) return null;
  return hasDuplicates(descriptor) ? null : descriptor;
}

/** Labels that name the zone of a node; the first label that the node has counts. */
const zoneLabels = ['topology.kubernetes.io/zone', 'zone'] as const;

/** Returns null for invalid bytes. Skips the metrics, because a node reads the labels of every member. */
export function readDescriptorLabels(payload: Uint8Array): Descriptor['labels'] | null {
  const reader = new Reader(payload);
  reader.text(max.nameBytes);
  reader.text(max.versionBytes);
  const labels = readLabels(reader);
  return reader.failed ? null : labels;
}

/** The zone that a descriptor names; null if none. */
export function readZone(payload: Uint8Array): string | null {
  const labels = readDescriptorLabels(payload) ?? {};
  return zoneLabels.map((key) => labels[key]).find((value) => value !== undefined && value !== '') ?? null;
}

function readLabels(reader: Reader): Record<string, string> {
  const pairs: [string, string][] = [];
  const count = reader.varintUpTo(limits.maxLabels);
  let last = new Uint8Array(0);
  for (let i = 0; i < count && !reader.failed; i++) {
    const key = reader.text(max.keyBytes);
    const bytes = encodeUtf8(key);
    if (compareBytes(bytes, last) <= 0) reader.fail();
    last = bytes as Uint8Array<ArrayBuffer>;
    pairs.push([key, reader.text(max.valueBytes)]);
  }
  // `fromEntries` defines own properties, so the key "__proto__" is harmless.
  return Object.fromEntries(pairs);
}

interface SeenText {
  /** In the order of their numbers. */
  readonly words: string[];
  /** The words as a set, since a search in the list for each word would take quadratic time. */
  readonly wordSet: Set<string>;
  /** Total size of the ids of the metrics so far. */
  idBytes: number;
}

function readMetrics(reader: Reader, seen: SeenText): MetricDefinition[] {
  const metrics: MetricDefinition[] = [];
  const count = reader.varintUpTo(limits.maxMetrics);
  for (let i = 0; i < count && !reader.failed; i++) {
    const metric = readMetric(reader, seen);
    metrics.push(metric);
    seen.idBytes += idBytes(metric);
    // Stop here: a small descriptor must not cause much work.
    if (seen.idBytes > limits.maxMetricIdBytes) reader.fail();
  }
  return metrics;
}

function readMetric(reader: Reader, { words, wordSet }: SeenText): MetricDefinition {
  const readWord = () => {
    const number = reader.varintUpTo(words.length);
    if (number > 0) return words[number - 1] as string;
    const text = reader.text(max.attributeBytes);
    if (wordSet.has(text)) reader.fail();
    words.push(text);
    wordSet.add(text);
    return text;
  };
  const name = readWord();
  const pairs: [string, string][] = [];
  const count = reader.varintUpTo(max.attributes);
  let last = '';
  for (let i = 0; i < count; i++) {
    const key = readWord();
    if (key <= last) reader.fail();
    last = key;
    pairs.push([key, readWord()]);
  }
  const attributes = Object.fromEntries(pairs);
  const unit = readWord();
  const type = reader.u8();
  const metric = {
    name,
    attributes,
    unit,
    type: type === 1 ? 'counter' : 'gauge',
    exponent: reader.svarint(),
  } as const;
  if (type > 1 || metricError(metric) !== null) reader.fail();
  return metric;
}

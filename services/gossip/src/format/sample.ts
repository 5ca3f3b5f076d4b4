/** Samples (record kind 2) and slow samples (kind 5): the values of the metrics in a descriptor (PROTOCOL 4.7). */
import { limits } from '../limits.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';
import type { MetricDefinition, MetricType } from './descriptor.ts';

/** The payload of a slow sample. */
export interface SlowSample {
  /** Sequence of the bundle with the descriptor of these values, in the same incarnation. */
  readonly descriptorSequence: number;
  /** One integer for each metric, in multiples of 10^exponent; undefined where nothing was measured. */
  readonly multiples: readonly (number | undefined)[];
}

export interface Sample extends SlowSample {
  /** 8 bytes (PROTOCOL 10.2). */
  readonly viewDigest: Uint8Array;
}

export const viewDigestBytes = 8;
/** The largest magnitude that fits in 53 bits after zigzag encoding. */
const maxMultiple = 2 ** 52 - 1;

/** The nearest multiple; undefined if the value is missing, not finite or too large. */
export function toMultiple(value: number | undefined, metric: Pick<MetricDefinition, 'exponent'>): number | undefined {
  if (value === undefined || !Number.isFinite(value)) return undefined;
  const multiple = Math.round(metric.exponent < 0 ? value * 10 ** -metric.exponent : value / 10 ** metric.exponent);
  if (Math.abs(multiple) > maxMultiple) return undefined;
  return multiple === 0 ? 0 : multiple;
}

export function fromMultiple(multiple: number, metric: Pick<MetricDefinition, 'exponent'>): number {
  return metric.exponent < 0 ? multiple / 10 ** -metric.exponent : multiple * 10 ** metric.exponent;
}

export function encodeSample(sample: Sample): Uint8Array {
  return writeValues(new Writer().bytes(sample.viewDigest), sample).finish();
}

/** `ageMs` is the time between the measurement of the values and their bundle. */
export function encodeSlowSample({ ageMs = 0, ...sample }: SlowSample & { readonly ageMs?: number }): Uint8Array {
  const writer = writeValues(new Writer(), sample);
  return (ageMs > 0 ? writer.varint(ageMs) : writer).finish();
}

function writeValues(writer: Writer, { descriptorSequence, multiples }: SlowSample): Writer {
  const presence = new Uint8Array(Math.ceil(multiples.length / 8));
  multiples.forEach((multiple, i) => {
    if (multiple !== undefined) presence[i >> 3] = (presence[i >> 3] as number) | (1 << (i & 7));
  });
  writer.varint(descriptorSequence).varint(multiples.length).bytes(presence);
  for (const multiple of multiples) if (multiple !== undefined) writer.svarint(multiple);
  return writer;
}

/** Null for invalid bytes. */
export function decodeSample(payload: Uint8Array): Sample | null {
  if (payload.length < viewDigestBytes) return null;
  const values = decodeSlowSample(payload.subarray(viewDigestBytes));
  return values && { viewDigest: payload.subarray(0, viewDigestBytes), ...values };
}

/** Null for invalid bytes. */
export function decodeSlowSample(payload: Uint8Array): SlowSample | null {
  const reader = new Reader(payload);
  const descriptorSequence = reader.varint();
  const count = reader.varintUpTo(limits.maxMetrics);
  const presence = reader.bytes(Math.ceil(count / 8));
  if (reader.failed || descriptorSequence === 0) return null;
  if (count % 8 !== 0 && (presence[count >> 3] as number) >> (count & 7) !== 0) return null;
  const multiples: (number | undefined)[] = [];
  for (let i = 0; i < count; i++) {
    const present = ((presence[i >> 3] as number) >> (i & 7)) & 1;
    const multiple = present === 1 ? reader.svarint() : undefined;
    if (multiple !== undefined && Math.abs(multiple) > maxMultiple) return null;
    multiples.push(multiple);
  }
  return reader.failed ? null : { descriptorSequence, multiples };
}

/** Returns the milliseconds between the measurement of an admitted slow sample and its bundle, or 0 if it states no age. */
export function ageOfSlowSample(payload: Uint8Array): number {
  const reader = new Reader(payload);
  reader.varint();
  let present = 0;
  for (const byte of reader.bytes(Math.ceil(reader.varintUpTo(limits.maxMetrics) / 8)))
    for (let bits = byte; bits > 0; bits >>= 1) present += bits & 1;
  reader.skipVarints(present);
  const ageMs = reader.remaining === 0 ? 0 : reader.varint();
  return reader.failed ? 0 : ageMs;
}

/** @param values a slow sample, or a sample without its view digest */
export function descriptorSequenceOf(values: Uint8Array): number {
  return new Reader(values).varint();
}

/**
 * Some of the multiples in the values of an admitted sample: of the metrics at these increasing indexes. Much faster than
 * decoding all. Undefined where nothing was measured.
 */
export function pickMultiples(values: Uint8Array, indexes: readonly number[]): (number | undefined)[] {
  const reader = new Reader(values);
  reader.varint();
  const count = reader.varintUpTo(limits.maxMetrics);
  const presenceOffset = reader.offset;
  reader.skip(Math.ceil(count / 8));
  const isPresent = (index: number) => (((values[presenceOffset + (index >> 3)] ?? 0) >> (index & 7)) & 1) === 1;
  const multiples: (number | undefined)[] = [];
  let next = 0;
  for (const index of indexes) {
    let before = 0;
    for (; next < index && next < count; next++) if (isPresent(next)) before += 1;
    reader.skipVarints(before);
    const multiple = index < count && isPresent(index) ? reader.svarint() : undefined;
    if (multiple !== undefined) next += 1;
    multiples.push(reader.failed ? undefined : multiple);
  }
  return multiples;
}

/** A utilization has moved notably by this difference, and any other level by this share of the larger level. */
const minRatioChange = 0.1;
const minShare = 1 / 3;
/** Smaller changes are the noise of an idle machine. The unit `{}` stands for every count, such as `{packet}`. */
const noiseByUnit: Readonly<Record<MetricType, ReadonlyMap<string, number>>> = {
  // An uptime or an age grows by a minute between two samples.
  gauge: new Map(Object.entries({ By: 50e6, s: 90, '{}': 10 })),
  counter: new Map(Object.entries({ By: 1e6, s: 0.25, '{}': 100 })),
};

/** Returns true if a node must not keep silent about this change of a gauge, or of a counter's rate (PROTOCOL 8.18). */
export function isNotable(
  { type, unit }: MetricDefinition,
  before: number | undefined,
  after: number | undefined,
): boolean {
  if (before === undefined || after === undefined) return before !== after;
  const change = Math.abs(after - before);
  if (type === 'gauge' && unit === '1') return change >= minRatioChange;
  const noise = noiseByUnit[type].get(unit.startsWith('{') ? '{}' : unit) ?? 0;
  return change > Math.max(noise, minShare * Math.max(Math.abs(before), Math.abs(after)));
}

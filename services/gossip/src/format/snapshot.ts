/**
 * Snapshots: all series of a program, or of a machine's text files and exporters, with their exact values (PROTOCOL 4.31).
 * A snapshot is the value of two reserved topics, so every release relays it. Its header can be read without inflating.
 */
import type { Compression } from './compression.ts';
import { Reader } from './reader.ts';
import {
  type Distribution,
  isDistribution,
  type PlainSeries,
  sizeOfMetrics,
  type SnapshotMetric,
} from './snapshot-metrics.ts';
import type { TopicValue } from './topics.ts';
import { truncateText } from './utf8.ts';
import { Writer } from './writer.ts';

/** A member with this capability publishes its users' series as snapshots. A node with it also serves snapshots. */
export const snapshotsCapability = 'snapshots';

/** The second topic continues the first. No program can name a topic with a control character. */
export const snapshotTopics: readonly string[] = ['\u0001metrics', '\u0001metrics2'];

export const snapshotLimits = {
  bytes: 15_000,
  inflatedBytes: 1_048_576,
  series: 20_000,
  /** The names and labels of all series, as a page for Prometheus repeats them. */
  characters: 8_000_000,
  listedNames: 8,
  listedNameBytes: 80,
  /** A reader does not keep a snapshot for longer, whatever the snapshot says. */
  validMs: 3_600_000,
} as const;

export interface MissingMetrics {
  readonly count: number;
  /** The first names, as far as `snapshotLimits` allow. */
  readonly names: readonly string[];
}

export interface SnapshotHeader {
  /** When the origin began to read the metrics, on its wall clock. */
  readonly readAtMs: number;
  /** For how long after `readAtMs` the snapshot may be served. The origin publishes the next snapshot before that time ends. */
  readonly validMs: number;
  /** True for the snapshot of a member that stops. */
  readonly isLast: boolean;
  /** The metrics for which the snapshot has no room, the largest first. */
  readonly omitted: MissingMetrics;
  /** The metrics whose readers have failed or have not answered yet. */
  readonly unread: MissingMetrics;
}

export interface Snapshot extends SnapshotHeader {
  /** The result of `encodeSnapshotMetrics`. */
  readonly body: Uint8Array;
}

const types = ['gauge', 'counter', 'untyped', 'histogram', 'summary'] as const;
/** The first varint of a number. A higher code is a whole number. */
const numberCodes = { absent: 0, float: 1, firstWhole: 2 } as const;

export function missingMetricsOf(names: readonly string[]): MissingMetrics {
  return { count: names.length, names: names.slice(0, snapshotLimits.listedNames).map(listedName) };
}

/** Returns true if the origin may have series of this metric that the snapshot lacks. */
export function mayLackMetric({ omitted, unread }: Pick<SnapshotHeader, 'omitted' | 'unread'>, name: string): boolean {
  return [omitted, unread].some(({ count, names }) => count > names.length || names.includes(listedName(name)));
}

function listedName(name: string): string {
  return truncateText(name, snapshotLimits.listedNameBytes);
}

export function encodeSnapshot({ readAtMs, validMs, isLast, omitted, unread, body }: Snapshot): Uint8Array {
  const writer = new Writer().varint(readAtMs).varint(validMs).u8(Number(isLast));
  for (const { count, names } of [omitted, unread]) {
    writer.varint(count).varint(names.length);
    for (const name of names) writer.text(name);
  }
  return writer.blob(body).finish();
}

/** Returns null if the topics have no snapshot, or an invalid snapshot. The result shares no bytes with the topics. */
export function snapshotOfTopics(topics: readonly TopicValue[]): Snapshot | null {
  const joined = new Writer();
  for (const name of snapshotTopics)
    joined.bytes(topics.find(({ topic }) => topic === name)?.value ?? new Uint8Array());
  const reader = new Reader(joined.finish());
  const readMissing = (): MissingMetrics => ({
    count: reader.varint(),
    names: Array.from({ length: reader.varintUpTo(snapshotLimits.listedNames) }, () =>
      reader.text(snapshotLimits.listedNameBytes),
    ),
  });
  const snapshot = {
    readAtMs: reader.varint(),
    validMs: Math.min(reader.varint(), snapshotLimits.validMs),
    isLast: (reader.u8() & 1) === 1,
    omitted: readMissing(),
    unread: readMissing(),
    body: reader.blob(snapshotLimits.bytes),
  };
  return reader.failed ? null : snapshot;
}

/** Returns null if a reader would refuse so many series. The caller checks the length of the result. */
export function encodeSnapshotMetrics(metrics: readonly SnapshotMetric[], compression: Compression): Uint8Array | null {
  if (!isWithinLimits(metrics)) return null;
  const body = new BodyWriter();
  body.writer.varint(metrics.length);
  for (const metric of metrics) body.metric(metric);
  return body.writer.length > snapshotLimits.inflatedBytes ? null : compression.deflate(body.writer.finish());
}

/** Returns null for invalid bytes. */
export function decodeSnapshotMetrics(body: Uint8Array, compression: Compression): SnapshotMetric[] | null {
  const inflated = compression.inflate(body, snapshotLimits.inflatedBytes);
  if (inflated === null) return null;
  const reader = new BodyReader(inflated);
  const metrics = reader.list(() => reader.metric());
  return reader.failed || !isWithinLimits(metrics) ? null : metrics;
}

function isWithinLimits(metrics: readonly SnapshotMetric[]): boolean {
  const { series, characters } = sizeOfMetrics(metrics);
  return series <= snapshotLimits.series && characters <= snapshotLimits.characters;
}

/** Each bucket is written as its difference from the previous bucket, which is small and often zero. */
function baseOf(previous: number | undefined): number {
  return previous !== undefined && Number.isSafeInteger(previous) && previous >= 0 ? previous : 0;
}

class BodyWriter {
  readonly writer = new Writer(new Uint8Array(4_096));
  readonly #words = new Map<string, number>();

  metric(metric: SnapshotMetric): void {
    this.#word(metric.name);
    this.#word(metric.unit);
    this.writer.u8(types.indexOf(metric.type)).varint(metric.series.length);
    // All labels come before all values, so that DEFLATE finds long repetitions.
    for (const { labels } of metric.series) this.#labels(labels);
    if (!isDistribution(metric)) return metric.series.forEach(({ value }) => this.#number(value));
    for (const { bounds } of metric.series) this.#wordList(bounds);
    for (const { values, count } of metric.series)
      for (const [index, value] of [...values, count].entries()) this.#number(value, baseOf(values[index - 1]));
    for (const { sum } of metric.series) this.#number(sum);
  }

  #labels(labels: PlainSeries['labels']): void {
    const pairs = Object.entries(labels);
    this.writer.varint(pairs.length);
    for (const word of pairs.flat()) this.#word(word);
  }

  #wordList(words: readonly string[]): void {
    this.writer.varint(words.length);
    for (const word of words) this.#word(word);
  }

  #word(text: string): void {
    const number = this.#words.get(text);
    this.writer.varint(number ?? 0);
    if (number !== undefined) return;
    this.writer.text(text);
    this.#words.set(text, this.#words.size + 1);
  }

  #number(value: number | undefined, base = 0): void {
    if (value === undefined) this.writer.varint(numberCodes.absent);
    else if (Number.isInteger(value) && value >= base && value < 2 ** 52)
      this.writer.varint(value - base + numberCodes.firstWhole);
    else this.writer.varint(numberCodes.float).float64(value);
  }
}

class BodyReader extends Reader {
  readonly #words: string[] = [];

  /** Ends at the first failure, so that a false count causes no work. */
  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.varintUpTo(snapshotLimits.series); left > 0 && !this.failed; left--) items.push(read());
    return items;
  }

  metric(): SnapshotMetric {
    const name = this.#word();
    const unit = this.#word();
    const type = types[this.varintUpTo(types.length - 1)] ?? 'gauge';
    // `fromEntries` defines own properties, so the label "__proto__" is harmless.
    const labelSets = this.list(() => Object.fromEntries(this.list(() => [this.#word(), this.#word()] as const)));
    if (type === 'histogram' || type === 'summary') return { name, unit, type, series: this.#distributions(labelSets) };
    return { name, unit, type, series: labelSets.map((labels) => ({ labels, value: this.#requiredNumber() })) };
  }

  #distributions(labelSets: readonly PlainSeries['labels'][]): Distribution[] {
    return labelSets
      .map((labels) => ({ labels, bounds: this.list(() => this.#word()) }))
      .map(({ labels, bounds }) => {
        const values: number[] = [];
        while (values.length < bounds.length) values.push(this.#requiredNumber(baseOf(values.at(-1))));
        return { labels, bounds, values, count: this.#number(baseOf(values.at(-1))) };
      })
      .map((distribution) => ({ ...distribution, sum: this.#number() }));
  }

  #word(): string {
    const number = this.varintUpTo(this.#words.length);
    if (number > 0) return this.#words[number - 1] as string;
    const text = this.text(snapshotLimits.inflatedBytes);
    this.#words.push(text);
    return text;
  }

  #number(base = 0): number | undefined {
    const code = this.varint();
    if (code === numberCodes.absent) return undefined;
    return code === numberCodes.float ? this.float64() : base + (code - numberCodes.firstWhole);
  }

  #requiredNumber(base = 0): number {
    const value = this.#number(base);
    if (value === undefined) this.fail();
    return value ?? Number.NaN;
  }
}

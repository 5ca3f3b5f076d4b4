/** The topics of a program that embeds the network: its newest value of each topic, in a whole record and its changes (PROTOCOL 4.28). */
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

export interface TopicValue {
  readonly topic: string;
  /** Grows with each value that the origin publishes in this incarnation, so that readers know which topics are new. */
  readonly version: number;
  readonly value: Uint8Array;
}

export interface TopicChanges {
  /** The result of `baseOfTopics` for the whole record that the changes follow. */
  readonly base: number;
  readonly changes: readonly TopicValue[];
}

export const topicsKind = 200;
export const topicChangesKind = 201;

/** The values and the names of one origin together fit in one bundle, beside a sample. */
export const topicLimits = { topics: 32, nameBytes: 64, valueBytes: 8_192, totalValueBytes: 12_288 } as const;

/** The topics of a snapshot may follow a full list, in a second list that release 0.10.0 skips. */
const maxFurtherTopics = 2;

export function encodeTopics(topics: readonly TopicValue[]): Uint8Array {
  const writer = writeTopics(new Writer(), topics.slice(0, topicLimits.topics));
  if (topics.length > topicLimits.topics) writeTopics(writer, topics.slice(topicLimits.topics));
  return writer.finish();
}

export function encodeTopicChanges({ base, changes }: TopicChanges): Uint8Array {
  return writeTopics(new Writer().varint(base), changes).finish();
}

/** Returns null for invalid bytes. The values are views of the payload. */
export function decodeTopics(payload: Uint8Array): TopicValue[] | null {
  const reader = new Reader(payload);
  const topics = readTopics(reader, topicLimits.topics);
  return topics?.length === topicLimits.topics ? [...topics, ...(readTopics(reader, maxFurtherTopics) ?? [])] : topics;
}

/** Returns the `base` of the changes that follow a whole record. Only the first list counts, which every release reads. */
export function baseOfTopics(topics: readonly TopicValue[]): number {
  return Math.max(0, ...topics.slice(0, topicLimits.topics).map(({ version }) => version));
}

/** Returns null for invalid bytes. The values are views of the payload. */
export function decodeTopicChanges(payload: Uint8Array): TopicChanges | null {
  const reader = new Reader(payload);
  const base = reader.varint();
  const changes = readTopics(reader, topicLimits.topics);
  return changes && { base, changes };
}

/**
 * Returns the present values of an origin from its two current records. Returns null while the whole record that the changes
 * follow is missing. An unreadable record has no values.
 */
export function currentTopics(whole: Uint8Array | undefined, changes: Uint8Array | undefined): TopicValue[] | null {
  const values = (whole && decodeTopics(whole)) ?? [];
  if (changes === undefined) return values;
  const decoded = decodeTopicChanges(changes);
  if (decoded === null) return [];
  const { base, changes: changed } = decoded;
  if (base !== baseOfTopics(values)) return null;
  return [...changed, ...values.filter(({ topic }) => !changed.some((other) => other.topic === topic))];
}

function writeTopics(writer: Writer, topics: readonly TopicValue[]): Writer {
  writer.varint(topics.length);
  for (const { topic, version, value } of topics) writer.text(topic).varint(version).blob(value);
  return writer;
}

function readTopics(reader: Reader, maxCount: number): TopicValue[] | null {
  const topics = Array.from({ length: reader.varintUpTo(maxCount) }, () => ({
    topic: reader.text(topicLimits.nameBytes),
    version: reader.varint(),
    value: reader.blob(topicLimits.valueBytes),
  }));
  return reader.failed ? null : topics;
}

/** The topics of a program that embeds the network: its newest value of each topic, in one record (PROTOCOL 4.28). */
import { Reader } from './reader.js';
import { Writer } from './writer.js';

export interface TopicValue {
  readonly topic: string;
  /** Grows with each value that the origin publishes in this incarnation, so that readers know which topics are new. */
  readonly version: number;
  readonly value: Uint8Array;
}

export const topicsKind = 200;

/** The values and the names of one origin together fit in one bundle, beside a sample. */
export const topicLimits = { topics: 32, nameBytes: 64, valueBytes: 8_192, totalValueBytes: 12_288 } as const;

export function encodeTopics(topics: readonly TopicValue[]): Uint8Array {
  const writer = new Writer().varint(topics.length);
  for (const { topic, version, value } of topics) writer.text(topic).varint(version).blob(value);
  return writer.finish();
}

/** Returns null for invalid bytes. The values are views of the payload. */
export function decodeTopics(payload: Uint8Array): TopicValue[] | null {
  const reader = new Reader(payload);
  const topics = Array.from({ length: reader.varintUpTo(topicLimits.topics) }, () => ({
    topic: reader.text(topicLimits.nameBytes),
    version: reader.varint(),
    value: reader.blob(topicLimits.valueBytes),
  }));
  return reader.failed ? null : topics;
}

/** The events of a program, in numbered batches (PROTOCOL 4.30). */
import type { DecodedBundle } from './bundle.ts';
import { Reader } from './reader.ts';
import { topicChangesKind, topicLimits } from './topics.ts';
import { Writer } from './writer.ts';

export interface ProgramEvent {
  readonly topic: string;
  readonly value: Uint8Array;
}

export interface BatchHeader {
  /** Counts the batches of one incarnation from 1. */
  readonly number: number;
  /** The time since the first batch of this incarnation. */
  readonly sinceFirstMs: number;
}

export const eventsKind = 202;

/** `batchBytes` counts each event as `eventBytes` does, and leaves room for the header and the signature of a bundle. */
export const eventLimits = { valueBytes: 8_192, batchBytes: 16_000 } as const;

/** Returns the most bytes that an event takes in a batch. A topic is written only where it differs from the previous topic. */
export function eventBytes(topicBytes: number, valueBytes: number): number {
  return 1 + topicBytes + 2 + valueBytes;
}

/** Whether the bundle has events or changed values. Such bundles share one budget, and have the lowest priority. */
export function isProgramData(bundle: Pick<DecodedBundle, 'has'>): boolean {
  return bundle.has(eventsKind) || bundle.has(topicChangesKind);
}

export function encodeBatch({ number, sinceFirstMs }: BatchHeader, events: readonly ProgramEvent[]): Uint8Array {
  const writer = new Writer().varint(number).varint(sinceFirstMs).varint(events.length);
  let previous = '';
  for (const { topic, value } of events) {
    writer.text(topic === previous ? '' : topic).blob(value);
    previous = topic;
  }
  return writer.finish();
}

/** Returns null if the bundle has no batch, or if the header of the batch is invalid. */
export function batchHeaderOf(bundle: Pick<DecodedBundle, 'payload'>): BatchHeader | null {
  const payload = bundle.payload(eventsKind);
  return payload === null ? null : decodeBatchHeader(payload);
}

export function decodeBatchHeader(payload: Uint8Array): BatchHeader | null {
  const reader = new Reader(payload);
  const header = { number: reader.varint(), sinceFirstMs: reader.varint() };
  return reader.failed || header.number === 0 ? null : header;
}

/** Returns null for invalid bytes. The values are views of the payload. */
export function decodeEvents(payload: Uint8Array): ProgramEvent[] | null {
  const reader = new Reader(payload);
  reader.skipVarints(2);
  const events: ProgramEvent[] = [];
  let topic = '';
  for (let left = reader.varint(); left > 0 && !reader.failed; left--) {
    topic = reader.text(topicLimits.nameBytes) || topic;
    if (topic === '') reader.fail();
    events.push({ topic, value: reader.blob(eventLimits.valueBytes) });
  }
  return reader.failed ? null : events;
}

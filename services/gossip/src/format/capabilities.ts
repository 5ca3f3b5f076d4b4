/** Capability records (kind 12): what a node understands (PROTOCOL 4.14). */
import { limits } from '../limits.ts';
import { kinds } from './bundle.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

export interface Capabilities {
  /** The kinds of records that the node reads. */
  readonly kinds: readonly number[];
  /** Capabilities that are not kinds of records, such as the names in `protocolCapabilities`. */
  readonly names: readonly string[];
}

/**
 * What this implementation of the protocol announces. A new message type or a new field gets a name here. Nodes test
 * each name before they use what it stands for: beside a member without `quiet`, for example, they never become idle.
 */
export const protocolCapabilities = {
  /** The node skips unknown messages, fields and list entries (PROTOCOL 4.13, 7.1). */
  skipsUnknown: 'skips-unknown',
  /** The node may be idle, and publishes at once when it is woken. */
  idle: 'quiet',
  /** The node needs only the samples that show a change, and one sample a minute (PROTOCOL 8.18). */
  sparse: 'sparse',
  /** The node needs only one sample a minute in a large network, and calls the roll there (PROTOCOL 8.20). */
  rests: 'rests',
  /** The node answers a digest that asks only for the present (PROTOCOL 9.10). */
  presentFirst: 'present-first',
  /** The node reads compressed messages (PROTOCOL 7.1). */
  deflate: 'deflate',
  /** The node relays and answers questions (PROTOCOL 7.7). */
  asks: 'asks',
  /** The node announces runs of events, and gives receipts (PROTOCOL 7.19, 7.21). */
  keepsEvents: 'keeps-events',
  /** As a reader, the node accepts the report of a trace in a `live` message (PROTOCOL 8.17). */
  liveRecords: 'live-records',
} as const;

const maxNameBytes = 64;

/** Sorts both lists and removes duplicates, so that nodes of one release publish the same bytes. */
export function encodeCapabilities(capabilities: Capabilities): Uint8Array {
  const numbers = [...new Set(capabilities.kinds)].sort((a, b) => a - b);
  const names = [...new Set(capabilities.names)].sort();
  const writer = new Writer().varint(numbers.length);
  for (const kind of numbers) writer.varint(kind);
  writer.varint(names.length);
  for (const name of names) writer.text(name);
  return writer.finish();
}

/** Null for invalid bytes. */
export function decodeCapabilities(payload: Uint8Array): Capabilities | null {
  const reader = new Reader(payload);
  const readList = <T>(read: () => T): T[] => Array.from({ length: reader.varintUpTo(limits.maxCapabilities) }, read);
  const numbers = readList(() => reader.varintUpTo(kinds.end - 1));
  const names = readList(() => reader.text(maxNameBytes));
  return reader.failed ? null : { kinds: numbers, names };
}

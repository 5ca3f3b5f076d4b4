/** Decodes the records that nodes publish for features, and caches the results, because they are read every second. */
import type { RecordKind } from '../records/record-kind.ts';
import type { NodeId } from '@starling/gossip';

/**
 * Nodes often publish identical records, so decoded values are cached by their bytes and shared. This is the maximum
 * size of that cache for each record type.
 */
const maxSharedValues = 64;
/** A small network gets a smaller cache, which would otherwise fill up with superseded records. */
const sharedValuesPerNode = 2;

interface RecordsOfKind {
  /** Each node's decoded record: null if it has not been decoded yet, and undefined if it is unreadable. */
  readonly byNode: Map<NodeId, unknown>;
  readonly byPayload: Map<string, unknown>;
  /** How often a record of this kind has been replaced or dropped. */
  revision: number;
}

export class DecodedRecords {
  readonly #payloadOf: (node: NodeId, kind: number) => Uint8Array | null;
  readonly #kinds = new Map<number, RecordsOfKind>();

  /** `payloadOf` returns the raw bytes of a node's current record of the given type. */
  constructor(payloadOf: (node: NodeId, kind: number) => Uint8Array | null) {
    this.#payloadOf = payloadOf;
  }

  /** Invalidates a node's cached record of one type. Call this whenever that record is replaced or dropped. */
  onRecord(node: NodeId, kind: number): void {
    const records = this.#kinds.get(kind) ?? { byNode: new Map(), byPayload: new Map(), revision: 0 };
    this.#kinds.set(kind, records);
    records.byNode.set(node, null);
    records.revision += 1;
  }

  revisionOf(kind: number): number {
    return this.#kinds.get(kind)?.revision ?? 0;
  }

  /** Drops a node's cached values. Call this method when the node restarts or is forgotten. */
  forget(node: NodeId): void {
    for (const records of this.#kinds.values()) if (records.byNode.delete(node)) records.revision += 1;
  }

  /** Returns a node's record only if it has been read since it arrived. */
  cached(kind: number, node: NodeId): unknown {
    return this.#kinds.get(kind)?.byNode.get(node) ?? undefined;
  }

  /** Decodes a new record, and keeps the value for the next reader. Returns null if the record is unreadable. */
  decode<Value>(kind: RecordKind<Value>, payload: Uint8Array): Value | null {
    const records = this.#kinds.get(kind.number);
    return records === undefined ? kind.decode(payload) : (decodeOnce(kind, payload, records) ?? null);
  }

  /** Returns a node's decoded record of the given type; undefined if there is none, or if it is unreadable. */
  read<Value>(kind: RecordKind<Value>, node: NodeId): Value | undefined {
    const records = this.#kinds.get(kind.number);
    const known = records?.byNode.get(node);
    if (records === undefined || known !== null) return known as Value | undefined;
    const payload = this.#payloadOf(node, kind.number);
    const value = payload === null ? undefined : decodeOnce(kind, payload, records);
    records.byNode.set(node, value);
    return value;
  }

  /** Returns true if a node has a record of this kind, whether or not the record can be decoded. */
  has(kind: number, node: NodeId): boolean {
    return this.#kinds.get(kind)?.byNode.has(node) === true && this.#payloadOf(node, kind) !== null;
  }
}

function decodeOnce<Value>(
  kind: RecordKind<Value>,
  payload: Uint8Array,
  { byNode, byPayload }: RecordsOfKind,
): Value | undefined {
  const key = Buffer.from(payload).toString('latin1');
  // Decode a copy of the bytes, so that the cached value does not keep the whole gossip message in memory.
  const value = (byPayload.get(key) as Value | undefined) ?? kind.decode(payload.slice()) ?? undefined;
  // A Map keeps the order of insertion, so its first key is the least recently used.
  byPayload.delete(key);
  byPayload.set(key, value);
  for (const oldest of byPayload.keys()) {
    if (byPayload.size <= Math.min(maxSharedValues, sharedValuesPerNode * byNode.size)) break;
    byPayload.delete(oldest);
  }
  return value;
}

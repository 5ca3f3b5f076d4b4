/** Decodes the records that nodes publish for features, and caches the results, because they are read every second. */
import type { RecordKind } from '@starling/features';
import type { NodeId } from '@starling/gossip';

/**
 * Nodes often publish identical records, so decoded values are cached by their bytes and shared. This is the maximum
 * size of that cache for each record type.
 */
const maxSharedValues = 64;

interface RecordsOfKind {
  /** Each node's decoded record: null if it has not been decoded yet, and undefined if it is unreadable. */
  readonly byNode: Map<NodeId, unknown>;
  readonly byPayload: Map<string, unknown>;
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
    const records = this.#kinds.get(kind) ?? { byNode: new Map(), byPayload: new Map() };
    this.#kinds.set(kind, records);
    records.byNode.set(node, null);
  }

  /** Drops a node's cached values. Call this method when the node restarts or is forgotten. */
  forget(node: NodeId): void {
    for (const { byNode } of this.#kinds.values()) byNode.delete(node);
  }

  /** Returns a node's record only if it has been read since it arrived. */
  cached(kind: number, node: NodeId): unknown {
    return this.#kinds.get(kind)?.byNode.get(node) ?? undefined;
  }

  /** Decodes a new record, and keeps the value for the next reader. Returns null if the record is unreadable. */
  decode<Value>(kind: RecordKind<Value>, payload: Uint8Array): Value | null {
    const known = this.#kinds.get(kind.number)?.byPayload;
    return known === undefined ? kind.decode(payload) : (decodeOnce(kind, payload, known) ?? null);
  }

  /** Returns a node's decoded record of the given type; undefined if there is none, or if it is unreadable. */
  read<Value>(kind: RecordKind<Value>, node: NodeId): Value | undefined {
    const records = this.#kinds.get(kind.number);
    const known = records?.byNode.get(node);
    if (records === undefined || known !== null) return known as Value | undefined;
    const payload = this.#payloadOf(node, kind.number);
    const value = payload === null ? undefined : decodeOnce(kind, payload, records.byPayload);
    records.byNode.set(node, value);
    return value;
  }
}

function decodeOnce<Value>(
  kind: RecordKind<Value>,
  payload: Uint8Array,
  known: Map<string, unknown>,
): Value | undefined {
  const key = Buffer.from(payload).toString('latin1');
  // Decode a copy of the bytes, so that the cached value does not keep the whole gossip message in memory.
  const value = (known.get(key) as Value | undefined) ?? kind.decode(payload.slice()) ?? undefined;
  if (known.size >= maxSharedValues && !known.has(key)) known.clear();
  known.set(key, value);
  return value;
}

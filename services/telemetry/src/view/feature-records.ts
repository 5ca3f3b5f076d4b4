/**
 * Gives access to the records that one node has published for features, such as its history, and decodes them on
 * demand.
 */
import type { RecordKind } from '../records/record-kind.ts';
import type { DecodedBundle, NodeId } from '@starling/gossip';
import type { DecodedRecords } from './decoded-records.ts';

const none: readonly string[] = [];

export class FeatureRecords {
  readonly #id: NodeId;
  readonly #decoded: DecodedRecords;
  #unreadable = none;

  constructor(id: NodeId, decoded: DecodedRecords) {
    this.#id = id;
    this.#decoded = decoded;
  }

  /** The names of the record types whose latest record from this node cannot be decoded. */
  get unreadable(): readonly string[] {
    return this.#unreadable;
  }

  setReadable(name: string, isReadable: boolean): void {
    if (this.#unreadable.includes(name) !== isReadable) return;
    this.#unreadable = isReadable ? this.#unreadable.filter((other) => other !== name) : [...this.#unreadable, name];
  }

  onRestart(): void {
    this.#unreadable = none;
    this.#decoded.forget(this.#id);
  }

  /** Returns this node's record of the given type, if somebody has read that record. */
  cached(kind: number): unknown {
    return this.#decoded.cached(kind, this.#id);
  }

  /** Decodes a record that has just arrived, and caches its value. Returns null if it is unreadable. */
  decode<Value>(kind: RecordKind<Value>, payload: Uint8Array): Value | null {
    return this.#decoded.decode(kind, payload);
  }

  /** Returns this node's decoded record of the given type; undefined if there is none, or if it is unreadable. */
  read<Value>(kind: RecordKind<Value>): Value | undefined {
    return this.#decoded.read(kind, this.#id);
  }
}

/** Decodes the record of the given type from a signed gossip message. Returns null if it is absent or unreadable. */
export function decodeFrom<Value>(bundle: DecodedBundle, kind: RecordKind<Value>): Value | null {
  const payload = bundle.payload(kind.number);
  return payload === null ? null : kind.decode(payload);
}

/**
 * Describes one type of record that a feature publishes, and its encoding. The gossip core treats the payload as opaque
 * bytes.
 */
export interface RecordKind<Value = unknown> {
  /**
   * The record type's name, in lower case with hyphens. The name appears in the API path
   * `/v1/nodes/{id}/records/{kind}`.
   */
  readonly name: string;
  /**
   * The record type's number on the wire: 16 to 1,023, or 1,024 to 2,047 for a small record that changes often
   * (PROTOCOL 4.5).
   */
  readonly number: number;
  /** A one-sentence description of the record type, for the generated reference page. */
  readonly summary: string;
  /**
   * The largest payload that `encode` can produce. A test checks that all record types together fit in a node's size
   * limit.
   */
  readonly maxBytes: number;
  /**
   * Set if the feature shortens this record when the node's records would exceed their total size limit
   * (shared/record-room.ts). A record that yields `first` gets only the room that all other records leave.
   */
  readonly yields?: 'first' | 'last';
  /** The size below which a record that yields is never shortened. The default is 0. */
  readonly fixedBytes?: number;
  /**
   * Example values of this record type; at least one is required. Test vectors and fuzzer inputs are generated from
   * them.
   */
  readonly examples: readonly Value[];
  /**
   * Returns true if the value is evidence of a fault. Every node then computes its findings within about a second.
   * @param previous the record that the value replaces, if the reader still has that record
   */
  showsFault?(value: Value, previous?: Value): boolean;
  encode(value: Value): Uint8Array;
  /** Returns null for invalid bytes, and never throws. Ignores bytes after the last known field (PROTOCOL 4.13). */
  decode(payload: Uint8Array): Value | null;
  /**
   * Converts the value for the API. Needed only if the value is not plain JSON, for example because it contains bytes.
   */
  toJson?(value: Value): unknown;
  /**
   * The field of the API's node object that shows this record, if there is such a field. `starling verify` checks that
   * the field matches the signed record.
   */
  readonly nodeField?: string;
}

/** A kind of record that a feature publishes. The gossip core carries its payload as bytes. */
export interface RecordKind<Value = unknown> {
  /** The kind's name, in lower case with hyphens. The name is part of the path `/v1/nodes/{id}/records/{kind}`. */
  readonly name: string;
  /** The number on the wire: 16 to 1,023, or 1,024 to 2,047 for a small record that changes often (PROTOCOL 4.5). */
  readonly number: number;
  /** One sentence for the reference. */
  readonly summary: string;
  /**
   * The largest payload that `encode` writes. A test checks that all kinds together fit in the size limit of one node.
   */
  readonly maxBytes: number;
  /** Values from which the test vectors and the inputs of the fuzzer are made; at least one. */
  readonly examples: readonly Value[];
  encode(value: Value): Uint8Array;
  /** Returns null for invalid bytes, and never throws. Ignores bytes after the last known field (PROTOCOL 4.13). */
  decode(payload: Uint8Array): Value | null;
  /** The value as the API shows it, if that differs from the value itself, for example because it holds bytes. */
  toJson?(value: Value): unknown;
  /**
   * The field of an API node object that shows this record. Verification compares that field with the signed record.
   */
  readonly nodeField?: string;
}

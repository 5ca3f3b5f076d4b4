import type { KindRole } from '@starling/gossip';

/**
 * The order in which records get the room of their node:
 * 1. `essential`: the evidence of an outage, and the records that control notifications.
 * 2. `normal`: what people look up, and what another node can repeat.
 * 3. `history`: the distant past.
 */
export const priorities = ['essential', 'normal', 'history'] as const;

/** How the value of a record becomes smaller when its node lacks room. shrinking.ts has the usual ways. */
export interface Shrinking<Value> {
  /** What a cut leaves out, for the list of blind spots, such as `some dependencies`. */
  readonly what: string;
  /** True if every item is a fault. A lasting cut then sends a warning, because the omitted faults send no message. */
  readonly hidesFaults?: true;
  /** Returns the number of items in a value. */
  count(value: Value): number;
  /**
   * Returns the value with only its `count` most important items. Every published value passes this function, even if
   * all its items fit.
   * @param maxBytes the room, for a kind that can lower its resolution instead of losing items
   */
  keep(value: Value, count: number, maxBytes: number): Value;
}

/** Describes the bytes of a field for spec/records.md: a type, and then the named parts of that type in their order. */
export interface Layout {
  readonly type: string;
  readonly parts?: readonly (readonly [name: string, layout: Layout])[];
}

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
  /** How the engine treats the record. Without a role, the record is an ordinary `report`. */
  readonly role?: KindRole;
  /** A one-sentence description of the record type, for spec/records.md. */
  readonly summary: string;
  /** The largest payload that a node publishes or accepts. A kind that shrinks is cut to this size. */
  readonly maxBytes: number;
  /** Decides which records shrink when the node lacks room. An essential kind also has a reserved place. */
  readonly priority: (typeof priorities)[number];
  /**
   * Set if a node either publishes this essential kind in its first minutes or never. The kind then needs no reserved
   * place, which would be wasted on most nodes.
   */
  readonly isPublishedAtStart?: true;
  /** A kind without this field is never cut, and takes its room before all others. So such a kind must be small. */
  readonly shrinks?: Shrinking<Value>;
  /**
   * Returns true if the value says no more than a missing record. Such a value is published only to replace a value
   * that said more, so that an unused kind takes no place.
   */
  isEmpty?(value: Value): boolean;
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
  /** A kind has a layout if fields.ts declares its payload. The comment of any other kind has its layout as text. */
  layout?(): Layout;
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

/**
 * A kind that a node announces. A node with telemetry only knows the monitor's kinds by name and number, and so decodes
 * such a record only for a reader who brings the whole kind.
 */
export type KnownKind = RecordKind | Pick<RecordKind, 'name' | 'number' | 'role'>;

export function isDecodable(kind: KnownKind): kind is RecordKind {
  return 'decode' in kind;
}

export type Publish = <Value>(kind: RecordKind<Value>, value: Value, options?: PublishOptions) => void;

/** Without an option, a changed value is sent with the node's next measurement. */
export interface PublishOptions {
  /** Sends a changed value at once. */
  readonly isUrgent?: boolean;
  /** The faults that the value shows. The value is urgent if they differ from the faults of the previous value. */
  readonly faults?: readonly unknown[];
  /** Lets the value wait for a minute. */
  readonly isRoutine?: boolean;
  /** Sends a step of a trace only to the nodes that are read, if that is possible (PROTOCOL 8.17). */
  readonly isLive?: boolean;
}

/**
 * Bundles: one or more records of an origin under one signature (PROTOCOL 4.1). Their bytes are relayed exactly as received
 * and never encoded again (PROTOCOL 4.3).
 */
import { limits } from '../limits.ts';
import { type ByteAllocator, equalBytesAt, fromHex, type NodeId, nodeIdBytes, readInt32BE, toHex } from './bytes.ts';
import { Reader } from './reader.ts';
import type { Result } from './result.ts';
import { signingInput } from './signature.ts';
import { Writer } from './writer.ts';

/** The kinds of records that the protocol defines, and the ranges of the application's kinds (PROTOCOL 4.5). */
export const kinds = {
  credential: 0,
  descriptor: 1,
  sample: 2,
  farewell: 3,
  trust: 4,
  slowSample: 5,
  dismissals: 7,
  lostPeers: 10,
  watched: 11,
  capabilities: 12,
  /** The first kind for reports of applications. */
  firstReport: 16,
  /** Kinds from here to `lastVolatile` are for reports that change often: see `isVolatileKind`. */
  firstVolatile: 1_024,
  lastVolatile: 2_047,
  /** Kinds from here on are malformed. */
  end: 16_384,
} as const;

/** Whether records of this kind are replaced within seconds, so that a missing one is not worth a repair (PROTOCOL 9.2). */
export function isSampleKind(kind: number): boolean {
  return kind === kinds.sample || kind === kinds.slowSample;
}

/** Whether a missing record of this kind waits for the next one, at most 10 minutes, instead of a repair (PROTOCOL 9.2). */
export function isVolatileKind(kind: number): boolean {
  return kind >= kinds.firstVolatile && kind <= kinds.lastVolatile;
}

/** The history of the last day is the only kind below `firstReport` that describes the past. */
const recapKind = 9;

/** Whether a joining node needs records of this kind to know the present state of their origin (PROTOCOL 9.10). */
export function isPresentKind(kind: number): boolean {
  return kind < kinds.firstReport && kind !== recapKind;
}

export interface BundleRecord {
  readonly kind: number;
  readonly payload: Uint8Array;
}

const version = 1;
const tagBytes = 8;
const signatureBytes = 64;
/** Where the id of the origin begins in a bundle. */
export const originOffset = 1 + tagBytes;

/** The fields that show whether a bundle is new. They are claims until the signature is verified. */
export class BundleHeader {
  readonly #bytes: Uint8Array;
  readonly incarnation: number;
  readonly sequence: number;

  constructor(bytes: Uint8Array, incarnation: number, sequence: number) {
    this.#bytes = bytes;
    this.incarnation = incarnation;
    this.sequence = sequence;
  }

  get clusterTag(): Uint8Array {
    return this.#bytes.subarray(1, originOffset);
  }

  get origin(): Uint8Array {
    return this.#bytes.subarray(originOffset, originOffset + nodeIdBytes);
  }

  /** Compares without allocating a view. */
  hasClusterTag(tag: Uint8Array): boolean {
    return equalBytesAt(this.#bytes, 1, tag);
  }
}

/** Reads only the header; null when the bytes are too short, of another version, or have no valid number. */
export function peekBundle(bytes: Uint8Array): BundleHeader | null {
  if (bytes.length < originOffset + nodeIdBytes + 2 + signatureBytes || bytes[0] !== version) return null;
  const reader = new Reader(bytes, originOffset + nodeIdBytes);
  const incarnation = reader.varint();
  const sequence = reader.varint();
  if (reader.failed || incarnation === 0 || sequence === 0) return null;
  return new BundleHeader(bytes, incarnation, sequence);
}

/** A view of the bytes of a bundle; payloads are read on demand. */
export class DecodedBundle {
  readonly origin: NodeId;
  readonly incarnation: number;
  readonly sequence: number;
  /** Wall clock of the origin, milliseconds since 1970. Orders nothing. */
  readonly timeMs: number;
  /** The origin publishes its next bundle within this time, milliseconds; 0 if it promises nothing. */
  readonly lifetimeMs: number;
  /** The whole bundle with its signature. */
  readonly bytes: Uint8Array;
  readonly #recordsOffset: number;
  /** The kinds of the bundle's records, in increasing order. */
  readonly kinds: readonly number[];

  constructor(
    origin: NodeId,
    incarnation: number,
    sequence: number,
    timeMs: number,
    lifetimeMs: number,
    bytes: Uint8Array,
    recordsOffset: number,
    recordKinds: readonly number[],
  ) {
    this.origin = origin;
    this.incarnation = incarnation;
    this.sequence = sequence;
    this.timeMs = timeMs;
    this.lifetimeMs = lifetimeMs;
    this.bytes = bytes;
    this.#recordsOffset = recordsOffset;
    this.kinds = recordKinds;
  }

  /** A new array at each call; the payloads are views of `bytes`. */
  get records(): readonly BundleRecord[] {
    const reader = new Reader(this.bytes, this.#recordsOffset + 1);
    return this.kinds.map((kind) => {
      reader.varint();
      return { kind, payload: reader.bytes(reader.varint()) };
    });
  }

  has(kind: number): boolean {
    return this.kinds.includes(kind);
  }

  /** A view of `bytes`; null when there is no record of this kind. */
  payload(kind: number): Uint8Array | null {
    const index = this.kinds.indexOf(kind);
    if (index === -1) return null;
    const reader = new Reader(this.bytes, this.#recordsOffset + 1);
    for (let i = 0; i < index; i++) {
      reader.varint();
      reader.skip(reader.varint());
    }
    reader.varint();
    return reader.bytes(reader.varint());
  }

  /** A copy that does not keep the message in memory in which the bundle arrived. */
  detached(): DecodedBundle {
    const { origin, incarnation, sequence, timeMs, lifetimeMs, bytes } = this;
    const offset = this.#recordsOffset;
    return new DecodedBundle(origin, incarnation, sequence, timeMs, lifetimeMs, bytes.slice(), offset, this.kinds);
  }
}

export type Bundle = Pick<
  DecodedBundle,
  'origin' | 'incarnation' | 'sequence' | 'timeMs' | 'lifetimeMs' | 'records' | 'bytes'
>;

/** A bundle before it is encoded; its records are ordered by kind. */
export interface BundleDraft extends Omit<Bundle, 'bytes'> {
  readonly clusterTag: Uint8Array;
}

/** If the caller knows the text of the origin's id already, `origin` saves building it. */
export function decodeBundle(
  bytes: Uint8Array,
  origin?: NodeId,
): Result<DecodedBundle, 'oversized' | 'malformed' | 'unsupported-version'> {
  if (bytes.length > limits.maxBundleBytes) return { ok: false, reason: 'oversized' };
  if (bytes.length > 0 && bytes[0] !== version) return { ok: false, reason: 'unsupported-version' };
  const reader = new Reader(bytes, 1);
  reader.skip(tagBytes + nodeIdBytes);
  const incarnation = reader.varint();
  const sequence = reader.varint();
  const timeMs = reader.varint();
  const lifetimeMs = reader.varint();
  const offset = reader.offset;
  const recordKinds = readKinds(reader);
  reader.skip(signatureBytes);
  if (!reader.isComplete || incarnation === 0 || sequence === 0) return { ok: false, reason: 'malformed' };
  const id = origin ?? toHex(bytes.subarray(originOffset, originOffset + nodeIdBytes));
  const value = new DecodedBundle(id, incarnation, sequence, timeMs, lifetimeMs, bytes, offset, recordKinds);
  return { ok: true, value };
}

/** Shared by most bundles. */
const sampleOnly: readonly number[] = [kinds.sample];

/** Skips the records and returns their kinds. */
function readKinds(reader: Reader): readonly number[] {
  const count = reader.u8();
  if (count === 0 || count > limits.maxRecordsPerBundle) reader.fail();
  const found: number[] = [];
  let last = -1;
  for (let i = 0; i < count && !reader.failed; i++) {
    const kind = reader.varintUpTo(kinds.end - 1);
    reader.skip(reader.varintUpTo(limits.maxBundleBytes));
    if (kind <= last) reader.fail();
    last = kind;
    if (count === 1) return kind === kinds.sample ? sampleOnly : [kind];
    found.push(kind);
  }
  // Copy the array, because it is stored, and an array that grew by `push` has room for 17 numbers.
  return found.slice();
}

/** Returns the bundle without its signature. */
export function encodeBundle(draft: BundleDraft): Uint8Array {
  const writer = new Writer(new Uint8Array(512));
  writer.u8(version).bytes(draft.clusterTag);
  writer.bytes(fromHex(draft.origin) ?? new Uint8Array(nodeIdBytes));
  writer.varint(draft.incarnation).varint(draft.sequence).varint(draft.timeMs).varint(draft.lifetimeMs);
  writer.u8(draft.records.length);
  for (const record of draft.records) writer.varint(record.kind).blob(record.payload);
  return writer.finish();
}

export function appendSignature(unsigned: Uint8Array, signature: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(unsigned.length + signature.length);
  bytes.set(unsigned);
  bytes.set(signature, unsigned.length);
  return bytes;
}

export function signingInputOfUnsignedBundle(unsigned: Uint8Array, allocator?: ByteAllocator): Uint8Array {
  return signingInput('starling/bundle/1', unsigned, allocator);
}

export function signingInputOfBundle(bytes: Uint8Array, allocator?: ByteAllocator): Uint8Array {
  return signingInputOfUnsignedBundle(bytes.subarray(0, bytes.length - signatureBytes), allocator);
}

export function signatureOfBundle(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(bytes.length - signatureBytes);
}

/** The first four bytes of the signature, as a hash of a bundle or credential. */
export function signaturePrefix(signed: Uint8Array): number {
  return readInt32BE(signed, signed.length - signatureBytes);
}

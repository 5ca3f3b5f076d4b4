/**
 * The table of origins. It finds one by the bytes of its id without converting them to text, and keeps them ordered by id
 * for digests. A forgotten origin leaves a tombstone, so that an old copy of a bundle does not bring it back.
 */
import { fromHex, type NodeId, nodeIdBytes, readInt32BE, toHex } from '../format/bytes.ts';
import type { BundleId } from '../format/message.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from './bounded-map.ts';
import { Origin, type VerifiedCredential } from './origin.ts';
import type { StoredBundle } from './stored-bundle.ts';

export interface Tombstone {
  /** Only bundles beyond this (incarnation, sequence) are admitted. */
  readonly incarnation: number;
  readonly sequence: number;
  /** Admits the next bundle, which need not contain one, when the origin was only unreachable. */
  readonly credential: VerifiedCredential;
  /** For the origin itself, if it returns from an old disk; a farewell is for all. */
  readonly newest: StoredBundle | null;
}

/** The hash of an id is 30 bits of its first four bytes: a small integer is the cheapest key of a Map. */
const hashMask = 0x3fffffff;

export class OriginTable {
  readonly #self: NodeId;
  /** The first origin of each bucket; the others follow by `nextInBucket`. */
  readonly #byHash = new Map<number, Origin>();
  readonly #byId = new Map<NodeId, Origin>();
  readonly #ordered: Origin[] = [];
  readonly #tombstones = new BoundedMap<NodeId, Tombstone>(limits.maxTombstones, (id) => this.#dropPrefix(id));
  /** Ids of the tombstones by their first 16 digits. */
  readonly #tombstonePrefixes = new Map<string, NodeId>();

  constructor(self: NodeId) {
    this.#self = self;
  }

  get size(): number {
    return this.#ordered.length;
  }

  get isFull(): boolean {
    return this.#ordered.length >= limits.maxOrigins;
  }

  get tombstoneCount(): number {
    return this.#tombstones.size;
  }

  /** Ordered by id. */
  all(): readonly Origin[] {
    return this.#ordered;
  }

  get(id: NodeId): Origin | undefined {
    return this.#byId.get(id);
  }

  /** The origin whose id is in `bytes` at `offset`. */
  find(bytes: Uint8Array, offset: number): Origin | undefined {
    let origin: Origin | null = this.#byHash.get(readInt32BE(bytes, offset) & hashMask) ?? null;
    while (origin !== null && !origin.hasIdAt(bytes, offset)) origin = origin.nextInBucket;
    return origin ?? undefined;
  }

  /** The first origin with these leading 8 bytes. */
  findByPrefix(prefix: Uint8Array): Origin | undefined {
    let origin: Origin | null = this.#byHash.get(readInt32BE(prefix, 0) & hashMask) ?? null;
    while (origin !== null && origin.compareToPrefix(prefix) !== 0) origin = origin.nextInBucket;
    return origin ?? undefined;
  }

  add(id: NodeId, credential: VerifiedCredential): Origin {
    const bytes = fromHex(id) ?? new Uint8Array(nodeIdBytes);
    const origin = new Origin(id, bytes, credential, id === this.#self);
    const hash = origin.word0 & hashMask;
    let last = this.#byHash.get(hash);
    while (last !== undefined && last.nextInBucket !== null) last = last.nextInBucket;
    if (last === undefined) this.#byHash.set(hash, origin);
    else last.nextInBucket = origin;
    this.#byId.set(id, origin);
    this.#ordered.splice(this.lowerBound(bytes), 0, origin);
    return origin;
  }

  /** Replaces the origin by a tombstone (PROTOCOL 8.6). */
  forget(origin: Origin): void {
    const hash = origin.word0 & hashMask;
    let previous = this.#byHash.get(hash);
    if (previous !== origin) {
      while (previous !== undefined && previous.nextInBucket !== origin) previous = previous.nextInBucket ?? undefined;
      if (previous !== undefined) previous.nextInBucket = origin.nextInBucket;
    } else if (origin.nextInBucket === null) this.#byHash.delete(hash);
    else this.#byHash.set(hash, origin.nextInBucket);
    this.#byId.delete(origin.id);
    this.#ordered.splice(this.#ordered.indexOf(origin), 1);
    const { id, incarnation, equivocatedIncarnation, credential, bundles } = origin;
    // After an equivocation, nothing more of that incarnation is admitted, whatever its sequence.
    const sequence = equivocatedIncarnation === incarnation ? Number.MAX_SAFE_INTEGER : origin.sequence;
    const newest = bundles[0] ?? null;
    this.#tombstones.set(id, { incarnation, sequence, credential, newest });
    this.#tombstonePrefixes.set(id.slice(0, 16), id);
  }

  tombstone(id: NodeId): Tombstone | undefined {
    return this.#tombstones.get(id);
  }

  #dropPrefix(id: NodeId): void {
    this.#tombstonePrefixes.delete(id.slice(0, 16));
  }

  /** Whether the origin was forgotten, and a bundle of this number is not beyond its tombstone. */
  isForgotten(id: NodeId, incarnation: number, sequence: number): boolean {
    const tombstone = this.tombstone(id);
    if (tombstone === undefined) return false;
    return incarnation === tombstone.incarnation ? sequence <= tombstone.sequence : incarnation < tombstone.incarnation;
  }

  /** Tells whether a tombstone covers a bundle whose origin is known only by the first 8 bytes of its id. */
  isPrefixForgotten({ prefix, incarnation, sequence }: BundleId): boolean {
    if (this.#tombstones.size === 0) return false;
    const id = this.#tombstonePrefixes.get(toHex(prefix));
    return id !== undefined && this.isForgotten(id, incarnation, sequence);
  }

  /** The newest bundle of a forgotten origin, by the first 8 bytes of its id. */
  newestForgotten(prefix: Uint8Array): StoredBundle | null {
    return this.tombstone(this.#tombstonePrefixes.get(toHex(prefix)) ?? '')?.newest ?? null;
  }

  /** Index in `all()` of the first origin whose prefix is not below `prefix`. */
  lowerBound(prefix: Uint8Array): number {
    let low = 0;
    let high = this.#ordered.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#ordered[middle] as Origin).compareToPrefix(prefix) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

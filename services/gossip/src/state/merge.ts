/**
 * Merges a bundle into what is stored of its origin (PROTOCOL 4.2): for each kind the newest record wins, and a new
 * incarnation supersedes all records of older ones. Beyond the limits of an origin, the oldest bundles are dropped.
 */
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import type { RejectionReason } from '../format/rejection-reason.ts';
import { limits } from '../limits.ts';
import type { Origin } from './origin.ts';
import type { StoredBundle } from './stored-bundle.ts';

const empty: readonly number[] = [];

/** Kinds of the bundle that are newer than the stored records; empty when the bundle brings nothing new. */
export function supersedingKinds(origin: Origin, bundle: DecodedBundle): readonly number[] {
  if (origin.isNewer(bundle.incarnation, bundle.sequence)) return bundle.kinds;
  if (bundle.incarnation < origin.incarnation) return empty;
  const newer = bundle.kinds.filter((kind) => (origin.currentBundle(kind)?.bundle.sequence ?? 0) < bundle.sequence);
  // The result is stored, and an array from `filter` has room for 17 numbers.
  return newer.length === bundle.kinds.length ? bundle.kinds : newer.slice();
}

/** Kinds of older bundles that were dropped because the origin reached a limit. */
export interface DroppedRecords {
  readonly limit: 'maxKindsPerOrigin' | 'maxOriginBytes';
  readonly kinds: readonly number[];
}

/** Stores the bundle; `stored.currentKinds` are its superseding kinds. */
export function mergeBundle(origin: Origin, stored: StoredBundle): DroppedRecords | null {
  const { incarnation, sequence } = stored.bundle;
  if (incarnation > origin.incarnation || !replaceNewest(origin, stored)) insert(origin, stored);
  if (origin.isNewer(incarnation, sequence)) {
    origin.incarnation = incarnation;
    origin.sequence = sequence;
    origin.hops = stored.hops;
  }
  return dropBeyondLimits(origin);
}

/** The usual case: a lone record, such as a sample or a batch of events, replaces the previous record of its kind. */
function replaceNewest(origin: Origin, stored: StoredBundle): boolean {
  const newest = origin.bundles[0];
  if (newest?.currentKinds.length !== 1 || stored.currentKinds.length !== 1) return false;
  if (newest.currentKinds[0] !== stored.currentKinds[0]) return false;
  if (stored.currentKinds[0] !== kinds.sample) origin.lastFingerprint = -1;
  newest.currentKinds = empty;
  origin.bundles[0] = stored;
  return true;
}

function insert(origin: Origin, stored: StoredBundle): void {
  origin.lastFingerprint = -1;
  const { incarnation, sequence } = stored.bundle;
  for (const older of origin.bundles)
    older.currentKinds =
      incarnation > origin.incarnation ? empty : withoutKinds(older.currentKinds, stored.currentKinds);
  const current = origin.bundles.filter((older) => older.currentKinds.length > 0);
  const firstOlder = current.findIndex((other) => other.bundle.sequence < sequence);
  const index = firstOlder < 0 ? current.length : firstOlder;
  // `concat` and `slice` allocate exactly the length needed; an array that grew by `splice` is several times longer.
  origin.bundles = current.slice(0, index).concat(stored, current.slice(index));
}

/** Whether newer bundles of the origin leave no room for this bundle, and why; null when there is room. */
export function limitRejection(
  origin: Origin,
  bundle: DecodedBundle,
  superseding: readonly number[],
): RejectionReason | null {
  if (bundle.incarnation > origin.incarnation) return null;
  let records = superseding.length;
  let bytes = bundle.bytes.length;
  for (const other of origin.bundles) {
    if (other.bundle.sequence < bundle.sequence) break;
    records += other.currentKinds.length;
    bytes += other.bundle.bytes.length;
  }
  const limit = exceededLimit(records, bytes);
  if (limit === null) return null;
  return limit === 'maxKindsPerOrigin' ? 'too-many-kinds' : 'too-many-bytes';
}

/** From newest to oldest, keeps each bundle that fits beside the bundles already kept. */
function dropBeyondLimits(origin: Origin): DroppedRecords | null {
  let records = 0;
  let bytes = 0;
  let exceeded: DroppedRecords['limit'] | null = null;
  const dropped: number[] = [];
  for (const stored of origin.bundles) {
    const limit = exceededLimit(records + stored.currentKinds.length, bytes + stored.bundle.bytes.length);
    if (limit === null) {
      records += stored.currentKinds.length;
      bytes += stored.bundle.bytes.length;
    } else {
      exceeded = limit;
      dropped.push(...stored.currentKinds);
      stored.currentKinds = empty;
    }
  }
  if (exceeded === null) return null;
  origin.lastFingerprint = -1;
  origin.bundles = origin.bundles.filter((stored) => stored.currentKinds.length > 0);
  return { limit: exceeded, kinds: dropped };
}

function exceededLimit(records: number, bytes: number): DroppedRecords['limit'] | null {
  if (records > limits.maxKindsPerOrigin) return 'maxKindsPerOrigin';
  return bytes > limits.maxOriginBytes ? 'maxOriginBytes' : null;
}

/** Allocates nothing when no kind or every kind is superseded, as in most cases. */
function withoutKinds(current: readonly number[], superseded: readonly number[]): readonly number[] {
  if (!current.some((kind) => superseded.includes(kind))) return current;
  const remaining = current.filter((kind) => !superseded.includes(kind));
  return remaining.length === 0 ? empty : remaining.slice();
}

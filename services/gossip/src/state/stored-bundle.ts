/** A bundle as a node keeps it, in its store and in the queues of its peers. */
import type { DecodedBundle } from '../format/bundle.ts';

export interface StoredBundle {
  readonly bundle: DecodedBundle;
  /** Connections that it crossed. */
  readonly hops: number;
  /** On the monotonic clock of this node, from its age on arrival. */
  readonly createdAtMs: number;
  /** For a bundle without a sample: the part of its stated age that this node has not accepted, but passes on. */
  readonly cutAgeMs?: number;
  /** Kinds of its records that no newer bundle supersedes, increasing; empty once all are superseded. */
  currentKinds: readonly number[];
}

export function totalBytes(bundles: readonly StoredBundle[]): number {
  return bundles.reduce((sum, { bundle }) => sum + bundle.bytes.length, 0);
}

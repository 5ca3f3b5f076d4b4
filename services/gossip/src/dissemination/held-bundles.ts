/**
 * Holds the bundles of an unknown origin until the one with its credential is admitted (PROTOCOL 9.9). An answer has them all,
 * but they arrive and are verified in any order. If the newer ones were dropped, the old one alone would look like a failure.
 */
import type { BundleArrival } from '../admission/bundle-checks.ts';
import { decodeBundle, kinds, originOffset, peekBundle } from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';

interface HeldBundle {
  readonly arrival: BundleArrival;
  readonly heldAtMs: number;
}

export class HeldBundles {
  readonly #context: Context;
  /** The origin that has waited longest comes first. */
  readonly #byOrigin = new Map<NodeId, HeldBundle[]>();
  #bytes = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Returns false if admission can decide on the bundle now. */
  hold(arrival: BundleArrival): boolean {
    const id = this.#awaitedOrigin(arrival);
    if (id === null) return false;
    const held = this.#byOrigin.get(id) ?? [];
    if (held.length >= limits.maxKindsPerOrigin) return false;
    // A copy, so that it does not keep its whole message in memory.
    held.push({ arrival: { ...arrival, bytes: Uint8Array.from(arrival.bytes) }, heldAtMs: this.#context.nowMs });
    this.#byOrigin.set(id, held);
    this.#bytes += arrival.bytes.length;
    for (const oldest of this.#byOrigin.keys()) {
      if (this.#bytes <= limits.maxHeldBytes) break;
      this.take(oldest);
    }
    return true;
  }

  /** Removes the bundles of this origin, and returns them with their present age. */
  take(id: NodeId): BundleArrival[] {
    const held = this.#byOrigin.get(id) ?? [];
    this.#byOrigin.delete(id);
    for (const { arrival } of held) this.#bytes -= arrival.bytes.length;
    return held.map(({ arrival, heldAtMs }) => ({ ...arrival, ageMs: arrival.ageMs + this.#context.nowMs - heldAtMs }));
  }

  /** The origin of a bundle that lacks only its credential; otherwise null. */
  #awaitedOrigin({ bytes, path }: BundleArrival): NodeId | null {
    const { origins, config } = this.#context;
    if (path === 'eager' || origins.find(bytes, originOffset) !== undefined) return null;
    if (peekBundle(bytes)?.hasClusterTag(config.clusterTag) !== true) return null;
    const decoded = decodeBundle(bytes);
    if (!decoded.ok || decoded.value.has(kinds.credential)) return null;
    const { origin } = decoded.value;
    return origin === config.self || origins.tombstone(origin) !== undefined ? null : origin;
  }
}

/**
 * Failed members that were dismissed: every node publishes the members that it was asked to dismiss, and every node
 * forgets them, even if it learns of the failed member later (PROTOCOL 8.10).
 */
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import type { NodeId } from '../format/bytes.ts';
import { type BundleReference, decodeBundleReferences, isLaterBundle } from '../format/node-lists.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Origin } from '../state/origin.ts';
import type { OriginTable } from '../state/origins.ts';

export class Dismissals {
  readonly #origins: OriginTable;
  readonly #onDismissed: (origin: Origin) => void;
  /**
   * Each dismissal is valid for bundles up to the bundle that it names, so a node that returns and fails again is
   * missed again.
   */
  readonly #byNode = new BoundedMap<NodeId, BundleReference & { readonly author: NodeId }>(limits.maxTombstones);

  constructor(origins: OriginTable, onDismissed: (origin: Origin) => void) {
    this.#origins = origins;
    this.#onDismissed = onDismissed;
  }

  /** Applies the dismissals in a merged bundle. */
  onMerged(bundle: DecodedBundle): void {
    const payload = bundle.payload(kinds.dismissals);
    for (const dismissal of (payload && decodeBundleReferences(payload)) ?? []) {
      const known = this.#byNode.get(dismissal.nodeId);
      if (known !== undefined && !isLaterBundle(dismissal, known)) continue;
      this.#byNode.set(dismissal.nodeId, { ...dismissal, author: bundle.origin });
      const origin = this.#origins.get(dismissal.nodeId);
      if (origin?.state === 'failed' && this.covers(origin)) this.#onDismissed(origin);
    }
  }

  /** Drops the dismissals of these authors. The members that they have removed already stay removed. */
  withdraw(isRevoked: (author: NodeId) => boolean): void {
    for (const [node, { author }] of this.#byNode) if (isRevoked(author)) this.#byNode.delete(node);
  }

  /** Whether the origin has published nothing since it was dismissed. */
  covers(origin: Origin): boolean {
    const dismissal = this.#byNode.get(origin.id);
    return dismissal !== undefined && !isLaterBundle(origin, dismissal);
  }
}

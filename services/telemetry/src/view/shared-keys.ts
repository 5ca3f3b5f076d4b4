import type { NodeId } from '@starling/gossip';

/**
 * If a node key is involved in two conflicts within this time, two processes are using the key. The warning about that
 * ends after the same time without a conflict.
 */
export const keyConflictWindowMs = 60_000;

/**
 * Whether one process or several processes use a node's key. `unclear` means that only one conflict was seen so far.
 * One conflict is no proof, because restoring a node from a backup also causes a conflict.
 */
export type KeyUse = 'single' | 'unclear' | 'shared';

/**
 * A restored node may repeat the incarnation of an earlier run, and so sign numbers that this run has used. The node gets
 * this time to notice that and to raise its incarnation.
 */
export const raiseTimeoutMs = 30_000;

export interface KeyConflict {
  /** The incarnation that ends the conflict. Absent for a conflict of this node's own key. */
  readonly raisedTo?: number;
  /** True if the key has signed two bundles with one number. */
  readonly isEquivocation?: boolean;
}

/**
 * Detects that two processes use the same node key. They then keep overriding each other's records (PROTOCOL 8.5), so a
 * conflict occurs every few seconds. A restore from a backup causes only one conflict.
 */
export class SharedKeys {
  readonly #conflicts = new Map<NodeId, KeyConflict & { lastAtMs: number; use: KeyUse }>();

  /** Records a conflicting use of a node's key, and returns the key's new state, or null if unchanged. */
  report(id: NodeId, nowMs: number, conflict: KeyConflict): KeyUse | null {
    const before = this.#conflicts.get(id);
    // An equivocation and the raise that answers it are two signs of one conflict.
    const isSame = conflict.raisedTo !== undefined && conflict.raisedTo === before?.raisedTo;
    const use = before === undefined || (isSame && before.use === 'unclear') ? 'unclear' : 'shared';
    this.#conflicts.set(id, { ...conflict, lastAtMs: nowMs, use });
    return use === before?.use ? null : use;
  }

  /** Marks and returns the nodes that have not raised their incarnation in time after an equivocation. */
  confirm(nowMs: number, incarnationOf: (id: NodeId) => number): NodeId[] {
    const overdue = [...this.#conflicts].filter(
      ([id, { isEquivocation = false, raisedTo = 0, use, lastAtMs }]) =>
        isEquivocation && use === 'unclear' && nowMs - lastAtMs >= raiseTimeoutMs && incarnationOf(id) < raisedTo,
    );
    for (const [id, conflict] of overdue) this.#conflicts.set(id, { ...conflict, lastAtMs: nowMs, use: 'shared' });
    return overdue.map(([id]) => id);
  }

  /**
   * Ends the warnings that two processes use the same node key, if no conflict has been seen for a while. Returns the
   * nodes whose warning has ended. Call this method regularly.
   */
  expire(nowMs: number): NodeId[] {
    const expired = [...this.#conflicts].filter(([, { lastAtMs }]) => nowMs - lastAtMs >= keyConflictWindowMs);
    for (const [id] of expired) this.#conflicts.delete(id);
    return expired.flatMap(([id, { use }]) => (use === 'shared' ? id : []));
  }

  isShared(id: NodeId): boolean {
    return this.#conflicts.get(id)?.use === 'shared';
  }

  forget(id: NodeId): void {
    this.#conflicts.delete(id);
  }
}

import type { NodeId } from '@starling/gossip';

/**
 * Two conflicts within this time show that two processes use a key. A key without a conflict for this long is not
 * shared.
 */
export const keyConflictWindowMs = 60_000;

/** `unclear`: another process uses the key, or the data directory of the node was restored from a backup. */
export type KeyUse = 'single' | 'unclear' | 'shared';

/**
 * Detects that two processes use the same node key. Each process then keeps raising its incarnation above the other's
 * (PROTOCOL 8.5), so a conflict occurs every few seconds. A restore from a backup causes only one conflict.
 */
export class SharedKeys {
  readonly #conflicts = new Map<NodeId, { lastAtMs: number; use: KeyUse }>();

  /**
   * Returns the new state of the key, or null if it is unchanged. `isProof`: this conflict alone shows that the key is
   * shared.
   */
  report(id: NodeId, nowMs: number, isProof: boolean): KeyUse | null {
    const before = this.#conflicts.get(id);
    const use = isProof || before !== undefined ? 'shared' : 'unclear';
    this.#conflicts.set(id, { lastAtMs: nowMs, use });
    return use === before?.use ? null : use;
  }

  /** Returns the nodes whose key is no longer shared. Call it regularly. */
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

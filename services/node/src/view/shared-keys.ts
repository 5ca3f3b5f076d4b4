import type { NodeId } from '@starling/gossip';

/**
 * Two conflicting uses of a node key within this time show that two processes have the key. The warning ends after this
 * long without a conflict.
 */
export const keyConflictWindowMs = 60_000;

/**
 * How many processes use a node's key. `unclear` means one conflict so far, which a restore from a backup would also
 * cause.
 */
export type KeyUse = 'single' | 'unclear' | 'shared';

/**
 * Detects that two processes use the same node key. They then keep overriding each other's records (PROTOCOL 8.5), so a
 * conflict occurs every few seconds. A restore from a backup causes only one conflict.
 */
export class SharedKeys {
  readonly #conflicts = new Map<NodeId, { lastAtMs: number; use: KeyUse }>();

  /**
   * Records a conflicting use of a node's key, and returns the key's new state, or null if unchanged. `isProof` is true
   * if this conflict alone is conclusive.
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

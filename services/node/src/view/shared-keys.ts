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

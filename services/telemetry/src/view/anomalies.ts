/** Detects wrong clocks, and node keys that two processes use, by comparing the records that nodes publish. */
import type { NodeStatus } from '@starling/contract';
import type { NodeId, Now } from '@starling/gossip';
import { ClockOffsets } from './clock-offsets.ts';
import { NetworkClock } from './network-clock.ts';
import type { NodeTable } from './node-table.ts';
import { type KeyConflict, type KeyUse, SharedKeys } from './shared-keys.ts';

export class Anomalies {
  readonly #table: NodeTable;
  readonly #clocks = new ClockOffsets();
  readonly networkClock = new NetworkClock((id) => this.#table.nodes.get(id)?.state === 'alive');
  readonly #sharedKeys = new SharedKeys();

  constructor(table: NodeTable) {
    this.#table = table;
  }

  /**
   * Records a clock measurement: `offsetMs` is how far the given node's clock appears to be ahead of the local clock.
   */
  measureClock(id: NodeId, offsetMs: number, now: Now): void {
    this.#clocks.measure(id, offsetMs);
    if (id !== this.#table.options.self) this.networkClock.measure(id, now.wallMs + offsetMs, now);
  }

  isKeyShared(id: NodeId): boolean {
    return this.#sharedKeys.isShared(id);
  }

  /**
   * Checks for wrong clocks, and ends outdated warnings that two processes use the same node key. Call this method with
   * each measurement of this node.
   */
  update(now: Now): void {
    this.#compareClocks(now);
    const incarnationOf = (id: NodeId): number => this.#table.nodes.get(id)?.incarnation ?? 0;
    for (const id of this.#sharedKeys.confirm(now.monotonicMs, incarnationOf)) this.#reportKeyUse(id, 'shared', now);
    for (const id of this.#sharedKeys.expire(now.monotonicMs)) this.#reportKeyUse(id, 'single', now);
  }

  forget(id: NodeId): void {
    this.#clocks.forget(id);
    this.networkClock.forget(id);
    this.#sharedKeys.forget(id);
  }

  /** Notes a sign that two processes use the same node key. */
  onKeyConflict(id: NodeId, now: Now, conflict: KeyConflict = {}): void {
    const use = this.#sharedKeys.report(id, now.monotonicMs, conflict);
    // A single conflict (`unclear`) does not prove that two processes use the same node key. Report a single conflict
    // only for this node's own key. For another node's key, the cause may just be a delayed message.
    if (use === 'shared' || (use === 'unclear' && id === this.#table.options.self)) this.#reportKeyUse(id, use, now);
  }

  #reportKeyUse(id: NodeId, use: KeyUse, now: Now): void {
    // A conflict that proves nothing is no finding, so the incident log has no event for it.
    if (use === 'unclear') {
      const text = `Others have newer records of ${this.#table.timeline.displayName(id)} than its own: its data directory was restored, or another process uses its key.`;
      this.#table.timeline.add('equivocation', id, text, now);
    }
    this.#table.options.onKeyUseChanged?.(id, use);
    this.#table.notifyChanged(id);
  }

  #compareClocks(now: Now): void {
    const isAlive = (id: NodeId) => this.#table.nodes.get(id)?.state === 'alive';
    for (const { id, offsetMs } of this.#clocks.compare(isAlive, now.monotonicMs)) {
      this.#table.options.onClockChanged?.(id, Math.round(offsetMs / 1_000));
      this.#table.notifyChanged(id);
    }
  }

  addTo<Summary extends NodeStatus>(node: Summary): Summary {
    const offsetMs = this.#clocks.reportedMs(node.id);
    const isKeyShared = this.#sharedKeys.isShared(node.id);
    if (offsetMs === 0 && !isKeyShared) return node;
    return {
      ...node,
      ...(offsetMs !== 0 && { clockOffsetSeconds: Math.round(offsetMs / 1_000) }),
      ...(isKeyShared && { isKeyShared }),
    };
  }
}

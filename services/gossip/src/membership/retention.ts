/** Whether absent members must be forgotten after `failedRetentionMs`, because an older node is present (PROTOCOL 8.3). */
import type { NodeId } from '../format/bytes.js';
import { protocolCapabilities } from '../format/capabilities.js';
import type { Context } from '../state/context.js';

/** The capabilities of a node that has just appeared may still be on their way. */
const announceWithinMs = 30_000;

export class Retention {
  readonly #context: Context;
  /** The answer visits every member, and many absent members may be due in one step. */
  #last = { atMs: Number.NaN, isLimited: false };

  constructor(context: Context) {
    this.#context = context;
  }

  isLimited(): boolean {
    const { nowMs, capabilities, catchUpPhase } = this.#context;
    if (this.#last.atMs === nowMs) return this.#last.isLimited;
    const lacking = catchUpPhase.isActive ? [] : capabilities.nodesWithout(protocolCapabilities.keepsAbsent);
    this.#last = { atMs: nowMs, isLimited: lacking.some((id) => nowMs - this.#presentSinceMs(id) >= announceWithinMs) };
    return this.#last.isLimited;
  }

  #presentSinceMs(id: NodeId): number {
    const { nowMs, origins, peers } = this.#context;
    return peers.findConnected(id)?.openedAtMs ?? origins.get(id)?.stateSinceMs ?? nowMs;
  }
}

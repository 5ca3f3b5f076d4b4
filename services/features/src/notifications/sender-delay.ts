/**
 * Measures how long gossip from the other notifying nodes takes. On overloaded machines, "I am sending this" can take
 * seconds to arrive, and a node that waited only the usual second would send a duplicate (PROTOCOL 8.11).
 */
import type { NodeId, Now } from '@starling/gossip';

export const senderDelayLimits = {
  /** The longest measured gossip delay is remembered for one to two periods of this length. */
  periodMs: 60_000,
  /**
   * Delays are measured against the fastest recent message. That baseline expires after one to two such periods, since
   * clocks may be set.
   */
  referencePeriodMs: 600_000,
  /**
   * The cap on the measured gossip delay. A clock that is set back looks like a delay, and must not hold notifications
   * back for long.
   */
  maxDelayMs: 15_000,
} as const;

/** Tracks the largest value seen in the current and the previous period. */
class RecentMaximum {
  readonly #periodMs: number;
  #period = 0;
  #present = Number.NEGATIVE_INFINITY;
  #previous = Number.NEGATIVE_INFINITY;

  constructor(periodMs: number) {
    this.#periodMs = periodMs;
  }

  /** Adds a value, and returns the maximum. */
  add(value: number, nowMs: number): number {
    const period = Math.floor(nowMs / this.#periodMs);
    if (period !== this.#period) {
      this.#previous = period === this.#period + 1 ? this.#present : Number.NEGATIVE_INFINITY;
      this.#present = Number.NEGATIVE_INFINITY;
      this.#period = period;
    }
    this.#present = Math.max(this.#present, value);
    return Math.max(this.#present, this.#previous);
  }
}

export class SenderDelay {
  /**
   * For each notifying node, the largest recent value of (its timestamp - our arrival time). This is the baseline for
   * delays, and includes the clock offset.
   */
  readonly #leads = new Map<NodeId, RecentMaximum>();
  readonly #delays = new RecentMaximum(senderDelayLimits.periodMs);

  /** Measures the delay of one record from another notifying node. `createdAtMs` is by that node's clock. */
  onRecord(sender: NodeId, createdAtMs: number, { wallMs, monotonicMs }: Now): void {
    const leads = this.#leads.get(sender) ?? new RecentMaximum(senderDelayLimits.referencePeriodMs);
    this.#leads.set(sender, leads);
    const leadMs = createdAtMs - wallMs;
    this.#delays.add(leads.add(leadMs, monotonicMs) - leadMs, monotonicMs);
  }

  keepOnly(senders: ReadonlySet<NodeId>): void {
    for (const sender of this.#leads.keys()) if (!senders.has(sender)) this.#leads.delete(sender);
  }

  /** Returns how much longer than usual the slowest recent record from another notifying node took to arrive. */
  delayMs(nowMs: number): number {
    return Math.min(senderDelayLimits.maxDelayMs, this.#delays.add(0, nowMs));
  }
}

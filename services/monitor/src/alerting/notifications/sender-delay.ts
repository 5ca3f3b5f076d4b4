/**
 * Measures how long messages from the other notifying nodes take to arrive. A node announces a notification to the
 * others before sending it, and normally waits one second for objections. On overloaded machines that is too short, and
 * duplicates would be sent (PROTOCOL 8.11).
 */
import type { NodeId, Now } from '@starling/gossip';

export const senderDelayLimits = {
  /** The longest measured delay between nodes is remembered for at least this long, and at most twice as long. */
  periodMs: 60_000,
  /**
   * A gossip message's delay is measured relative to the fastest recent message from the same node. That baseline
   * expires after about this time, because it becomes wrong if either node's clock is adjusted.
   */
  referencePeriodMs: 600_000,
  /**
   * A measured delay between nodes is capped at this value. A clock that is set back looks like a long delay, and must
   * not hold notifications back for long.
   */
  maxDelayMs: 15_000,
} as const;

/**
 * Tracks a recent maximum. Time is divided into periods of `periodMs`, and only values from the current and the
 * previous period count.
 */
class RecentMaximum {
  readonly #periodMs: number;
  #period = 0;
  #present = Number.NEGATIVE_INFINITY;
  #previous = Number.NEGATIVE_INFINITY;

  constructor(periodMs: number) {
    this.#periodMs = periodMs;
  }

  /** Records a value, and returns the largest value of the current and the previous period. */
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
   * The baseline for each notifying node: the timestamp of its fastest recent message, minus that message's arrival
   * time. Comparing other messages with this baseline gives their delay, even if the two nodes' clocks differ.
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

  /**
   * Returns the largest recent delay of gossip from the other notifying nodes. A delay is measured relative to the
   * fastest message from the same node.
   */
  delayMs(nowMs: number): number {
    return Math.min(senderDelayLimits.maxDelayMs, this.#delays.add(0, nowMs));
  }
}

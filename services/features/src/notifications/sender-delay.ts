/**
 * Measures how late the records of other senders arrive. On overloaded machines a claim can take seconds to spread, and
 * a sender that waited the usual second would repeat the message of another sender (PROTOCOL 8.11).
 */
import type { NodeId, Now } from '@starling/gossip';

export const senderDelayLimits = {
  /** The longest delay counts for one to two periods of this length. */
  periodMs: 60_000,
  /** The shortest transit time is the reference for one to two periods of this length, since clocks may be set. */
  referencePeriodMs: 600_000,
  /** A clock that is set back looks like a delay, and must not hold a message back for long. */
  maxDelayMs: 15_000,
} as const;

/** The largest value of the present and the previous period. */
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
   * For each sender, how far the timestamp of its fastest record was ahead of the arrival time, including the clock
   * offset.
   */
  readonly #leads = new Map<NodeId, RecentMaximum>();
  readonly #delays = new RecentMaximum(senderDelayLimits.periodMs);

  /** @param createdAtMs the timestamp of the record, by the clock of the sender */
  onRecord(sender: NodeId, createdAtMs: number, { wallMs, monotonicMs }: Now): void {
    const leads = this.#leads.get(sender) ?? new RecentMaximum(senderDelayLimits.referencePeriodMs);
    this.#leads.set(sender, leads);
    const leadMs = createdAtMs - wallMs;
    this.#delays.add(leads.add(leadMs, monotonicMs) - leadMs, monotonicMs);
  }

  keepOnly(senders: ReadonlySet<NodeId>): void {
    for (const sender of this.#leads.keys()) if (!senders.has(sender)) this.#leads.delete(sender);
  }

  /** Returns how much longer than usual the slowest recent record took. */
  delayMs(nowMs: number): number {
    return Math.min(senderDelayLimits.maxDelayMs, this.#delays.add(0, nowMs));
  }
}

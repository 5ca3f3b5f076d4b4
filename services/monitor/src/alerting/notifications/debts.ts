/**
 * The messages that one receiver still lacks, although another receiver has taken them (PROTOCOL 8.11).
 *
 * For example, the chat takes "shop is down" while the pager fails. The sender publishes that the pager is owed the
 * message, and keeps trying. Every other sender with that pager queues a copy, and these senders take turns. When one of
 * them succeeds, it publishes the receipt, and the others drop their copies.
 *
 * @clause 8.11 Owed messages
 * A message that one destination has taken stays owed to each destination whose receipt (4.10) is not taken. The sender
 * of the message continues at once. The other senders of that destination take their usual turns, from 5 s after they
 * have learned of the receipt and 10 s after the last delivery that they have seen. Their cause is `to ` and the first
 * 8 hexadecimal digits of SHA-256 over SINK (4.10).
 */
import { createHash } from 'node:crypto';
import type { NodeId, Now } from '@starling/gossip';
import type { OwedReceipt, Receipt } from '../common/receipts-record.ts';
import { sinkIdOf, type SinkIdentity } from './addresses.ts';
import type { DeliveryQueue } from './delivery-queue.ts';
import type { Announcement, Restatement } from './notification-plan.ts';
import { ownNoteOf, receiptKeysOf, type Receipts } from './receipts.ts';
import type { SenderView } from './sender-view.ts';
import { turnMs, Turns } from './turns.ts';

interface Debt {
  readonly receipt: Receipt;
  /** When this node has queued its copy, on the monotonic clock; null if this node has begun the message itself. */
  readonly copiedAtMs: number | null;
}

/** Returns the present form of each message for which `owed` returns a receipt. */
export type Restate = (owed: OwedReceipt) => readonly Restatement[];

export class Debts {
  /** The order of the senders that have this receiver. */
  readonly turns: Turns;
  /** What a sender claims while it delivers to this receiver. */
  claim: string;
  readonly #sink: SinkIdentity;
  readonly #queue: DeliveryQueue;
  readonly #receipts: Receipts;
  readonly #debts = new WeakMap<Announcement, Debt>();
  #turnDelayMs = 0;
  /** When another sender was last seen to deliver a message that this node had queued too. */
  #progressAtMs = Number.NEGATIVE_INFINITY;

  constructor(self: NodeId, sink: SinkIdentity, queue: DeliveryQueue, receipts: Receipts) {
    this.turns = new Turns(self);
    this.claim = claimOf(sinkIdOf(sink));
    this.#sink = sink;
    this.#queue = queue;
    this.#receipts = receipts;
  }

  has(announcement: Announcement): boolean {
    return this.#debts.has(announcement);
  }

  isOwn(announcement: Announcement): boolean {
    return this.#debts.get(announcement)?.copiedAtMs === null;
  }

  /** Returns true if the message waits for no other sender, because this node has begun it and the receiver works. */
  isUnhindered(announcement: Announcement): boolean {
    return this.isOwn(announcement) && this.#queue.lastError === null;
  }

  addOwn(announcement: Announcement, receipt: Receipt): void {
    this.#debts.set(announcement, { receipt, copiedAtMs: null });
  }

  /** Continues a message that the previous run had begun. A `notifications.json` of 0.6.0 has no receipt for it. */
  resume(announcement: Announcement): void {
    const receipt =
      this.#receiptFor(announcement) ?? this.#receipts.owe(this.#sink, sinkIdOf(this.#sink), announcement);
    if (receipt !== null) this.addOwn(announcement, receipt);
  }

  /**
   * @param id the present id of the receiver
   * @param holders the other senders that take turns, and have this receiver
   */
  updateTurns(id: string, holders: readonly NodeId[], { claims, stallMsOf }: SenderView, nowMs: number): void {
    this.claim = claimOf(id);
    this.turns.update(holders, claims, nowMs);
    this.#turnDelayMs = this.turns.delayMs(this.claim, stallMsOf);
  }

  isReady(announcement: Announcement, nowMs: number): boolean {
    if (this.isUnhindered(announcement)) return true;
    const copiedAtMs = this.#debts.get(announcement)?.copiedAtMs ?? null;
    // A sender that works through a long queue at the receiver's pace keeps its turn, even after its claim has lapsed.
    const firstTurnMs = Math.max((copiedAtMs ?? Number.NEGATIVE_INFINITY) + turnMs, this.#progressAtMs + 2 * turnMs);
    if (nowMs < firstTurnMs + this.#turnDelayMs) return false;
    return this.turns.holdsClaim(this.claim) || !this.turns.isWaiting(this.claim, nowMs, copiedAtMs ?? undefined);
  }

  /**
   * Makes the queue follow the receipts: adds the messages that are owed, and removes the messages that are not.
   * @param isSent returns true for a message that is no debt, and that another sender has delivered to some receiver
   * @param isOutdated returns true for a message that no receiver needs any more
   */
  follow(
    isSent: (announcement: Announcement) => boolean,
    isOutdated: (announcement: Announcement) => boolean,
    restate: Restate,
    { monotonicMs, wallMs }: Now,
  ): void {
    const isStale = (announcement: Announcement): boolean => {
      const receipt = this.#debts.get(announcement)?.receipt;
      return (
        isOutdated(announcement) ||
        (receipt === undefined ? isSent(announcement) : this.#isSettled(announcement, receipt))
      );
    };
    const copy = ({ announcement, receipt }: Restatement): void => {
      this.#debts.set(announcement, { receipt, copiedAtMs: monotonicMs });
      this.#queue.add(announcement, wallMs, !receipt.isUpdate);
    };
    const queued = this.#queue.items.map(({ announcement }) => announcement);
    const stale = queued.filter(isStale);
    if (stale.some((announcement) => this.has(announcement))) this.#progressAtMs = monotonicMs;
    const inUse = new Set(
      queued.filter((one) => !isStale(one)).flatMap(({ finding }) => receiptKeysOf(finding, this.#sink)),
    );
    const restated = restate((keys) => (keys.some((key) => inUse.has(key)) ? undefined : this.#receipts.owed(keys)));
    for (const restatement of restated) copy(restatement);
    // This node may no longer follow the problem, as after a restart. Its own form of the message then serves.
    const restatedKeys = new Set(restated.map(({ receipt }) => receipt.key));
    for (const announcement of stale) {
      const receipt = this.has(announcement) ? undefined : this.#receiptFor(announcement);
      if (receipt !== undefined && !restatedKeys.has(receipt.key)) copy({ announcement, receipt });
    }
    this.#queue.remove(isStale, wallMs);
  }

  /** Records that the receiver has taken a message. */
  onArrived(announcement: Announcement, wallMs: number): void {
    const receipt = this.#debts.get(announcement)?.receipt ?? this.#receiptFor(announcement);
    this.#receipts.onTaken(this.#sink, announcement, receipt, wallMs);
  }

  /** Returns true if the message was delivered or replaced. A receipt that has been forgotten proves neither. */
  #isSettled({ finding }: Announcement, { serial }: Receipt): boolean {
    const known = this.#receipts.get(receiptKeysOf(finding, this.#sink));
    return known !== undefined && (known.serial > serial || (known.serial === serial && known.isTaken));
  }

  /** Returns the receipt of an owed message that says the same as the given message. */
  #receiptFor(announcement: Announcement): Receipt | undefined {
    const { finding, status, occurrence } = announcement;
    const receipt = this.#receipts.owed(receiptKeysOf(finding, this.#sink));
    const isSame = receipt?.status === status && receipt.occurrence === occurrence;
    return isSame && receipt.note === ownNoteOf(announcement) ? receipt : undefined;
  }
}

function claimOf(id: string): string {
  return `to ${createHash('sha256').update(id).digest('hex').slice(0, 8)}`;
}

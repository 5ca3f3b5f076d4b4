/** Puts due notifications, debts and reminders into the queues of the destinations, and removes outdated ones. */
import type { Finding } from '@starling/monitor/api';
import { LostSenders, mayBeOfBrokenLine } from './broken-line.ts';
import type { QueuedItem } from './delivery-queue.ts';
import type { Announcement } from './notification-plan.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import type { Outlet } from './outlets.ts';
import { ownAbsenceIn } from './own-findings.ts';
import { receiptKeyOf } from './receipts.ts';
import { accepts, isFor } from './recipients.ts';
import { Reminders } from './reminders.ts';
import { Routing } from './routing.ts';
import type { SenderView } from './sender-view.ts';
import { keyOf } from './told-counts.ts';
import { activeSenders } from './turns.ts';
import {
  messageContextOf,
  type NotifierOptions,
  receiverNamesOf,
  recordDeliveries,
  type SenderParts,
  turnOf,
} from './sender-parts.ts';

export class QueueFiller {
  readonly #options: NotifierOptions;
  readonly #parts: SenderParts;
  readonly #reminders = new Reminders();
  /** The notifications that were the first alert about their problem when they were queued. */
  readonly #firstAlerts = new WeakSet<Announcement>();
  readonly #lostSenders = new LostSenders();
  /** The destinations that the previous run did not have, until they have got the open incidents. */
  #newOutlets: readonly Outlet[];
  #routing: Routing | null = null;

  constructor(options: NotifierOptions, parts: SenderParts) {
    this.#options = options;
    this.#parts = parts;
    this.#newOutlets = options.stored.announced.length === 0 ? [] : parts.outlets.all.filter(({ isNew }) => isNew);
  }

  get newOutlets(): readonly Outlet[] {
    return this.#newOutlets;
  }

  /** The routes by which the queues were last filled. */
  get routing(): Routing | null {
    return this.#routing;
  }

  /** Drops the notifications that a break of this node's own line has caused, once the other senders are back. */
  followLostSenders(view: SenderView): void {
    const lostSinceMs = this.#lostSenders.update(view, this.#options.clock.now().wallMs);
    if (lostSinceMs !== null && this.#hasNoLine) this.#forgetBrokenLine(lostSinceMs);
  }

  /** @param isSending false while the node holds its notifications back after a start */
  fill(view: SenderView, isSending: boolean): void {
    this.#adoptProblems(view);
    this.#enqueue(view, isSending);
    this.#remind();
  }

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  /** True if something has failed, and no destination is known to work. An empty queue proves nothing. */
  get #hasNoLine(): boolean {
    const tried = this.#parts.outlets.all.filter(({ queue }) => !queue.isEmpty);
    return tried.length > 0 && tried.every(({ queue }) => queue.lastError !== null);
  }

  /** Follows the problems that other senders have announced, and cannot end. */
  #adoptProblems(view: SenderView): void {
    const { self, clock, stored, orphans } = this.#options;
    const { counts, problems } = orphans();
    this.#parts.counts.onDelivered(counts, this.#nowMs);
    // The lost sender may have had other receivers than this sender.
    if (Object.keys(counts).length > 0 && Object.keys(stored.queues).length === 0)
      this.#newOutlets = this.#parts.outlets.all;
    const unsentEnds = this.#parts.outlets.owedEnds.unsent(clock.now().wallMs, view);
    for (const known of [...ownAbsenceIn(view, self), ...unsentEnds, ...problems])
      this.#parts.plan.adopt(known, this.#nowMs);
  }

  /** Drops what the broken line has caused. A problem that still lasts is then announced afresh. */
  #forgetBrokenLine(sinceMs: number): void {
    for (const { queue, debts } of this.#parts.outlets.all) {
      const dropped = queue.items
        .filter(({ queuedAtMs }) => queuedAtMs >= sinceMs)
        .map(({ announcement }) => announcement)
        .filter((item) => !debts.has(item) && mayBeOfBrokenLine(item));
      for (const { counts } of dropped) this.#parts.counts.unqueue(counts);
      queue.remove((announcement) => dropped.includes(announcement), this.#options.clock.now().wallMs);
      if (dropped.length > 0) queue.onTested();
    }
  }

  #enqueue({ nodeOf, zoneOf, stallMsOf }: SenderView, isSending: boolean): void {
    const { wallMs } = this.#options.clock.now();
    const extraTurnMs = this.#parts.turns.longestExtraMs(stallMsOf);
    const senders = {
      zoneOf,
      routing: (this.#routing = new Routing(this.#parts.outlets.receiverNames, this.#options.routes(), nodeOf)),
      turnDelayMsOf: (finding: Finding) => this.#parts.turns.delayMs(turnOf(finding), stallMsOf),
      extraTurnMs,
      hasStalledSince: (sinceMs: number) => extraTurnMs > 0 || this.#parts.wakeUp.hasPausedSince(sinceMs),
      accepts: (finding: Finding) => this.#parts.outlets.all.some(({ sink }) => accepts(sink, finding)),
    };
    for (const { queue, debts } of this.#parts.outlets.all)
      // Take the queued counters back, so that the plan sends an update if the other sender's alert has said less.
      for (const { announcement } of queue.items)
        if (!debts.has(announcement) && this.#isForestalled(announcement))
          this.#parts.counts.unqueue(announcement.counts);
    // The debts follow first, so that no new notification takes an overtaken notification for news that is still owed.
    for (const outlet of this.#parts.outlets.all) this.#followReceipts(outlet);
    const unwanted: Announcement[] = [];
    const announcements = this.#parts.plan.update(senders, this.#nowMs);
    for (const planned of announcements) {
      const announcement = this.#withExplainedEnd(planned);
      if (!this.#parts.outlets.add(announcement, wallMs)) unwanted.push(announcement);
      this.#parts.queuedAtMs.set(announcement, this.#nowMs);
      if (planned.status === 'begun' && this.#parts.counts.isAhead(planned)) this.#firstAlerts.add(announcement);
    }
    // An end may wait minutes for a retry, and must outlive this node.
    const hasEnd = announcements.some(({ status }) => status === 'ended');
    if (hasEnd && this.#parts.outlets.all.some(({ queue }) => queue.lastError !== null))
      this.#options.publish(receiptsKind, this.#parts.outlets.record);
    // The message about a cause speaks for its victims, so no other sender may announce these victims.
    recordDeliveries(this.#options, this.#parts, unwanted, null);
    if (isSending) this.#tellNewOutlets(senders.routing);
  }

  #withExplainedEnd(item: Announcement): Announcement {
    const isResolved = item.status === 'ended' && item.note === undefined;
    return isResolved ? { ...item, finding: this.#options.explainEnd(item.finding) } : item;
  }

  /** Drops what other senders have delivered to a destination, and queues what they have left to be delivered. */
  #followReceipts({ sink, debts }: Outlet): void {
    debts.follow(
      (item) => this.#isForestalled(item) || this.#parts.counts.isDelivered(item.counts),
      (item) => this.#isOutdated(item),
      (owed) => [
        ...this.#parts.plan
          .restate(sink, owed)
          .map(({ announcement, receipt }) => ({ announcement: this.#withExplainedEnd(announcement), receipt })),
        ...this.#parts.outlets.owedEnds
          .restate(sink, owed)
          .filter(({ announcement }) => !this.#parts.plan.follows(announcement.finding)),
      ],
      this.#options.clock.now(),
    );
  }

  /** Gives a destination that was added or corrected the incidents that the other destinations already know. */
  #tellNewOutlets(routing: Routing): void {
    for (const { sink, queue } of this.#newOutlets)
      for (const announcement of this.#parts.plan.catchUp(sink, this.#parts.outlets.idOf(sink), routing, this.#nowMs)) {
        // An acknowledgement opens no alert, so it does not make up for the first message.
        const isSameAlert = ({ announcement: { finding, note } }: QueuedItem): boolean =>
          finding.key === announcement.finding.key && note !== 'acknowledged';
        if (!isFor(sink, announcement) || queue.items.some(isSameAlert)) continue;
        // Another sender may have had the destination all along.
        const receipt = this.#parts.outlets.receipts.get([
          receiptKeyOf(announcement.finding, this.#parts.outlets.idOf(sink)),
        ]);
        if (receipt?.isTaken === true && receipt.occurrence === announcement.occurrence) continue;
        queue.add(announcement, this.#options.clock.now().wallMs);
        this.#parts.queuedAtMs.set(announcement, this.#nowMs);
      }
    this.#newOutlets = [];
  }

  /** Returns true for a first alert whose problem has been announced meanwhile. */
  #isForestalled(item: Announcement): boolean {
    return this.#firstAlerts.has(item) && !this.#parts.counts.isAhead(item);
  }

  /** Returns true for an alert, an update or a reminder about a problem whose end has been announced. */
  #isOutdated({ finding, status, note, occurrence = Number.POSITIVE_INFINITY }: Announcement): boolean {
    return (
      status === 'begun' && note !== 'superseded' && this.#parts.counts.deliveredCount(keyOf(finding)) >= 2 * occurrence
    );
  }

  #remind(): void {
    const reminded = this.#parts.outlets.all.filter(({ sink }) => sink.receiver.needsReminders === true);
    if (reminded.length === 0) return;
    if (
      !this.#reminders.update(
        this.#parts.plan.firingItems(receiverNamesOf(this.#options.sinks)),
        messageContextOf(this.#options),
        this.#nowMs,
      )
    )
      return;
    for (const { sink, queue } of reminded)
      queue.remind(
        this.#reminders.message(
          (item) => isFor(sink, item) && this.#parts.turns.rank(turnOf(item.finding)) < activeSenders,
        ),
      );
  }
}

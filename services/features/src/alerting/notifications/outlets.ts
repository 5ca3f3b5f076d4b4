/** The destinations of this sender, and the accounts of what they and the destinations of other senders were told. */
import type { NodeId } from '@starling/gossip';
import type { KnownNetwork } from '../../core/feature.js';
import { receiptLimits, receiptsKind, type ReceiptsRecord } from '../../records/receipts.js';
import { receiverNameOf, receivers, type Sink } from './addresses.js';
import { Line } from './broken-line.js';
import { Debts } from './debts.js';
import { DeliveryQueue } from './delivery-queue.js';
import type { Announcement } from './notification-plan.js';
import { OwedEnds } from './owed-ends.js';
import { lacksAlert, receiptKeyOf, Receipts } from './receipts.js';
import { type Addressee, isFor } from './recipients.js';
import type { SenderView } from './sender-view.js';
import { maxStoredProblems, type StoredState } from './stored-state.js';
import { addedKeyOf, keyOf, leftOutKeyOf, type ToldCounts } from './told-counts.js';

export interface Outlet {
  readonly sink: Sink;
  readonly queue: DeliveryQueue;
  readonly debts: Debts;
  readonly line: Line;
  failures: number;
}

export interface OutletOptions {
  readonly self: { readonly id: NodeId };
  readonly sinks: readonly Sink[];
  readonly stored: StoredState;
  /** Resolves to false if the line to a destination is dead. */
  readonly reaches?: (sink: Sink) => Promise<boolean>;
}

export class Outlets {
  readonly all: readonly Outlet[];
  readonly receipts = new Receipts();
  readonly owedEnds = new OwedEnds();
  readonly #counts: ToldCounts;
  /** The destinations that only other senders have. */
  #foreignSinks: readonly Addressee[] = [];

  constructor({ self, sinks, stored, reaches }: OutletOptions, counts: ToldCounts, nowMs: number) {
    this.#counts = counts;
    this.receipts.learn(stored.receipts ?? []);
    // One notification in several queues must be one object, so that its first delivery finds it in the other queues.
    const restored = new Map<string, Announcement>();
    this.all = sinks.map((sink) => {
      const items = (stored.queues[sink.name] ?? []).map(({ isUndelivered = false, ...item }) => {
        const text = JSON.stringify(item.announcement);
        const announcement = restored.get(text) ?? item.announcement;
        restored.set(text, announcement);
        return { item: { ...item, announcement }, isUndelivered };
      });
      const queue = new DeliveryQueue(
        sink.receiver,
        items.map(({ item }) => item),
      );
      const debts = new Debts(self.id, sink.name, queue, this.receipts);
      for (const { item, isUndelivered } of items) {
        if (isUndelivered) counts.onQueued(item.announcement.counts, nowMs);
        else debts.resume(item.announcement);
        if (item.announcement.status === 'ended') this.owedEnds.add(item.announcement.finding);
      }
      return { sink, queue, debts, line: new Line(async () => reaches?.(sink) ?? true), failures: 0 };
    });
  }

  get record(): ReceiptsRecord {
    const sinks = this.all.map(({ sink }) => ({ name: sink.name, type: sink.receiver.type }));
    this.#forgetTakenEnds();
    return { sinks, receipts: this.receipts.newest, endedProblems: this.owedEnds.newest };
  }

  /** Merges the record of a sender. */
  learn({ receipts, endedProblems }: ReceiptsRecord): void {
    this.receipts.learn(receipts);
    this.owedEnds.learn(endedProblems);
  }

  /** The names by which the routes address the destinations of all senders. */
  get receiverNames(): string[] {
    return [...this.all.map(({ sink }) => sink), ...this.#foreignSinks].map(({ name }) => receiverNameOf(name));
  }

  /** Learns which destinations the other senders have. A sender of an earlier release states none. */
  update(view: SenderView, network: Pick<KnownNetwork, 'record'>, nowMs: number): void {
    const sinksOf = (sender: NodeId): ReceiptsRecord['sinks'] => network.record(receiptsKind, sender)?.sinks ?? [];
    const foreign = new Map([...view.senders].flatMap(sinksOf).map(({ name, type }) => [name, type]));
    for (const { sink, debts } of this.all) {
      const name = sink.name.slice(0, receiptLimits.maxSinkNameBytes);
      foreign.delete(name);
      const holders = view.otherSenders.filter((sender) => sinksOf(sender).some((other) => other.name === name));
      debts.updateTurns(holders, view, nowMs);
    }
    this.#foreignSinks = [...foreign].map(([name, type]) => ({
      name,
      receiver: receivers.find((receiver) => receiver.type === type) ?? {},
    }));
    this.#forgetTakenEnds();
  }

  /** Queues a notification for the destinations that get it. Returns false if there is no such destination. */
  add(announcement: Announcement, wallMs: number): boolean {
    let isWanted = false;
    for (const { sink, queue } of this.all) {
      const item = this.#asSeenBy(sink, announcement);
      if (!isFor(sink, item)) continue;
      queue.add(announcement, wallMs, item.note === 'missed');
      isWanted = true;
    }
    return isWanted;
  }

  /**
   * Records that a notification has left this node. If no sender has delivered the notification before, it counts as
   * told from now on, and is owed to all its other destinations.
   * @param taker the destination that has taken the notification; null if this node has no destination for it
   */
  onDelivered(announcement: Announcement, taker: Outlet | null, nowMs: number): void {
    if (taker?.debts.has(announcement) !== true && !this.#counts.isDelivered(announcement.counts)) {
      // An open incident that a new destination gets is no news for any other destination.
      const isCatchUp = taker !== null && addedKeyOf(announcement, taker.sink.name) in announcement.counts;
      for (const sink of isCatchUp ? [taker.sink] : [...this.all.map((one) => one.sink), ...this.#foreignSinks]) {
        const item = this.#asSeenBy(sink, announcement);
        const receipt = isFor(sink, item) ? this.receipts.owe(sink.name, item) : null;
        if (receipt !== null) this.all.find((one) => one.sink === sink)?.debts.addOwn(announcement, receipt);
      }
      if (announcement.status === 'ended') this.owedEnds.add(announcement.finding);
      this.#counts.onDelivered(announcement.counts, nowMs);
    }
    taker?.debts.onArrived(announcement);
  }

  /** Returns the queues in their stored form, except for the queues of the given destinations. */
  storedQueues(omitted: readonly Outlet[]): StoredState['queues'] {
    return Object.fromEntries(
      this.all
        .filter((outlet) => !omitted.includes(outlet))
        .map(({ sink, queue, debts }) => [
          sink.name,
          queue.items
            .slice(0, maxStoredProblems)
            .map((item) => ({ ...item, isUndelivered: !debts.isOwn(item.announcement) })),
        ]),
    );
  }

  #forgetTakenEnds(): void {
    const names = [...this.all.map(({ sink }) => sink), ...this.#foreignSinks].map(({ name }) => name);
    this.owedEnds.keepOwed(names, this.receipts);
  }

  /** For a destination that has not got the alert, an update becomes the alert, and an end becomes "began and ended". */
  #asSeenBy({ name }: Addressee, announcement: Announcement): Announcement {
    const { finding, status, occurrence = 0 } = announcement;
    if (status === 'begun') {
      const wasLeftOut = this.#counts.deliveredCount(leftOutKeyOf(finding, receiverNameOf(name))) % 2 === 1;
      return wasLeftOut ? { ...announcement, isUpdate: false } : announcement;
    }
    const isMissed =
      this.#counts.deliveredCount(keyOf(finding)) < 2 * occurrence - 1 ||
      lacksAlert(this.receipts.get(receiptKeyOf(finding, name)), occurrence);
    return isMissed ? { ...announcement, note: 'missed' } : announcement;
  }
}

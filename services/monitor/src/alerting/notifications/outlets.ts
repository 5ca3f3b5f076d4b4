/** The destinations of this sender, and the accounts of what they and the destinations of other senders were told. */
import type { NodeId, Now } from '@starling/gossip';
import type { KnownNetwork } from '@starling/telemetry/feature';
import { receiptLimits, receiptsKind, type ReceiptsRecord } from '../common/receipts-record.ts';
import { channelIdOf, possibleIdsOf, presentIdOf, receiverNameOf, type Sink } from './addresses.ts';
import { Debts } from './debts.ts';
import { asMissed, DeliveryQueue } from './delivery-queue.ts';
import type { Line } from './line.ts';
import type { Announcement } from './notification-plan.ts';
import { OwedEnds } from './owed-ends.ts';
import { lacksAlert, receiptKeysOf, Receipts } from './receipts.ts';
import { type Addressee, addresseesOf, isFor } from './recipients.ts';
import type { SenderView } from './sender-view.ts';
import { maxStoredProblems, storedNamesOf, type StoredState } from './stored-state.ts';
import { addedKeyOf, keyOf, leftOutKeyOf, type ToldCounts } from './told-counts.ts';

export interface Outlet {
  readonly sink: Sink;
  readonly queue: DeliveryQueue;
  readonly debts: Debts;
  readonly line: Line | undefined;
  /** True if the previous run has stored no queue for the destination. */
  readonly isNew: boolean;
  failures: number;
  /** When the destination last took a message from this node; 0 if that is unknown. */
  takenAtMs: number;
}

export interface SinkStatus {
  readonly name: string;
  /** Why deliveries to this destination fail; null while they work. */
  readonly failureReason: string | null;
  readonly failures: number;
  readonly dropped: number;
}

export interface OutletOptions {
  readonly self: { readonly id: NodeId };
  readonly sinks: readonly Sink[];
  readonly stored: StoredState;
  readonly lines?: ReadonlyMap<Sink, Line>;
}

export class Outlets {
  readonly all: readonly Outlet[];
  readonly receipts = new Receipts();
  readonly owedEnds: OwedEnds;
  readonly #self: NodeId;
  readonly #counts: ToldCounts;
  /** The destinations that only other senders have. */
  #foreignSinks: readonly Addressee[] = [];

  constructor({ self, sinks, stored, lines }: OutletOptions, counts: ToldCounts, nowMs: number) {
    this.#self = self.id;
    this.#counts = counts;
    this.owedEnds = new OwedEnds(counts);
    this.receipts.learn(stored.receipts ?? []);
    // One notification in several queues must be one object, so that its first delivery finds it in the other queues.
    const restored = new Map<string, Announcement>();
    const storedNames = storedNamesOf(sinks, stored);
    this.all = sinks.map((sink, i) => {
      const name = storedNames[i];
      const storedItems = name === undefined ? undefined : stored.queues[name];
      const takenAtMs = name === undefined ? 0 : (stored.takenAtMs?.[name] ?? 0);
      const items = (storedItems ?? []).map(({ isUndelivered = false, ...item }) => {
        const text = JSON.stringify(item.announcement);
        const announcement = restored.get(text) ?? item.announcement;
        restored.set(text, announcement);
        return { item: { ...item, announcement }, isUndelivered };
      });
      const queue = new DeliveryQueue(
        sink.receiver,
        items.map(({ item }) => item),
      );
      const debts = new Debts(self.id, sink, queue, this.receipts);
      for (const { item, isUndelivered } of items) {
        if (isUndelivered) counts.onQueued(item.announcement.counts, nowMs);
        else debts.resume(item.announcement);
        if (item.announcement.status === 'ended') this.owedEnds.add(item.announcement);
      }
      return { sink, queue, debts, line: lines?.get(sink), isNew: storedItems === undefined, failures: 0, takenAtMs };
    });
  }

  get record(): ReceiptsRecord {
    const sinks = this.all.map(({ sink: { name, receiver, isNamed = false }, takenAtMs }) => ({
      name,
      type: receiver.type,
      isNamed,
      takenAtMs,
    }));
    for (const { queue } of this.all)
      for (const { announcement } of queue.lastError === null ? [] : queue.items)
        if (announcement.status === 'ended') this.owedEnds.add(announcement);
    this.#forgetTakenEnds();
    const checksums = this.all.map(({ sink }) => sink.checksum ?? 0);
    return { sinks, receipts: this.receipts.newest, endedProblems: this.owedEnds.newest, checksums };
  }

  /** Merges the record of a sender. */
  learn({ receipts, endedProblems }: ReceiptsRecord): void {
    this.receipts.learn(receipts);
    this.owedEnds.learn(endedProblems);
  }

  /** The names by which the routes address the destinations of all senders. */
  get receiverNames(): string[] {
    return this.#allSinks.map(({ name }) => receiverNameOf(name));
  }

  /** Returns the id under which the senders now count the messages to a destination. */
  idOf(sink: Addressee): string {
    return presentIdOf(sink, this.#allSinks);
  }

  /** Learns which destinations the other senders have. */
  update(view: SenderView, network: Pick<KnownNetwork, 'record'>, nowMs: number): void {
    const sinksOf = (sender: NodeId): Addressee[] => {
      const record = network.record(receiptsKind, sender);
      return record === undefined ? [] : addresseesOf(record);
    };
    const asPublished = (text: string): string => text.slice(0, receiptLimits.maxSinkNameBytes);
    const addressOf = (sink: Addressee): string => `${asPublished(channelIdOf(sink))} ${asPublished(sink.name)}`;
    const foreign = new Map([...view.senders].flatMap(sinksOf).map((sink) => [addressOf(sink), sink]));
    for (const { sink } of this.all) foreign.delete(addressOf(sink));
    this.#foreignSinks = [...foreign.values()];
    for (const { sink, debts } of this.all) {
      const id = this.idOf(sink);
      const isSame = (other: Addressee): boolean => possibleIdsOf(other).map(asPublished).includes(asPublished(id));
      const holders = view.otherSenders.filter((sender) => sinksOf(sender).some(isSame));
      debts.updateTurns(id, holders, view, nowMs);
    }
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
  onDelivered(announcement: Announcement, taker: Outlet | null, { monotonicMs, wallMs }: Now): void {
    if (taker?.debts.has(announcement) !== true && !this.#counts.isDelivered(announcement.counts)) {
      // An open incident that a new destination gets is no news for any other destination.
      const isCatchUp =
        taker !== null && possibleIdsOf(taker.sink).some((id) => addedKeyOf(announcement, id) in announcement.counts);
      const owedIds = new Set<string>();
      for (const sink of isCatchUp ? [taker.sink] : this.#allSinks) {
        const id = this.idOf(sink);
        const item = this.#asSeenBy(sink, announcement);
        if (!isFor(sink, item) || owedIds.has(id)) continue;
        owedIds.add(id);
        const receipt = this.receipts.owe(sink, id, item);
        if (receipt !== null) this.all.find((one) => one.sink === sink)?.debts.addOwn(announcement, receipt);
      }
      if (announcement.status === 'ended') this.owedEnds.add(announcement);
      else if (announcement.finding.node === this.#self) this.owedEnds.addOpen(announcement);
      this.#counts.onDelivered(announcement.counts, monotonicMs);
    }
    taker?.debts.onArrived(announcement, wallMs);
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

  get #allSinks(): Addressee[] {
    return [...this.all.map(({ sink }) => sink), ...this.#foreignSinks];
  }

  #forgetTakenEnds(): void {
    this.owedEnds.keepOwed(this.#allSinks, this.receipts);
  }

  /** For a destination that has not got the alert, an update becomes the alert, and an end becomes "began and ended". */
  #asSeenBy(sink: Addressee, announcement: Announcement): Announcement {
    const { finding, status, occurrence = 0 } = announcement;
    if (status === 'begun') {
      const wasLeftOut = this.#counts.deliveredCount(leftOutKeyOf(finding, receiverNameOf(sink.name))) % 2 === 1;
      return wasLeftOut ? { ...announcement, isUpdate: false } : announcement;
    }
    const isMissed =
      this.#counts.deliveredCount(keyOf(finding)) < 2 * occurrence - 1 ||
      lacksAlert(this.receipts.get(receiptKeysOf(finding, sink)), occurrence);
    return isMissed ? asMissed(announcement) : announcement;
  }
}

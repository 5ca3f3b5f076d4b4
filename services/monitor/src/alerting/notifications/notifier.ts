/**
 * Runs one sender: follows the other senders, has the queues filled (queue-filler.ts) and sent (dispatcher.ts), and saves
 * the state.
 */
import type { NodeId } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { followStalls } from '@starling/runtime';
import { NotificationPlan, notificationTimes } from './notification-plan.ts';
import { notificationsKind, receiversKind } from '../../records/notification-records.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import { Outlets, type SinkStatus } from './outlets.ts';
import { SenderDelay } from './sender-delay.ts';
import { type SenderView, senderViewOf } from './sender-view.ts';
import { StateChanges } from './state-changes.ts';
import { ToldCounts } from './told-counts.ts';
import { activeSenders, Turns } from './turns.ts';
import { WakeUp } from './wake-up.ts';
import { Dispatcher, type TestResult } from './dispatcher.ts';
import { QueueFiller } from './queue-filler.ts';
import { allTurnsOf, type NotifierOptions, receiverNamesOf, type SenderParts } from './sender-parts.ts';

/** While all queued messages wait for a retry, the findings are computed only this often. */
const restingIntervalMs = 5_000;

export class Notifier {
  readonly #options: NotifierOptions;
  readonly #parts: SenderParts;
  readonly #filler: QueueFiller;
  readonly #dispatcher: Dispatcher;
  readonly #takeStallMs: () => number;
  readonly #senderDelay = new SenderDelay();
  #sendsFromMs: number;
  #restsUntilMs = 0;
  #view: SenderView | undefined;
  readonly #changes = new StateChanges();

  constructor(options: NotifierOptions) {
    const { self, sinks, stored, network } = options;
    this.#options = options;
    const counts = new ToldCounts();
    counts.onDelivered(stored.counts, this.#nowMs);
    this.#parts = {
      counts,
      plan: new NotificationPlan(counts, options.problems, this.#nowMs, stored.announced, options.exceptions),
      turns: new Turns(self.id),
      outlets: new Outlets(options, counts, this.#nowMs),
      wakeUp: new WakeUp(options.clock.now()),
      queuedAtMs: new WeakMap(),
    };
    this.#filler = new QueueFiller(options, this.#parts);
    this.#dispatcher = new Dispatcher(options, this.#parts, {
      view: () => this.#view,
      routing: () => this.#filler.routing,
      gossipDelayMs: () => this.#senderDelay.delayMs(this.#nowMs),
      store: () => this.#store(),
    });
    this.#takeStallMs = followStalls(options.scheduler.lostTime);
    this.#sendsFromMs = this.#nowMs + notificationTimes.startMs;
    network.onRecord(notificationsKind, (_node, told) => counts.learn(told, this.#nowMs) && this.repeatRecords());
    network.onRecord(receiptsKind, (_node, record) => this.#parts.outlets.learn(record));
    this.#dispatcher.publishState();
    if (sinks.length === 0) return;
    options.publish(receiversKind, receiverNamesOf(this.#options.sinks));
    options.publish(receiptsKind, this.#parts.outlets.record);
    options.publish(notificationsKind, this.#parts.counts.notified);
  }

  /**
   * True if a notification is due or queued. The caller must then call `update` every second, not just with each
   * measurement.
   */
  get isWaiting(): boolean {
    return this.#parts.plan.nextDueMs <= this.#nowMs || this.#parts.outlets.all.some(({ queue }) => !queue.isEmpty);
  }

  /** True if `update` may be left out now, because only retries are waiting, and none of them is due. */
  get isResting(): boolean {
    const nowMs = this.#nowMs;
    if (nowMs >= this.#restsUntilMs || this.#parts.plan.nextDueMs <= nowMs) return false;
    return this.#parts.outlets.all.every(({ queue }) => queue.isEmpty || queue.restsUntil(nowMs + restingIntervalMs));
  }

  /** True if a notification will soon be due, unless another node sends it first. */
  get expectsMessage(): boolean {
    return Number.isFinite(this.#parts.plan.nextDueMs);
  }

  get statuses(): SinkStatus[] {
    return this.#parts.outlets.all.map(({ sink: { name }, queue, failures }) => ({
      ...{ name, failures, dropped: queue.dropped },
      failureReason: queue.failureReason(this.#nowMs),
    }));
  }

  /** Call this method every few seconds, so that the notifier learns of a stall or a suspend soon after its end. */
  onTick(): void {
    const stallMs = this.#takeStallMs();
    this.#parts.wakeUp.onRunning(this.#options.clock.now(), stallMs, this.#options.scheduler.lostTime.isStarved());
    for (const turns of allTurnsOf(this.#parts)) turns.onStalled(stallMs, this.#nowMs);
  }

  /**
   * Measures how long gossip from other notifying nodes takes to arrive. Call this method for each message that a peer
   * sent without being asked. `origin` is the message's author, and `createdAtMs` is by the author's clock.
   */
  onPushed(origin: NodeId, createdAtMs: number): void {
    if (this.#view?.senders.has(origin)) this.#senderDelay.onRecord(origin, createdAtMs, this.#options.clock.now());
  }

  /** Tells the other senders of a destination's new checksum. */
  onChecksumChanged(): void {
    this.#options.publish(receiptsKind, this.#parts.outlets.record, { isUrgent: true });
  }

  /** A forgotten or restored sender may have had the only record of its messages, so a few senders repeat that record. */
  repeatRecords(): void {
    if (this.#parts.outlets.all.length === 0 || this.#parts.turns.rank(notificationsKind.name) >= activeSenders) return;
    this.#options.publish(receiptsKind, this.#parts.outlets.record);
    this.#options.publish(notificationsKind, this.#parts.counts.notified);
  }

  /**
   * Sends the notifications that are due. Call this with each measurement, and every second while `isWaiting` is true.
   */
  update(): void {
    const { self, network, heartbeat } = this.#options;
    const view = senderViewOf(self.id, network, this.#options.clock.now().wallMs);
    this.#view = view;
    this.#restsUntilMs = this.#nowMs + restingIntervalMs;
    this.#senderDelay.keepOnly(view.senders);
    this.onTick();
    const isStale = this.#parts.wakeUp.isViewStale(self.id, () => network.statuses(), this.#nowMs);
    // After the machine was suspended, hold notifications back for as long as after a start. This node must first learn
    // which notifications other nodes have sent in the meantime.
    if (isStale) this.#sendsFromMs = this.#nowMs + notificationTimes.startMs;
    this.#parts.turns.update(view.otherSenders, view.claims, this.#nowMs);
    this.#parts.outlets.update(view, network, this.#nowMs);
    this.#filler.followLostSenders(view);
    heartbeat?.update(view.states, this.#nowMs);
    // Send nothing while this node's knowledge of the network is incomplete: it may not know what other nodes have
    // already sent.
    if (this.#parts.outlets.all.length > 0 && !isStale && network.asOf().catchingUpSince === undefined) {
      const isSending = this.#nowMs >= this.#sendsFromMs;
      this.#filler.fill(view, isSending);
      for (const outlet of this.#parts.outlets.all) this.#dispatcher.sendNext(outlet, isSending);
      this.#store();
    }
    this.#dispatcher.publishState();
  }

  test(severity?: Finding['severity']): Promise<TestResult[]> {
    return this.#dispatcher.test(severity);
  }

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  #store(): void {
    // A destination stays new, also across a restart, until the open incidents are in its queue.
    const state = this.#changes.next(
      this.#parts.plan.announced,
      this.#parts.counts,
      this.#parts.outlets,
      this.#filler.newOutlets,
    );
    if (state !== null) this.#options.store(state);
  }
}

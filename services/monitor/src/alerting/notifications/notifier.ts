/** Delivers due notifications through one queue for each destination, and tells the other nodes what was delivered. */
import type { NodeId } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { followStalls } from '@starling/runtime';
import type { Route } from '../../core/policy/sections/routes.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { type KnownNetwork, majorityClockOf, type OwnNode } from '@starling/telemetry/feature';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import type { FindingResults, Needs } from '../../core/feature/needs.ts';
import { receiverNameOf, type Sink } from './addresses.ts';
import { LostSenders, mayBeOfBrokenLine } from './broken-line.ts';
import { type Delivery, DeliveryError, type QueuedItem, queueLimits } from './delivery-queue.ts';
import type { Heartbeat } from './heartbeat.ts';
import { linesOf, type Notification, type MessageContext } from './message.ts';
import { type Announcement, NotificationPlan, notificationTimes } from './notification-plan.ts';
import { notificationsKind, receiversKind, senderKind, type SenderState } from '../../records/notification-records.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import type { Orphans } from './orphaned-alerts.ts';
import { type Outlet, type OutletOptions, Outlets, type SinkStatus } from './outlets.ts';
import { ownAbsenceIn, testMessage } from './own-findings.ts';
import { receiptKeyOf } from './receipts.ts';
import { accepts, isFor } from './recipients.ts';
import { Reminders } from './reminders.ts';
import { Routing } from './routing.ts';
import { SenderDelay } from './sender-delay.ts';
import { type SenderView, senderViewOf } from './sender-view.ts';
import { StateChanges } from './state-changes.ts';
import type { StoredState } from './stored-state.ts';
import { keyOf, ToldCounts } from './told-counts.ts';
import { activeSenders, Turns } from './turns.ts';
import { WakeUp } from './wake-up.ts';

export interface NotifierOptions extends OutletOptions, Needs<'publish' | 'guard' | 'clock'> {
  readonly explainEnd: (finding: Finding) => Finding;
  readonly problems: Pick<FindingResults['problems'], 'open' | 'ended' | 'resume'>;
  readonly scheduler: Pick<FeatureContext['scheduler'], 'lostTime'>;
  readonly exceptions?: FindingResults['exceptions'];
  readonly self: Pick<OwnNode, 'id' | 'name' | 'cluster'>;
  readonly network: Pick<KnownNetwork, 'asOf' | 'statuses' | 'record' | 'onRecord'>;
  readonly log: Pick<FeatureContext['log'], 'info' | 'warn'>;
  readonly routes: () => readonly Route[];
  readonly orphans: () => Orphans;
  readonly heartbeat: Heartbeat | null;
  readonly pageUrl: string | null;
  /**
   * Delivers one message to one destination.
   * @throws DeliveryError
   */
  readonly send: (sink: Sink, message: Notification, context: MessageContext) => Promise<void>;
  readonly store: (state: StoredState) => void;
}

interface TestResult {
  readonly name: string;
  /** Why the test message failed; null if it arrived. */
  readonly error: string | null;
}

const testIntervalMs = 10_000;
/** While all queued messages wait for a retry, the findings are computed only this often. */
const restingIntervalMs = 5_000;

export class Notifier {
  readonly #options: NotifierOptions;
  readonly #counts = new ToldCounts();
  readonly #plan: NotificationPlan;
  readonly #turns: Turns;
  readonly #reminders = new Reminders();
  readonly #outlets: Outlets;
  /** When each notification was queued, on the monotonic clock. */
  readonly #queuedAtMs = new WeakMap<Announcement, number>();
  /** The notifications that were the first alert about their problem when they were queued. */
  readonly #firstAlerts = new WeakSet<Announcement>();
  readonly #wakeUp: WakeUp;
  readonly #takeStallMs: () => number;
  readonly #lostSenders = new LostSenders();
  readonly #senderDelay = new SenderDelay();
  /** The destinations that the previous run did not have, until they have got the open incidents. */
  #newOutlets: readonly Outlet[];
  #sendsFromMs: number;
  #restsUntilMs = 0;
  #view: SenderView | undefined;
  #routing: Routing | null = null;
  #published: SenderState | null = null;
  readonly #changes = new StateChanges();
  readonly #lastTestsAtMs = new Map<Finding['severity'], number>();

  constructor(options: NotifierOptions) {
    const { self, sinks, stored, network } = options;
    this.#options = options;
    this.#counts.onDelivered(stored.counts, this.#nowMs);
    this.#plan = new NotificationPlan(
      this.#counts,
      options.problems,
      this.#nowMs,
      stored.announced,
      options.exceptions,
    );
    this.#turns = new Turns(self.id);
    this.#wakeUp = new WakeUp(options.clock.now());
    this.#takeStallMs = followStalls(options.scheduler.lostTime);
    this.#sendsFromMs = this.#nowMs + notificationTimes.startMs;
    this.#outlets = new Outlets(options, this.#counts, this.#nowMs);
    this.#newOutlets = stored.announced.length === 0 ? [] : this.#outlets.all.filter(({ isNew }) => isNew);
    network.onRecord(notificationsKind, (_node, told) => this.#counts.learn(told, this.#nowMs) && this.repeatRecords());
    network.onRecord(receiptsKind, (_node, record) => this.#outlets.learn(record));
    this.#publishState();
    if (sinks.length === 0) return;
    options.publish(receiversKind, this.#receiverNames);
    options.publish(receiptsKind, this.#outlets.record);
    options.publish(notificationsKind, this.#counts.notified);
  }

  /**
   * True if a notification is due or queued. The caller must then call `update` every second, not just with each
   * measurement.
   */
  get isWaiting(): boolean {
    return this.#plan.nextDueMs <= this.#nowMs || this.#outlets.all.some(({ queue }) => !queue.isEmpty);
  }

  /** True if `update` may be left out now, because only retries are waiting, and none of them is due. */
  get isResting(): boolean {
    const nowMs = this.#nowMs;
    if (nowMs >= this.#restsUntilMs || this.#plan.nextDueMs <= nowMs) return false;
    return this.#outlets.all.every(({ queue }) => queue.isEmpty || queue.restsUntil(nowMs + restingIntervalMs));
  }

  /** True if a notification will soon be due, unless another node sends it first. */
  get expectsMessage(): boolean {
    return Number.isFinite(this.#plan.nextDueMs);
  }

  get statuses(): SinkStatus[] {
    return this.#outlets.all.map(({ sink: { name }, queue, failures }) => ({
      ...{ name, failures, dropped: queue.dropped },
      failureReason: queue.failureReason(this.#nowMs),
    }));
  }

  /** Call this method every few seconds, so that the notifier learns of a stall or a suspend soon after its end. */
  onTick(): void {
    const stallMs = this.#takeStallMs();
    this.#wakeUp.onRunning(this.#options.clock.now(), stallMs, this.#options.scheduler.lostTime.isStarved());
    for (const turns of this.#allTurns) turns.onStalled(stallMs, this.#nowMs);
  }

  /**
   * Measures how long gossip from other notifying nodes takes to arrive. Call this method for each message that a peer
   * sent without being asked. `origin` is the message's author, and `createdAtMs` is by the author's clock.
   */
  onPushed(origin: NodeId, createdAtMs: number): void {
    if (this.#view?.senders.has(origin)) this.#senderDelay.onRecord(origin, createdAtMs, this.#options.clock.now());
  }

  /** A forgotten or restored sender may have had the only record of its messages, so a few senders repeat that record. */
  repeatRecords(): void {
    if (this.#outlets.all.length === 0 || this.#turns.rank(notificationsKind.name) >= activeSenders) return;
    this.#options.publish(receiptsKind, this.#outlets.record);
    this.#options.publish(notificationsKind, this.#counts.notified);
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
    const isStale = this.#wakeUp.isViewStale(self.id, () => network.statuses(), this.#nowMs);
    // After the machine was suspended, hold notifications back for as long as after a start. This node must first learn
    // which notifications other nodes have sent in the meantime.
    if (isStale) this.#sendsFromMs = this.#nowMs + notificationTimes.startMs;
    this.#turns.update(view.otherSenders, view.claims, this.#nowMs);
    this.#outlets.update(view, network, this.#nowMs);
    const lostSinceMs = this.#lostSenders.update(view, this.#options.clock.now().wallMs);
    if (lostSinceMs !== null && this.#hasNoLine) this.#forgetBrokenLine(lostSinceMs);
    heartbeat?.update(view.states, this.#nowMs);
    // Send nothing while this node's knowledge of the network is incomplete: it may not know what other nodes have
    // already sent.
    if (this.#outlets.all.length > 0 && !isStale && network.asOf().catchingUpSince === undefined) {
      this.#adoptProblems(view);
      this.#enqueue(view);
      this.#remind();
      for (const outlet of this.#outlets.all) this.#sendNext(outlet);
      this.#store();
    }
    this.#publishState();
  }

  /**
   * Sends a test message to every destination, bypassing the queues. A call within ten seconds sends nothing.
   */
  test(severity: Finding['severity'] = 'warning'): Promise<TestResult[]> {
    const atMs = this.#nowMs;
    const waitMs = (this.#lastTestsAtMs.get(severity) ?? Number.NEGATIVE_INFINITY) + testIntervalMs - atMs;
    if (waitMs > 0) {
      const error = `nothing was sent, because a test has just been made. Try again in ${Math.ceil(waitMs / 1_000)} s`;
      return Promise.resolve(this.#outlets.all.map(({ sink }) => ({ name: sink.name, error })));
    }
    this.#lastTestsAtMs.set(severity, atMs);
    const message = testMessage(this.#options.self, severity);
    return Promise.all(
      this.#outlets.all.map(async (outlet) => {
        const error = await this.#attempt(outlet, message);
        if (error === null) outlet.queue.onTested();
        this.#options.publish(receiptsKind, this.#outlets.record);
        return { name: outlet.sink.name, error: error?.message ?? null };
      }),
    );
  }

  get #receiverNames(): string[] {
    return [...new Set(this.#options.sinks.map(({ name }) => receiverNameOf(name)))];
  }

  get #allTurns(): Turns[] {
    return [this.#turns, ...this.#outlets.all.map(({ debts }) => debts.turns)];
  }

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  get #context(): MessageContext {
    const { self, pageUrl, clock } = this.#options;
    const now = new Date(clock.now().wallMs);
    const clockErrorMs = clock.errorMs?.() ?? 0;
    return { cluster: self.cluster, sender: self.name, pageUrl, now, clockErrorMs };
  }

  /** True if something has failed, and no destination is known to work. An empty queue proves nothing. */
  get #hasNoLine(): boolean {
    const tried = this.#outlets.all.filter(({ queue }) => !queue.isEmpty);
    return tried.length > 0 && tried.every(({ queue }) => queue.lastError !== null);
  }

  /** Follows the problems that other senders have announced, and cannot end. */
  #adoptProblems(view: SenderView): void {
    const { self, clock, stored, orphans } = this.#options;
    const { counts, problems } = orphans();
    this.#counts.onDelivered(counts, this.#nowMs);
    // The lost sender may have had other receivers than this sender.
    if (Object.keys(counts).length > 0 && Object.keys(stored.queues).length === 0) this.#newOutlets = this.#outlets.all;
    const unsentEnds = this.#outlets.owedEnds.unsent(clock.now().wallMs, view);
    for (const known of [...ownAbsenceIn(view, self), ...unsentEnds, ...problems]) this.#plan.adopt(known, this.#nowMs);
  }

  /** Drops what the broken line has caused. A problem that still lasts is then announced afresh. */
  #forgetBrokenLine(sinceMs: number): void {
    for (const { queue, debts } of this.#outlets.all) {
      const dropped = queue.items
        .filter(({ queuedAtMs }) => queuedAtMs >= sinceMs)
        .map(({ announcement }) => announcement)
        .filter((item) => !debts.has(item) && mayBeOfBrokenLine(item));
      for (const { counts } of dropped) this.#counts.unqueue(counts);
      queue.remove((announcement) => dropped.includes(announcement), this.#options.clock.now().wallMs);
      if (dropped.length > 0) queue.onTested();
    }
  }

  /**
   * Returns the key from which the order of the senders is derived (turns.ts). All incidents have one order, because two
   * senders may see different causes for a moment.
   */
  #turnOf({ cause }: Finding): string {
    return kindOf(cause).isLocal === true ? cause : 'incident';
  }

  #enqueue({ nodeOf, zoneOf, stallMsOf }: SenderView): void {
    const { wallMs } = this.#options.clock.now();
    const extraTurnMs = this.#turns.longestExtraMs(stallMsOf);
    const senders = {
      zoneOf,
      routing: (this.#routing = new Routing(this.#outlets.receiverNames, this.#options.routes(), nodeOf)),
      turnDelayMsOf: (finding: Finding) => this.#turns.delayMs(this.#turnOf(finding), stallMsOf),
      extraTurnMs,
      hasStalledSince: (sinceMs: number) => extraTurnMs > 0 || this.#wakeUp.hasPausedSince(sinceMs),
      accepts: (finding: Finding) => this.#outlets.all.some(({ sink }) => accepts(sink, finding)),
    };
    for (const { queue, debts } of this.#outlets.all)
      // Take the queued counters back, so that the plan sends an update if the other sender's alert has said less.
      for (const { announcement } of queue.items)
        if (!debts.has(announcement) && this.#isForestalled(announcement)) this.#counts.unqueue(announcement.counts);
    // The debts follow first, so that no new notification takes an overtaken notification for news that is still owed.
    for (const outlet of this.#outlets.all) this.#followReceipts(outlet);
    const unwanted: Announcement[] = [];
    const announcements = this.#plan.update(senders, this.#nowMs);
    for (const planned of announcements) {
      const announcement = this.#withExplainedEnd(planned);
      if (!this.#outlets.add(announcement, wallMs)) unwanted.push(announcement);
      this.#queuedAtMs.set(announcement, this.#nowMs);
      if (planned.status === 'begun' && this.#counts.isAhead(planned)) this.#firstAlerts.add(announcement);
    }
    // An end may wait minutes for a retry, and must outlive this node.
    const hasEnd = announcements.some(({ status }) => status === 'ended');
    if (hasEnd && this.#outlets.all.some(({ queue }) => queue.lastError !== null))
      this.#options.publish(receiptsKind, this.#outlets.record);
    // The message about a cause speaks for its victims, so no other sender may announce these victims.
    this.#onDelivered(unwanted, null);
    if (this.#nowMs >= this.#sendsFromMs) this.#tellNewOutlets(senders.routing);
  }

  #withExplainedEnd(item: Announcement): Announcement {
    const isResolved = item.status === 'ended' && item.note === undefined;
    return isResolved ? { ...item, finding: this.#options.explainEnd(item.finding) } : item;
  }

  /** Drops what other senders have delivered to a destination, and queues what they have left to be delivered. */
  #followReceipts({ sink, debts }: Outlet): void {
    debts.follow(
      (item) => this.#isForestalled(item) || this.#counts.isDelivered(item.counts),
      (item) => this.#isOutdated(item),
      (owed) => [
        ...this.#plan
          .restate(sink, owed)
          .map(({ announcement, receipt }) => ({ announcement: this.#withExplainedEnd(announcement), receipt })),
        ...this.#outlets.owedEnds
          .restate(sink, owed)
          .filter(({ announcement }) => !this.#plan.follows(announcement.finding)),
      ],
      this.#options.clock.now(),
    );
  }

  /** Gives a destination that was added or corrected the incidents that the other destinations already know. */
  #tellNewOutlets(routing: Routing): void {
    for (const { sink, queue } of this.#newOutlets)
      for (const announcement of this.#plan.catchUp(sink, this.#outlets.idOf(sink), routing, this.#nowMs)) {
        // An acknowledgement opens no alert, so it does not make up for the first message.
        const isSameAlert = ({ announcement: { finding, note } }: QueuedItem): boolean =>
          finding.key === announcement.finding.key && note !== 'acknowledged';
        if (!isFor(sink, announcement) || queue.items.some(isSameAlert)) continue;
        // Another sender may have had the destination all along.
        const receipt = this.#outlets.receipts.get([receiptKeyOf(announcement.finding, this.#outlets.idOf(sink))]);
        if (receipt?.isTaken === true && receipt.occurrence === announcement.occurrence) continue;
        queue.add(announcement, this.#options.clock.now().wallMs);
        this.#queuedAtMs.set(announcement, this.#nowMs);
      }
    this.#newOutlets = [];
  }

  #onDelivered(announcements: readonly Announcement[], taker: Outlet | null): void {
    if (announcements.length === 0) return;
    const { version } = this.#counts;
    const now = majorityClockOf(this.#options.clock).now();
    // Only the newest receipts are published, so the worst problem comes last and outlasts its victims there.
    for (const announcement of [...announcements].reverse()) this.#outlets.onDelivered(announcement, taker, now);
    // Both records share one bundle, so that no sender learns of a message without learning who still lacks it.
    const hasCounted = this.#counts.version !== version;
    this.#options.publish(receiptsKind, this.#outlets.record, { isUrgent: !hasCounted });
    if (hasCounted) this.#options.publish(notificationsKind, this.#counts.notified, { isUrgent: true });
  }

  /** Returns true for a first alert whose problem has been announced meanwhile. */
  #isForestalled(item: Announcement): boolean {
    return this.#firstAlerts.has(item) && !this.#counts.isAhead(item);
  }

  /** Returns true for an alert, an update or a reminder about a problem whose end has been announced. */
  #isOutdated({ finding, status, note, occurrence = Number.POSITIVE_INFINITY }: Announcement): boolean {
    return status === 'begun' && note !== 'superseded' && this.#counts.deliveredCount(keyOf(finding)) >= 2 * occurrence;
  }

  #remind(): void {
    const reminded = this.#outlets.all.filter(({ sink }) => sink.receiver.needsReminders === true);
    if (reminded.length === 0) return;
    if (!this.#reminders.update(this.#plan.firingItems(this.#receiverNames), this.#context, this.#nowMs)) return;
    for (const { sink, queue } of reminded)
      queue.remind(
        this.#reminders.message(
          (item) => isFor(sink, item) && this.#turns.rank(this.#turnOf(item.finding)) < activeSenders,
        ),
      );
  }

  #isReady({ debts }: Outlet, announcement: Announcement): boolean {
    const { finding, status } = announcement;
    if (status === 'begun' && this.#plan.isSilenced(finding)) return false;
    if (status === 'begun' && this.#plan.isUnconfirmed(finding, this.#nowMs)) return false;
    if (this.#wakeUp.doubtsReturn(announcement, this.#options.self.id, this.#view, this.#nowMs)) return false;
    // An alert that has waited for a retry is no longer true if its problem is over. The end will take its place.
    const waitedMs = this.#nowMs - (this.#queuedAtMs.get(announcement) ?? Number.NEGATIVE_INFINITY);
    if (status === 'begun' && waitedMs >= queueLimits.retryMs[0] && this.#plan.isEnding(finding)) return false;
    if (debts.has(announcement)) {
      // A late end must not call a problem resolved that has been announced again since.
      const hasReturned = status === 'ended' && this.#counts.deliveredCount(keyOf(finding)) % 2 === 1;
      return !hasReturned && debts.isReady(announcement, this.#nowMs);
    }
    const turn = this.#turnOf(finding);
    return (
      this.#turns.holdsClaim(turn) || !this.#turns.isWaiting(turn, this.#nowMs, this.#queuedAtMs.get(announcement))
    );
  }

  /** All senders take turns for a new message, and the senders that have the destination take turns for a debt. */
  #claimOf({ debts }: Outlet, announcement: Announcement): { readonly turns: Turns; readonly claim: string } {
    return debts.has(announcement) ? debts : { turns: this.#turns, claim: this.#turnOf(announcement.finding) };
  }

  /**
   * Before sending a notification, a node tells the other nodes, so that they do not send it too. Returns true while
   * this node is still waiting for that notice to reach them. Retries do not wait.
   */
  #waitsForClaim(outlet: Outlet, announcement: Announcement): boolean {
    const { turns, claim } = this.#claimOf(outlet, announcement);
    const needsClaim = outlet.queue.isProgressing && !outlet.debts.isUnhindered(announcement);
    return needsClaim && turns.isClaimPending(claim, this.#nowMs, this.#senderDelay.delayMs(this.#nowMs));
  }

  #retryDelayMs(outlet: Outlet, announcement: Announcement): number {
    const { turns, claim } = this.#claimOf(outlet, announcement);
    return turns.holdsClaim(claim) ? 0 : turns.retryDelayMs(claim, this.#options.clock.now().wallMs);
  }

  #sendNext(outlet: Outlet): void {
    // If nodes are absent and a message fails, a dead line may be the cause of both.
    const line = this.#view?.hasAbsentNodes === true ? outlet.line : undefined;
    const isRetry = outlet.queue.lastError !== null && !outlet.queue.isEmpty;
    if (isRetry) this.#options.guard(() => line?.test());
    if (this.#nowMs < this.#sendsFromMs || line?.state === 'returning') return;
    const delivery = outlet.queue.next(
      this.#nowMs,
      (announcement) => this.#isReady(outlet, announcement) && !this.#waitsForClaim(outlet, announcement),
      (announcement) => this.#retryDelayMs(outlet, announcement),
    );
    if (delivery !== null)
      this.#options.guard(() => this.#deliver(outlet, delivery, isRetry && line?.state === 'dead'));
  }

  /** A retry on a dead line fails without a request, which could arrive just before the absent nodes return. */
  async #deliver(outlet: Outlet, { message, announcements }: Delivery, isLineDead: boolean): Promise<void> {
    const { log } = this.#options;
    const { sink, queue } = outlet;
    const error = isLineDead
      ? new DeliveryError(queue.lastError ?? 'no answer in time')
      : await this.#attempt(outlet, this.#routing?.withCauseElsewhere(message, receiverNameOf(sink.name)) ?? message);
    if (isLineDead) outlet.failures++;
    if (error === null) {
      queue.onArrived(this.#nowMs);
      const text = linesOf(message, this.#context.now, { maxBytes: 2_000, omitsSeverity: true }).join('; ');
      if (announcements.length > 0) log.info({ sink: sink.name }, `Notified: ${text}`);
    } else {
      if (queue.lastError !== error.message)
        log.warn({ sink: sink.name }, `Notification failed, will retry: ${error.message}`);
      queue.onFailed(error, this.#nowMs);
      // Publish the debts again, so that they reach senders that join after the first sender has been forgotten.
      this.#options.publish(receiptsKind, this.#outlets.record);
    }
    // Tell the other nodes as soon as the first destination has accepted the message. If this node waited for all
    // destinations and one of them hung, another node would send the message again.
    if (error === null) this.#onDelivered(announcements, outlet);
    this.#store();
    this.#publishState();
  }

  /** Sends one message. Resolves to the error, or to null if the message arrived. */
  async #attempt(outlet: Outlet, message: Notification): Promise<DeliveryError | null> {
    try {
      await this.#options.send(outlet.sink, message, this.#context);
      outlet.takenAtMs = Math.max(0, Math.floor(this.#options.clock.now().wallMs));
      return null;
    } catch (error) {
      outlet.failures++;
      return error instanceof DeliveryError ? error : new DeliveryError((error as Error).message);
    }
  }

  /**
   * Publishes the kinds of findings for which this node is sending notifications. The other nodes then hold back their
   * own copies, even if the notification service is slow to answer.
   */
  #publishState(): void {
    const { heartbeat, publish } = this.#options;
    const causes = this.#outlets.all
      .filter(({ queue }) => this.#turns.hasOtherSenders && queue.isProgressing)
      .flatMap((outlet) =>
        outlet.queue.items.flatMap(({ announcement }) =>
          this.#isReady(outlet, announcement) ? this.#claimOf(outlet, announcement).claim : [],
        ),
      );
    const state: SenderState = { heartbeat: heartbeat?.state ?? 'none', sending: [...new Set(causes)].sort() };
    if (JSON.stringify(state) === JSON.stringify(this.#published)) return;
    publish(senderKind, state, { isUrgent: this.#published !== null });
    this.#published = state;
    for (const turns of this.#allTurns) turns.claim(state.sending, this.#nowMs);
  }

  #store(): void {
    // A destination stays new, also across a restart, until the open incidents are in its queue.
    const state = this.#changes.next(this.#plan.announced, this.#counts, this.#outlets, this.#newOutlets);
    if (state !== null) this.#options.store(state);
  }
}

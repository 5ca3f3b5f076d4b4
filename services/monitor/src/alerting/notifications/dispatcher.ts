/** Sends queued notifications when it is this sender's turn, and publishes which notifications it is sending. */
import type { Finding } from '@starling/monitor/api';
import { receiverNameOf } from './addresses.ts';
import { type Delivery, DeliveryError, queueLimits } from './delivery-queue.ts';
import { linesOf, type Notification } from './message.ts';
import type { Announcement } from './notification-plan.ts';
import { senderKind, type SenderState } from '../../records/notification-records.ts';
import { receiptsKind } from '../common/receipts-record.ts';
import type { Outlet } from './outlets.ts';
import { testMessage } from './own-findings.ts';
import { Routing } from './routing.ts';
import type { SenderView } from './sender-view.ts';
import { keyOf } from './told-counts.ts';
import { Turns } from './turns.ts';
import {
  allTurnsOf,
  messageContextOf,
  type NotifierOptions,
  recordDeliveries,
  type SenderParts,
  turnOf,
} from './sender-parts.ts';

export interface TestResult {
  readonly name: string;
  /** Why the test message failed; null if it arrived. */
  readonly error: string | null;
}

/** What the dispatcher needs from the notifier. */
interface DispatchSource {
  readonly view: () => SenderView | undefined;
  readonly routing: () => Routing | null;
  /** How long gossip from the other senders takes to arrive. */
  readonly gossipDelayMs: () => number;
  /** Saves the sender's state if that state has changed. */
  readonly store: () => void;
}

const testIntervalMs = 10_000;

export class Dispatcher {
  readonly #options: NotifierOptions;
  readonly #parts: SenderParts;
  readonly #source: DispatchSource;
  #published: SenderState | null = null;
  readonly #lastTestsAtMs = new Map<Finding['severity'], number>();

  constructor(options: NotifierOptions, parts: SenderParts, source: DispatchSource) {
    this.#options = options;
    this.#parts = parts;
    this.#source = source;
  }

  /**
   * Sends a test message to every destination, bypassing the queues. A call within ten seconds sends nothing.
   */
  test(severity: Finding['severity'] = 'warning'): Promise<TestResult[]> {
    const atMs = this.#nowMs;
    const waitMs = (this.#lastTestsAtMs.get(severity) ?? Number.NEGATIVE_INFINITY) + testIntervalMs - atMs;
    if (waitMs > 0) {
      const error = `nothing was sent, because a test has just been made. Try again in ${Math.ceil(waitMs / 1_000)} s`;
      return Promise.resolve(this.#parts.outlets.all.map(({ sink }) => ({ name: sink.name, error })));
    }
    this.#lastTestsAtMs.set(severity, atMs);
    const message = testMessage(this.#options.self, severity);
    return Promise.all(
      this.#parts.outlets.all.map(async (outlet) => {
        const error = await this.#attempt(outlet, message);
        if (error === null) outlet.queue.onTested();
        this.#options.publish(receiptsKind, this.#parts.outlets.record);
        return { name: outlet.sink.name, error: error?.message ?? null };
      }),
    );
  }

  sendNext(outlet: Outlet, isSending: boolean): void {
    // If nodes are absent and a message fails, a dead line may be the cause of both.
    const line = this.#source.view()?.hasAbsentNodes === true ? outlet.line : undefined;
    const isRetry = outlet.queue.lastError !== null && !outlet.queue.isEmpty;
    if (isRetry) this.#options.guard(() => line?.test());
    if (!isSending || line?.state === 'returning') return;
    const delivery = outlet.queue.next(
      this.#nowMs,
      (announcement) => this.#isReady(outlet, announcement) && !this.#waitsForClaim(outlet, announcement),
      (announcement) => this.#retryDelayMs(outlet, announcement),
    );
    if (delivery !== null)
      this.#options.guard(() => this.#deliver(outlet, delivery, isRetry && line?.state === 'dead'));
  }

  /**
   * Publishes the kinds of findings for which this node is sending notifications. The other nodes then hold back their
   * own copies, even if the notification service is slow to answer.
   */
  publishState(): void {
    const { heartbeat, publish } = this.#options;
    const causes = this.#parts.outlets.all
      .filter(({ queue }) => this.#parts.turns.hasOtherSenders && queue.isProgressing)
      .flatMap((outlet) =>
        outlet.queue.items.flatMap(({ announcement }) =>
          this.#isReady(outlet, announcement) ? this.#claimOf(outlet, announcement).claim : [],
        ),
      );
    const state: SenderState = { heartbeat: heartbeat?.state ?? 'none', sending: [...new Set(causes)].sort() };
    if (JSON.stringify(state) === JSON.stringify(this.#published)) return;
    publish(senderKind, state, { isUrgent: this.#published !== null });
    this.#published = state;
    for (const turns of allTurnsOf(this.#parts)) turns.claim(state.sending, this.#nowMs);
  }

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  #isReady({ debts }: Outlet, announcement: Announcement): boolean {
    const { finding, status } = announcement;
    if (status === 'begun' && this.#parts.plan.isSilenced(finding)) return false;
    if (status === 'begun' && this.#parts.plan.isUnconfirmed(finding, this.#nowMs)) return false;
    if (this.#parts.wakeUp.doubtsReturn(announcement, this.#options.self.id, this.#source.view(), this.#nowMs))
      return false;
    // An alert that has waited for a retry is no longer true if its problem is over. The end will take its place.
    const waitedMs = this.#nowMs - (this.#parts.queuedAtMs.get(announcement) ?? Number.NEGATIVE_INFINITY);
    if (status === 'begun' && waitedMs >= queueLimits.retryMs[0] && this.#parts.plan.isEnding(finding)) return false;
    if (debts.has(announcement)) {
      // A late end must not call a problem resolved that has been announced again since.
      const hasReturned = status === 'ended' && this.#parts.counts.deliveredCount(keyOf(finding)) % 2 === 1;
      return !hasReturned && debts.isReady(announcement, this.#nowMs);
    }
    const turn = turnOf(finding);
    return (
      this.#parts.turns.holdsClaim(turn) ||
      !this.#parts.turns.isWaiting(turn, this.#nowMs, this.#parts.queuedAtMs.get(announcement))
    );
  }

  /** All senders take turns for a new message, and the senders that have the destination take turns for a debt. */
  #claimOf({ debts }: Outlet, announcement: Announcement): { readonly turns: Turns; readonly claim: string } {
    return debts.has(announcement) ? debts : { turns: this.#parts.turns, claim: turnOf(announcement.finding) };
  }

  /**
   * Before sending a notification, a node tells the other nodes, so that they do not send it too. Returns true while
   * this node is still waiting for that notice to reach them. Retries do not wait.
   */
  #waitsForClaim(outlet: Outlet, announcement: Announcement): boolean {
    const { turns, claim } = this.#claimOf(outlet, announcement);
    const needsClaim = outlet.queue.isProgressing && !outlet.debts.isUnhindered(announcement);
    return needsClaim && turns.isClaimPending(claim, this.#nowMs, this.#source.gossipDelayMs());
  }

  #retryDelayMs(outlet: Outlet, announcement: Announcement): number {
    const { turns, claim } = this.#claimOf(outlet, announcement);
    return turns.holdsClaim(claim) ? 0 : turns.retryDelayMs(claim, this.#options.clock.now().wallMs);
  }

  /** A retry on a dead line fails without a request, which could arrive just before the absent nodes return. */
  async #deliver(outlet: Outlet, { message, announcements }: Delivery, isLineDead: boolean): Promise<void> {
    const { log } = this.#options;
    const { sink, queue } = outlet;
    const error = isLineDead
      ? new DeliveryError(queue.lastError ?? 'no answer in time')
      : await this.#attempt(
          outlet,
          this.#source.routing()?.withCauseElsewhere(message, receiverNameOf(sink.name)) ?? message,
        );
    if (isLineDead) outlet.failures++;
    if (error === null) {
      queue.onArrived(this.#nowMs);
      const text = linesOf(message, messageContextOf(this.#options).now, { maxBytes: 2_000, omitsSeverity: true }).join(
        '; ',
      );
      if (announcements.length > 0) log.info({ sink: sink.name }, `Notified: ${text}`);
    } else {
      if (queue.lastError !== error.message)
        log.warn({ sink: sink.name }, `Notification failed, will retry: ${error.message}`);
      queue.onFailed(error, this.#nowMs);
      // Publish the debts again, so that they reach senders that join after the first sender has been forgotten.
      this.#options.publish(receiptsKind, this.#parts.outlets.record);
    }
    // Tell the other nodes as soon as the first destination has accepted the message. If this node waited for all
    // destinations and one of them hung, another node would send the message again.
    if (error === null) recordDeliveries(this.#options, this.#parts, announcements, outlet);
    this.#source.store();
    this.publishState();
  }

  /** Sends one message. Resolves to the error, or to null if the message arrived. */
  async #attempt(outlet: Outlet, message: Notification): Promise<DeliveryError | null> {
    try {
      await this.#options.send(outlet.sink, message, messageContextOf(this.#options));
      outlet.takenAtMs = Math.max(0, Math.floor(this.#options.clock.now().wallMs));
      return null;
    } catch (error) {
      outlet.failures++;
      return error instanceof DeliveryError ? error : new DeliveryError((error as Error).message);
    }
  }
}

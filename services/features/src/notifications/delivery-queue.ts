/**
 * The queue of notifications for one receiver, with pacing and retries. The caller passes the time and sends the
 * requests.
 */
import { compareFindings } from '@starling/contract';
import type { Notification, MessageItem } from './message.js';
import type { Announcement } from './notification-plan.js';
import type { Receiver } from './receiver.js';
import { keysOf, problemIdOf } from './told-counts.js';

export class DeliveryError extends Error {
  override readonly name = 'DeliveryError';
  /** Whether the same request will fail again until a person changes something. */
  readonly isLasting: boolean;
  readonly retryAfterMs: number | undefined;

  constructor(
    reason: string,
    options: { readonly isLasting?: boolean; readonly retryAfterMs?: number | undefined } = {},
  ) {
    super(reason);
    this.isLasting = options.isLasting ?? false;
    this.retryAfterMs = options.retryAfterMs;
  }
}

export interface QueuedItem {
  readonly announcement: Announcement;
  /** When the item was queued, as Unix time for display in messages. */
  readonly queuedAtMs: number;
  /** Whether the problem ended before this receiver was notified of its start. */
  readonly isMissed: boolean;
}

export interface Delivery {
  readonly message: Notification;
  /** The announcements that the message covers; empty for a reminder. */
  readonly announcements: readonly Announcement[];
}

type ReceiverLimits = Pick<Receiver, 'paceMs' | 'hasOneStatus' | 'hasOneProblem'>;

interface Failure {
  readonly error: DeliveryError;
  readonly count: number;
  readonly sinceMs: number;
  readonly retryAtMs: number;
}

export const queueLimits = {
  /** Beyond this number of problems, the oldest are dropped. */
  maxItems: 10_000,
  /** The first and the longest delay before a retry; it doubles each time. */
  retryMs: [30_000, 120_000],
  lastingRetryMs: [120_000, 900_000],
  maxRetryAfterMs: 3_600_000,
  /**
   * A temporary failure is reported once it has repeated and lasted this long, or if the receiver asks for a longer
   * pause.
   */
  reportAfterMs: 60_000,
} as const;

export class DeliveryQueue {
  readonly #receiver: ReceiverLimits;
  /** The items by `problemIdOf`, so that a later announcement of a problem replaces an earlier announcement. */
  readonly #items = new Map<string, QueuedItem>();
  #reminder: Notification | null = null;
  #inFlight: Delivery | null = null;
  #pacedUntilMs = Number.NEGATIVE_INFINITY;
  #failure: Failure | null = null;
  /** Number of items for which there was no room. */
  dropped = 0;

  constructor(receiver: ReceiverLimits, stored: readonly QueuedItem[] = []) {
    this.#receiver = receiver;
    for (const item of stored) this.#items.set(problemIdOf(item.announcement.finding), item);
  }

  get items(): QueuedItem[] {
    return [...this.#items.values()];
  }

  get isEmpty(): boolean {
    return this.#items.size === 0 && this.#reminder === null;
  }

  /** The error of the last request; null if that request succeeded. */
  get lastError(): string | null {
    return this.#failure?.error.message ?? null;
  }

  /**
   * Whether deliveries make progress: a request is in flight, the last request succeeded, or the receiver only asked
   * for a pause.
   */
  get isProgressing(): boolean {
    return this.#inFlight !== null || this.#failure === null || this.#failure.error.retryAfterMs !== undefined;
  }

  /** Why the receiver counts as failing; null if it does not. */
  failureReason(nowMs: number): string | null {
    if (this.#failure === null) return null;
    const { error, count, sinceMs } = this.#failure;
    const pauseMs = Math.min(error.retryAfterMs ?? 0, queueLimits.maxRetryAfterMs);
    if (pauseMs > queueLimits.reportAfterMs)
      return `it asks for a pause of ${Math.ceil(pauseMs / 60_000)} minutes; ${error.message}`;
    return error.isLasting || (count > 1 && nowMs - sinceMs >= queueLimits.reportAfterMs) ? error.message : null;
  }

  add(announcement: Announcement, wallMs: number): void {
    const id = problemIdOf(announcement.finding);
    const previous = this.#items.get(id);
    const isMissed = announcement.status === 'ended' && previous !== undefined && isFirstNews(previous.announcement);
    this.#items.set(id, { announcement, isMissed, queuedAtMs: previous?.queuedAtMs ?? wallMs });
    if (this.#items.size <= queueLimits.maxItems) return;
    this.#items.delete(this.#items.keys().next().value ?? '');
    this.dropped++;
  }

  /** Replaces the pending reminder. */
  remind(reminder: Notification | null): void {
    this.#reminder = reminder;
  }

  /** Removes the announcements that another sender has delivered or superseded. */
  remove(isOvertaken: (announcement: Announcement) => boolean, wallMs: number): void {
    const overtaken = [...this.#items].filter(([, { announcement }]) => isOvertaken(announcement));
    for (const [id] of overtaken) this.#items.delete(id);
    if (overtaken.length === 0 || this.#items.size > 0 || this.#failure === null) return;
    // If the other sender also needed long, the receiver was down for all senders and has recovered. Otherwise the
    // fault may be on this node.
    const wasOutage = overtaken.some(([, { queuedAtMs }]) => wallMs - queuedAtMs >= queueLimits.retryMs[0]);
    if (wasOutage) this.#failure = null;
    else if (this.#failure.error.retryAfterMs === undefined) this.#failure = { ...this.#failure, retryAtMs: 0 };
  }

  /**
   * The next request, if it is time for one. The caller must then call `onArrived` or `onFailed`.
   * @param isReady whether an announcement may be sent now
   * @param retryDelayMs how much longer than usual this node waits before it retries an announcement
   */
  next(
    nowMs: number,
    isReady: (announcement: Announcement) => boolean,
    retryDelayMs: (announcement: Announcement) => number,
  ): Delivery | null {
    const retryAtMs = this.#failure?.retryAtMs ?? 0;
    if (this.#inFlight !== null || nowMs < this.#pacedUntilMs || (retryAtMs > 0 && nowMs < retryAtMs)) return null;
    const ready = this.items.filter(({ announcement }) => isReady(announcement));
    const isDue = ready.some(({ announcement }) => retryAtMs === 0 || nowMs >= retryAtMs + retryDelayMs(announcement));
    const reminder = this.#reminder === null ? null : { message: this.#reminder, announcements: [] };
    this.#inFlight = isDue ? this.#deliveryOf(ready) : reminder;
    return this.#inFlight;
  }

  onArrived(nowMs: number): void {
    if (this.#inFlight?.message === this.#reminder) this.#reminder = null;
    for (const announcement of this.#inFlight?.announcements ?? []) {
      const id = problemIdOf(announcement.finding);
      const item = this.#items.get(id);
      if (item?.announcement === announcement) this.#items.delete(id);
      else if (item !== undefined) this.#items.set(id, { ...item, isMissed: false });
    }
    this.#finish(nowMs, null);
  }

  onFailed(error: DeliveryError, nowMs: number): void {
    const { count = 0, sinceMs = nowMs } = this.#failure ?? {};
    const [firstMs, maxMs] = error.isLasting ? queueLimits.lastingRetryMs : queueLimits.retryMs;
    const backOffMs = Math.min(firstMs * 2 ** count, maxMs);
    const askedMs = Math.min(error.retryAfterMs ?? backOffMs, queueLimits.maxRetryAfterMs);
    // A receiver that asks for a short pause again and again gets the usual back-off.
    const delayMs = count < 2 ? askedMs : Math.max(askedMs, backOffMs);
    this.#finish(nowMs, { error, count: count + 1, sinceMs, retryAtMs: nowMs + delayMs });
  }

  /** Clears the failure after a test message has arrived, so that queued items are sent at once. */
  onTested(): void {
    this.#failure = null;
  }

  #finish(nowMs: number, failure: Failure | null): void {
    this.#inFlight = null;
    this.#pacedUntilMs = nowMs + this.#receiver.paceMs;
    this.#failure = failure;
  }

  /**
   * Builds the next message: usually the worst problem plus the problems with the same cause and status. After a
   * failure, the message sums up all ready problems.
   */
  #deliveryOf(ready: readonly QueuedItem[]): Delivery | null {
    const [first, ...others] = [...ready].sort(compareItems);
    if (first === undefined) return null;
    const { status, finding } = first.announcement;
    const isAlike = ({ announcement }: QueuedItem): boolean =>
      announcement.status === status && announcement.finding.cause === finding.cause;
    const fitsSummary = ({ announcement, isMissed }: QueuedItem): boolean =>
      this.#receiver.hasOneStatus !== true || announcement.status === status || isMissed;
    const rest =
      this.#receiver.hasOneProblem === true ? [] : others.filter(this.#failure !== null ? fitsSummary : isAlike);
    const chosen = [first, ...rest];
    const isSummary = this.#failure !== null && chosen.some((item) => item.isMissed || !isAlike(item));
    const sinceMs = chosen.reduce((earliest, { queuedAtMs }) => Math.min(earliest, queuedAtMs), first.queuedAtMs);
    return {
      message: {
        items: [messageItemOf(first), ...rest.map(messageItemOf)],
        ...(isSummary && { missedSince: new Date(sinceMs).toISOString() }),
      },
      announcements: chosen.map(({ announcement }) => announcement),
    };
  }
}

function isFirstNews({ status, note }: Announcement): boolean {
  return status === 'begun' && note !== 'silence-ended';
}

function compareItems({ announcement: a }: QueuedItem, { announcement: b }: QueuedItem): number {
  return Number(a.status === 'ended') - Number(b.status === 'ended') || compareFindings(a.finding, b.finding);
}

function messageItemOf({ announcement, isMissed }: QueuedItem): MessageItem {
  const { counts, ...item } = announcement;
  // The count of a problem is odd once it has fired, and even once it has resolved.
  const occurrence = Math.ceil((counts[keysOf(item.finding).begun] ?? 0) / 2);
  return { ...item, occurrence, note: isMissed ? 'missed' : item.note };
}

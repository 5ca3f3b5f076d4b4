/**
 * The queue of notifications for one destination, with rate limiting and retries. The caller does the actual sending.
 */
import { compareFindings } from '@starling/monitor/api';
import { isVictim, type Notification, type MessageItem, severityOf } from './message.ts';
import type { Announcement } from './notification-plan.ts';
import type { Receiver } from './receiver.ts';
import { keyOf, problemIdOf } from './told-counts.ts';

export class DeliveryError extends Error {
  override readonly name = 'DeliveryError';
  /** True for a permanent error, such as a wrong token, which will repeat until somebody fixes the configuration. */
  readonly isLasting: boolean;
  readonly retryAfterMs: number | undefined;
  readonly #answer: string;

  constructor(
    reason: string,
    options: {
      readonly isLasting?: boolean;
      readonly retryAfterMs?: number | undefined;
      readonly answer?: string;
    } = {},
  ) {
    super(reason);
    this.isLasting = options.isLasting ?? false;
    this.retryAfterMs = options.retryAfterMs;
    this.#answer = options.answer ?? '';
  }

  /** Returns the body of the answer. This is a method, so that a secret in the body is never logged with the error. */
  answer(): string {
    return this.#answer;
  }
}

export interface QueuedItem {
  readonly announcement: Announcement;
  /** When the item was queued, as Unix time for display in messages. */
  readonly queuedAtMs: number;
  /** True if the problem was already over before its alert could be delivered to this destination. */
  readonly isMissed: boolean;
}

export interface Delivery {
  readonly message: Notification;
  /**
   * The problems that this message announces as firing or resolved. Empty if the message only repeats alerts for
   * Alertmanager.
   */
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
  /** Maximum number of queued notifications for one destination. Beyond that, the oldest are dropped. */
  maxItems: 10_000,
  /** The first and the longest delay before a failed notification is retried. The delay doubles each time. */
  retryMs: [30_000, 120_000],
  lastingRetryMs: [120_000, 900_000],
  maxRetryAfterMs: 3_600_000,
  /**
   * A temporary delivery failure becomes a finding once it has lasted this long, or if the service asks for a longer
   * pause.
   */
  reportAfterMs: 60_000,
} as const;

export class DeliveryQueue {
  readonly #receiver: ReceiverLimits;
  /** The queued notifications, by problem id. A newer notification about a problem replaces the queued notification. */
  readonly #items = new Map<string, QueuedItem>();
  #reminder: Notification | null = null;
  #inFlight: Delivery | null = null;
  #pacedUntilMs = Number.NEGATIVE_INFINITY;
  #failure: Failure | null = null;
  /** The number of notifications that were dropped because the queue was full. */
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
   * True if the queue can be expected to deliver: a request is under way, the last request succeeded, or the service
   * has only asked this node to retry later.
   */
  get isProgressing(): boolean {
    return this.#inFlight !== null || this.#failure === null || this.#failure.error.retryAfterMs !== undefined;
  }

  /** Returns true if no retry is due before the given time, and this node holds no claim while it waits. */
  restsUntil(timeMs: number): boolean {
    return !this.isProgressing && (this.#failure?.retryAtMs ?? 0) > timeMs;
  }

  /**
   * Returns why deliveries to this destination fail, once the failure is serious enough to report. Otherwise returns
   * null.
   */
  failureReason(nowMs: number): string | null {
    if (this.#failure === null) return null;
    const { error, count, sinceMs } = this.#failure;
    const pauseMs = Math.min(error.retryAfterMs ?? 0, queueLimits.maxRetryAfterMs);
    if (pauseMs > queueLimits.reportAfterMs)
      return `it asks for a pause of ${Math.ceil(pauseMs / 60_000)} minutes; ${error.message}`;
    return error.isLasting || (count > 1 && nowMs - sinceMs >= queueLimits.reportAfterMs) ? error.message : null;
  }

  /** @param lacksAlert true for an end whose alert is known not to have reached this destination */
  add(announcement: Announcement, wallMs: number, lacksAlert = false): void {
    const id = problemIdOf(announcement.finding);
    const previous = this.#items.get(id);
    // A reminder or an acknowledgement must not replace news that the receiver has not got yet.
    const hasNews = previous !== undefined && isFirstNews(previous.announcement);
    if (isFollowUp(announcement) && hasNews) return;
    const isMissed = announcement.status === 'ended' && (hasNews || lacksAlert);
    this.#items.set(id, { announcement, isMissed, queuedAtMs: previous?.queuedAtMs ?? wallMs });
    if (this.#items.size <= queueLimits.maxItems) return;
    this.#items.delete(this.#items.keys().next().value ?? '');
    this.dropped++;
  }

  /**
   * Alertmanager needs firing alerts to be sent again regularly. Queues the next such message, which replaces the
   * previous message if that has not been sent yet.
   */
  remind(reminder: Notification | null): void {
    // Only a successful request ends a delivery error, so a reminder of resolved alerts is retried until it arrives.
    const isOfResolvedAlerts = this.#reminder?.items.every(({ status }) => status === 'ended') ?? false;
    if (reminder === null && isOfResolvedAlerts && this.#failure !== null) return;
    this.#reminder = reminder;
  }

  /** Removes the queued notifications that another node has already delivered, or that are out of date. */
  remove(isOvertaken: (announcement: Announcement) => boolean, wallMs: number): void {
    const overtaken = [...this.#items].filter(([, { announcement }]) => isOvertaken(announcement));
    for (const [id] of overtaken) this.#items.delete(id);
    if (overtaken.length === 0 || this.#items.size > 0 || this.#failure === null) return;
    // Another node has delivered the queued notification. If that happened only after a long wait, the service was
    // probably down for all nodes and has recovered, so clear this node's delivery error. If it happened quickly, keep
    // the error, because the service may be unreachable from this node alone.
    const wasOutage = overtaken.some(([, { queuedAtMs }]) => wallMs - queuedAtMs >= queueLimits.retryMs[0]);
    if (wasOutage) this.#failure = null;
    else if (this.#failure.error.retryAfterMs === undefined) this.#failure = { ...this.#failure, retryAtMs: 0 };
  }

  /**
   * Returns the next message to send, or null if none is due. The caller must then call `onArrived` or `onFailed`.
   * @param isReady whether a queued notification may be sent now
   * @param retryDelayMs an extra delay before a retry, which keeps several nodes from retrying at once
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
    // Obey Retry-After. From the third failure on, wait at least the exponential back-off, even if the service asks for
    // less.
    const delayMs = count < 2 ? askedMs : Math.max(askedMs, backOffMs);
    this.#finish(nowMs, { error, count: count + 1, sinceMs, retryAtMs: nowMs + delayMs });
  }

  /**
   * Call this method when a test message was delivered, or the line has returned. Clears the delivery error, so that queued notifications are
   * sent at once.
   */
  onTested(): void {
    this.#failure = null;
  }

  #finish(nowMs: number, failure: Failure | null): void {
    this.#inFlight = null;
    this.#pacedUntilMs = nowMs + this.#receiver.paceMs;
    this.#failure = failure;
  }

  /**
   * Builds the next message. The message holds the most severe queued problem, plus the other problems with the same
   * cause and status (firing or resolved). After a failed delivery, the message instead summarizes all queued problems.
   */
  #deliveryOf(ready: readonly QueuedItem[]): Delivery | null {
    const [first, ...others] = [...ready].sort(compareItems);
    if (first === undefined) return null;
    const { status } = first.announcement;
    const kindOf = ({ incident, finding, note }: Announcement): string =>
      note === 'acknowledged' ? note : (incident?.kind ?? finding.cause);
    const isAlike = ({ announcement }: QueuedItem): boolean =>
      announcement.status === status && kindOf(announcement) === kindOf(first.announcement);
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

interface News {
  readonly status: MessageItem['status'];
  readonly note?: string | undefined;
}

export function isFollowUp({ note }: News): boolean {
  return note === 'reminder' || note === 'acknowledged';
}

export function isFirstNews({ status, note }: News): boolean {
  return status === 'begun' && !['silence-ended', 'lasting', 'reminder', 'acknowledged'].includes(note ?? '');
}

function compareItems({ announcement: a }: QueuedItem, { announcement: b }: QueuedItem): number {
  const rankOf = (item: Announcement): number =>
    4 * Number(item.status === 'ended') +
    2 * Number(isVictim(item)) +
    Number(severityOf(item) === 'warning' || item.note === 'acknowledged');
  return rankOf(a) - rankOf(b) || compareFindings(a.finding, b.finding);
}

function messageItemOf({ announcement, isMissed }: QueuedItem): MessageItem {
  const { counts, ...item } = announcement;
  // A `notifications.json` of 0.2.0 lacks the occurrence, which is half the number of its problem's messages.
  const occurrence = item.occurrence ?? Math.ceil((counts[keyOf(item.finding)] ?? 0) / 2);
  return { ...(isMissed ? asMissed(item) : item), occurrence };
}

/** Returns an end for a receiver that lacks the alert. The end keeps its own remark, since not every end is a recovery. */
export function asMissed<Item extends MessageItem>(end: Item): Item {
  return end.note === 'missed' ? end : { ...end, note: 'missed', ...(end.note !== undefined && { endNote: end.note }) };
}

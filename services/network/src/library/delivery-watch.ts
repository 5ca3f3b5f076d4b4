/**
 * Tells the program of its events and values that have reached no other member: through `onError` while the program runs, and
 * through the rejection of `stop`. The engine collects the receipts (PROTOCOL 7.21).
 */
import { BoundedMap, type Engine, type Input, limits, topicLimits } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import type { ErrorListener } from './error-listener.ts';
import type { Joining } from './joining.ts';
import { waitUntil } from './wait-until.ts';

export interface DeliveryWatchOptions {
  readonly engine: Pick<Engine, 'unconfirmed'>;
  readonly feed: (input: Input) => void;
  readonly joining: Pick<Joining, 'hasPeers' | 'hasOutlivedAll' | 'isAloneOnPurpose'>;
  /** Whether values still wait for their turn. */
  readonly hasUnsentValues: () => boolean;
  readonly scheduler: Pick<Scheduler, 'after'>;
  readonly onError: ErrorListener;
}

/** How long `stop` waits for a peer and its receipt. */
export const handoverMs = 5_000;

export class DeliveryWatch {
  readonly #options: DeliveryWatchOptions;
  /** The newest topics that the program has published since all its values were last confirmed. */
  readonly #topics = new BoundedMap<string, true>(topicLimits.topics);
  /** The engine's total of expired events at the last review. */
  #expiredEvents = 0;
  /** The events that have expired since this member last reached the network. */
  #lostEvents = 0;
  #isReviewPlanned = false;

  constructor(options: DeliveryWatchOptions) {
    this.#options = options;
  }

  onPublished(topic: string): void {
    this.#topics.set(topic, true);
  }

  /** Call this method after each turn. */
  onSent(): void {
    const { joining, feed } = this.#options;
    if (joining.isAloneOnPurpose) feed({ type: 'alone-on-purpose' });
    this.#planReview();
  }

  /**
   * Waits until another member has all that was sent, and returns the error for what is lost otherwise.
   * @param sent resolves when the last events and values were sent
   */
  async finish(sent: Promise<void>): Promise<Error | null> {
    const { engine, feed, scheduler, onError } = this.#options;
    let isSent = false;
    feed({ type: 'handover-wanted' });
    await Promise.all([
      sent.finally(() => (isSent = true)),
      waitUntil(scheduler, handoverMs, () => isSent && this.#isSettled()),
    ]);
    this.#noteProgress();
    const unconfirmed = engine.unconfirmed();
    const { events, hasValues } = this.#isSettled() ? { events: 0, hasValues: false } : unconfirmed;
    // A peer may have got the last bundles, and have died before its receipt.
    const outcome = `The network has stopped, and ${unconfirmed.wasAlone ? 'has' : 'may have'} lost`;
    const lost = describeLoss(events + this.#lostEvents, hasValues ? [...this.#topics.keys()] : []);
    const cause = `No other member has confirmed them within ${handoverMs / 1_000} s.`;
    if (lost !== null) return new Error(`${outcome} ${lost}. ${cause}`);
    if (hasValues) onError(new Error(`${outcome} the last values of its metrics. ${cause}`));
    return null;
  }

  /** If all other members have left before they could give a receipt, nobody misses anything. */
  #isSettled(): boolean {
    const { engine, joining } = this.#options;
    const { events, hasValues, wasAlone } = engine.unconfirmed();
    return (events === 0 && !hasValues) || joining.isAloneOnPurpose || (joining.hasOutlivedAll && !wasAlone);
  }

  #planReview(): void {
    if (this.#isReviewPlanned) return;
    this.#isReviewPlanned = true;
    this.#options.scheduler.after(limits.receiptIntervalMs, () => this.#review());
  }

  #review(): void {
    const { engine, joining, feed, onError } = this.#options;
    this.#isReviewPlanned = false;
    if (joining.isAloneOnPurpose) feed({ type: 'alone-on-purpose' });
    const wasLosing = this.#lostEvents > 0;
    this.#noteProgress();
    if (this.#lostEvents > 0 && !wasLosing)
      onError(
        new Error(
          `Events of this member are lost, because no other member has confirmed them within ${limits.eventLogMs / 1_000} s. This error is repeated only after the member has reached the network again.`,
        ),
      );
    if (engine.unconfirmed().events > 0 || this.#topics.size > 0 || this.#lostEvents > 0) this.#planReview();
  }

  #noteProgress(): void {
    const { engine, joining, hasUnsentValues } = this.#options;
    const { hasValues, wasAlone, expiredEvents } = engine.unconfirmed();
    if (!hasValues && !hasUnsentValues()) this.#topics.clear();
    if (expiredEvents === this.#expiredEvents && joining.hasPeers && !wasAlone) this.#lostEvents = 0;
    this.#lostEvents += expiredEvents - this.#expiredEvents;
    this.#expiredEvents = expiredEvents;
  }
}

function describeLoss(events: number, topics: readonly string[]): string | null {
  const parts: string[] = [];
  if (events > 0) parts.push(events === 1 ? '1 event' : `${events} events`);
  if (topics.length > 0) parts.push(`the last values of ${topics.map((topic) => `"${topic}"`).join(', ')}`);
  return parts.length === 0 ? null : parts.join(' and ');
}

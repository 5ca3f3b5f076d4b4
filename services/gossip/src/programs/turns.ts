/**
 * Gives this program its turns to send events or changed values (PROTOCOL 7.15). The program asks for a turn, and collects what
 * it has until the turn comes. So a lone event leaves at once, and a burst shares one signature.
 */
import type { BundleRecord } from '../format/bundle.ts';
import { encodeBatch, eventsKind, type ProgramEvent } from '../format/events.ts';
import type { Context } from '../state/context.ts';
import { BatchPace } from './batch-pace.ts';

/** Other senders may finish, so a long wait is computed anew after this time. */
const maxWaitMs = 100;

/** @param eventCount the number of events in the records; 0 for values */
type Publish = (records: readonly BundleRecord[], eventCount: number) => void;

export class Turns {
  readonly #context: Context;
  readonly #publish: Publish;
  readonly #pace = new BatchPace();
  #isWanted = false;
  /** When the timer `turn` is due. */
  #reviewAtMs = Number.POSITIVE_INFINITY;
  #usedAtMs = Number.NEGATIVE_INFINITY;
  #batches = { incarnation: 0, count: 0, firstAtMs: 0 };

  constructor(context: Context, publish: Publish) {
    this.#context = context;
    this.#publish = publish;
  }

  /** The number of batches of events in this incarnation. */
  get batchCount(): number {
    return this.#batches.incarnation === this.#context.incarnation ? this.#batches.count : 0;
  }

  request(): void {
    this.#isWanted = true;
    this.review();
  }

  /** Call this method when the timer `turn` is due, and when a bundle of this member is merged. */
  review(): void {
    const { origins, config, incarnation, programBudget, timers, nowMs } = this.#context;
    this.#pace.onTimer(nowMs - this.#reviewAtMs, nowMs);
    this.#reviewAtMs = Number.POSITIVE_INFINITY;
    const self = this.#isWanted ? origins.get(config.self) : undefined;
    // The first bundle of an incarnation must bring the credential and the descriptor.
    if (self?.incarnation !== incarnation) return;
    const budgetWaitMs = self.account === null ? 0 : programBudget.waitMs(self.account, nowMs);
    const waitMs = Math.max(budgetWaitMs, this.#usedAtMs + this.#pace.pauseMs(nowMs) - nowMs);
    if (waitMs > 0) {
      this.#reviewAtMs = nowMs + Math.min(maxWaitMs, Math.ceil(waitMs));
      return timers.set('turn', this.#reviewAtMs);
    }
    this.#isWanted = false;
    this.#context.emit({ type: 'turn-granted' });
  }

  publishValues(records: readonly BundleRecord[]): void {
    this.#useTurn(records, 0);
  }

  publishEvents(events: readonly ProgramEvent[]): void {
    const { incarnation, nowMs } = this.#context;
    if (this.batchCount === 0) this.#batches = { incarnation, count: 0, firstAtMs: nowMs };
    const header = { number: ++this.#batches.count, sinceFirstMs: Math.round(nowMs - this.#batches.firstAtMs) };
    this.#useTurn([{ kind: eventsKind, payload: encodeBatch(header, events) }], events.length);
  }

  #useTurn(records: readonly BundleRecord[], eventCount: number): void {
    const { nowMs, programBudget } = this.#context;
    const batch = records.find(({ kind }) => kind === eventsKind);
    this.#usedAtMs = nowMs;
    this.#pace.onTurnUsed(batch?.payload.length ?? 0, programBudget.bundleCount);
    this.#publish(records, eventCount);
  }
}

/** Sends a question to machines through the gossip engine, and collects the payloads of their answers. */
import type { EngineEvent, NodeId } from '@starling/gossip';
import type { FeatureContext } from '../../core/feature.js';
import { withDeadline } from '../../platform/scheduler.js';
import type { OwnAnswers } from './own-answers.js';
import { encodeQuestion, encodeRefusal, type SeriesQuestion } from './payloads.js';

/** The payload of each machine that has answered in time. */
export type Payloads = Map<NodeId, Uint8Array>;

export interface AskerOptions extends Pick<FeatureContext, 'questions' | 'scheduler'> {
  readonly self: NodeId;
  readonly ownAnswers: Pick<OwnAnswers, 'answer'>;
}

/** Equal questions within this time share their answers, as when several people look at one chart. */
const shareMs = 5_000;
const maxShared = 32;

export class Asker {
  readonly #options: AskerOptions;
  readonly #open = new Map<number, { readonly payloads: Payloads; readonly onEnded: (wasSent: boolean) => void }>();
  readonly #shared = new Map<string, Promise<Payloads>>();
  #lastTicket = 0;

  constructor(options: AskerOptions) {
    this.#options = options;
  }

  /**
   * @param timeoutMs the time for the answers, which begins when the question has waited for its turn
   * @param deadlineMs the time after which all machines count as silent, including the wait for the turn
   */
  async ask(
    nodes: readonly NodeId[],
    question: SeriesQuestion,
    timeoutMs: number,
    deadlineMs?: number,
  ): Promise<ReadonlyMap<NodeId, Uint8Array>> {
    const payloads = this.#askOnce(nodes, question, timeoutMs);
    if (deadlineMs === undefined) return payloads;
    return (await withDeadline(this.#options.scheduler, deadlineMs, payloads)) ?? new Map();
  }

  #askOnce(nodes: readonly NodeId[], question: SeriesQuestion, timeoutMs: number): Promise<Payloads> {
    const key = JSON.stringify([nodes, question]);
    const shared = this.#shared.get(key);
    if (shared !== undefined) return shared;
    const payloads = this.#collect(nodes, encodeQuestion(question), timeoutMs);
    if (this.#shared.size < maxShared) {
      this.#shared.set(key, payloads);
      this.#options.scheduler.after(shareMs, () => this.#shared.delete(key));
    }
    return payloads;
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'answer-received') this.#open.get(event.ticket)?.payloads.set(event.origin, event.payload);
    if (event.type === 'question-ended') this.#open.get(event.ticket)?.onEnded(event.wasSent);
  }

  async #collect(nodes: readonly NodeId[], payload: Uint8Array, timeoutMs: number): Promise<Payloads> {
    const { self, ownAnswers } = this.#options;
    const others = nodes.filter((id) => id !== self);
    const [payloads, own] = await Promise.all([
      others.length === 0 ? new Map<NodeId, Uint8Array>() : this.#askOthers(others, payload, timeoutMs),
      others.length === nodes.length ? null : this.#within(timeoutMs, ownAnswers.answer(self, payload)),
    ]);
    return own === null ? payloads : payloads.set(self, own);
  }

  /** A stalled disk of this machine must not hold up the answers of the other machines. */
  #within(timeoutMs: number, answer: Promise<Uint8Array>): Promise<Uint8Array | null> {
    return new Promise((resolve, reject) => {
      const timeout = this.#options.scheduler.after(timeoutMs, () => resolve(null));
      answer.then(resolve, reject).finally(() => timeout.cancel());
    });
  }

  #askOthers(nodes: readonly NodeId[], payload: Uint8Array, timeoutMs: number): Promise<Payloads> {
    const ticket = ++this.#lastTicket;
    return new Promise((resolve) => {
      const payloads: Payloads = new Map();
      const onEnded = (wasSent: boolean): void => {
        this.#open.delete(ticket);
        resolve(wasSent ? payloads : new Map(nodes.map((id) => [id, encodeRefusal('busy')])));
      };
      this.#open.set(ticket, { payloads, onEnded });
      this.#options.questions.ask({ ticket, nodes, payload, timeoutMs });
    });
  }
}

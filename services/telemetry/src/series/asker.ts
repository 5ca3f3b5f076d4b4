/** Sends a question to machines through the gossip engine, and collects the payloads of their answers. */
import { type EngineEvent, equalBytes, type NodeId } from '@starling/gossip';
import { withDeadline } from '@starling/runtime';
import type { Needs } from '../feature/needs.js';
import type { OwnAnswers } from './own-answers.js';
import { encodeQuestion, encodeRefusal, type SeriesQuestion } from './payloads.js';
import { ReaderTurns } from './reader-turns.js';

/** The payload of each machine that has answered in time. */
export type Payloads = Map<NodeId, Uint8Array>;

export interface AskerOptions extends Needs<'clock' | 'questions' | 'scheduler'> {
  readonly self: NodeId;
  readonly ownAnswers: Pick<OwnAnswers, 'answer'>;
}

export interface AskOptions {
  /** The time for the answers. A wait for the node's quota comes on top. */
  readonly timeoutMs: number;
  /** The time after which all machines count as silent, including all waits. */
  readonly deadlineMs?: number;
  /** The client whose quota the question uses. */
  readonly reader?: string | undefined;
}

/** A question that has waited for its reader's turn still has this time for the answers. */
const minTimeoutMs = 1_400;
/** Equal questions within this time share their answers, as when several people look at one chart. */
const shareMs = 5_000;
const maxShared = 32;

export class Asker {
  readonly #options: AskerOptions;
  readonly #open = new Map<number, { readonly payloads: Payloads; readonly onEnded: (wasSent: boolean) => void }>();
  readonly #shared = new Map<string, Promise<Payloads>>();
  readonly #turns = new ReaderTurns();
  #lastTicket = 0;

  constructor(options: AskerOptions) {
    this.#options = options;
  }

  async ask(
    nodes: readonly NodeId[],
    question: SeriesQuestion,
    options: AskOptions,
  ): Promise<ReadonlyMap<NodeId, Uint8Array>> {
    const { deadlineMs } = options;
    const payloads = this.#askOnce(nodes, question, options);
    if (deadlineMs === undefined) return payloads;
    return (await withDeadline(this.#options.scheduler, deadlineMs, payloads)) ?? new Map();
  }

  #askOnce(nodes: readonly NodeId[], question: SeriesQuestion, options: AskOptions): Promise<Payloads> {
    const key = JSON.stringify([nodes, question]);
    const shared = this.#shared.get(key);
    if (shared !== undefined) return shared;
    const { reader } = options;
    const isLocal = nodes.every((id) => id === this.#options.self);
    const waitMs = reader === undefined || isLocal ? 0 : this.#turns.take(reader, this.#nowMs);
    if (waitMs === null) return Promise.resolve(busyAnswersOf(nodes));
    const payloads = this.#collectAfter(waitMs, nodes, encodeQuestion(question), options);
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

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  async #collectAfter(
    waitMs: number,
    nodes: readonly NodeId[],
    payload: Uint8Array,
    { reader, timeoutMs }: AskOptions,
  ): Promise<Payloads> {
    const { self, scheduler } = this.#options;
    if (waitMs > 0) await new Promise<void>((resolve) => scheduler.after(waitMs, resolve));
    const payloads = await this.#collect(nodes, payload, Math.max(minTimeoutMs, timeoutMs - waitMs));
    // Only this node's own answer counts, so that no other member can pause the readers.
    const own = payloads.get(self);
    if (reader !== undefined && own !== undefined && equalBytes(own, encodeRefusal('busy')))
      this.#turns.backOff(reader, this.#nowMs);
    return payloads;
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
        resolve(wasSent ? payloads : busyAnswersOf(nodes));
      };
      this.#open.set(ticket, { payloads, onEnded });
      this.#options.questions.ask({ ticket, nodes, payload, timeoutMs });
    });
  }
}

function busyAnswersOf(nodes: readonly NodeId[]): Payloads {
  return new Map(nodes.map((id) => [id, encodeRefusal('busy')]));
}

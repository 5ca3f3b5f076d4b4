/** Sends a question to machines through the gossip engine, and collects the payloads of their answers. */
import { type EngineEvent, equalBytes, type NodeId } from '@starling/gossip';
import { withDeadline } from '@starling/runtime';
import type { Needs } from '../../feature/needs.ts';
import type { OwnAnswers } from './own-answers.ts';
import { encodeQuestion, encodeRefusal, type SeriesQuestion } from './payloads.ts';
import { ReaderTurns } from './reader-turns.ts';

/** The payload of each machine that has answered in time. */
export type Payloads = Map<NodeId, Uint8Array>;

/** A machine is `pending` if the caller's deadline has come before the end of the question. */
export type Replies = ReadonlyMap<NodeId, Uint8Array | 'pending'>;

interface Round {
  readonly nodes: readonly NodeId[];
  readonly payload: Uint8Array;
  readonly arrived: Payloads;
}

interface Collection {
  /** Grows while the answers arrive. */
  readonly arrived: Payloads;
  readonly ended: Promise<Payloads>;
}

export interface AskerOptions extends Needs<'clock' | 'questions' | 'scheduler'> {
  readonly self: NodeId;
  readonly ownAnswers: Pick<OwnAnswers, 'answer'>;
}

export interface AskOptions {
  /** The time for the answers. A wait for the node's quota comes on top. */
  readonly timeoutMs: number;
  /** Total time after which the call returns the answers so far. Later answers are still collected. */
  readonly deadlineMs?: number | undefined;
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
  readonly #shared = new Map<string, Collection>();
  readonly #turns = new ReaderTurns();
  #lastTicket = 0;

  constructor(options: AskerOptions) {
    this.#options = options;
  }

  async ask(nodes: readonly NodeId[], question: SeriesQuestion, options: AskOptions): Promise<Replies> {
    const { deadlineMs } = options;
    const { arrived, ended } = this.#askOnce(nodes, question, options);
    const all = await (deadlineMs === undefined ? ended : withDeadline(this.#options.scheduler, deadlineMs, ended));
    return all ?? new Map(nodes.map((id) => [id, arrived.get(id) ?? 'pending']));
  }

  #askOnce(nodes: readonly NodeId[], question: SeriesQuestion, options: AskOptions): Collection {
    const key = JSON.stringify([nodes, question]);
    const shared = this.#shared.get(key);
    if (shared !== undefined) return shared;
    const { reader } = options;
    const isLocal = nodes.every((id) => id === this.#options.self);
    const waitMs = reader === undefined || isLocal ? 0 : this.#turns.take(reader, this.#nowMs);
    const arrived: Payloads = new Map();
    if (waitMs === null) return { arrived, ended: Promise.resolve(busyAnswersOf(nodes)) };
    const collection = {
      arrived,
      ended: this.#collectAfter(waitMs, { nodes, payload: encodeQuestion(question), arrived }, options),
    };
    if (this.#shared.size < maxShared) {
      this.#shared.set(key, collection);
      this.#options.scheduler.after(shareMs, () => this.#shared.delete(key));
    }
    return collection;
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'answer-received') this.#open.get(event.ticket)?.payloads.set(event.origin, event.payload);
    if (event.type === 'question-ended') this.#open.get(event.ticket)?.onEnded(event.wasSent);
  }

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  async #collectAfter(waitMs: number, round: Round, { reader, timeoutMs }: AskOptions): Promise<Payloads> {
    const { self, scheduler } = this.#options;
    if (waitMs > 0) await new Promise<void>((resolve) => scheduler.after(waitMs, resolve));
    const payloads = await this.#collect(round, Math.max(minTimeoutMs, timeoutMs - waitMs));
    // Only this node's own answer counts, so that no other member can pause the readers.
    const own = payloads.get(self);
    if (reader !== undefined && own !== undefined && equalBytes(own, encodeRefusal('busy')))
      this.#turns.backOff(reader, this.#nowMs);
    return payloads;
  }

  async #collect({ nodes, payload, arrived }: Round, timeoutMs: number): Promise<Payloads> {
    const { self, ownAnswers } = this.#options;
    const others = nodes.filter((id) => id !== self);
    const askSelf = async (): Promise<void> => {
      const own = await this.#within(timeoutMs, ownAnswers.answer(self, payload));
      if (own !== null) arrived.set(self, own);
    };
    await Promise.all([
      others.length > 0 && this.#askOthers({ nodes: others, payload, arrived }, timeoutMs),
      others.length < nodes.length && askSelf(),
    ]);
    return arrived;
  }

  /** A stalled disk of this machine must not hold up the answers of the other machines. */
  #within(timeoutMs: number, answer: Promise<Uint8Array>): Promise<Uint8Array | null> {
    return new Promise((resolve, reject) => {
      const timeout = this.#options.scheduler.after(timeoutMs, () => resolve(null));
      answer.then(resolve, reject).finally(() => timeout.cancel());
    });
  }

  #askOthers({ nodes, payload, arrived }: Round, timeoutMs: number): Promise<void> {
    const ticket = ++this.#lastTicket;
    return new Promise((resolve) => {
      const onEnded = (wasSent: boolean): void => {
        this.#open.delete(ticket);
        if (!wasSent) for (const [id, refusal] of busyAnswersOf(nodes)) arrived.set(id, refusal);
        resolve();
      };
      this.#open.set(ticket, { payloads: arrived, onEnded });
      this.#options.questions.ask({ ticket, nodes, payload, timeoutMs });
    });
  }
}

function busyAnswersOf(nodes: readonly NodeId[]): Payloads {
  return new Map(nodes.map((id) => [id, encodeRefusal('busy')]));
}

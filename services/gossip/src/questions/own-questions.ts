/**
 * Follows the questions of this node: collects their answers, asks silent members again, and ends them (PROTOCOL 7.10).
 * Beyond the quota, questions wait for their turn.
 */
import type { NodeId } from '../format/bytes.ts';
import type { Input } from '../input.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import { TokenBucket } from '../state/token-bucket.ts';

type Submission = Extract<Input, { type: 'question-submitted' }>;
type Send = (number: number, asked: readonly Uint8Array[], payload: Uint8Array) => void;

interface OpenQuestion {
  readonly ticket: number;
  readonly payload: Uint8Array;
  readonly awaited: Set<NodeId>;
  /** The numbers under which the question was sent. */
  readonly numbers: number[];
  readonly endsAtMs: number;
  repeatAtMs: number;
}

/** The asker stays below the limits of the relays, because questions may bunch up on their way. */
const ownShare = 0.8;
const ownQuestionsPerSecond = ownShare * limits.maxQuestionsPerSecond;
const maxSendings = 3;

export class OwnQuestions {
  readonly #context: Context;
  readonly #send: Send;
  readonly #open = new Set<OpenQuestion>();
  /** The questions that wait for the quota, oldest first. */
  readonly #waiting: Submission[] = [];
  readonly #quota = new TokenBucket(ownQuestionsPerSecond, ownShare * limits.maxQuestionBurst, 0);
  #lastNumber = 0;

  constructor(context: Context, send: Send) {
    this.#context = context;
    this.#send = send;
  }

  submit(submission: Submission): void {
    const { ticket, nodes, payload } = submission;
    const isTooLarge = nodes.length > limits.maxAskedNodes || payload.length > limits.maxQuestionBytes;
    if (nodes.length === 0 || isTooLarge || this.#waiting.length >= limits.maxWaitingQuestions)
      return this.#context.emit({ type: 'question-ended', ticket, wasSent: false });
    this.#waiting.push(submission);
    this.review();
  }

  onAnswer(number: number, origin: NodeId, payload: Uint8Array): void {
    const question = [...this.#open].find(({ numbers }) => numbers.includes(number));
    if (question?.awaited.delete(origin) !== true) return;
    question.repeatAtMs = this.#context.nowMs + limits.questionRepeatMs;
    this.#context.emit({ type: 'answer-received', ticket: question.ticket, origin, payload });
    if (question.awaited.size === 0) this.review();
  }

  /** Sends waiting questions, ends complete or old questions, and repeats the questions whose answers have stopped. */
  review(): void {
    const { nowMs, timers } = this.#context;
    let nextMs = this.#sendWaiting();
    for (const question of this.#open) {
      if (question.awaited.size === 0 || question.endsAtMs <= nowMs) {
        this.#open.delete(question);
        this.#context.emit({ type: 'question-ended', ticket: question.ticket, wasSent: true });
        continue;
      }
      if (question.repeatAtMs <= nowMs && !this.#tryRepeat(question)) question.repeatAtMs = Number.POSITIVE_INFINITY;
      nextMs = Math.min(nextMs, question.endsAtMs, question.repeatAtMs);
    }
    timers.set('questions', nextMs);
  }

  /** Sends as many waiting questions as the quota allows. Returns when the next waiting question can be sent. */
  #sendWaiting(): number {
    const { nowMs } = this.#context;
    while (this.#waiting.length > 0) {
      const missingTokens = 1 - this.#quota.available(nowMs);
      if (missingTokens > 0) return nowMs + Math.ceil((1_000 * missingTokens) / ownQuestionsPerSecond);
      const { ticket, nodes, payload, timeoutMs } = this.#waiting.shift() as Submission;
      const endsAtMs = nowMs + Math.min(timeoutMs, limits.questionLifetimeMs);
      const question: OpenQuestion = { ticket, payload, awaited: new Set(nodes), numbers: [], endsAtMs, repeatAtMs: 0 };
      if (this.#trySend(question)) this.#open.add(question);
      else this.#context.emit({ type: 'question-ended', ticket, wasSent: false });
    }
    return Number.POSITIVE_INFINITY;
  }

  /** Repetitions leave half of the quota to new questions, so that one silent member cannot use it up. */
  #tryRepeat(question: OpenQuestion): boolean {
    const hasSpare = this.#quota.available(this.#context.nowMs) > (ownShare * limits.maxQuestionBurst) / 2;
    return hasSpare && question.numbers.length < maxSendings && this.#trySend(question);
  }

  #trySend(question: OpenQuestion): boolean {
    const { nowMs, origins, presentCount } = this.#context;
    const asked = [...question.awaited].flatMap((id) => origins.get(id)?.prefix ?? []);
    if (asked.length === 0 || !this.#quota.tryTake(1, nowMs)) return false;
    question.numbers.push(++this.#lastNumber);
    question.repeatAtMs = nowMs + limits.questionRepeatMs;
    this.#send(this.#lastNumber, asked.length >= presentCount - 1 ? [] : asked, question.payload);
    return true;
  }
}

/** What a node remembers of a member that asks questions: its rate limits, and the questions seen (PROTOCOL 7.9). */
import type { Question } from '../format/message.ts';
import { limits } from '../limits.ts';
import { TokenBucket } from '../state/token-bucket.ts';

/** Questions may overtake each other by this many numbers. */
const windowSize = 64;

export class AskerQuota {
  readonly questions: TokenBucket;
  /** The bytes of the answers that this node sends towards the asker. */
  readonly answerBytes: TokenBucket;
  #incarnation = 0;
  #highest = 0;
  #seen: readonly number[] = [];

  constructor(nowMs: number) {
    this.questions = new TokenBucket(limits.maxQuestionsPerSecond, limits.maxQuestionBurst, nowMs);
    this.answerBytes = new TokenBucket(limits.maxAnswerBytesPerSecond, limits.maxAnswerBurstBytes, nowMs);
  }

  /** Returns false for a copy of a known question, and for a replay of an old question. */
  isNew({ incarnation, number }: Question): boolean {
    if (incarnation !== this.#incarnation) return incarnation > this.#incarnation;
    return number > this.#highest - windowSize && !this.#seen.includes(number);
  }

  markSeen({ incarnation, number }: Question): void {
    const isSameLife = incarnation === this.#incarnation;
    this.#incarnation = incarnation;
    this.#highest = Math.max(isSameLife ? this.#highest : 0, number);
    this.#seen = [...(isSameLife ? this.#seen : []), number].filter((seen) => seen > this.#highest - windowSize);
  }
}

/** The values that this member publishes. They travel in one record, which is sent at a limited rate. */
import { encodeTopics, encodeUtf8, topicLimits, type TopicValue } from '@starling/gossip';
import type { Scheduler, Task } from '@starling/runtime';
import type { Clock } from '../clock.js';

/** Each record costs every member of the network a check of its signature. */
export const minSendIntervalMs = 1_000;

export interface OwnTopicsOptions {
  readonly clock: Clock;
  readonly scheduler: Pick<Scheduler, 'after'>;
  readonly send: (payload: Uint8Array) => void;
}

export class OwnTopics {
  readonly #options: OwnTopicsOptions;
  readonly #values = new Map<string, TopicValue>();
  #version = 0;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  #plannedSend: Task | null = null;

  constructor(options: OwnTopicsOptions) {
    this.#options = options;
  }

  /** An empty value deletes the topic. @throws TypeError or RangeError, and then changes nothing */
  set(topic: string, value: Uint8Array): void {
    checkTopic(topic);
    this.#checkValue(topic, value);
    if (!this.#values.has(topic)) {
      if (value.length === 0) return;
      this.#makeRoom();
    }
    // The program may reuse its buffer.
    this.#values.set(topic, { topic, version: ++this.#version, value: Uint8Array.from(value) });
    const { clock, scheduler } = this.#options;
    const waitMs = Math.max(0, this.#sentAtMs + minSendIntervalMs - clock.now().monotonicMs);
    this.#plannedSend ??= scheduler.after(waitMs, () => this.flush());
  }

  /** Sends the values now if any of them has not been sent. */
  flush(): void {
    if (this.#plannedSend === null) return;
    this.#plannedSend.cancel();
    this.#plannedSend = null;
    this.#sentAtMs = this.#options.clock.now().monotonicMs;
    this.#options.send(encodeTopics([...this.#values.values()]));
  }

  /** An empty value stays in the record until its place is needed, since a program of 0.9.0 notices no other end. */
  #makeRoom(): void {
    if (this.#values.size < topicLimits.topics) return;
    const empty = [...this.#values.values()].filter(({ value }) => value.length === 0);
    const [oldest] = empty.sort((a, b) => a.version - b.version);
    if (oldest !== undefined) this.#values.delete(oldest.topic);
  }

  #checkValue(topic: string, value: Uint8Array): void {
    const { topics, valueBytes, totalValueBytes } = topicLimits;
    if (!(value instanceof Uint8Array))
      throw new TypeError(
        `The value of "${topic}" must be a Uint8Array or a Buffer. For a text, use Buffer.from(text).`,
      );
    if (value.length > valueBytes)
      throw new RangeError(`The value of "${topic}" has ${value.length} bytes, but the limit is ${valueBytes}.`);
    const others = [...this.#values.values()].filter((other) => other.topic !== topic && other.value.length > 0);
    if (value.length > 0 && others.length >= topics)
      throw new RangeError(
        `"${topic}" cannot be added, because a member publishes at most ${topics} topics. An empty value frees a place.`,
      );
    const totalBytes = others.reduce((sum, other) => sum + other.value.length, value.length);
    if (totalBytes > totalValueBytes)
      throw new RangeError(
        `With this value of "${topic}", all values of this member would have ${totalBytes} bytes, but the limit is ${totalValueBytes}.`,
      );
  }
}

/** @throws TypeError or RangeError */
export function checkTopic(topic: string): void {
  if (typeof topic !== 'string')
    throw new TypeError(`The topic must be a string, but it is of the type ${typeof topic}.`);
  const bytes = encodeUtf8(topic).length;
  if (bytes === 0 || bytes > topicLimits.nameBytes)
    throw new RangeError(`The name of a topic must have 1 to ${topicLimits.nameBytes} bytes, but it has ${bytes}.`);
  // Half of a surrogate pair would arrive as another character, and so under another topic.
  if (/[\p{Cc}\p{Cs}]/u.test(topic))
    throw new RangeError(`The topic ${JSON.stringify(topic)} has a control character or half of a surrogate pair.`);
}

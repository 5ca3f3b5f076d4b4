/** The events that this member has yet to send. The next batch is accepted at once, and later events make their caller wait. */
import { eventBytes, eventLimits, type Input, type ProgramEvent } from '@starling/gossip';
import { checkTopic, checkValue } from './own-topics.ts';
import type { Source } from './sender.ts';

/** Only a program that does not await `broadcast` can reach these limits. */
const maxWaiting = { events: 10_000, bytes: 1_048_576 } as const;

interface WaitingEvent extends ProgramEvent {
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class OwnEvents implements Source {
  /** The first `#batchCount` events are the next batch. */
  readonly #waiting: WaitingEvent[] = [];
  #waitingBytes = 0;
  #batchCount = 0;
  #batchBytes = 0;

  get hasNews(): boolean {
    return this.#batchCount > 0;
  }

  /** Resolves when the event is part of the next batch. @throws TypeError or RangeError, and then changes nothing */
  add(topic: string, value: Uint8Array): Promise<void> {
    checkTopic(topic);
    checkValue(topic, value, eventLimits.valueBytes);
    const bytes = eventBytes(Buffer.byteLength(topic), value.length);
    if (this.#waiting.length >= maxWaiting.events || this.#waitingBytes + bytes > maxWaiting.bytes)
      throw new RangeError(
        `This event of "${topic}" is refused, because ${this.#waiting.length} events of ${this.#waitingBytes} bytes wait to be sent. Await broadcast to send at the rate that the network allows.`,
      );
    return new Promise((resolve, reject) => {
      // The program may reuse its buffer.
      this.#waiting.push({ topic, value: new Uint8Array(value), bytes, resolve, reject });
      this.#waitingBytes += bytes;
      this.#fillBatch();
    });
  }

  take(): Input {
    const events = this.#waiting.splice(0, this.#batchCount);
    this.#waitingBytes -= this.#batchBytes;
    this.#batchCount = 0;
    this.#batchBytes = 0;
    this.#fillBatch();
    return { type: 'events-submitted', events };
  }

  takeLast(): Input {
    for (const { reject } of this.#waiting.splice(this.#batchCount))
      reject(new Error('The network has stopped before this event could be sent.'));
    return this.take();
  }

  #fillBatch(): void {
    for (let next = this.#waiting[this.#batchCount]; next !== undefined; next = this.#waiting[this.#batchCount]) {
      if (this.#batchBytes + next.bytes > eventLimits.batchBytes) return;
      this.#batchCount += 1;
      this.#batchBytes += next.bytes;
      next.resolve();
    }
  }
}

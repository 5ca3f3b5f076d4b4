/** The events that this member has yet to send. The next batch is accepted at once, and later events make their caller wait. */
import { eventBytes, eventLimits, type Input, type ProgramEvent } from '@starling/gossip';
import type { Scheduler, Task } from '@starling/runtime';
import { checkTopic, checkValue } from './own-topics.ts';
import type { Source } from './sender.ts';

/** Only a program that does not await `broadcast` can reach these limits. */
const maxWaiting = { events: 10_000, bytes: 1_048_576 } as const;

/** Maximum time for which `broadcast` waits for room in the next batch. */
const maxWaitMs = 30_000;

interface WaitingEvent extends ProgramEvent {
  readonly bytes: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  timeout: Task | null;
}

export class OwnEvents implements Source {
  readonly #scheduler: Pick<Scheduler, 'after'>;
  /** The first `#batchCount` events are the next batch. */
  readonly #waiting: WaitingEvent[] = [];
  #waitingBytes = 0;
  #batchCount = 0;
  #batchBytes = 0;

  constructor(scheduler: Pick<Scheduler, 'after'>) {
    this.#scheduler = scheduler;
  }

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
      const event: WaitingEvent = { topic, value: new Uint8Array(value), bytes, resolve, reject, timeout: null };
      this.#waiting.push(event);
      this.#waitingBytes += bytes;
      this.#fillBatch();
      if (this.#batchCount < this.#waiting.length)
        event.timeout = this.#scheduler.after(maxWaitMs, () => this.#expire(event));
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
    for (const { reject, timeout } of this.#waiting.splice(this.#batchCount)) {
      timeout?.cancel();
      reject(new Error('The network has stopped before this event could be sent.'));
    }
    return this.take();
  }

  #expire(event: WaitingEvent): void {
    this.#waiting.splice(this.#waiting.indexOf(event), 1);
    this.#waitingBytes -= event.bytes;
    event.reject(
      new Error(
        `This event of "${event.topic}" is not sent, because it has waited for ${maxWaitMs / 1_000} s for this program's share of the network's budget.`,
      ),
    );
    this.#fillBatch();
  }

  #fillBatch(): void {
    for (let next = this.#waiting[this.#batchCount]; next !== undefined; next = this.#waiting[this.#batchCount]) {
      if (this.#batchBytes + next.bytes > eventLimits.batchBytes) return;
      this.#batchCount += 1;
      this.#batchBytes += next.bytes;
      next.timeout?.cancel();
      next.resolve();
    }
  }
}

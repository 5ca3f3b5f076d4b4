/**
 * Passes the received events to the program's listeners. Each listener has a queue of its own, and gets the next event once its
 * promise has settled. A full queue drops events and reports a gap, so a slow listener costs bounded memory and delays nobody.
 */
import { decodeEvents, type EngineEvent, type NodeId } from '@starling/gossip';
import { isPromise, type Scheduler } from '@starling/runtime';
import type { Broadcast, Gap, Member, Network } from './api.ts';
import { type ErrorListener, listenerError } from './error-listener.ts';
import { copyOf } from './followers.ts';
import { checkTopic } from './own-topics.ts';
import { waitUntil } from './wait-until.ts';

type Listener = Parameters<Network['onBroadcast']>[1];
type GapListener = Parameters<Network['onBroadcast']>[2];

/** Limits of the events that wait for one listener. Half of the count exceeds what one message of a peer can bring. */
const maxQueued = { events: 100_000, bytes: 8_388_608 } as const;

/** A listener counts as hanging if its promise has not settled after this time. */
const hangMs = 10_000;

interface Reporting {
  readonly scheduler: Pick<Scheduler, 'after'>;
  readonly onError: ErrorListener;
}

interface Amount {
  events: number;
  bytes: number;
}

class ListenerQueue {
  readonly topic: string;
  readonly #listener: Listener;
  readonly #onGap: GapListener;
  readonly #reporting: Reporting;
  #waiting: (Broadcast | Gap)[] = [];
  #waitingCount = 0;
  /** The origins whose last entry in `#waiting` is a gap. */
  readonly #gaps = new Set<NodeId>();
  readonly #queued: Amount = { events: 0, bytes: 0 };
  readonly #queuedByOrigin = new Map<NodeId, Amount>();
  #state: 'idle' | 'delivering' | 'ended' = 'idle';
  /** The faults that were reported since the queue was last empty. */
  readonly #reported = new Set<string>();

  constructor(topic: string, listener: Listener, onGap: GapListener, reporting: Reporting) {
    this.topic = topic;
    this.#listener = listener;
    this.#onGap = onGap;
    this.#reporting = reporting;
  }

  /** The events and gaps for which no call has begun. */
  get waitingCount(): number {
    return this.#waitingCount;
  }

  addEvent(origin: Member, value: Uint8Array): void {
    // An origin leaves as much room as it takes, so a flood displaces no event of another origin.
    const own = this.#queuedByOrigin.get(origin.id) ?? { events: 0, bytes: 0 };
    const { events, bytes } = this.#queued;
    if (events + own.events >= maxQueued.events || bytes + own.bytes + 2 * value.length > maxQueued.bytes) {
      this.#reportOnce('is too slow, so events are dropped. Its onGap is called when the listener has caught up.');
      return this.addGap(origin);
    }
    this.#count(origin.id, 1, value.length);
    this.#gaps.delete(origin.id);
    // The listener gets a copy, because a changed byte would damage the signed bundle that this member relays.
    this.#add({ origin, value: new Uint8Array(value) });
  }

  addGap(origin: Member): void {
    if (this.#gaps.has(origin.id)) return;
    this.#gaps.add(origin.id);
    this.#add({ origin });
  }

  end(): void {
    this.#state = 'ended';
    this.#waiting = [];
  }

  #add(entry: Broadcast | Gap): void {
    this.#waiting.push(entry);
    this.#waitingCount += 1;
    if (this.#state !== 'idle') return;
    this.#state = 'delivering';
    // A listener runs outside the steps of the engine, so the listener may broadcast, stop or throw.
    queueMicrotask(() => void this.#deliver());
  }

  async #deliver(): Promise<void> {
    while (this.#waiting.length > 0) {
      const entries = this.#waiting;
      this.#waiting = [];
      this.#gaps.clear();
      entries.reverse();
      for (let entry = entries.pop(); entry !== undefined && this.#state !== 'ended'; entry = entries.pop()) {
        try {
          const result = this.#call(entry);
          if (isPromise(result)) await this.#watch(result);
        } catch (error) {
          this.#reporting.onError(listenerError(`"${this.topic}"`, error));
        }
      }
    }
    if (this.#state !== 'ended') this.#state = 'idle';
    this.#reported.clear();
  }

  async #watch(result: unknown): Promise<void> {
    const timeout = this.#reporting.scheduler.after(hangMs, () =>
      this.#reportOnce(`has not finished after ${hangMs / 1_000} s. Its next events wait until its promise settles.`),
    );
    try {
      await result;
    } finally {
      timeout.cancel();
    }
  }

  #reportOnce(fault: string): void {
    if (this.#state === 'ended' || this.#reported.has(fault)) return;
    this.#reported.add(fault);
    this.#reporting.onError(new Error(`A listener of "${this.topic}" ${fault}`));
  }

  #call(entry: Broadcast | Gap): unknown {
    this.#waitingCount -= 1;
    const origin = copyOf(entry.origin);
    if (!('value' in entry)) return this.#onGap({ origin });
    this.#count(origin.id, -1, -entry.value.length);
    return this.#listener({ origin, value: entry.value });
  }

  #count(origin: NodeId, events: number, bytes: number): void {
    const own = this.#queuedByOrigin.get(origin) ?? { events: 0, bytes: 0 };
    for (const amount of [own, this.#queued]) {
      amount.events += events;
      amount.bytes += bytes;
    }
    if (own.events === 0) this.#queuedByOrigin.delete(origin);
    else this.#queuedByOrigin.set(origin, own);
  }
}

export class EventListeners {
  readonly #memberOf: (id: NodeId) => Member;
  readonly #reporting: Reporting;
  readonly #queues = new Set<ListenerQueue>();
  #isFinishing = false;

  constructor(memberOf: (id: NodeId) => Member, reporting: Reporting) {
    this.#memberOf = memberOf;
    this.#reporting = reporting;
  }

  /** Returns the function that ends the calls. @throws TypeError or RangeError */
  add(topic: string, listener: Listener, onGap: GapListener): () => void {
    checkTopic(topic);
    if (typeof listener !== 'function') throw new TypeError(`The listener of "${topic}" must be a function.`);
    if (typeof onGap !== 'function')
      throw new TypeError(
        `onBroadcast of "${topic}" needs a third argument, the function that is called when events are lost.`,
      );
    const queue = new ListenerQueue(topic, listener, onGap, this.#reporting);
    this.#queues.add(queue);
    return () => {
      queue.end();
      this.#queues.delete(queue);
    };
  }

  /** Takes no further event, and gives the listeners this time for the events that wait. */
  async finish(timeoutMs: number): Promise<void> {
    const { scheduler, onError } = this.#reporting;
    this.#isFinishing = true;
    // A running call is not awaited, because that call may itself await `stop`.
    await waitUntil(scheduler, timeoutMs, () => this.#queues.values().every(({ waitingCount }) => waitingCount === 0));
    for (const queue of this.#queues) {
      const { topic, waitingCount } = queue;
      if (waitingCount > 0)
        onError(
          new Error(
            `The network has stopped while a slow listener of "${topic}" had not got ${waitingCount} of its events.`,
          ),
        );
      queue.end();
    }
    this.#queues.clear();
  }

  /** Call this method for every event of the engine. */
  onEvent(event: EngineEvent): void {
    if (event.type !== 'events-received' && event.type !== 'events-missed') return;
    if (this.#queues.size === 0 || this.#isFinishing) return;
    const origin = this.#memberOf(event.origin);
    const events = event.type === 'events-received' ? decodeEvents(event.batch) : null;
    for (const queue of this.#queues) {
      // Nobody can tell the topics of missing events.
      if (events === null) queue.addGap(origin);
      else for (const { topic, value } of events) if (topic === queue.topic) queue.addEvent(origin, value);
    }
  }
}

/**
 * Sends questions and answers with the lowest priority (PROTOCOL 7.11). The transports send a peer's messages in order. So a
 * question or an answer leaves only while the transport has little for the peer, and at a limited rate. A heartbeat or an
 * urgent record then waits for at most one burst and one answer.
 */
import { noteBackgroundMessage, unsentBackgroundBytes } from '../dissemination/background-window.ts';
import type { Outbox } from '../dissemination/outbox.ts';
import { toHex } from '../format/bytes.ts';
import type { Answer, Question } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { PeerConnection } from '../state/peers.ts';
import { TokenBucket } from '../state/token-bucket.ts';

/** The waiting messages of one asker for one peer. */
interface Queue {
  readonly peer: PeerConnection;
  readonly waiting: { readonly message: Question | Answer; readonly untilMs: number }[];
  bytes: number;
}

/** The approximate size of the ids, the numbers and the signature of a message. */
const overheadBytes = 140;
const retryMs = 20;

export function approximateBytes(message: Question | Answer): number {
  return overheadBytes + message.payload.length + (message.type === 'question' ? 8 * message.asked.length : 0);
}

export class BackgroundQueue {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #queues = new Map<string, Queue>();
  /** All peers share this rate, because they share the machine's uplink. */
  readonly #rate = new TokenBucket(limits.backgroundBytesPerSecond, limits.backgroundBurstBytes, 0);
  #bytes = 0;

  constructor(context: Context, outbox: Outbox) {
    this.#context = context;
    this.#outbox = outbox;
  }

  add(peer: PeerConnection, message: Question | Answer): void {
    const bytes = approximateBytes(message);
    if (this.#bytes + bytes > limits.maxBackgroundBytes) return this.#context.reportLimitReached('maxBackgroundBytes');
    const key = `${peer.connection} ${toHex(message.asker)}`;
    const queue = this.#queues.get(key) ?? { peer, waiting: [], bytes: 0 };
    this.#queues.set(key, queue);
    queue.waiting.push({ message, untilMs: this.#context.nowMs + limits.questionLifetimeMs });
    queue.bytes += bytes;
    this.#bytes += bytes;
  }

  /** Call this method at the end of each step, after the outbox has sent its bundles. */
  flush(): void {
    if (this.#queues.size === 0) return;
    // The shortest queue goes first, so that the backlog of a greedy asker delays no other asker.
    for (const [key, queue] of [...this.#queues].sort(([, a], [, b]) => a.bytes - b.bytes)) {
      this.#drain(queue);
      if (queue.waiting.length === 0) this.#queues.delete(key);
    }
    if (this.#queues.size > 0) this.#context.timers.setNoLaterThan('flush', this.#context.nowMs + retryMs);
  }

  #drain(queue: Queue): void {
    const { nowMs } = this.#context;
    const { peer, waiting } = queue;
    for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
      const bytes = approximateBytes(next.message);
      if (peer.phase === 'connected' && next.untilMs > nowMs) {
        if (unsentBackgroundBytes(peer) >= limits.backgroundBurstBytes || this.#rate.available(nowMs) <= 0) return;
        this.#rate.spend(bytes, nowMs);
        noteBackgroundMessage(peer, bytes);
        this.#outbox.send(peer, next.message);
      }
      waiting.shift();
      queue.bytes -= bytes;
      this.#bytes -= bytes;
    }
  }
}

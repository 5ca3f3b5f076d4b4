/** Watches the network through the visualizer, as a page does, and keeps when something new of each node arrived. */
import type { StreamMessage } from '@starling/contract';
import WebSocket from 'ws';
import type { Forward } from './port-forward.ts';

interface Origin {
  id: string;
  name: string;
  state: string;
  sequence: number;
  arrivedMs: number;
  longestGapMs: number;
}

export interface Gap {
  readonly name: string;
  readonly milliseconds: number;
}

/** As seen by one node, until that goes. */
export class NetworkWatch {
  readonly from: string;
  /** Every state that any node was seen in, with its name, such as `starling-2 left`. */
  readonly states = new Set<string>();
  readonly #socket: WebSocket;
  /** By their numbers in the stream. */
  readonly #origins = new Map<number, Origin>();
  readonly #opened: Promise<void>;
  #observer: string | null = null;
  #lastMessageMs = 0;

  constructor(forward: Forward, from: string) {
    this.from = from;
    this.#socket = new WebSocket(`${forward.origin.replace('http', 'ws')}/v1/stream?target=${from}`, {
      origin: forward.origin,
    });
    this.#opened = new Promise((resolve, reject) => {
      this.#socket.on('error', reject);
      this.#socket.on('message', (text: Buffer) => {
        if (this.#take(JSON.parse(text.toString()) as StreamMessage)) resolve();
      });
    });
  }

  /** Resolves with the first view. */
  opened(): Promise<void> {
    return this.#opened;
  }

  /** The longest time that something new of a node, while it was alive, was waited for. */
  longestGap(): Gap {
    const gaps = [...this.#origins.values()].map(({ name, state, arrivedMs, longestGapMs }) => ({
      name,
      milliseconds: Math.max(longestGapMs, state === 'alive' ? this.#lastMessageMs - arrivedMs : 0),
    }));
    return gaps.sort((a, b) => b.milliseconds - a.milliseconds)[0] ?? { name: 'nobody', milliseconds: Infinity };
  }

  close(): void {
    this.#socket.terminate();
  }

  /** Whether it was a view. */
  #take(message: StreamMessage): boolean {
    if (message.type !== 'snapshot' && message.type !== 'changes') return false;
    // If the designated node restarts, the visualizer continues with its replacement, which is another observer.
    this.#observer ??= message.asOf.node;
    if (message.asOf.node !== this.#observer) return false;
    const nowMs = performance.now();
    this.#lastMessageMs = nowMs;
    for (const node of message.nodes) {
      this.states.add(`${node.name} ${node.state}`);
      const { id, name, state } = node;
      const origin = this.#origins.get(node.number) ?? { sequence: 0, arrivedMs: nowMs, longestGapMs: 0 };
      this.#origins.set(node.number, { ...origin, id, name, state });
    }
    // A replica is forgotten a second after its farewell, so the stream may skip the state `left`.
    for (const origin of this.#origins.values()) {
      if (message.type !== 'changes' || !message.forgotten.includes(origin.id)) continue;
      origin.state = 'left';
      this.states.add(`${origin.name} left`);
    }
    for (const [i, number] of message.records.node.entries()) {
      const origin = this.#origins.get(number);
      const sequence = message.records.sequence[i] ?? 0;
      if (origin === undefined || sequence <= origin.sequence) continue;
      // A node that had left before the watch began has no gap, and neither has one that returns.
      if (origin.sequence > 0 && origin.state === 'alive')
        origin.longestGapMs = Math.max(origin.longestGapMs, nowMs - origin.arrivedMs);
      origin.arrivedMs = nowMs;
      origin.sequence = sequence;
    }
    return true;
  }
}

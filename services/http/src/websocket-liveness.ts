import type { WebSocket } from '@fastify/websocket';

export interface WebSocketLivenessOptions {
  readonly pingIntervalMs: number;
  /** Time without any progress after which the client is dead. */
  readonly maxSilenceMs: number;
  /** Slowest accepted client: the bytes sent before a ping extend `maxSilenceMs` at this rate. */
  readonly minBytesPerSecond: number;
}

/**
 * Detects dead WebSocket clients without cutting slow ones. A ping queues behind the messages sent before it, and a
 * socket reports progress only for whole messages, so a large message looks like silence. Each ping therefore carries the
 * number of bytes sent before it, and the pong returns that number: these bytes were delivered.
 */
export class WebSocketLiveness {
  readonly #socket: WebSocket;
  readonly #options: WebSocketLivenessOptions;
  #sentBytes = 0;
  #deliveredBytes = 0;
  #pingedAtMs = performance.now();
  #lastProgressMs = performance.now();

  constructor(socket: WebSocket, options: WebSocketLivenessOptions) {
    this.#socket = socket;
    this.#options = options;
    socket.on('pong', (payload) => this.#onPong(payload));
  }

  /** Sends a text message. `onFlushed` is called when the message has left this process. Unless `isLast`, the next text continues it. */
  send(text: string | Buffer, onFlushed?: () => void, isLast = true): void {
    this.#sentBytes += Buffer.byteLength(text);
    this.#socket.send(text, { binary: false, fin: isLast }, () => {
      this.#lastProgressMs = performance.now();
      onFlushed?.();
    });
  }

  /** Pings the client if a ping is due, and terminates the connection of a dead client. Call it periodically. */
  check(): void {
    const nowMs = performance.now();
    const { pingIntervalMs, maxSilenceMs, minBytesPerSecond } = this.#options;
    const deliveryMs = ((this.#sentBytes - this.#deliveredBytes) / minBytesPerSecond) * 1_000;
    if (nowMs - this.#lastProgressMs > maxSilenceMs + deliveryMs) return this.#socket.terminate();
    if (nowMs - this.#pingedAtMs < pingIntervalMs || this.#socket.readyState !== this.#socket.OPEN) return;
    this.#pingedAtMs = nowMs;
    this.#socket.ping(String(this.#sentBytes));
  }

  /** A pong may be unsolicited (RFC 6455, 5.5.3) or forged, so its payload may be anything. */
  #onPong(payload: Buffer): void {
    this.#lastProgressMs = performance.now();
    const delivered = /^\d{1,15}$/.test(String(payload)) ? Number(payload) : 0;
    if (delivered <= this.#sentBytes) this.#deliveredBytes = Math.max(this.#deliveredBytes, delivered);
  }
}

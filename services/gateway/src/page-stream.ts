import type { GatewayMessage, UpstreamStatus } from '@starling/contract';
import { WebSocketLiveness, webSocketCloseCodes } from '@starling/http';
import type { WebSocket } from 'ws';
import { gatewayLimits } from './gateway-limits.ts';

export interface PageStreamOptions {
  readonly socket: WebSocket;
  /** Where the page wants to resume, `<session>:<sequence>`. */
  readonly resume: string | null;
  /** See `selectVictim`. */
  readonly ipPrefixes: readonly string[];
}

/** The stream to one page. */
export class PageStream {
  readonly ipPrefixes: readonly string[];
  /** `<session>:<sequence>` of the last message that was sent. Null: the page needs a snapshot. */
  position: string | null;
  readonly #socket: WebSocket;
  readonly #liveness: WebSocketLiveness;
  /** What the page knows. It assumes that the node is reachable until told otherwise. */
  #reportedState: UpstreamStatus['state'] = 'up';

  constructor({ socket, resume, ipPrefixes }: PageStreamOptions) {
    this.#socket = socket;
    this.position = resume;
    this.ipPrefixes = ipPrefixes;
    this.#liveness = new WebSocketLiveness(socket, gatewayLimits);
    socket.on('error', () => socket.terminate());
    socket.on('message', () => socket.close(webSocketCloseCodes.policyViolation, 'this stream takes no messages'));
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedAmount;
  }

  onClose(listener: () => void): void {
    this.#socket.on('close', listener);
  }

  /** Forwards a message from the node. Sends the upstream status first if the last one reported was not `up`. */
  forward(data: Buffer, upstream: UpstreamStatus, onFlushed: () => void): void {
    if (this.#reportedState !== 'up') this.report(upstream);
    if (this.#socket.readyState === this.#socket.OPEN) this.#liveness.send(data, onFlushed);
  }

  report(upstream: UpstreamStatus): void {
    this.#reportedState = upstream.state;
    this.send({ type: 'upstream', upstream });
  }

  /** Sends a message of the gateway itself. */
  send(message: GatewayMessage): void {
    if (this.#socket.readyState === this.#socket.OPEN) this.#liveness.send(JSON.stringify(message));
  }

  /** Pings the page, and disconnects it if it is dead. Call it periodically. */
  check(): void {
    this.#liveness.check();
  }

  close(code: number, reason: string): void {
    this.#socket.close(code, reason);
    setTimeout(() => this.terminate(), gatewayLimits.closeDeadlineMs).unref();
  }

  terminate(): void {
    this.#socket.terminate();
  }
}

import { randomBytes } from 'node:crypto';

import type { Now } from '@starling/gossip';
import { chunksInSlices } from '@starling/runtime';
import { WebSocketLiveness, type WebSocket, webSocketCloseCodes } from '@starling/http';
import type { FindingsReader } from '@starling/telemetry/feature';
import type { NetworkReader } from '@starling/telemetry/view';
import { apiLimits } from './api-limits.ts';
import { FindingChanges } from './finding-changes.ts';
import { Journal } from './journal.ts';
import { chunkLength } from './json-body.ts';
import { type MessageText, StreamMessages } from './stream-messages.ts';

interface Client {
  readonly socket: WebSocket;
  readonly liveness: WebSocketLiveness;
  /** The last frame sent to the client. */
  sequence: number;
  /** In the middle of a large message. */
  isReceiving: boolean;
}

/**
 * The open streams. A client first gets a snapshot, then changes a few times per second. A client that reads too slowly
 * gets nothing until it has caught up, then the latest state of each changed node in one message.
 */
export class Streams {
  /** Sequence numbers are valid only within a session. */
  readonly session = randomBytes(8).toString('hex');
  readonly #clock: { now(): Now };
  /** Called with each frame that has a client. Such frames are at most `peerStatisticsIntervalMs` apart. */
  readonly #onRead: (() => void) | undefined;
  readonly #journal: Journal;
  readonly #findings: FindingChanges;
  readonly #messages: StreamMessages;
  readonly #unsubscribe: () => void;
  readonly #clients = new Set<Client>();
  #timer: NodeJS.Timeout | null = null;
  #timerAtMs = Number.POSITIVE_INFINITY;
  #peersSentAtMs = 0;
  #closed = false;

  constructor(
    view: NetworkReader,
    findings: FindingsReader | undefined,
    cluster: string,
    clock: { now(): Now },
    onRead?: () => void,
  ) {
    this.#onRead = onRead;
    this.#clock = clock;
    this.#journal = new Journal(() => this.#scheduleFrame(this.#frameIntervalMs));
    this.#findings = new FindingChanges(findings);
    this.#messages = new StreamMessages(view, this.#findings, this.#journal, { cluster, session: this.session });
    this.#unsubscribe = view.subscribe(this.#journal);
  }

  get size(): number {
    return this.#clients.size;
  }

  get #frameIntervalMs(): number {
    return this.#clients.size > 0 ? apiLimits.frameIntervalMs : apiLimits.idleFrameIntervalMs;
  }

  /** Returns whether another stream fits. At the limit, the client that lags most is disconnected, if any client lags. */
  makeRoom(): boolean {
    if (this.#clients.size < apiLimits.maxStreams) return true;
    const slowest = [...this.#clients].reduce((a, b) => (b.sequence < a.sequence ? b : a));
    if (this.#journal.sequence - slowest.sequence < apiLimits.slowClientFrames) return false;
    this.#clients.delete(slowest);
    slowest.socket.terminate();
    return true;
  }

  /** `resume` is `<session>:<sequence>` of the last message that the client has. The caller calls `makeRoom` before. */
  accept(socket: WebSocket, resume: string | null): void {
    if (this.#closed) return socket.close(webSocketCloseCodes.goingAway, 'the node is stopping');
    // The first message contains all changes so far, so the next frame must not repeat them.
    this.#journal.onFindingsChanged(this.#findings.update());
    this.#journal.closeFrame();
    const client: Client = {
      socket,
      liveness: new WebSocketLiveness(socket, apiLimits),
      sequence: this.#journal.sequence,
      isReceiving: false,
    };
    this.#clients.add(client);
    socket.on('close', () => this.#clients.delete(client));
    socket.on('error', () => socket.terminate());
    socket.on('message', () => socket.close(webSocketCloseCodes.policyViolation, 'this stream takes no messages'));
    const [session, sequence] = (resume ?? '').split(':');
    const canResume = session === this.session;
    this.#send(client, canResume ? this.#messages.update(Number(sequence)) : this.#messages.snapshot());
    this.#scheduleFrame(apiLimits.frameIntervalMs);
  }

  /** Closes every stream. Clients may reconnect, and are then authenticated again. */
  restart(reason: string): void {
    for (const { socket } of this.#clients) socket.close(webSocketCloseCodes.serviceRestart, reason);
  }

  /** Resolves when every stream is closed. Terminates clients that do not answer in time. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#unsubscribe();
    if (this.#timer !== null) clearTimeout(this.#timer);
    const sockets = [...this.#clients].map(({ socket }) => socket);
    const closed = sockets.map((socket) => new Promise((resolve) => socket.once('close', resolve)));
    for (const socket of sockets) socket.close(webSocketCloseCodes.goingAway, 'the node is stopping');
    const deadline = setTimeout(() => sockets.forEach((socket) => socket.terminate()), apiLimits.closeDeadlineMs);
    await Promise.all(closed);
    clearTimeout(deadline);
  }

  #scheduleFrame(delayMs: number): void {
    const atMs = this.#clock.now().monotonicMs + delayMs;
    if (this.#closed || (this.#timer !== null && this.#timerAtMs <= atMs)) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timerAtMs = atMs;
    this.#timer = setTimeout(() => this.#sendFrame(), delayMs).unref();
  }

  #sendFrame(): void {
    this.#timer = null;
    if (this.#clients.size > 0) this.#onRead?.();
    const nowMs = this.#clock.now().monotonicMs;
    if (this.#clients.size > 0 && nowMs - this.#peersSentAtMs >= apiLimits.peerStatisticsIntervalMs) {
      this.#peersSentAtMs = nowMs;
      this.#journal.onPeersChanged();
    }
    if (this.#clients.size > 0) this.#journal.onFindingsChanged(this.#findings.update());
    this.#journal.closeFrame();
    for (const client of this.#clients) {
      client.liveness.check();
      this.#update(client);
    }
    const isAnyBehind = [...this.#clients].some((client) => client.sequence < this.#journal.sequence);
    if (isAnyBehind || this.#journal.hasChanges) this.#scheduleFrame(this.#frameIntervalMs);
    else if (this.#clients.size > 0) this.#scheduleFrame(apiLimits.peerStatisticsIntervalMs);
  }

  #update(client: Client): void {
    const { socket } = client;
    if (client.sequence === this.#journal.sequence || socket.readyState !== socket.OPEN) return;
    if (client.isReceiving || socket.bufferedAmount > apiLimits.maxBufferedBytes) return;
    this.#send(client, this.#messages.update(client.sequence));
    client.sequence = this.#journal.sequence;
  }

  #send(client: Client, message: MessageText): void {
    if (typeof message === 'string') client.liveness.send(message);
    else sendFragments(client, message).catch(() => client.socket.terminate());
  }
}

/** Produces the next fragment only when the previous one has left, so that a slow client holds no more than that. */
async function sendFragments(client: Client, pieces: Iterable<string>): Promise<void> {
  const { socket, liveness } = client;
  client.isReceiving = true;
  for await (const chunk of chunksInSlices(pieces, chunkLength)) {
    if (socket.readyState !== socket.OPEN) return;
    await new Promise<void>((resolve) => liveness.send(chunk, resolve, false));
  }
  liveness.send('');
  client.isReceiving = false;
}

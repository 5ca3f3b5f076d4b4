/**
 * One connection over QUIC: the native state, the queues of outgoing messages, the assembly of incoming ones, and the deadlines.
 * connection-loop.ts processes it once per turn of the event loop, never while a packet is being received.
 */
import { limits, type Channel, type ConnectionEndCause, untilTickMs } from '@starling/gossip';
import type { HostPort, LinkReading, PacketCount } from '@starling/runtime';
import { BaseConnection, type ConnectionOptions } from './base-connection.ts';
import { Echo, increaseOf, isEcho, RecentLoss } from './echo.ts';
import type { PortWatch } from './port-watch.ts';
import type { NativeConnection } from './quiche.ts';
import { StreamAssembly } from './stream-assembly.ts';
import { isRejectionCode, readPeerReason, unanswered } from './transport.ts';
import { transportLimits } from './transport-limits.ts';

export interface QuicConnectionOptions extends ConnectionOptions {
  readonly native: NativeConnection;
  /** The connection id by which packets are routed here. */
  readonly route: string;
  readonly hasSocketDropped: () => boolean;
}

interface OutgoingStream {
  readonly id: number;
  readonly bytes: Uint8Array;
  written: number;
}

/** APPLICATION_ERROR of RFC 9000 section 20.1. */
const applicationError = 0x0c;
/** The urgency that the library gives to every stream. */
const defaultUrgency = 127;
const scratch = Buffer.alloc(65_536);

export class QuicConnection extends BaseConnection<QuicConnectionOptions> {
  readonly native: NativeConnection;
  readonly echo = new Echo(this.options.hasSocketDropped);
  readonly recentLoss = new RecentLoss();
  keepAliveAtMs = performance.now() + transportLimits.keepAliveMs;
  acknowledgeAtMs = Number.POSITIVE_INFINITY;
  /** When a message that still waits may use the reserve (`transportLimits.reserveStreams`): soon after a packet from the peer. */
  useReserveAtMs = Number.POSITIVE_INFINITY;
  /** The earliest of all deadlines, including the library's deadline. */
  deadlineMs = 0;
  portWatch: PortWatch | null = null;
  /** Set if the peer's machine has answered that the peer's port is closed. */
  isPortClosed = false;
  /** False while `read` can find nothing, because no packet has arrived since it last read everything. */
  hasUnread = false;
  handshakeBytes = 0;
  handshakePackets = 0;
  maxDatagramBytes: number = transportLimits.payloadBytes - transportLimits.datagramOverheadBytes;

  readonly #datagrams: Uint8Array[] = [];
  readonly #messages: Uint8Array[] = [];
  readonly #assembly = new StreamAssembly(limits.maxMessageBytes);
  /** The spread keeps the connections of a relay from ending together. */
  readonly #maxStreams = transportLimits.maxLifetimeStreams * (0.9 + Math.random() * 0.2);
  #outgoing: OutgoingStream | null = null;
  #nextStream: number;
  #newestReadStream: number;
  #unacknowledgedPackets = 0;
  #unacknowledgedBytes = 0;
  /** `#deliveredBytes` when the last acknowledgement was sent. */
  #acknowledgedBytes = 0;
  #isKeepingAlive = false;
  #receivedBytes = 0;
  #deliveredBytes = 0;
  /** By the statistics of the library, when they were last read. */
  #acceptedBytes = 0;
  #checkAcceptedAtMs = 0;
  #closeReason = '';
  /** At the previous `readLink`. */
  #traffic: PacketCount = { packets: 0, lost: 0 };

  constructor(options: QuicConnectionOptions) {
    super(options);
    this.native = options.native;
    // Unidirectional streams are numbered 2, 6, 10 ... by the client and 3, 7, 11 ... by the server.
    this.#nextStream = options.direction === 'dialled' ? 2 : 3;
    this.#newestReadStream = options.direction === 'dialled' ? 3 : 2;
  }

  get isHandshakeComplete(): boolean {
    return this.native.isEstablished();
  }

  get hasQueued(): boolean {
    return this.#datagrams.length > 0 || this.#messages.length > 0 || this.#outgoing !== null || this.echo.isDue;
  }

  /** The ids of one end's streams rise by four, so the newest ids tell how many streams there have been. */
  get hasTooManyStreams(): boolean {
    return (this.#nextStream + this.#newestReadStream) / 4 > this.#maxStreams;
  }

  readLink(): LinkReading {
    const { sent: packets, lost } = this.native.stats();
    const traffic = increaseOf({ packets, lost }, this.#traffic);
    this.#traffic = { packets, lost };
    const { roundTripMs, sent, received } = this.echo.read();
    return { roundTripMs, loss: { traffic, sent, received } };
  }

  /** Received after the handshake and not delivered: the library buffers it. */
  get undeliveredBytes(): number {
    return this.#receivedBytes - this.#deliveredBytes;
  }

  get hasTooMuchUndelivered(): boolean {
    const { maxUndeliveredBytes, deliveredPerDuplicate } = transportLimits;
    return this.undeliveredBytes > maxUndeliveredBytes + this.#deliveredBytes / deliveredPerDuplicate;
  }

  /** Packets without data are acknowledgements, which need none, or keep-alives. A timer would cost more than the answer. */
  get canDelayAcknowledgement(): boolean {
    return (
      this.phase === 'open' &&
      this.#deliveredBytes > this.#acknowledgedBytes &&
      this.#unacknowledgedPackets < transportLimits.acknowledgeAfterPackets &&
      performance.now() < this.acknowledgeAtMs
    );
  }

  /** Returns false when the library refuses the packet. It has then closed the connection, and the peer must still be told. */
  receive(bytes: Buffer, local: HostPort): boolean {
    this.hasUnread = true;
    try {
      const { length } = bytes;
      this.native.recv(bytes, { from: this.options.remote, to: local });
      if (!this.#wasAccepted()) return true;
      this.answerDeadline.onAnswered();
      if (this.phase === 'open') this.#receivedBytes += Math.max(0, length - transportLimits.packetOverheadBytes);
      this.#delayAcknowledgement(length);
      if (this.hasQueued)
        this.useReserveAtMs = Math.min(this.useReserveAtMs, performance.now() + transportLimits.useReserveAfterMs);
      return true;
    } catch (error) {
      this.options.count(`packets_refused_${errorName(error)}`);
      return false;
    }
  }

  /**
   * False when the library ignored the last packet, because it is forged or a duplicate. Most packets are not checked
   * (`transportLimits.acceptanceCheckMs`) and count as accepted.
   */
  #wasAccepted(): boolean {
    const nowMs = performance.now();
    const { acceptanceCheckMs, acceptanceCheckBytes } = transportLimits;
    if (nowMs < this.#checkAcceptedAtMs && this.undeliveredBytes < acceptanceCheckBytes) return true;
    const { recvBytes } = this.native.stats();
    if (recvBytes === this.#acceptedBytes) return false;
    this.#acceptedBytes = recvBytes;
    this.#checkAcceptedAtMs = nowMs + acceptanceCheckMs;
    return true;
  }

  #delayAcknowledgement(bytes: number): void {
    this.#unacknowledgedPackets += 1;
    this.#unacknowledgedBytes += bytes;
    const { payloadBytes, acknowledgeAfterMs, acknowledgeSmallAfterMs } = transportLimits;
    const delayMs = this.#unacknowledgedBytes < payloadBytes ? acknowledgeSmallAfterMs : acknowledgeAfterMs;
    this.acknowledgeAtMs = Math.min(this.acknowledgeAtMs, performance.now() + delayMs);
  }

  /** A datagram drops the oldest one when the queue is full. */
  enqueue(channel: Channel, bytes: Uint8Array): 'queued' | 'overflow' {
    if (channel === 'datagram' && bytes.length <= this.maxDatagramBytes) {
      if (this.#datagrams.length >= transportLimits.maxQueued) {
        this.#datagrams.shift();
        this.sentCount += 1;
        this.options.count('datagrams_dropped_queue');
      }
      this.#datagrams.push(bytes);
      return 'queued';
    }
    if (this.#messages.length >= transportLimits.maxQueued) return 'overflow';
    this.#messages.push(bytes);
    return 'queued';
  }

  /** Delivers complete messages. `more`: the limit of this turn was reached; `oversized`: the peer sent a message that is too long. */
  read(deliver: (channel: Channel, bytes: Uint8Array) => void): 'done' | 'more' | 'oversized' {
    let count = 0;
    for (; count < transportLimits.datagramsPerTurn; count++) {
      const length = this.#receiveDatagram();
      if (length === null) break;
      this.#deliveredBytes += length;
      const bytes = scratch.subarray(0, length);
      if (isEcho(bytes)) this.echo.receive(bytes, performance.now());
      else deliver('datagram', new Uint8Array(bytes));
    }
    if (this.native.isReadable() && !this.#readStreams(deliver)) return 'oversized';
    this.hasUnread = count === transportLimits.datagramsPerTurn;
    return this.hasUnread ? 'more' : 'done';
  }

  #receiveDatagram(): number | null {
    // Avoid a call with a buffer, which the library must release in a later turn of the event loop.
    if (this.native.dgramRecvQueueLen() === 0) return null;
    try {
      return this.native.dgramRecv(scratch);
    } catch {
      return null;
    }
  }

  /** The list of the library takes longer to create than a message takes to read, and most streams arrive in order. */
  *#readableStreams(): Generator<number> {
    if (this.native.streamReadable(this.#newestReadStream)) yield this.#newestReadStream;
    while (this.native.streamReadable(this.#newestReadStream + 4)) yield this.#newestReadStream + 4;
    if (this.native.isReadable()) yield* this.native.readable();
  }

  /** Returns false when a message is too long. */
  #readStreams(deliver: (channel: Channel, bytes: Uint8Array) => void): boolean {
    for (const stream of this.#readableStreams()) {
      this.#newestReadStream = Math.max(this.#newestReadStream, stream);
      for (;;) {
        let read: [number, boolean] | null;
        try {
          read = this.native.streamRecv(stream, scratch);
        } catch (error) {
          // The peer reset the stream, which discards the message.
          this.options.count(`streams_broken_${errorName(error)}`);
          this.#assembly.drop(stream);
          break;
        }
        if (read === null) break;
        const [length, finished] = read;
        this.#deliveredBytes += length;
        const message = this.#assembly.add(stream, scratch.subarray(0, length), finished);
        if (message === 'oversized') return false;
        if (message !== null) deliver('stream', message);
        if (finished) break;
      }
    }
    return true;
  }

  /** Moves queued messages to the library, as many as it accepts now. */
  write(): void {
    // Behind other datagrams, an echo would measure the queue.
    if (this.echo.isDue && this.native.dgramSendQueueLen() === 0) this.#sendDatagram(this.echo.take(performance.now()));
    while (this.#datagrams.length > 0 && !this.native.isDgramSendQueueFull()) {
      this.sentCount += 1;
      this.#sendDatagram(this.#datagrams.shift() as Uint8Array);
    }
    while (this.#writeStream()) this.sentCount += 1;
  }

  #sendDatagram(bytes: Uint8Array): void {
    try {
      this.native.dgramSend(bytes);
      this.expectAnswer();
    } catch (error) {
      this.options.count(`datagrams_dropped_${errorName(error)}`);
    }
  }

  /** Returns true when a message was written completely. */
  #writeStream(): boolean {
    const { reserveStreams, reserveBytes } = transportLimits;
    const mayUseReserve = performance.now() >= this.useReserveAtMs;
    if (mayUseReserve) this.useReserveAtMs = Number.POSITIVE_INFINITY;
    if (this.#outgoing === null) {
      const bytes = this.#messages[0];
      if (bytes === undefined || this.native.peerStreamsLeftUni() <= (mayUseReserve ? 0 : reserveStreams)) return false;
      this.#messages.shift();
      this.#outgoing = { id: this.#nextStream, bytes, written: 0 };
      this.#nextStream += 4;
    }
    const stream = this.#outgoing;
    try {
      // Opens the stream, which has no capacity before.
      if (stream.written === 0) this.native.streamPriority(stream.id, defaultUrgency, true);
      const capacity = this.native.streamCapacity(stream.id);
      const allowed = capacity > reserveBytes ? capacity - reserveBytes : Number(mayUseReserve);
      const part = stream.bytes.subarray(stream.written, stream.written + allowed);
      const isLast = stream.written + part.length === stream.bytes.length;
      const written = allowed === 0 ? null : this.native.streamSend(stream.id, part, isLast);
      if (written === null) return false;
      stream.written += written;
      this.useReserveAtMs = Number.POSITIVE_INFINITY;
      this.expectAnswer();
      if (stream.written < stream.bytes.length) return false;
    } catch (error) {
      this.options.count(`streams_unsent_${errorName(error)}`);
    }
    this.#outgoing = null;
    return true;
  }

  /** To be called before the library is asked for packets: they carry every pending acknowledgement. */
  resetPendingAcknowledgements(): void {
    this.#unacknowledgedPackets = 0;
    this.#unacknowledgedBytes = 0;
    this.#acknowledgedBytes = this.#deliveredBytes;
    this.acknowledgeAtMs = Number.POSITIVE_INFINITY;
  }

  /** Makes the next packet a PING. */
  keepAlive(): void {
    this.keepAliveAtMs = performance.now() + transportLimits.keepAliveMs;
    this.#isKeepingAlive = true;
    this.native.sendAckEliciting();
    this.expectAnswer(transportLimits.unansweredPingMs);
  }

  onPacketSent(): void {
    const isDialler = this.options.direction === 'dialled';
    const waitMs = isDialler ? untilDiallerPingMs(Date.now(), this.#isKeepingAlive) : transportLimits.keepAliveMs;
    this.keepAliveAtMs = performance.now() + waitMs;
    this.#isKeepingAlive = false;
  }

  /** Asks the library to tell the peer. `reason` is a short text of this program. */
  close(code: number, reason: string): void {
    this.phase = 'closing';
    this.#closeReason = reason;
    try {
      // Before the handshake is complete, an application close must not be sent (RFC 9000 section 10.2.3), and the library would retry forever.
      if (!this.native.isEstablished()) return void this.native.close(false, applicationError, Buffer.alloc(0));
      // The library aborts the process on anything but a non-negative integer.
      const safeCode = Number.isSafeInteger(code) && code >= 0 ? code : 0;
      this.native.close(true, safeCode, Buffer.from(reason.slice(0, 200), 'latin1'));
    } catch (error) {
      this.options.count(`closes_failed_${errorName(error)}`);
    }
  }

  /** Why the connection ended, for people. A reason given by the peer is truncated and made printable. */
  get endReason(): string {
    if (this.#closeReason !== '') return this.#closeReason;
    const peer = this.native.peerError();
    if (peer !== null)
      return `closed by the other side: ${peer.isApp ? readPeerReason(peer.reason) || `code ${peer.errorCode}` : describeTransportError(peer.errorCode)}`;
    const local = this.native.localError();
    if (local !== null && !local.isApp) return `refused here: ${describeTransportError(local.errorCode)}`;
    return this.native.isTimedOut() ? unanswered : 'closed';
  }

  override get endCause(): ConnectionEndCause | null {
    if (this.isPortClosed) return 'refused';
    return super.endCause ?? (this.#closeReason === '' && this.native.isTimedOut() ? 'lost' : null);
  }

  get isRejected(): boolean {
    if (this.#closeReason !== '') return false;
    const error = this.native.peerError() ?? this.native.localError();
    return error !== null && (error.isApp ? isRejectionCode(error.errorCode) : isTlsAlert(error.errorCode));
  }
}

/**
 * Returns the time from a sent packet until the dialler's next PING, which is normally on the next tick. Between the ticks,
 * the dialler may have sent data or an acknowledgement. A PING on the tick would then be redundant.
 */
export function untilDiallerPingMs(wallMs: number, isAfterPing: boolean): number {
  const tickMs = untilTickMs(wallMs, limits.tickMs);
  const isAfterTick = tickMs > 0.8 * limits.tickMs;
  return isAfterPing || isAfterTick ? Math.min(tickMs, transportLimits.maxDiallerKeepAliveMs) : limits.tickMs;
}

/** The name of an error of the library, for a counter: `CryptoFail`, `TlsFail`, ... */
function errorName(error: unknown): string {
  return /^[A-Za-z]{1,40}/.exec(String((error as Error).message))?.[0] ?? 'unknown';
}

const tlsAlerts: Readonly<Record<number, string>> = {
  40: 'handshake failure',
  42: 'bad certificate',
  43: 'unsupported certificate (it needs both usages, serverAuth and clientAuth)',
  44: 'certificate revoked',
  45: 'certificate expired or not yet valid',
  46: 'certificate unknown',
  48: 'certificate of an unknown authority',
  51: 'decrypt error',
  116: 'a certificate is required',
  120: 'no common application protocol',
};

/** QUIC carries a TLS alert as an error code of this range (RFC 9001 section 4.8). */
function isTlsAlert(code: number): boolean {
  return code >= 0x100 && code < 0x200;
}

function describeTransportError(code: number): string {
  if (isTlsAlert(code)) return `TLS alert ${code - 0x100}, ${tlsAlerts[code - 0x100] ?? 'see RFC 8446'}`;
  return `QUIC error ${code}`;
}

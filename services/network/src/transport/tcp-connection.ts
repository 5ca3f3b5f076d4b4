/**
 * One connection over TCP: its phase, its deadlines and its queue of outgoing messages. tcp-transport.ts writes the queue once
 * per turn of the event loop.
 */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { LinkReading } from '@starling/runtime';
import type { Channel } from '@starling/gossip';
import { BaseConnection, type ConnectionOptions } from './base-connection.ts';
import { closeFrame, encodeFrames, type Frame, frameBytes, FrameReader, frameTypes } from './tcp-frames.ts';
import { closedWithoutReason, type TcpReason, unanswered } from './transport.ts';
import { transportLimits } from './transport-limits.ts';

export interface TcpConnectionOptions extends ConnectionOptions {
  /** Below TLS. */
  readonly socket: Socket;
  /** Called when the kernel has accepted a write, so that the socket may accept more. */
  readonly onWritten: () => void;
}

export class TcpConnection extends BaseConnection<TcpConnectionOptions> {
  /** Null until the TLS handshake is complete. */
  tls: TLSSocket | null = null;
  /** Empty until the certificate is accepted. */
  leafFingerprint: Uint8Array = new Uint8Array(0);
  tcpReason: TcpReason = 'udp-unanswered';
  pingAtMs = 0;
  roundTripMs: number | null = null;
  endReason = '';
  isRejected = false;
  bytesSent = 0;
  bytesReceived = 0;
  readonly reader = new FrameReader();
  /** Always false: TLS reports a complete handshake at once, and the peer is authenticated in the same turn. */
  readonly isHandshakeComplete = false;
  #queue: Frame[] = [];
  #pingedAtMs: number | null = null;
  #nextPongAtMs = 0;
  /** Since the previous `readLink`. */
  #minRoundTripMs: number | null = null;

  get hasQueued(): boolean {
    return this.#queue.length > 0;
  }

  override get isProbe(): boolean {
    const { direction, socket } = this.options;
    return direction === 'accepted' && socket.bytesRead === 0 && this.isLost;
  }

  readLink(): LinkReading {
    const roundTripMs = this.#minRoundTripMs;
    this.#minRoundTripMs = null;
    return { roundTripMs, loss: null };
  }

  enqueue(channel: Channel, payload: Uint8Array): 'queued' | 'overflow' {
    if (this.#queue.length >= transportLimits.maxQueued) {
      if (channel === 'stream') return 'overflow';
      this.#drop(1);
      return 'queued';
    }
    this.#queue.push({ type: frameTypes[channel], payload });
    return 'queued';
  }

  /** Written bytes are still buffered: the path is congested, or the peer does not read. */
  get #isCongested(): boolean {
    return this.options.socket.writableLength > 0;
  }

  /** Writes what the socket accepts now. */
  write(): void {
    if (this.tls === null || this.#queue.length === 0) return;
    if (this.#isCongested) {
      // Datagrams would arrive too late.
      const reliable = this.#queue.filter(({ type }) => type !== frameTypes.datagram);
      this.#drop(this.#queue.length - reliable.length);
      this.#queue = reliable;
      return;
    }
    let bytes = 0;
    let count = 0;
    while (count < this.#queue.length && bytes < transportLimits.tcpTurnBytes)
      bytes += frameBytes(this.#queue[count++] as Frame);
    this.sentCount += count;
    this.#send(this.#queue.splice(0, count));
  }

  #drop(datagrams: number): void {
    if (datagrams === 0) return;
    this.sentCount += datagrams;
    this.options.count('datagrams_dropped_congestion', datagrams);
  }

  /** Sends a frame that is no message, before the queue. */
  sendControl(frame: Frame): void {
    this.#send([frame]);
  }

  #send(frames: readonly Frame[]): void {
    const bytes = encodeFrames(frames);
    this.bytesSent += bytes.length;
    this.options.count('bytes_sent', bytes.length);
    this.expectAnswer();
    this.tls?.write(bytes, this.options.onWritten);
  }

  onReceived(bytes: number): void {
    this.bytesReceived += bytes;
    this.options.count('bytes_received', bytes);
    this.answerDeadline.onAnswered();
  }

  /** Pings regularly, to measure the round trip, to keep the mapping of a NAT, and to notice that the peer is gone. */
  pingIfDue(nowMs: number): void {
    if (nowMs < this.pingAtMs) return;
    this.pingAtMs = nowMs + transportLimits.tcpPingMs;
    // The peer must answer the buffered frames anyway. If it never reads, more pings would only fill the memory.
    if (this.#isCongested) return this.expectAnswer();
    this.#pingedAtMs = nowMs;
    this.sendControl({ type: frameTypes.ping, payload: new Uint8Array(0) });
  }

  /** Answers at most once per `tcpCheckMs`, since each answer is a system call. */
  onPing(): void {
    const nowMs = performance.now();
    if (nowMs < this.#nextPongAtMs || this.#isCongested) return;
    this.#nextPongAtMs = nowMs + transportLimits.tcpCheckMs;
    this.sendControl({ type: frameTypes.pong, payload: new Uint8Array(0) });
  }

  onPong(): void {
    if (this.#pingedAtMs === null) return;
    const roundTripMs = performance.now() - this.#pingedAtMs;
    this.roundTripMs = Math.round(roundTripMs);
    this.#minRoundTripMs = Math.min(this.#minRoundTripMs ?? roundTripMs, roundTripMs);
    this.#pingedAtMs = null;
  }

  /** Tells the peer if it can, after what was written before. */
  close(code: number, reason: string): void {
    this.phase = 'closing';
    this.endReason ||= reason;
    this.expiresAtMs = performance.now() + transportLimits.lingerMs;
    if (this.tls === null) return void this.options.socket.destroy();
    // The frame has one byte for the code. A code that does not fit is sent as 0.
    this.sendControl(closeFrame(Number.isInteger(code) && code >= 0 && code < 256 ? code : 0, reason));
    this.tls.end();
    // Without a reader the end of the peer would go unnoticed.
    this.tls.resume();
  }

  /** Notes that the socket has failed or has ended, unless a close has already given the connection its reason. */
  onSocketEnded(error?: NodeJS.ErrnoException): void {
    if (this.endReason !== '') return;
    this.endReason = error === undefined ? closedWithoutReason : describeSocketError(error);
    this.isLost = error?.code?.startsWith('ERR_SSL_') !== true;
  }

  destroy(): void {
    this.tls?.destroy();
    this.options.socket.destroy();
  }
}

/** Why a socket failed, for people. */
export function describeSocketError({ code = 'unknown' }: NodeJS.ErrnoException): string {
  // This node ends a socket when the other side has ended it, so a write just after that fails with the third code.
  if (code === 'ECONNRESET' || code === 'EPIPE' || code === 'ERR_STREAM_WRITE_AFTER_END') return closedWithoutReason;
  if (/^ERR_SSL_.*_ALERT_/.test(code)) return `closed by the other side: ${code}`;
  if (code.startsWith('ERR_SSL_')) return `the TLS handshake failed: ${code}`;
  return `${unanswered} (${code})`;
}

/** What connections over both protocols have in common. */
import type { Address, Channel, ConnectionEndCause, ConnectionId } from '@starling/gossip';
import type { HostPort, LinkReading } from '@starling/runtime';
import { ipPrefixesOf } from '@starling/runtime/connections';
import { systemScheduler } from '../clock.ts';
import { AnswerDeadline } from './answer-deadline.ts';
import type { HalfOpenConnection } from './half-open.ts';
import type { IncrementCounter, Rejection } from './transport.ts';
import { transportLimits } from './transport-limits.ts';
import type { OwnLeaf } from './verify-peer-certificate.ts';

export interface ConnectionOptions {
  readonly id: ConnectionId;
  readonly direction: 'dialled' | 'accepted';
  readonly remote: HostPort;
  /** `remote` as text. */
  readonly address: Address;
  /** The certificate that this end presents on this connection. */
  readonly ownLeaf: OwnLeaf;
  readonly count: IncrementCounter;
}

export abstract class BaseConnection<
  Options extends ConnectionOptions = ConnectionOptions,
> implements HalfOpenConnection {
  readonly options: Options;
  readonly ipPrefixes: readonly string[];
  /** `authenticated`, only over TCP: this end accepts the peer, and waits for the peer to accept this end. */
  phase: 'handshaking' | 'authenticated' | 'open' | 'closing' | 'closed' = 'handshaking';
  /** This end closes it because the peer violated the protocol. */
  isViolation = false;
  /** Set if the peer has stopped answering, or if the connection has broken without a close. */
  isLost = false;
  /** Set if this end has rejected the peer after the TLS handshake. */
  ownRejection: Rejection | undefined;
  /** DER, leaf first; empty until it is verified. */
  chain: readonly Uint8Array[] = [];
  /** All deadlines are on the clock of `performance.now()`. When this connection must end. */
  expiresAtMs = performance.now() + transportLimits.handshakeMs;
  readonly answerDeadline = new AnswerDeadline(systemScheduler.lostTime);
  /** Messages sent or dropped since the last call of `takeSentCount`. */
  protected sentCount = 0;

  constructor(options: Options) {
    this.options = options;
    this.ipPrefixes = ipPrefixesOf(options.remote.host);
  }

  /** Why the connection ended, for people. */
  abstract readonly endReason: string;

  /** Null when either end closed it as it should. */
  get endCause(): ConnectionEndCause | null {
    if (this.isViolation) return 'violation';
    return this.isLost ? 'lost' : null;
  }

  /** True if the peer or the TLS library has rejected the handshake. */
  abstract readonly isRejected: boolean;

  get rejection(): Rejection | undefined {
    return this.ownRejection ?? (this.isRejected ? 'other' : undefined);
  }

  abstract readonly isHandshakeComplete: boolean;

  /** Queues a message. When the queue is full, a datagram is dropped, and a stream message is refused. */
  abstract enqueue(channel: Channel, bytes: Uint8Array): 'queued' | 'overflow';

  /** What was measured since the previous call. */
  abstract readLink(): LinkReading;

  /** The other side has only tested whether it can connect (spec/PROTOCOL.md 2.8), so no handshake has failed. */
  get isProbe(): boolean {
    return false;
  }

  get id(): ConnectionId {
    return this.options.id;
  }

  get ipPrefix(): string {
    return this.ipPrefixes.at(-1) ?? '';
  }

  /** Accepted, but not yet authenticated. */
  get isHalfOpen(): boolean {
    return this.options.direction === 'accepted' && (this.phase === 'handshaking' || this.phase === 'authenticated');
  }

  /** To be called when something is sent that the peer must acknowledge. */
  expectAnswer(withinMs: number = transportLimits.unansweredMs): void {
    this.answerDeadline.expectWithin(withinMs, performance.now());
  }

  /** Messages sent or dropped since the last call. */
  takeSentCount(): number {
    const { sentCount } = this;
    this.sentCount = 0;
    return sentCount;
  }
}

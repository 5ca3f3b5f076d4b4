/**
 * The port between the driver and a transport, and what its two adapters share: QUIC, and TLS over TCP where QUIC does not
 * work (docs/develop/decisions/tcp-beside-quic.md).
 */
import type { LinkReading } from '@starling/runtime';
import type { Address, Channel, ConnectionEndCause, ConnectionId, Input } from '@starling/gossip';
import type { TlsCertificates } from '@starling/runtime/certificates';
import { transportLimits } from './transport-limits.ts';

/** Why a connection uses TCP instead of QUIC. */
export type TcpReason = 'udp-unanswered' | 'no-quic' | 'setting';

export interface TransportOptions {
  /** IP literal and port to listen on; port 0 lets the system choose. */
  readonly host: string;
  readonly port: number;
  /** Peers of another cluster are refused. */
  readonly cluster: string;
  /** Called for each new connection, so that renewed certificates need no restart. */
  readonly certificates: () => TlsCertificates;
  /**
   * When the first certificate of a chain (DER, leaf first) expires, its root included, in milliseconds since 1970. Null
   * when the chain leads to no trusted root. Called for each new peer, and again by `recheckTrust`.
   */
  readonly trustedUntilMs: (chain: readonly Uint8Array[]) => number | null;
  /** Whether an operator has revoked this leaf (DER). It only decides what an untrusted peer is told. */
  readonly isRevoked?: (leaf: Uint8Array | undefined) => boolean;
  readonly listener: TransportListener;
  /** Has the memory of ended connections freed. By default, the transport forces a major collection (native-memory.ts). */
  readonly reclaimMemory?: (() => void) | undefined;
  /** Ends a QUIC connection as soon as the port of a silent peer is found closed (port-watch.ts). */
  readonly watchesPorts?: boolean | undefined;
  /** Numbers the connections, when two transports share a listener. */
  readonly nextId?: () => ConnectionId;
}

/** Why a handshake was rejected: the peer has presented this node's own certificate, or either end has another objection. */
export type Rejection = 'own-certificate' | 'other';

/** Receives the events of a transport. It is called from the event loop, never from inside a call to the transport. */
export interface TransportListener {
  /** This end has authenticated the peer; the peer may still refuse this end. */
  onOpened(opened: Omit<Extract<Input, { type: 'connection-opened' }>, 'type'>): void;
  /** The dial failed; no `onClosed` follows. `rejection` is absent unless one end has rejected the other. */
  onDialFailed(connection: ConnectionId, address: Address, reason: string, rejection?: Rejection): void;
  /** Called exactly once for each connection that was opened. `cause` is null when either end closed it as it should. */
  onClosed(connection: ConnectionId, reason: string, cause: ConnectionEndCause | null): void;
  /** The receiver owns `bytes`. */
  onMessage(connection: ConnectionId, channel: Channel, bytes: Uint8Array): void;
  /** This many messages left the queue of the connection: they were sent or, if datagrams, possibly dropped. */
  onSent(connection: ConnectionId, count: number): void;
}

export interface ConnectionStatistics {
  /** Null for a connection over QUIC. */
  readonly tcpReason: TcpReason | null;
  /** Whole milliseconds, 0 for less than one; null when it was not measured. */
  readonly roundTripMs: number | null;
  /** The lost share of the packets sent in about the last minute; null when it was not measured. */
  readonly lossRatio: number | null;
  readonly bytesSent: number;
  readonly bytesReceived: number;
}

export interface TransportGauges {
  /** In any phase. */
  readonly connections: number;
  /** Accepted, but not yet authenticated. */
  readonly halfOpen: number;
  /** As granted by the kernel, which may be less than was requested. */
  readonly receiveBufferBytes: number;
}

export interface Transport {
  /** Where it listens: IP literal and port. */
  readonly address: Address;
  /** Starts a connection; `onOpened` or `onDialFailed` reports the outcome. */
  dial(address: Address): ConnectionId;
  /** Sends a message of at most `maxDatagramBytes` (datagram) or `limits.maxMessageBytes` (stream). Unknown connections are ignored. */
  send(connection: ConnectionId, channel: Channel, bytes: Uint8Array): void;
  close(connection: ConnectionId, code: number, reason: string): void;
  /** Closes connections whose peer no longer has a trusted certificate, and updates when the others expire. */
  recheckTrust(): void;
  /** Null when the connection is not open. Packets are 0 where the transport cannot count them. */
  statistics(connection: ConnectionId): ConnectionStatistics | null;
  /** Asks the peer for an echo (PROTOCOL 2.7). Does nothing over TCP. */
  requestEcho(connection: ConnectionId): void;
  /** What was measured since the previous call. Null when the connection is not open. */
  readLink(connection: ConnectionId): LinkReading | null;
  /** Counters by name since the start: packets dropped by reason, peers refused by reason, and so on. */
  counters(): Readonly<Record<string, number>>;
  gauges(): TransportGauges;
  /** Closes every connection, then the socket, within 300 ms. */
  shutdown(): Promise<void>;
}

/** Returns 1, 2, 3 ... */
export function numberConnections(): () => ConnectionId {
  let lastId = 0;
  return () => (lastId += 1);
}

/** Adds to a counter of the transport. The names are stable: metrics and tests read them. */
export type IncrementCounter = (name: string, amount?: number) => void;

/** spec/PROTOCOL.md 7.3. The close codes of the engine are smaller. */
export const transportCloseCodes = {
  refused: 0x20,
  expired: 0x21,
  limitExceeded: 0x22,
  shutdown: 0x23,
  untrusted: 0x24,
} as const;

/** Returns true for the close codes with which a transport rejects its peer. */
export function isRejectionCode(code: number | undefined): boolean {
  return code === transportCloseCodes.refused || code === transportCloseCodes.untrusted;
}

/** The reason of a dial or a connection that ended because nothing arrived begins with this text. */
export const unanswered = 'no answer';
/** Over TCP: the process of the peer ended, or somebody between cut the connection. */
export const closedWithoutReason = 'closed by the other side';

export const closeReasons = {
  dialUnanswered: `${unanswered} within ${transportLimits.handshakeMs / 1_000} s`,
  portClosed: `${unanswered}, and its port is closed`,
  lateHandshake: 'the handshake took too long',
  evicted: 'too many handshakes are under way',
  oversized: 'a message is too long',
  untrusted: 'its certificate is no longer trusted here',
  expired: 'the certificate has expired, or the connection has reached its maximum age',
  tooManyStreams: 'the connection has carried its maximum number of messages',
  wasSuspended: 'this process was suspended for longer than its peers wait',
} as const;

/** Makes text of the peer safe to show, and truncates it. */
export function readPeerReason(reason: Uint8Array): string {
  return Buffer.from(reason.subarray(0, 200))
    .toString('latin1')
    .replaceAll(/[^\x20-\x7e]/g, '?');
}

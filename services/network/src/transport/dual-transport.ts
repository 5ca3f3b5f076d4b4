/**
 * QUIC and TCP on the same port number, as one transport. Every dial tries QUIC, and also TCP if UDP gets no answer soon. A
 * connection over TCP is replaced as soon as UDP is answered again.
 */
import { type Address, BoundedMap, type ConnectionEndCause, type ConnectionId } from '@starling/gossip';
import { type LinkReading, readHostPort } from '@starling/runtime';
import { openQuicTransport } from './quic-transport.ts';
import { loadQuiche } from './quiche.ts';
import { openTcpTransport } from './tcp-transport.ts';
import {
  type ConnectionStatistics,
  numberConnections,
  type Rejection,
  type Transport,
  type TransportGauges,
  type TransportListener,
  type TransportOptions,
} from './transport.ts';
import { transportLimits } from './transport-limits.ts';

/** `auto` is QUIC, and TCP where QUIC does not work. Resolves when it listens. Rejects with the system's error when the address is not available. */
export async function openTransport(options: TransportOptions, setting: 'auto' | 'quic' | 'tcp'): Promise<Transport> {
  if (setting === 'quic') return openQuicTransport(options);
  if (setting === 'tcp') return openTcpTransport({ ...options, quicObstacle: 'setting' });
  const hasQuic = await loadQuiche().then(
    () => true,
    () => false,
  );
  return hasQuic ? openDualTransport(options) : openTcpTransport({ ...options, quicObstacle: 'no-quic' });
}

/** Ports that are tried when the system chooses one for UDP that is taken for TCP. */
const maxPortTries = 10;

async function openDualTransport(options: TransportOptions): Promise<Transport> {
  const dual = new DualTransport(options.listener);
  const shared = { ...options, nextId: numberConnections() };
  for (let tries = 1; ; tries++) {
    dual.quic = await openQuicTransport({ ...shared, listener: dual.listenerOf('quic') });
    const bound = readHostPort(dual.quic.address);
    const port = bound.ok ? bound.value.port : options.port;
    try {
      dual.tcp = await openTcpTransport({ ...shared, port, listener: dual.listenerOf('tcp'), quicObstacle: null });
      return dual;
    } catch (error) {
      await dual.quic.shutdown();
      if (options.port !== 0 || tries === maxPortTries) throw error;
    }
  }
}

/** One dial of the owner, or one attempt to return to QUIC, over one or both transports. */
interface Attempt {
  readonly address: Address;
  /** Dials that have neither opened nor failed. */
  readonly pending: Set<ConnectionId>;
  /** Begins the dial over TCP. */
  fallback: NodeJS.Timeout | undefined;
  /** A connection is open, or the owner does not wait for one: failures are not reported. */
  isSettled: boolean;
  /** Why the handshake was rejected on one transport. That says more than the silence of the other transport. */
  refusal?: readonly [reason: string, rejection: Rejection];
}

class DualTransport implements Transport {
  quic!: Transport;
  tcp!: Transport;
  readonly #listener: TransportListener;
  /** The attempts by the ids of their dials. Attempts that lost the race stay until they have ended. */
  readonly #attempts = new Map<ConnectionId, Attempt>();
  /** Open connections over QUIC. */
  readonly #quicAddresses = new Map<ConnectionId, Address>();
  /** Connections over TCP that this end dialled, with the timer of the next attempt to return to QUIC. */
  readonly #returns = new Map<ConnectionId, NodeJS.Timeout>();
  /** Addresses at which UDP got no answer. */
  readonly #unanswered = new BoundedMap<Address, true>(transportLimits.maxConnections);

  constructor(listener: TransportListener) {
    this.#listener = listener;
  }

  listenerOf(protocol: 'quic' | 'tcp'): TransportListener {
    const listener = this.#listener;
    return {
      onOpened: (opened) => this.#onOpened(protocol, opened),
      onDialFailed: (...failure) => this.#onDialFailed(...failure),
      onClosed: (connection, reason, cause) => this.#onClosed(connection, reason, cause),
      onMessage: (connection, channel, bytes) => listener.onMessage(connection, channel, bytes),
      onSent: (connection, count) => listener.onSent(connection, count),
    };
  }

  get address(): Address {
    return this.quic.address;
  }

  dial(address: Address): ConnectionId {
    const attempt: Attempt = { address, pending: new Set(), fallback: undefined, isSettled: false };
    const { tcpFallbackMs, tcpKnownFallbackMs } = transportLimits;
    attempt.fallback = setTimeout(
      () => this.#start(attempt, this.tcp),
      this.#unanswered.has(address) ? tcpKnownFallbackMs : tcpFallbackMs,
    );
    return this.#start(attempt, this.quic);
  }

  send(...message: Parameters<Transport['send']>): void {
    // Each ignores the connections of the other.
    this.quic.send(...message);
    this.tcp.send(...message);
  }

  close(...close: Parameters<Transport['close']>): void {
    this.quic.close(...close);
    this.tcp.close(...close);
  }

  recheckTrust(): void {
    this.quic.recheckTrust();
    this.tcp.recheckTrust();
  }

  statistics(connection: ConnectionId): ConnectionStatistics | null {
    return this.quic.statistics(connection) ?? this.tcp.statistics(connection);
  }

  requestEcho(connection: ConnectionId): void {
    this.quic.requestEcho(connection);
  }

  readLink(connection: ConnectionId): LinkReading | null {
    return this.quic.readLink(connection) ?? this.tcp.readLink(connection);
  }

  counters(): Readonly<Record<string, number>> {
    const sums = { ...this.quic.counters() };
    for (const [name, count] of Object.entries(this.tcp.counters())) sums[name] = (sums[name] ?? 0) + count;
    return sums;
  }

  gauges(): TransportGauges {
    const [quic, tcp] = [this.quic.gauges(), this.tcp.gauges()];
    return {
      connections: quic.connections + tcp.connections,
      halfOpen: quic.halfOpen + tcp.halfOpen,
      receiveBufferBytes: quic.receiveBufferBytes,
    };
  }

  async shutdown(): Promise<void> {
    for (const { fallback } of this.#attempts.values()) clearTimeout(fallback);
    for (const timer of this.#returns.values()) clearTimeout(timer);
    await Promise.all([this.quic.shutdown(), this.tcp.shutdown()]);
  }

  #onOpened(protocol: 'quic' | 'tcp', opened: Parameters<TransportListener['onOpened']>[0]): void {
    const { connection, address } = opened;
    const attempt = this.#attempts.get(connection);
    if (attempt?.isSettled === true && !attempt.pending.has(connection)) return this.close(connection, 0, 'not needed');
    if (attempt !== undefined) this.#settle(attempt, connection);
    if (protocol === 'quic') {
      this.#quicAddresses.set(connection, address);
      this.#unanswered.delete(address);
    } else if (attempt !== undefined) {
      this.#unanswered.set(address, true);
      // An end without QUIC will not get it while the connection lasts.
      if (this.tcp.statistics(connection)?.tcpReason === 'udp-unanswered')
        this.#scheduleReturn(connection, address, transportLimits.minQuicRetryMs);
    }
    this.#listener.onOpened(opened);
  }

  #onDialFailed(connection: ConnectionId, address: Address, reason: string, rejection?: Rejection): void {
    const attempt = this.#attempts.get(connection);
    this.#attempts.delete(connection);
    attempt?.pending.delete(connection);
    if (attempt !== undefined && rejection !== undefined) attempt.refusal ??= [reason, rejection];
    if (attempt === undefined || attempt.isSettled || attempt.pending.size > 0) return;
    // Over TCP the peer would refuse this node for the same reason.
    clearTimeout(attempt.fallback);
    if (attempt.refusal === undefined) this.#listener.onDialFailed(connection, address, reason);
    else this.#listener.onDialFailed(connection, address, ...attempt.refusal);
  }

  #onClosed(connection: ConnectionId, reason: string, cause: ConnectionEndCause | null): void {
    const address = this.#quicAddresses.get(connection);
    this.#quicAddresses.delete(connection);
    clearTimeout(this.#returns.get(connection));
    this.#returns.delete(connection);
    // This connection lost the race, and the owner never knew it.
    if (this.#attempts.delete(connection)) return;
    if (address !== undefined && cause === 'lost') this.#unanswered.set(address, true);
    this.#listener.onClosed(connection, reason, cause);
  }

  #start(attempt: Attempt, transport: Transport): ConnectionId {
    const connection = transport.dial(attempt.address);
    attempt.pending.add(connection);
    this.#attempts.set(connection, attempt);
    return connection;
  }

  /** One dial has led to a connection: ends the other. */
  #settle(attempt: Attempt, winner: ConnectionId): void {
    clearTimeout(attempt.fallback);
    attempt.isSettled = true;
    this.#attempts.delete(winner);
    attempt.pending.delete(winner);
    for (const loser of attempt.pending) this.close(loser, 0, 'not needed');
    attempt.pending.clear();
  }

  /** Dials over QUIC after about `waitMs`, and again until it succeeds. The engine then replaces the connection over TCP (spec/PROTOCOL.md 7.2). */
  #scheduleReturn(connection: ConnectionId, address: Address, waitMs: number): void {
    const jitter = 0.75 + Math.random() / 2;
    const timer = setTimeout(() => {
      this.#start({ address, pending: new Set(), fallback: undefined, isSettled: true }, this.quic);
      this.#scheduleReturn(connection, address, Math.min(2 * waitMs, transportLimits.maxQuicRetryMs));
    }, waitMs * jitter);
    this.#returns.set(connection, timer);
  }
}

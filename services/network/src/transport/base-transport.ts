/** What the transports over QUIC and TCP have in common: the calls of the owner, and the reports to its listener. */
import type { Address, Channel, ConnectionId } from '@starling/gossip';
import { formatHostPort, type HostPort, type LinkReading } from '@starling/runtime';
import type { BaseConnection } from './base-connection.ts';
import { readDialTarget } from './dial-target.ts';
import { selectHandshakeVictim } from './half-open.ts';
import { trustEndMs } from './peer-authentication.ts';
import {
  closeReasons,
  type ConnectionStatistics,
  type IncrementCounter,
  numberConnections,
  type Transport,
  transportCloseCodes,
  type TransportGauges,
  type TransportOptions,
} from './transport.ts';
import { transportLimits } from './transport-limits.ts';

export abstract class BaseTransport<
  Connection extends BaseConnection,
  Options extends TransportOptions = TransportOptions,
> implements Transport {
  readonly address: Address;
  protected readonly options: Options;
  protected readonly local: HostPort;
  protected readonly nextId: () => ConnectionId;
  /** Oldest first. */
  protected readonly connections = new Map<ConnectionId, Connection>();
  protected isShuttingDown = false;
  readonly #counters = new Map<string, number>();
  #onEmpty: (() => void) | null = null;

  /** `bound` is where the socket listens. */
  constructor(options: Options, bound: { readonly address: string; readonly port: number }) {
    this.options = options;
    this.local = { host: bound.address, port: bound.port };
    this.address = formatHostPort(this.local);
    this.nextId = options.nextId ?? numberConnections();
  }

  /** Adds a new connection. @throws Error when the library refuses the certificates or the address. */
  protected abstract connect(id: ConnectionId, remote: HostPort, address: Address): void;
  /** Sends what is queued, at the end of this turn of the event loop. */
  protected abstract schedule(connection: Connection): void;
  /** Tells the peer and the listener. */
  protected abstract end(connection: Connection, code: number, reason: string): void;
  /** Ends the remaining connections and closes the socket. */
  protected abstract release(): Promise<void>;
  abstract statistics(connection: ConnectionId): ConnectionStatistics | null;
  abstract requestEcho(connection: ConnectionId): void;

  dial(address: Address): ConnectionId {
    const id = this.nextId();
    try {
      const remote = readDialTarget(address, this.local.host);
      if (this.isShuttingDown || this.connections.size >= transportLimits.maxConnections)
        throw new Error(`the limit of ${transportLimits.maxConnections} connections is reached`);
      this.connect(id, remote, address);
      this.count('dials');
    } catch (error) {
      const { message } = error as Error;
      setImmediate(() => this.isShuttingDown || this.options.listener.onDialFailed(id, address, message));
    }
    return id;
  }

  send(connection: ConnectionId, channel: Channel, bytes: Uint8Array): void {
    const target = this.connections.get(connection);
    if (target?.phase !== 'open') return;
    if (target.enqueue(channel, bytes) === 'overflow')
      this.end(target, transportCloseCodes.limitExceeded, 'too many messages are queued');
    this.schedule(target);
  }

  close(connection: ConnectionId, code: number, reason: string): void {
    const target = this.connections.get(connection);
    if (target !== undefined) this.end(target, code, reason);
  }

  readLink(connection: ConnectionId): LinkReading | null {
    const target = this.connections.get(connection);
    return target?.phase === 'open' ? target.readLink() : null;
  }

  recheckTrust(): void {
    for (const connection of this.connections.values()) {
      if (connection.phase !== 'open') continue;
      const untilMs = trustEndMs(connection.chain, this.options.trustedUntilMs);
      if (untilMs === null) this.end(connection, transportCloseCodes.untrusted, closeReasons.untrusted);
      else connection.expiresAtMs = Math.min(connection.expiresAtMs, untilMs);
      this.schedule(connection);
    }
  }

  counters(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counters);
  }

  gauges(): TransportGauges {
    return { connections: this.connections.size, halfOpen: this.halfOpen().length, receiveBufferBytes: 0 };
  }

  async shutdown(): Promise<void> {
    if (this.isShuttingDown) return;
    this.isShuttingDown = true;
    for (const connection of this.connections.values())
      this.end(connection, transportCloseCodes.shutdown, 'shutting down');
    if (this.connections.size > 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, transportLimits.shutdownMs);
        this.#onEmpty = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    await this.release();
  }

  /** Accepted, but not yet authenticated; oldest first. */
  protected halfOpen(): Connection[] {
    return [...this.connections.values()].filter((connection) => connection.isHalfOpen);
  }

  /** Ends another handshake if there are too many. */
  protected add(connection: Connection): void {
    const victim = connection.isHalfOpen && selectHandshakeVictim(this.halfOpen(), connection.ipPrefix);
    if (victim) this.evict(victim);
    this.connections.set(connection.id, connection);
  }

  protected evict(connection: Connection): void {
    this.count('handshakes_displaced');
    this.end(connection, transportCloseCodes.refused, closeReasons.evicted);
  }

  /** Ends a connection whose time is over. */
  protected expire(connection: Connection): void {
    const { phase, options } = connection;
    if (phase === 'open') return this.end(connection, transportCloseCodes.expired, closeReasons.expired);
    this.count('handshakes_late');
    const reason = options.direction === 'dialled' ? closeReasons.dialUnanswered : closeReasons.lateHandshake;
    this.end(connection, transportCloseCodes.refused, reason);
  }

  protected remove(connection: Connection): void {
    this.connections.delete(connection.id);
    if (this.connections.size === 0) this.#onEmpty?.();
  }

  /** Tells the listener in a later turn, since the owner may be the caller. `phase` is the one in which the connection ended. */
  protected reportEnd(connection: Connection, phase: Connection['phase']): void {
    const { id, options, endReason, endCause, isProbe, rejection } = connection;
    const { listener } = this.options;
    if (phase !== 'open' && !isProbe) this.count('handshakes_failed');
    setImmediate(() => {
      if (phase === 'open') listener.onClosed(id, endReason, endCause);
      else if (options.direction === 'dialled') listener.onDialFailed(id, options.address, endReason, rejection);
    });
  }

  protected readonly count: IncrementCounter = (name, amount = 1) => {
    this.#counters.set(name, (this.#counters.get(name) ?? 0) + amount);
  };
}

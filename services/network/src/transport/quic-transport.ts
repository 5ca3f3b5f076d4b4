/**
 * The QUIC adapter of the transport port. One UDP socket serves all connections, dialled and accepted; packets are routed by
 * the connection ids that this end chose.
 */
import { randomBytes } from 'node:crypto';
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { isIP } from 'node:net';
import type { Address, ConnectionId } from '@starling/gossip';
import { canonicalIp, formatHostPort, type HostPort } from '@starling/runtime';
import type { TlsCertificates } from '@starling/runtime/certificates';
import { AddressValidator } from './address-validation.ts';
import { BaseTransport } from './base-transport.ts';
import { ConnectionLoop } from './connection-loop.ts';
import { readPacket } from './packet.ts';
import { QuicConnection } from './quic-connection.ts';
import { createConfig, loadQuiche, type NativeConnection, type Quiche } from './quiche.ts';
import { watchSocketDrops } from './socket-drops.ts';
import type { ConnectionStatistics, Transport, TransportGauges, TransportOptions } from './transport.ts';
import { transportLimits } from './transport-limits.ts';
import { ownLeafOf } from './verify-peer-certificate.ts';

/** Resolves when the socket is bound. Rejects with the system's error when the address is not available. */
export async function openQuicTransport(options: TransportOptions): Promise<Transport> {
  const quiche = await loadQuiche();
  const socket = createSocket({
    type: isIP(options.host) === 6 ? 'udp6' : 'udp4',
    recvBufferSize: transportLimits.receiveBufferBytes,
    // Every address is an IP literal; the default would ask the resolver for each packet.
    lookup: (host, _options, answer) => answer(null, host, host.includes(':') ? 6 : 4),
  });
  await new Promise<void>((resolve, reject) => {
    socket.once('error', reject);
    // Without `exclusive`, the workers of node:cluster would share one socket, and each packet would reach only one member.
    socket.bind({ address: options.host, port: options.port, exclusive: true }, () => {
      socket.removeListener('error', reject);
      resolve();
    });
  });
  return new QuicTransport(quiche, socket, options);
}

/** Returns a function that throws when the library refuses the certificates. Rejects when the library cannot be loaded. */
export async function loadQuicCertificateCheck(): Promise<(certificates: TlsCertificates) => void> {
  const quiche = await loadQuiche();
  return (certificates) => void createConfig(quiche, certificates);
}

class QuicTransport extends BaseTransport<QuicConnection> {
  readonly #quiche: Quiche;
  readonly #socket: Socket;
  readonly #receiveBufferBytes: number;
  readonly #isIpv6: boolean;
  readonly #addressValidator: AddressValidator;
  /** By the connection id that this end chose, as latin1. */
  readonly #routes = new Map<string, QuicConnection>();
  readonly #loop: ConnectionLoop;
  readonly #hasSocketDropped: () => boolean;

  constructor(quiche: Quiche, socket: Socket, options: TransportOptions) {
    super(options, socket.address());
    this.#quiche = quiche;
    this.#socket = socket;
    this.#receiveBufferBytes = socket.getRecvBufferSize();
    this.#isIpv6 = isIP(this.local.host) === 6;
    this.#hasSocketDropped = watchSocketDrops(this.#isIpv6 ? 'udp6' : 'udp', this.local.port);
    this.#addressValidator = new AddressValidator(quiche);
    this.#loop = new ConnectionLoop({
      ...options,
      connections: this.connections,
      count: this.count,
      transmit: (bytes, connection) => this.#transmit(bytes, connection.options.remote),
      expire: (connection) => this.expire(connection),
      reportEnd: (connection, phase) => this.reportEnd(connection, phase),
      remove: (connection) => {
        this.#routes.delete(connection.options.route);
        this.remove(connection);
      },
    });
    socket.on('message', (bytes, from) => this.#onPacket(bytes, from));
    socket.on('error', () => this.count('socket_errors'));
  }

  protected override connect(id: ConnectionId, remote: HostPort, address: Address): void {
    const ownId = randomBytes(transportLimits.connectionIdBytes);
    this.#open({ id, direction: 'dialled', remote, address, ownId }, (config) =>
      this.#quiche.Connection.connect(null, ownId, this.local, remote, config),
    );
  }

  protected override schedule(connection: QuicConnection): void {
    this.#loop.schedule(connection);
  }

  protected override end(connection: QuicConnection, code: number, reason: string): void {
    this.#loop.close(connection, code, reason);
  }

  /** An evicted connection does not linger, since it would keep the room occupied. */
  protected override evict(connection: QuicConnection): void {
    super.evict(connection);
    this.#loop.remove(connection);
  }

  protected override async release(): Promise<void> {
    this.#loop.stop();
    await new Promise<void>((resolve) => this.#socket.close(() => resolve()));
  }

  statistics(connection: ConnectionId): ConnectionStatistics | null {
    const target = this.connections.get(connection);
    if (target?.phase !== 'open') return null;
    const stats = target.native.stats();
    return {
      tcpReason: null,
      roundTripMs: target.native.pathStats()[0]?.rtt ?? null,
      lossRatio: target.recentLoss.ratio({ packets: stats.sent, lost: stats.lost }, performance.now()),
      bytesSent: stats.sentBytes,
      bytesReceived: stats.recvBytes,
    };
  }

  requestEcho(connection: ConnectionId): void {
    const target = this.connections.get(connection);
    if (target?.phase !== 'open') return;
    target.echo.request();
    this.schedule(target);
  }

  override gauges(): TransportGauges {
    return { ...super.gauges(), receiveBufferBytes: this.#receiveBufferBytes };
  }

  #onPacket(bytes: Buffer, from: RemoteInfo): void {
    this.count('packets_received');
    this.count('bytes_received', bytes.length);
    const packet = readPacket(bytes);
    if (packet.type === 'malformed') return this.#drop('malformed');
    const connection = this.#routes.get(packet.route);
    const remote = { host: canonicalIp(from.address), port: from.port };
    if (connection !== undefined) return this.#receive(connection, bytes, remote);
    if (packet.type !== 'initial') return this.#drop(packet.type === 'short' ? 'unknown_connection' : 'unexpected');
    if (this.isShuttingDown) return this.#drop('shutdown');
    const validation = this.#addressValidator.validate(packet, bytes.length, remote);
    switch (validation.type) {
      case 'drop':
        return this.#drop(validation.reason);
      case 'retry':
        this.count('retries_sent');
        return this.#transmit(validation.bytes, remote);
      case 'accept':
        return this.#accept(bytes, Buffer.from(packet.destination), validation.originalDestinationId, remote);
    }
  }

  #receive(connection: QuicConnection, bytes: Buffer, from: HostPort): void {
    const { remote } = connection.options;
    // A packet of this connection from another address can freeze the process inside the library.
    if (from.port !== remote.port || from.host !== remote.host) return this.#drop('foreign_address');
    if (connection.phase === 'handshaking') {
      connection.handshakeBytes += bytes.length;
      connection.handshakePackets += 1;
      if (
        connection.handshakeBytes > transportLimits.handshakeBytes ||
        connection.handshakePackets > transportLimits.handshakePackets
      )
        return this.#drop('handshake_excess');
    }
    if (connection.receive(bytes, this.local)) this.#loop.schedule(connection, 'receive');
    else {
      this.#drop('refused');
      this.#loop.schedule(connection);
    }
  }

  #accept(bytes: Buffer, ownId: Buffer, originalDestinationId: Buffer, remote: HostPort): void {
    if (this.connections.size >= transportLimits.maxConnections) return this.#drop('full');
    try {
      const connection = this.#open(
        { id: this.nextId(), direction: 'accepted', remote, address: formatHostPort(remote), ownId },
        (config) => this.#quiche.Connection.accept(ownId, originalDestinationId, this.local, remote, config),
      );
      this.count('accepts');
      this.#receive(connection, bytes, remote);
    } catch {
      this.#drop('unexpected');
    }
  }

  /** Throws when the library refuses the certificates or the address. */
  #open(
    {
      ownId,
      ...options
    }: Pick<QuicConnection['options'], 'id' | 'direction' | 'remote' | 'address'> & { ownId: Buffer },
    openNative: (config: ReturnType<typeof createConfig>) => NativeConnection,
  ): QuicConnection {
    const certificates = this.options.certificates();
    const connection = new QuicConnection({
      ...options,
      native: openNative(createConfig(this.#quiche, certificates)),
      route: ownId.toString('latin1'),
      ownLeaf: ownLeafOf(certificates.chainPem),
      count: this.count,
      hasSocketDropped: this.#hasSocketDropped,
    });
    this.add(connection);
    this.#routes.set(connection.options.route, connection);
    this.#loop.start(connection);
    return connection;
  }

  #transmit(bytes: Buffer, { host, port }: HostPort): void {
    const target = this.#isIpv6 && !host.includes(':') ? `::ffff:${host}` : host;
    this.count('packets_sent');
    this.count('bytes_sent', bytes.length);
    this.#socket.send(bytes, port, target, this.#onTransmitted);
  }

  readonly #onTransmitted = (error: NodeJS.ErrnoException | null): void => {
    if (error !== null) this.count(`socket_send_failed_${error.code ?? 'unknown'}`);
  };

  #drop(reason: string): void {
    this.count(`packets_dropped_${reason}`);
  }
}

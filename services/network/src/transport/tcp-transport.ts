/**
 * The TCP adapter of the transport port: TLS 1.3 with the same certificates, checks and limits as QUIC, for machines and networks
 * where QUIC does not work. spec/PROTOCOL.md 2.6 has the frames.
 */
import { constants, type X509Certificate } from 'node:crypto';
import { type AddressInfo, connect as connectTcp, createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import * as tls from 'node:tls';
import {
  type Address,
  type ConnectionId,
  equalBytes,
  limits,
  parseSpiffeId,
  type PeerCertificate,
} from '@starling/gossip';
import { canonicalIp, followStalls, formatHostPort, type HostPort, type Task } from '@starling/runtime';
import type { TlsCertificates } from '@starling/runtime/certificates';
import { type Handshake, HandshakeGuard } from '@starling/runtime/connections';
import { BaseTransport } from './base-transport.ts';
import { authenticatePeer } from './peer-authentication.ts';
import { applicationProtocol, signatureAlgorithms } from './tls-parameters.ts';
import { systemScheduler } from '../clock.ts';
import { SourceRateLimiter } from './source-rate-limiter.ts';
import { TcpConnection } from './tcp-connection.ts';
import { decodeSetup, frameTypes, type QuicObstacle, setupFrame } from './tcp-frames.ts';
import {
  closeReasons,
  type ConnectionStatistics,
  isRejectionCode,
  readPeerReason,
  type Transport,
  transportCloseCodes,
  type TransportOptions,
  unanswered,
} from './transport.ts';
import { transportLimits } from './transport-limits.ts';
import { type OwnLeaf, ownLeafOf } from './verify-peer-certificate.ts';

export interface TcpTransportOptions extends TransportOptions {
  readonly quicObstacle: QuicObstacle;
}

/** Resolves when it listens. Rejects with the system's error when the address is not available. */
export async function openTcpTransport(options: TcpTransportOptions): Promise<Transport> {
  const server = createServer({ noDelay: true, allowHalfOpen: true });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen({ host: options.host, port: options.port, exclusive: true }, () => {
      server.removeListener('error', reject);
      resolve();
    });
  });
  return new TcpTransport(server, options);
}

interface TlsState {
  readonly certificates: TlsCertificates;
  readonly context: tls.SecureContext;
  readonly ownLeaf: OwnLeaf;
}

interface TcpHandshake extends Handshake {
  readonly connection: TcpConnection;
}

class TcpTransport extends BaseTransport<TcpConnection, TcpTransportOptions> {
  readonly #server: Server;
  /** Performs the handshakes of sockets that `#server` accepted. */
  readonly #tlsServer: tls.Server;
  readonly #guard = new HandshakeGuard<TcpHandshake>(transportLimits.handshakeBytes);
  readonly #accepts = new SourceRateLimiter(
    transportLimits.tcpAcceptsPerSource,
    transportLimits.accepts,
    performance.now(),
  );
  readonly #dirty = new Set<TcpConnection>();
  #tls: TlsState | null = null;
  #timer: Task | undefined;
  readonly #takeStallMs = followStalls(systemScheduler.lostTime);

  constructor(server: Server, options: TcpTransportOptions) {
    super(options, server.address() as AddressInfo);
    this.#server = server;
    // The certificate is requested and checked here, so that the peer learns the reason of a refusal.
    this.#tlsServer = tls.createServer({
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: [applicationProtocol],
    });
    this.#tlsServer.on('secureConnection', (socket) => {
      const connection = this.#guard.current?.connection;
      if (connection === undefined) return void socket.destroy();
      socket.on('error', (error) => this.#onSocketError(connection, error));
      this.#authenticate(connection, socket);
    });
    this.#tlsServer.on('tlsClientError', (error, socket) => {
      const connection = this.#guard.current?.connection;
      if (connection === undefined) socket.destroy();
      else this.#onSocketError(connection, error);
    });
    server.on('connection', (socket) => this.#accept(socket));
    server.on('error', () => this.count('socket_errors'));
  }

  protected override connect(id: ConnectionId, remote: HostPort, address: Address): void {
    const { context, ownLeaf } = this.#currentTls();
    const isSpecific = this.local.host !== '0.0.0.0' && this.local.host !== '::';
    // Peers dial this node at the address from which it connects.
    const localAddress = isSpecific ? { localAddress: this.local.host } : {};
    const socket = connectTcp({ ...remote, ...localAddress, noDelay: true, allowHalfOpen: true });
    const connection = this.#start({ id, direction: 'dialled', socket, remote, address, ownLeaf });
    const secure = tls.connect({
      socket: this.#protect(connection),
      secureContext: context,
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
      ALPNProtocols: [applicationProtocol],
    });
    secure.on('error', (error) => this.#onSocketError(connection, error));
    secure.once('secureConnect', () => this.#authenticate(connection, secure));
  }

  protected override async release(): Promise<void> {
    this.#timer?.cancel();
    for (const connection of this.connections.values()) connection.destroy();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  statistics(connection: ConnectionId): ConnectionStatistics | null {
    const target = this.connections.get(connection);
    if (target?.phase !== 'open') return null;
    const { tcpReason, roundTripMs, bytesSent, bytesReceived } = target;
    return { tcpReason, roundTripMs, lossRatio: null, bytesSent, bytesReceived };
  }

  /** Pings measure the round trip anyway, and TCP hides loss. */
  requestEcho(): void {}

  /** @throws Error when OpenSSL refuses the certificates. They are parsed only when they change. */
  #currentTls(): TlsState {
    const certificates = this.options.certificates();
    if (this.#tls?.certificates !== certificates) {
      const options: tls.SecureContextOptions = {
        cert: certificates.chainPem,
        key: certificates.keyPem,
        ca: certificates.rootsPem,
        minVersion: 'TLSv1.3',
        sigalgs: signatureAlgorithms,
        // Without it a ticket would hold the session, and the client could return without a certificate.
        secureOptions: constants.SSL_OP_NO_TICKET,
      };
      const context = tls.createSecureContext(options);
      this.#tlsServer.setSecureContext(options);
      this.#tls = { certificates, context, ownLeaf: ownLeafOf(certificates.chainPem) };
    }
    return this.#tls;
  }

  #accept(socket: Socket): void {
    const remote = { host: canonicalIp(socket.remoteAddress ?? ''), port: socket.remotePort ?? 0 };
    const drop = (reason: string) => {
      this.count(`connections_dropped_${reason}`);
      socket.destroy();
    };
    if (this.isShuttingDown) return drop('shutdown');
    if (this.connections.size >= transportLimits.maxConnections - transportLimits.tcpReservedDials) return drop('full');
    if (!this.#accepts.take(remote.host, performance.now())) return drop('accept_rate');
    try {
      const { ownLeaf } = this.#currentTls();
      const address = formatHostPort(remote);
      const id = this.nextId();
      const connection = this.#start({ id, direction: 'accepted', socket, remote, address, ownLeaf });
      this.count('accepts');
      this.#tlsServer.emit('connection', this.#protect(connection));
    } catch {
      drop('unexpected');
    }
  }

  #protect(connection: TcpConnection): Duplex {
    return this.#guard.protect({
      connection,
      socket: connection.options.socket,
      isAuthenticated: () => connection.chain.length > 0,
      onExcess: (limit) => {
        this.count(`connections_dropped_handshake_${limit}`);
        this.end(
          connection,
          transportCloseCodes.refused,
          'the handshake is too long, or takes too much processor time',
        );
      },
    });
  }

  #start(options: Omit<TcpConnection['options'], 'count' | 'onWritten'>): TcpConnection {
    const onWritten = () => connection.hasQueued && this.schedule(connection);
    const connection: TcpConnection = new TcpConnection({ ...options, count: this.count, onWritten });
    const { socket } = options;
    socket.on('error', (error) => this.#onSocketError(connection, error));
    socket.on('end', () => {
      // Afterwards, TLS ends it (`#authenticate`).
      if (connection.tls === null) socket.end();
    });
    socket.on('close', () => this.remove(connection));
    this.add(connection);
    if (this.connections.size === 1) {
      // A stall before the first connection is no reason to close that connection.
      this.#takeStallMs();
      this.#timer = systemScheduler.every(transportLimits.tcpCheckMs, () => this.#check());
    }
    return connection;
  }

  /** The TLS handshake is complete: checks the certificate of the peer, and asks whether the peer accepts this end. */
  #authenticate(connection: TcpConnection, socket: tls.TLSSocket): void {
    if (connection.phase !== 'handshaking') return void socket.destroy();
    connection.tls = socket;
    // `end` follows the last data. Closing the TCP socket earlier would discard data that was not read yet.
    socket.on('end', () => socket.end());
    const chain = chainOf(socket);
    const { ownLeaf } = connection.options;
    const peer = authenticatePeer({ chain, isResumed: socket.isSessionReused(), ownLeaf }, this.options);
    if (!peer.ok) {
      this.count(`peers_refused_${peer.reason.name}`);
      connection.ownRejection = peer.reason.rejection;
      return this.end(connection, peer.reason.code, peer.reason.text);
    }
    if (!socket.authorized || socket.alpnProtocol !== applicationProtocol) {
      const reason = socket.authorized ? 'no common application protocol' : String(socket.authorizationError);
      connection.ownRejection = 'other';
      return this.end(connection, transportCloseCodes.refused, `certificate refused: ${reason}`);
    }
    const { certificate } = peer.value;
    if (connection.isHalfOpen && this.#hasTooManyHandshakes(certificate)) {
      this.count('peers_refused_handshakes');
      return this.end(connection, transportCloseCodes.refused, 'too many handshakes with this certificate');
    }
    connection.phase = 'authenticated';
    connection.chain = chain;
    connection.leafFingerprint = certificate.fingerprint;
    this.#readFrames(connection, socket, (type, payload) => {
      if (connection.phase === 'authenticated') this.#open(connection, { type, payload, ...peer.value });
      else this.#onFrame(connection, type, payload);
    });
    connection.sendControl(setupFrame({ port: this.local.port, quicObstacle: this.options.quicObstacle }));
  }

  /** Delivers the frames of the peer, at most `datagramsPerTurn` in one turn of the event loop: one TLS record may hold thousands. */
  #readFrames(
    connection: TcpConnection,
    socket: tls.TLSSocket,
    deliver: (type: number, payload: Uint8Array) => void,
  ): void {
    const { datagramsPerTurn } = transportLimits;
    let count = 0;
    let unreadBytes = 0;
    const startTurn = () => {
      count = 0;
      socket.resume();
    };
    socket.on('data', (chunk: Buffer) => {
      connection.onReceived(chunk.length - unreadBytes);
      unreadBytes = 0;
      const isEnded = () => connection.phase === 'closing' || connection.phase === 'closed';
      if (isEnded()) return;
      const rest = connection.reader.read(chunk, (type, payload) => {
        if (count === 0) setImmediate(startTurn);
        count += 1;
        deliver(type, payload);
        return !isEnded() && count < datagramsPerTurn;
      });
      if (rest === null) {
        connection.isViolation = true;
        this.end(connection, transportCloseCodes.limitExceeded, closeReasons.oversized);
      } else if (count === datagramsPerTurn && !isEnded()) {
        socket.pause();
        socket.unshift(rest);
        unreadBytes = rest.length;
      }
    });
  }

  /** So that the holder of one certificate cannot keep others out. Many nodes use a `shared` certificate. */
  #hasTooManyHandshakes({ fingerprint, uri }: PeerCertificate): boolean {
    if (parseSpiffeId(uri)?.form === 'shared') return false;
    const ofLeaf = this.halfOpen().filter(({ leafFingerprint }) => equalBytes(leafFingerprint, fingerprint));
    return ofLeaf.length >= limits.maxHandshakesPerLeaf;
  }

  /** The first frame of the peer: it accepts this end, or says why not. */
  #open(
    connection: TcpConnection,
    first: { type: number; payload: Uint8Array } & Extract<ReturnType<typeof authenticatePeer>, { ok: true }>['value'],
  ): void {
    if (first.type === frameTypes.close) return this.#onFrame(connection, first.type, first.payload);
    const setup = first.type === frameTypes.setup ? decodeSetup(first.payload) : null;
    if (setup === null) return this.end(connection, transportCloseCodes.refused, 'the first frame is not a setup');
    const { id, direction, remote, address, ownLeaf } = connection.options;
    connection.phase = 'open';
    connection.expiresAtMs = first.expiresAtMs;
    connection.tcpReason = this.options.quicObstacle ?? setup.quicObstacle ?? 'udp-unanswered';
    this.count('handshakes');
    this.options.listener.onOpened({
      connection: id,
      direction,
      address: direction === 'dialled' ? address : formatHostPort({ host: remote.host, port: setup.port }),
      localFingerprint: ownLeaf.fingerprint,
      peer: first.certificate,
      maxDatagramBytes: transportLimits.payloadBytes - transportLimits.datagramOverheadBytes,
    });
  }

  #onFrame(connection: TcpConnection, type: number, payload: Uint8Array): void {
    const { listener } = this.options;
    switch (type) {
      case frameTypes.datagram:
        return listener.onMessage(connection.id, 'datagram', payload);
      case frameTypes.stream:
        return listener.onMessage(connection.id, 'stream', payload);
      case frameTypes.ping:
        return connection.onPing();
      case frameTypes.pong:
        return connection.onPong();
      case frameTypes.close:
        connection.isRejected = isRejectionCode(payload[0]);
        connection.endReason = `closed by the other side: ${readPeerReason(payload.subarray(1)) || `code ${payload[0]}`}`;
        return this.end(connection, 0, '');
    }
  }

  protected override schedule(connection: TcpConnection): void {
    if (this.#dirty.size === 0) setImmediate(() => this.#writeQueued());
    this.#dirty.add(connection);
  }

  #writeQueued(): void {
    const dirty = [...this.#dirty];
    this.#dirty.clear();
    for (const connection of dirty) {
      if (connection.phase !== 'open') continue;
      connection.write();
      const sentCount = connection.takeSentCount();
      if (sentCount > 0) this.options.listener.onSent(connection.id, sentCount);
    }
  }

  /** Looks at the deadlines of all connections. */
  #check(): void {
    const nowMs = performance.now();
    const wasSuspended = this.#takeStallMs() > transportLimits.suspendedMs && !systemScheduler.lostTime.isStarved();
    for (const connection of this.connections.values()) {
      if (wasSuspended) this.end(connection, transportCloseCodes.expired, closeReasons.wasSuspended);
      this.#checkOne(connection, nowMs);
    }
  }

  #checkOne(connection: TcpConnection, nowMs: number): void {
    const { phase } = connection;
    if (connection.expiresAtMs <= nowMs) return phase === 'closing' ? connection.destroy() : this.expire(connection);
    if (phase !== 'open') return;
    if (!connection.answerDeadline.hasPassed(nowMs)) return connection.pingIfDue(nowMs);
    this.count('connections_closed_unanswered');
    connection.isLost = true;
    this.end(connection, transportCloseCodes.expired, unanswered);
  }

  #onSocketError(connection: TcpConnection, error: Error): void {
    connection.onSocketEnded(error);
    connection.destroy();
  }

  protected override end(connection: TcpConnection, code: number, reason: string): void {
    const { phase } = connection;
    if (phase === 'closing' || phase === 'closed') return;
    connection.close(code, reason);
    this.reportEnd(connection, phase);
  }

  /** The socket is closed. */
  protected override remove(connection: TcpConnection): void {
    const { phase } = connection;
    if (phase === 'closed') return;
    connection.phase = 'closed';
    connection.onSocketEnded();
    if (phase !== 'closing') this.reportEnd(connection, phase);
    super.remove(connection);
    if (this.connections.size === 0) this.#timer?.cancel();
  }
}

/** The certificates that the peer presented: DER, leaf first. OpenSSL appends the root, which is not part of a chain (spec/PROTOCOL.md 3.6). */
function chainOf(socket: tls.TLSSocket): Uint8Array[] {
  const chain: X509Certificate[] = [];
  for (let next = socket.getPeerX509Certificate(); next !== undefined; next = next.issuerCertificate) chain.push(next);
  const last = chain.at(-1);
  if (chain.length > 1 && last?.checkIssued(last)) chain.pop();
  return chain.map(({ raw }) => raw);
}

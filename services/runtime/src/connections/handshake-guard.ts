/**
 * Limits what TLS handshakes with unauthenticated peers cost: OpenSSL verifies even long, untrusted chains on the main thread.
 * TLS receives bytes only through a guard, which limits their number and the processor time of their source.
 */
import type { Server as HttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { BoundedMap, TokenBucket } from '@starling/gossip';
import { ipPrefixOf } from './ip-prefix.ts';

const limits = {
  /**
   * Processor time for the unfinished and failed handshakes of one source (`ipPrefixOf`): at once, and per second. An honest
   * one takes 5 ms until the client shows its certificate, and many clients may start at the same moment. A handshake is
   * ended only for what others of its source have cost, never for its own cost.
   */
  cpuBurstMs: 250,
  cpuMsPerSecond: 10,
  /** Sources whose processor time is tracked. */
  maxSources: 4_096,
} as const;

export interface Handshake {
  /** Below TLS. */
  readonly socket: Socket;
  /** Once true, the guard no longer limits this peer. */
  readonly isAuthenticated: () => boolean;
  /** Called when the peer exceeds a limit, which must end the connection. */
  readonly onExcess: (limit: 'bytes' | 'cpu') => void;
}

export class HandshakeGuard<T extends Handshake = Handshake> {
  readonly #maxBytes: number;
  readonly #buckets = new BoundedMap<string, TokenBucket>(limits.maxSources);
  #current: T | null = null;

  /** `maxBytes` is what a peer may send before it is authenticated. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Set only while TLS processes a chunk. `secureConnection` is emitted then, so its listener can tell which socket it is about. */
  get current(): T | null {
    return this.#current;
  }

  /** Returns the socket on which to start TLS. */
  protect(handshake: T): Duplex {
    const { socket, isAuthenticated, onExcess } = handshake;
    let ownCpuMs = 0;
    return new GuardedSocket(socket, (deliver) => {
      if (isAuthenticated()) return deliver();
      if (socket.bytesRead > this.#maxBytes) return onExcess('bytes');
      const bucket = this.#bucketOf(socket.remoteAddress ?? '');
      if (bucket.available(performance.now()) + ownCpuMs <= 0) return onExcess('cpu');
      const before = process.cpuUsage();
      this.#current = handshake;
      deliver();
      this.#current = null;
      const { user, system } = process.cpuUsage(before);
      const cpuMs = (user + system) / 1_000;
      // A peer that is authenticated gets back what its handshake has cost.
      bucket.spend(isAuthenticated() ? -ownCpuMs : cpuMs, performance.now());
      ownCpuMs += cpuMs;
    });
  }

  #bucketOf(host: string): TokenBucket {
    const source = ipPrefixOf(host);
    const { cpuMsPerSecond, cpuBurstMs } = limits;
    const bucket = this.#buckets.get(source) ?? new TokenBucket(cpuMsPerSecond, cpuBurstMs, performance.now());
    this.#buckets.set(source, bucket);
    return bucket;
  }
}

/**
 * Calls `guard` for each chunk that arrives. `deliver` passes the chunk to TLS, and returns when TLS has processed it. If `guard`
 * does not call it, the chunk is dropped.
 */
class GuardedSocket extends Duplex {
  readonly #socket: Socket;

  constructor(socket: Socket, guard: (deliver: () => void) => void) {
    super();
    this.#socket = socket;
    socket.pause();
    socket.on('data', (chunk) => guard(() => this.push(chunk) || socket.pause()));
    socket.on('end', () => this.push(null));
    socket.on('error', (error) => this.destroy(error));
    socket.on('close', () => this.destroy());
  }

  override _read(): void {
    this.#socket.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, callback: (error?: Error | null) => void): void {
    this.#socket.write(chunk, callback);
  }

  override _final(callback: () => void): void {
    this.#socket.end(callback);
  }

  override _destroy(error: Error | null, callback: (error: Error | null) => void): void {
    this.#socket.destroy();
    callback(error);
  }
}

/** Puts a guard between the sockets of an HTTPS server and TLS. `maxBytes` includes the first request, which may arrive with the certificate. */
export function guardHandshakes(server: HttpsServer, maxBytes: number): void {
  const guard = new HandshakeGuard(maxBytes);
  const authenticated = new WeakSet<Socket>();
  const [startTls] = server.listeners('connection') as [(socket: Duplex) => void];
  server.removeListener('connection', startTls);
  server.on('connection', (socket: Socket) => {
    const isAuthenticated = () => authenticated.has(socket);
    startTls.call(server, guard.protect({ socket, isAuthenticated, onExcess: () => socket.destroy() }));
  });
  server.prependListener('secureConnection', (secure: TLSSocket) => {
    const socket = guard.current?.socket;
    if (socket === undefined) return void secure.destroy();
    authenticated.add(socket);
    // TLS does not know the addresses of a guarded socket.
    for (const name of ['localAddress', 'localPort', 'remoteAddress', 'remotePort'] as const)
      Object.defineProperty(secure, name, { value: socket[name] });
  });
}

import type { Server, Socket } from 'node:net';
import { ipPrefixesOf, selectVictim } from '@starling/runtime/connections';

export interface ConnectionLimits {
  /** Connections that are not admitted yet. Beyond this number, `selectVictim` chooses one to close. */
  readonly maxPending: number;
  /**
   * Beyond this number, the admitted connection with the oldest request is closed, which is idle or has the slowest reader.
   * A stream is never closed for another connection.
   */
  readonly maxAdmitted: number;
}

interface PendingConnection {
  readonly socket: Socket;
  readonly ipPrefixes: readonly string[];
}

/**
 * Limits the connections of a server by evicting connections that are not admitted yet. It tracks TCP connections, so
 * it can also close connections that have not started TLS or that were upgraded: `Server.close` waits for them, and
 * `closeAllConnections` does not include them.
 */
export class ConnectionLimiter {
  readonly #limits: ConnectionLimits;
  /** Both by `connectionKey`, oldest first. */
  readonly #pending = new Map<string, PendingConnection>();
  readonly #admitted = new Map<string, Socket>();
  readonly #streams = new WeakSet<Socket>();
  #closed = false;

  constructor(server: Server, limits: ConnectionLimits) {
    this.#limits = limits;
    server.on('connection', (socket: Socket) => this.#onConnection(socket));
  }

  /**
   * Protects a connection from the eviction by pending connections. Call it again for each request. `socket` may be the TLS
   * socket on top of the connection.
   */
  admit(socket: Socket, { isStream = false } = {}): void {
    const key = connectionKey(socket);
    const connection = this.#pending.get(key)?.socket ?? this.#admitted.get(key);
    if (connection === undefined) return;
    this.#pending.delete(key);
    this.#admitted.delete(key);
    this.#admitted.set(key, connection);
    if (isStream) this.#streams.add(connection);
    if (this.#admitted.size <= this.#limits.maxAdmitted) return;
    const [victimKey, victim] = [...this.#admitted].find(([, one]) => !this.#streams.has(one)) ?? [key, connection];
    this.#admitted.delete(victimKey);
    victim.destroy();
  }

  closePending(): void {
    for (const { socket } of this.#pending.values()) socket.destroy();
  }

  /** Closes all connections, and from now on every new one. */
  close(): void {
    this.#closed = true;
    this.closePending();
    for (const socket of this.#admitted.values()) socket.destroy();
  }

  #onConnection(socket: Socket): void {
    // Without a remote address the connection is closed already.
    if (this.#closed || socket.remoteAddress === undefined) return void socket.destroy();
    const key = connectionKey(socket);
    this.#pending.set(key, { socket, ipPrefixes: ipPrefixesOf(socket.remoteAddress) });
    socket.on('close', () => {
      if (this.#pending.get(key)?.socket === socket) this.#pending.delete(key);
      if (this.#admitted.get(key) === socket) this.#admitted.delete(key);
    });
    if (this.#pending.size > this.#limits.maxPending) this.#evictOne();
  }

  #evictOne(): void {
    const victim = selectVictim([...this.#pending.values()])?.socket;
    if (victim === undefined) return;
    this.#pending.delete(connectionKey(victim));
    victim.destroy();
  }
}

/** Identifies a connection. A TLS socket and the TCP socket below it have the same key. */
function connectionKey({ localAddress, localPort, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${localPort} ${remoteAddress} ${remotePort}`;
}

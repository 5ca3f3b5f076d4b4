import type { Server, Socket } from 'node:net';
import { ipPrefixesOf, selectVictim } from '@starling/runtime/connections';

export interface ConnectionLimits {
  /** Connections that are not admitted yet. Beyond this number, `selectVictim` chooses one to close. */
  readonly maxPending: number;
  /** Admitted connections are never evicted. Beyond this number, a new one is closed instead of admitted. */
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
  #closed = false;

  constructor(server: Server, limits: ConnectionLimits) {
    this.#limits = limits;
    server.on('connection', (socket: Socket) => this.#onConnection(socket));
  }

  /** Protects a connection from eviction. `socket` may be the TLS socket on top of it. */
  admit(socket: Socket): void {
    const key = connectionKey(socket);
    const pending = this.#pending.get(key)?.socket;
    if (pending === undefined) return;
    this.#pending.delete(key);
    if (this.#admitted.size >= this.#limits.maxAdmitted) pending.destroy();
    else this.#admitted.set(key, pending);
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

import type { Peer } from '@starling/contract';
import type { ConnectionId, EngineEvent, NodeId, Now } from '@starling/gossip';
import type { ConnectionStatistics } from '@starling/network';

interface Connection {
  readonly peer: NodeId;
  readonly direction: 'dialled' | 'accepted';
  readonly sinceMs: number;
  push: 'eager' | 'lazy';
}

/** The list of this node's authenticated gossip connections, for the API. */
export class PeerList {
  readonly #connections = new Map<ConnectionId, Connection>();

  get size(): number {
    return this.#connections.size;
  }

  /** Applies a connection event, and returns true if the list of connections has changed. */
  onEvent(event: Extract<EngineEvent, { type: 'peer-up' | 'peer-down' | 'peer-push-changed' }>, now: Now): boolean {
    if (event.type === 'peer-down') return this.#connections.delete(event.connection);
    if (event.type === 'peer-up') {
      const { peer, direction } = event;
      // A new connection starts in "lazy" mode: the peer is only told which new records exist, and asks for the records
      // that it lacks (PROTOCOL 7.5).
      this.#connections.set(event.connection, { peer, direction, sinceMs: now.monotonicMs, push: 'lazy' });
      return true;
    }
    const connection = this.#connections.get(event.connection);
    if (connection !== undefined) connection.push = event.push;
    return connection !== undefined;
  }

  /**
   * Lists the connections for the API. `statisticsOf` returns null for a connection that the transport has already
   * closed.
   */
  list(
    now: Now,
    nameOf: (id: NodeId) => string | null,
    statisticsOf: (connection: ConnectionId) => ConnectionStatistics | null,
  ): Peer[] {
    return [...this.#connections].map(([id, { peer, direction, push, sinceMs }]) => {
      const {
        roundTripMs = null,
        lossRatio = null,
        bytesSent = 0,
        bytesReceived = 0,
        tcpReason = null,
      } = statisticsOf(id) ?? {};
      return {
        id: peer,
        name: nameOf(peer),
        direction,
        push,
        roundTripSeconds: roundTripMs === null ? null : roundTripMs / 1_000,
        lossRatio,
        connectedSeconds: Math.max(0, Math.round(now.monotonicMs - sinceMs)) / 1_000,
        bytesSent,
        bytesReceived,
        ...(tcpReason === null ? {} : { tcpReason }),
      };
    });
  }
}

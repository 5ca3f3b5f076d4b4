/**
 * Finds the clients that have lost their lasting connections to a server, and keep reconnecting. A connection pool does that
 * when its server rejects the login, because of a changed password or a limit of connections. The pool holds its own clients
 * meanwhile, and no socket shows for whom it waits.
 */
import { groupBy } from '@starling/contract';
import { type TcpSocket, tcpTimers } from '../shared/machine/connections.js';
import type { Connection } from './sockets.js';
import { minSamples, type SampleContext } from './waits.js';

export type ClientEdge = Pick<Connection, 'unit' | 'port'>;

interface History extends ClientEdge {
  /** The connections of the latest sample. */
  ids: ReadonlySet<string>;
  /** The number of successive regular samples in which the edge had a connection. */
  samples: number;
  /** The Unix time since which the edge has had no lasting connection. */
  lostAtMs: number | null;
}

const maxEdges = 256;
/** A client that is not examined is forgotten after this time without a connection, since it may have left its server. */
const memoryMs = 5 * 60_000;
/** A pool that is paused closes all its connections at once, whereas the attempts of a rejected pool are spread out. */
const minSpreadMs = 5_000;

export class LostConnections {
  readonly #edges = new Map<string, History>();

  /** Takes a sample, and returns the edges of examined clients that have lost all their lasting connections. */
  update(connections: readonly Connection[], { nowMs, isRegular, isExamined }: SampleContext): ClientEdge[] {
    const open = groupBy(
      connections.filter(({ side, unit, isOpening }) => side === 'client' && unit !== '' && isOpening !== true),
      ({ unit, port }) => `${port} ${unit}`,
    );
    for (const [key, [{ unit, port }]] of open)
      if (!this.#edges.has(key) && this.#edges.size < maxEdges)
        this.#edges.set(key, { unit, port, ids: new Set(), samples: 0, lostAtMs: null });
    for (const [key, edge] of this.#edges) {
      const ids = open.get(key)?.map(({ id }) => id) ?? [];
      // A sample can catch a rejected attempt, so only a connection that outlasts two samples ends the loss.
      if (ids.some((id) => edge.ids.has(id))) edge.lostAtMs = null;
      if (ids.length === 0) edge.lostAtMs ??= nowMs;
      else if (isRegular && edge.lostAtMs === null) edge.samples++;
      edge.ids = new Set(ids);
      if (edge.lostAtMs === null) continue;
      const isForgotten = nowMs - edge.lostAtMs > memoryMs && !isExamined(edge.unit);
      if (edge.samples < minSamples || isForgotten) this.#edges.delete(key);
    }
    return [...this.#edges.values()].filter(({ lostAtMs, unit }) => lostAtMs !== null && isExamined(unit));
  }
}

/** Returns true if connections to a port were closed at several moments of the last minute. */
export function hasRepeatedAttempts(port: number, sockets: readonly TcpSocket[]): boolean {
  let earliestMs = Number.POSITIVE_INFINITY;
  let latestMs = 0;
  for (const { timer, timerMs, localPort, remotePort } of sockets) {
    if (timer !== tcpTimers.timeWait || (localPort !== port && remotePort !== port)) continue;
    earliestMs = Math.min(earliestMs, timerMs);
    latestMs = Math.max(latestMs, timerMs);
  }
  return latestMs - earliestMs >= minSpreadMs;
}

/**
 * Finds the clients that have lost their lasting connections to a server. A connection pool loses them when its server
 * rejects the login, because of a changed password or a limit of connections, and then holds its own clients. A rejected
 * attempt lasts milliseconds and ends with a reset, so the sockets look the same as the sockets of a paused pool.
 */
import { groupBy } from '@starling/contract';
import type { Connection } from './sockets.ts';
import type { SampleContext } from './waits.ts';

interface Edge extends Pick<Connection, 'unit' | 'port'> {
  /** The Unix time at which each connection of the latest sample was first seen. */
  firstSeenAtMs: ReadonlyMap<string, number>;
  /** True once a connection has been open for `lastingMs`. */
  isLasting: boolean;
  /** The Unix time of the first sample without a connection; null while the edge has connections. */
  lostAtMs: number | null;
}

const maxEdges = 256;
/** A connection is lasting from this age on, which two successive regular samples can show. */
const lastingMs = 50_000;
/**
 * A client that is not examined is forgotten after this time without a connection, since it may have left its server.
 */
const memoryMs = 3 * 60_000;

export class LostConnections {
  readonly #edges = new Map<string, Edge>();

  /** Returns the ports of the servers to which a unit has lost all its lasting connections. */
  portsOf(unit: string): number[] {
    return [...this.#edges.values()].flatMap((edge) => (edge.unit === unit && edge.lostAtMs !== null ? edge.port : []));
  }

  clear(): void {
    this.#edges.clear();
  }

  update(connections: readonly Connection[], { nowMs, isExamined }: SampleContext): void {
    const open = groupBy(
      connections.filter(({ side, unit, isOpening }) => side === 'client' && unit !== '' && isOpening !== true),
      ({ unit, port }) => `${port} ${unit}`,
    );
    for (const [key, [{ unit, port }]] of open)
      if (!this.#edges.has(key) && this.#edges.size < maxEdges)
        this.#edges.set(key, { unit, port, firstSeenAtMs: new Map(), isLasting: false, lostAtMs: null });
    for (const [key, edge] of this.#edges) {
      const ids = open.get(key)?.map(({ id }) => id) ?? [];
      // A sample can catch a rejected attempt, so only a connection that two samples show ends the loss.
      if (ids.some((id) => edge.firstSeenAtMs.has(id))) edge.lostAtMs = null;
      if (ids.length === 0) edge.lostAtMs ??= nowMs;
      edge.firstSeenAtMs = new Map(ids.map((id) => [id, edge.firstSeenAtMs.get(id) ?? nowMs]));
      edge.isLasting ||= [...edge.firstSeenAtMs.values()].some((atMs) => nowMs - atMs >= lastingMs);
      if (edge.lostAtMs === null) continue;
      if (!edge.isLasting || (nowMs - edge.lostAtMs > memoryMs && !isExamined(edge.unit))) this.#edges.delete(key);
    }
  }
}

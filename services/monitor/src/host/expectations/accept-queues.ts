/**
 * Finds services that listen but no longer accept connections, such as a frozen process. A busy service also has
 * waiting connections, so a port counts as stalled only if the same connection is still waiting half a minute later and
 * no other connection was accepted, or if its processes were stopped for that time.
 */
import type { Listener } from '../../machine/sockets.ts';

/**
 * The kernel's connection table is expensive to read, so it is read only after an accept queue has not shrunk for this
 * long.
 */
const firstLookMs = 20_000;
const stalledMs = 60_000;
const minBetweenLooksMs = 30_000;
/** A stall ends only if the queue stays short for this long, because a server at its limit drops its queue now and then. */
const recoveryMs = 20_000;
/**
 * Normally a port counts as stalled only if the same connection is seen waiting in its accept queue twice. A queue of
 * at least this length needs no such proof. The reason is that connections which the client has reset stay in the
 * queue, but /proc no longer lists them.
 */
const longQueue = 16;
/**
 * The length of a port's accept queue and the list of its waiting connections are read one after the other. This many
 * connections are allowed to arrive between the two reads.
 */
const lateArrivals = 2;

interface FirstLook {
  readonly atMs: number;
  readonly waiting: number;
  readonly peers: ReadonlySet<string>;
}

interface Suspicion {
  readonly sinceMs: number;
  waiting: number;
  /** The number of successive scans in which the queue has not shrunk. */
  sightings: number;
  firstLook?: FirstLook;
  /** Since when all processes of the service have been seen stopped. */
  frozenSinceMs?: number | undefined;
  isConfirmed: boolean;
  /** Since when the queue of a confirmed stall has had less than half its greatest length. */
  shortSinceMs?: number | undefined;
}

export class AcceptQueues {
  readonly #readWaitingPeers: () => Promise<ReadonlyMap<number, readonly string[]>>;
  #suspicions = new Map<string, Suspicion>();

  constructor(readWaitingPeers: () => Promise<ReadonlyMap<number, readonly string[]>>) {
    this.#readWaitingPeers = readWaitingPeers;
  }

  get hasOpenSuspicion(): boolean {
    return [...this.#suspicions.values()].some(({ isConfirmed }) => !isConfirmed);
  }

  /**
   * Returns the number of waiting connections if the port is stalled, null if the port works, and undefined while
   * undecided.
   */
  waitingAt(name: string): number | null | undefined {
    const suspicion = this.#suspicions.get(name);
    if (suspicion === undefined) return null;
    return suspicion.isConfirmed ? suspicion.waiting : undefined;
  }

  /**
   * Returns since when connections wait at a port. One sight of a short queue does not count, because a scan can catch a
   * healthy service just before it accepts a connection.
   */
  waitingSinceMs(name: string): number | undefined {
    const suspicion = this.#suspicions.get(name);
    if (suspicion === undefined) return undefined;
    const { sightings, waiting, frozenSinceMs, sinceMs } = suspicion;
    return sightings > 1 || waiting >= longQueue || frozenSinceMs !== undefined ? sinceMs : undefined;
  }

  // oxlint-disable-next-line complexity
  async update<Port extends Listener>(
    listeners: readonly Port[],
    nowMs: number,
    isFrozen: (port: Port) => boolean,
  ): Promise<void> {
    const previous = this.#suspicions;
    let peersByPort: ReadonlyMap<number, readonly string[]> | undefined;
    this.#suspicions = new Map();
    for (const listener of listeners) {
      const { name, port, waiting } = listener;
      const suspicion: Suspicion = previous.get(name) ?? { sinceMs: nowMs, waiting, sightings: 0, isConfirmed: false };
      if (suspicion.isConfirmed && suspicion.frozenSinceMs === undefined && !isFrozen(listener)) {
        suspicion.shortSinceMs = 2 * waiting < suspicion.waiting ? (suspicion.shortSinceMs ?? nowMs) : undefined;
        suspicion.waiting = Math.max(waiting, suspicion.waiting);
        if (nowMs - (suspicion.shortSinceMs ?? nowMs) < recoveryMs) this.#suspicions.set(name, suspicion);
        continue;
      }
      if (waiting === 0 || waiting < suspicion.waiting) continue;
      suspicion.waiting = waiting;
      suspicion.sightings++;
      suspicion.frozenSinceMs = isFrozen(listener) ? (suspicion.frozenSinceMs ?? nowMs) : undefined;
      suspicion.isConfirmed ||= nowMs - (suspicion.frozenSinceMs ?? nowMs) >= firstLookMs;
      const { sinceMs, firstLook, isConfirmed } = suspicion;
      const isLookDue =
        firstLook === undefined
          ? nowMs - sinceMs >= firstLookMs
          : nowMs - sinceMs >= stalledMs && nowMs - firstLook.atMs >= minBetweenLooksMs;
      if (isLookDue && !isConfirmed) {
        peersByPort ??= await this.#readWaitingPeers();
        const peers = peersByPort.get(port) ?? [];
        if (firstLook === undefined) suspicion.firstLook = { atMs: nowMs, waiting, peers: new Set(peers) };
        else if (isStalled(firstLook, waiting, peers)) suspicion.isConfirmed = true;
        else continue;
      }
      this.#suspicions.set(name, suspicion);
    }
  }
}

function isStalled(firstLook: FirstLook, waiting: number, peers: readonly string[]): boolean {
  const arrivals = peers.filter((peer) => !firstLook.peers.has(peer)).length;
  // If the accept queue has grown by less than the number of new connections, the service has accepted some
  // connections. The service is then overloaded, but not stalled.
  if (arrivals > waiting - firstLook.waiting + lateArrivals) return false;
  return waiting >= longQueue || arrivals < peers.length;
}

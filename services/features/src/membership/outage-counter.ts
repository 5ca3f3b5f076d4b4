/** Counts how often this node lost all its peers although they kept running. */
import type { EngineEvent, NodeId, Now } from '@starling/gossip';
import { flappingLimits, noOutages, type Outages } from './flapping.js';

interface Outage {
  readonly since: Now;
  /** The incarnations of the last peers when the outage began. */
  readonly incarnations: ReadonlyMap<NodeId, number | undefined>;
  /** When a peer connected again, on the monotonic clock. */
  endedAtMs: number | null;
}

/** Connections that are ended by the same fault time out within this time of each other. */
const lostTogetherMs = 10_000;

export class OutageCounter {
  readonly #incarnationsOf: (nodes: ReadonlySet<NodeId>) => ReadonlyMap<NodeId, number | undefined>;
  readonly #connections = new Set<number>();
  /** The peers that disconnected last, with the time on the monotonic clock. */
  #lost: readonly { readonly peer: NodeId; readonly atMs: number }[] = [];
  /** The present outage, or an ended outage that a record of a former peer has not confirmed yet. */
  #outage: Outage | null = null;
  #outages = noOutages;
  #lastEndMs = 0;

  constructor(incarnationsOf: (nodes: ReadonlySet<NodeId>) => ReadonlyMap<NodeId, number | undefined>) {
    this.#incarnationsOf = incarnationsOf;
  }

  /** Returns the new record if the event changes the count, and otherwise null. */
  onEvent(event: EngineEvent, now: Now): Outages | null {
    if (event.type === 'peer-up') this.#onConnected(event.connection, now.monotonicMs);
    if (event.type === 'peer-down') this.#onDisconnected(event.connection, event.peer, now);
    if (event.type === 'bundle-merged') return this.#confirm(event, now.monotonicMs);
    return event.type === 'views-compared' ? this.#expire(now.monotonicMs) : null;
  }

  #onConnected(connection: number, nowMs: number): void {
    this.#connections.add(connection);
    const outage = this.#outage;
    if (outage === null || outage.endedAtMs !== null) return;
    if (nowMs - outage.since.monotonicMs < flappingLimits.minOutageMs) this.#outage = null;
    else outage.endedAtMs = nowMs;
  }

  #onDisconnected(connection: number, peer: NodeId, now: Now): void {
    this.#connections.delete(connection);
    const recent = this.#lost.filter(({ atMs }) => now.monotonicMs - atMs < lostTogetherMs);
    this.#lost = [...recent, { peer, atMs: now.monotonicMs }];
    if (this.#connections.size > 0) return;
    const incarnations = this.#incarnationsOf(new Set(this.#lost.map((lost) => lost.peer)));
    this.#outage = { since: now, incarnations, endedAtMs: null };
  }

  /**
   * Counts the outage if a former peer has published since it began, without a restart. Otherwise the peers were down.
   */
  #confirm({ origin, bundle, ageMs }: Extract<EngineEvent, { type: 'bundle-merged' }>, nowMs: number): Outages | null {
    const outage = this.#outage;
    if (outage === null || outage.endedAtMs === null) return null;
    if (outage.incarnations.get(origin) !== bundle.incarnation || nowMs - ageMs < outage.since.monotonicMs) return null;
    const { count, sinceMs } = this.#outages;
    this.#outage = null;
    this.#lastEndMs = nowMs;
    return (this.#outages = { count: count + 1, sinceMs: count > 0 ? sinceMs : Math.round(outage.since.wallMs) });
  }

  #expire(nowMs: number): Outages | null {
    if (this.#outages.count === 0 || nowMs - this.#lastEndMs < flappingLimits.stableMs) return null;
    const awayMs = nowMs - (this.#outage?.since.monotonicMs ?? Number.NEGATIVE_INFINITY);
    return awayMs < flappingLimits.maxOutageMs ? null : (this.#outages = noOutages);
  }
}

/** Counts how often this node lost all its peers by a fault of its own connection. */
import type { Address, EngineEvent, NodeId, Now } from '@starling/gossip';
import { togetherMs } from '../../core/findings/began-together.ts';
import { flappingLimits, noOutages, type Outages } from './flapping.ts';

interface Outage {
  readonly since: Now;
  /**
   * The start counters (incarnations) of this node's peers when it lost them. A changed counter shows that a peer has
   * restarted.
   */
  readonly incarnations: ReadonlyMap<NodeId, number | undefined>;
}

export class OutageCounter {
  readonly #incarnationsOf: (nodes: ReadonlySet<NodeId>) => ReadonlyMap<NodeId, number | undefined>;
  readonly #toleratedMs: () => number;
  readonly #connections = new Map<number, Address>();
  /** The most recently disconnected peers, each with the time of its disconnection on the monotonic clock. */
  #lost: readonly { readonly peer: NodeId; readonly address: Address | undefined; readonly atMs: number }[] = [];
  /** The present period without peers. */
  #outage: Outage | null = null;
  /**
   * The latest outage that has ended, until this node knows whether its peers were down or only unreachable. If both
   * ends dial at once, the second connection replaces the first before any record arrives, so a short gap keeps this value.
   */
  #unconfirmed: Outage | null = null;
  #outages = noOutages;
  #lastEndMs = 0;
  #stalledAtMs = Number.NEGATIVE_INFINITY;

  /** @param toleratedMs returns how long the policy lets a machine be missing. A shorter outage does not count. */
  constructor(
    incarnationsOf: (nodes: ReadonlySet<NodeId>) => ReadonlyMap<NodeId, number | undefined>,
    toleratedMs = (): number => 0,
  ) {
    this.#toleratedMs = toleratedMs;
    this.#incarnationsOf = incarnationsOf;
  }

  /** True if the peers that were lost last had one IP address. A local demo cluster on loopback is no site. */
  get hasLostOneAddress(): boolean {
    const [host, ...others] = new Set(this.#lost.map(({ address }) => address?.replace(/:\d+$/, '')));
    return this.#lost.length > 1 && others.length === 0 && host !== undefined && !/^(127\.|\[::1\])/.test(host);
  }

  /**
   * Notes that a notification or a probe of a lost peer has arrived. The line of this node works then, so a present outage
   * does not count.
   */
  onDelivery(): void {
    if (this.#connections.size === 0) this.#outage = null;
  }

  /** Notes that a stall of this process has just ended. The peers that the stall has lost are no fault of the network. */
  onStall(nowMs: number): void {
    this.#stalledAtMs = nowMs;
  }

  /** Handles a gossip event. Returns the new outage count to publish, or null if the count is unchanged. */
  onEvent(event: EngineEvent, now: Now): Outages | null {
    if (event.type === 'peer-up') this.#onConnected(event.connection, event.address, now.monotonicMs);
    if (event.type === 'peer-down') this.#onDisconnected(event.connection, event.peer, now);
    if (event.type === 'bundle-merged') return this.#confirm(event, now.monotonicMs);
    return event.type === 'views-compared' ? this.#expire(now.monotonicMs) : null;
  }

  #onConnected(connection: number, address: Address, nowMs: number): void {
    this.#connections.set(connection, address);
    const outage = this.#outage;
    this.#outage = null;
    const minMs = Math.max(flappingLimits.minOutageMs, this.#toleratedMs());
    if (outage !== null && nowMs - outage.since.monotonicMs >= minMs) this.#unconfirmed = outage;
  }

  #onDisconnected(connection: number, peer: NodeId, now: Now): void {
    const address = this.#connections.get(connection);
    this.#connections.delete(connection);
    const recent = this.#lost.filter(({ atMs }) => now.monotonicMs - atMs < togetherMs.lostPeers);
    this.#lost = [...recent, { peer, address, atMs: now.monotonicMs }];
    if (this.#connections.size > 0) return;
    const incarnations = this.#incarnationsOf(new Set(this.#lost.map((lost) => lost.peer)));
    this.#outage = { since: now, incarnations };
  }

  /**
   * Decides whether this node lost all its peers because its own network failed. If a message shows that one of these
   * peers kept running, the outage is counted and the new total is returned. Otherwise returns null.
   */
  #confirm({ origin, bundle, ageMs }: Extract<EngineEvent, { type: 'bundle-merged' }>, nowMs: number): Outages | null {
    const outage = this.#unconfirmed;
    if (outage === null) return null;
    if (outage.incarnations.get(origin) !== bundle.incarnation || nowMs - ageMs < outage.since.monotonicMs) return null;
    const { count, sinceMs } = this.#outages;
    this.#unconfirmed = null;
    if (Math.abs(outage.since.monotonicMs - this.#stalledAtMs) < togetherMs.lostPeers) return null;
    this.#lastEndMs = nowMs;
    return (this.#outages = { count: count + 1, sinceMs: count > 0 ? sinceMs : Math.round(outage.since.wallMs) });
  }

  #expire(nowMs: number): Outages | null {
    if (this.#outages.count === 0 || nowMs - this.#lastEndMs < flappingLimits.stableMs) return null;
    const awayMs = nowMs - ((this.#outage ?? this.#unconfirmed)?.since.monotonicMs ?? Number.NEGATIVE_INFINITY);
    return awayMs < flappingLimits.maxOutageMs ? null : (this.#outages = noOutages);
  }
}

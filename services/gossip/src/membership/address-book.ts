/**
 * Addresses that this node may dial: the answer of discovery, and the addresses of a few recent peers (PROTOCOL 6.2, 6.11).
 * Keeps the back-off of each. Addresses are never given to peers, except this node's in a join (PROTOCOL 6.3).
 */
import type { NodeId } from '../format/bytes.ts';
import type { Address } from '../format/message.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import { pick, pickMany, randomBetween } from '../state/random.ts';
import { RememberedPeers } from './remembered-peers.ts';

interface AddressEntry {
  /** Dials since the last connection that lasted. */
  failures: number;
  backoffUntilMs: number;
  /** A former peer is not dialled again before this time (`#isRecentPeer`). */
  recentPeerUntilMs: number;
  /** The former peer no longer answered when the connection ended. */
  wasLost: boolean;
  /** The node that last sent a hello from this address, and its incarnation; null before the first. */
  nodeId: NodeId | null;
  incarnation: number;
}

/**
 * `skip-recent` leaves out addresses in back-off and recent peers, `skip-backoff` only addresses in back-off, and
 * `skip-alive` only addresses whose node is alive. `skip-near` leaves out the same as `skip-recent`, and nodes in this
 * node's zone. `skip-shed` leaves out addresses in back-off, and the recent peers that have closed the connection but still
 * run.
 */
export type DialFilter = 'skip-recent' | 'skip-backoff' | 'skip-alive' | 'skip-near' | 'skip-shed';

const untried = {
  failures: 0,
  backoffUntilMs: 0,
  recentPeerUntilMs: 0,
  wasLost: false,
  nodeId: null,
  incarnation: 0,
} as const;

/** An address counts as unreachable after so many failed dials in a row. */
const maxFailures = 3;

export class AddressBook {
  readonly #context: Context;
  readonly #discovered = new Map<Address, AddressEntry>();
  /** The addresses of former peers, one for each node. */
  readonly #learned = new BoundedMap<Address, AddressEntry & { readonly expiresAtMs: number }>(
    limits.maxLearnedAddresses,
  );
  readonly remembered: RememberedPeers;
  /** The back-off of remembered addresses that are neither discovered nor learned. */
  readonly #rememberedEntries = new BoundedMap<Address, AddressEntry>(2 * limits.maxRememberedPeers);
  readonly #dialling = new Set<Address>();
  /** Addresses of this node, and until when they count as such. */
  readonly #own = new Map<Address, number>();

  constructor(context: Context) {
    this.#context = context;
    this.remembered = new RememberedPeers(context);
    if (context.config.advertise !== null) this.#own.set(context.config.advertise, Number.POSITIVE_INFINITY);
  }

  get diallingCount(): number {
    return this.#dialling.size;
  }

  get dialling(): Address[] {
    return [...this.#dialling];
  }

  /** Known addresses without this node's. */
  get size(): number {
    return [...this.#discovered.keys()].filter((address) => !this.isOwn(address)).length + this.#learned.size;
  }

  /** Number of nodes that may be at the known addresses, not counting addresses whose last dials failed. */
  get reachableCount(): number {
    const entries = [...this.#discovered, ...this.#learned];
    const reachable = entries.filter(([address, { failures }]) => failures < maxFailures && !this.isOwn(address));
    return new Set(reachable.map(([address, { nodeId }]) => nodeId ?? address)).size;
  }

  /** Whether an address of discovery leads to a member that is alive, or to this node itself. */
  get hasRunningSeed(): boolean {
    // The mark of an own address expires, and is renewed by the next dial. Until that dial has failed, the mark counts.
    const isOwnSeed = ([address, { failures }]: [Address, AddressEntry]): boolean =>
      this.#own.has(address) && failures === 0;
    return this.hasOtherRunningSeed || [...this.#discovered].some(isOwnSeed);
  }

  get hasOtherRunningSeed(): boolean {
    return [...this.#discovered.values()].some((entry) => this.#isAlive(entry));
  }

  /** Whether an address of discovery was never connected or dialled: another part of the network may be there. */
  hasUntried(connected: ReadonlySet<Address>): boolean {
    return [...this.#discovered].some(
      ([address, { nodeId, failures }]) =>
        nodeId === null && failures === 0 && !connected.has(address) && !this.isOwn(address),
    );
  }

  /**
   * Adds the answer of discovery, and drops earlier addresses that it lacks unless their node is still running. If there are
   * such addresses, the name service returns a few random ones at a time. This node then keeps as many as one answer has,
   * unless it `needsMore`: otherwise it would dial new ones after every answer.
   */
  onDiscovered(addresses: readonly Address[], needsMore: boolean): void {
    // An empty answer means that discovery failed, not that all nodes are gone.
    if (addresses.length === 0) return;
    const missing = [...this.#discovered].filter(([address]) => !addresses.includes(address));
    const stopped = missing.filter(([, entry]) => !this.#isRunning(entry));
    for (const [address] of stopped) this.#discovered.delete(address);
    const isRandomChoice = missing.length > stopped.length;
    const maxSize = Math.min(limits.maxDiscoveredAddresses, isRandomChoice && !needsMore ? addresses.length : Infinity);
    const chosen = pickMany(this.#context.config.random, [...new Set(addresses)], limits.maxDiscoveredAddresses);
    for (const address of chosen) {
      if (this.#discovered.has(address) || this.#discovered.size >= maxSize) continue;
      this.#discovered.set(address, { ...(this.#learned.get(address) ?? untried) });
      this.#learned.delete(address);
    }
    for (const { address, id, hello } of this.#context.peers.connected())
      if (id !== null && hello !== null) this.recordHello(address, id, hello.incarnation);
  }

  clearDiscovered(): void {
    this.#discovered.clear();
  }

  /** The node at this address has sent its hello. It need not be true: a liar only keeps this node from dialling it. */
  recordHello(address: Address, nodeId: NodeId, incarnation: number): void {
    const entry = this.#entry(address);
    if (entry !== undefined) Object.assign(entry, { nodeId, incarnation });
  }

  /** Keeps the address of a former peer. */
  rememberPeer(address: Address, nodeId: NodeId, incarnation: number, wasLost: boolean): void {
    const { nowMs } = this.#context;
    const entry = this.#entry(address) ?? { ...untried };
    entry.recentPeerUntilMs = nowMs + limits.redialAfterMs;
    Object.assign(entry, { nodeId, incarnation, wasLost });
    if (this.#discovered.has(address) || this.isOwn(address)) return;
    // One address for each node, so that a node with many addresses does not evict the others.
    for (const [former, learned] of this.#learned) if (learned.nodeId === nodeId) this.#learned.delete(former);
    this.#learned.set(address, { ...entry, nodeId, expiresAtMs: nowMs + limits.learnedAddressMs });
  }

  /** Drops the address of a former peer, and gives its place among the remembered peers to a connected peer. */
  forgetPeer(address: Address): void {
    // In a small network, every node may know all addresses.
    if (this.#context.presentCount <= limits.maxRememberedPeers) return;
    this.forget(address);
  }

  /** Drops the address of a peer in a network of any size. Peers behind routers cannot be dialled, and get no place. */
  forget(address: Address): void {
    this.#rememberedEntries.delete(address);
    this.#learned.delete(address);
    this.remembered.removeAddress(address);
    for (const peer of this.#context.peers.connected())
      if (!peer.isBranchHost) this.remembered.add({ address: peer.address, nodeId: peer.id });
  }

  /** Drops the addresses of former peers that left, or that did not return within `learnedAddressMs`. */
  forgetDeparted(): void {
    const { nowMs, origins } = this.#context;
    for (const [address, { nodeId, expiresAtMs }] of [...this.#learned])
      if (expiresAtMs <= nowMs || origins.get(nodeId ?? '')?.state === 'left') this.#learned.delete(address);
  }

  isDiscovered(address: Address): boolean {
    return this.#discovered.has(address);
  }

  isOwn(address: Address): boolean {
    return (this.#own.get(address) ?? Number.NEGATIVE_INFINITY) > this.#context.nowMs;
  }

  dial(address: Address): void {
    this.#dialling.add(address);
    this.#context.emit({ type: 'dial', address });
  }

  isDialling(address: Address): boolean {
    return this.#dialling.has(address);
  }

  /** Ends a dial and starts the back-off, which `recordSuccess` resets if the connection lasts. */
  recordFailure(address: Address): void {
    this.#dialling.delete(address);
    const entry = this.#entry(address);
    // A dial can begin before this node knows its address. The node never dials that address again, so a failure would stay.
    if (entry === undefined || address === this.#context.advertise) return;
    entry.failures += 1;
    const backoffMs = Math.min(limits.maxDialBackoffMs, limits.dialBackoffMs * 2 ** (entry.failures - 1));
    entry.backoffUntilMs = this.#context.nowMs + backoffMs * randomBetween(this.#context.config.random, 0.75, 1.25);
  }

  recordSuccess(address: Address): void {
    const entry = this.#entry(address);
    if (entry !== undefined) entry.failures = entry.backoffUntilMs = 0;
  }

  /** This node has moved. Its former addresses may now lead to other nodes, and the former node at its new address has gone. */
  replaceOwn(address: Address): void {
    this.#own.clear();
    this.#own.set(address, Number.POSITIVE_INFINITY);
    this.#learned.delete(address);
    this.remembered.removeAddress(address);
    if (this.#discovered.has(address)) this.#discovered.set(address, { ...untried });
  }

  /** The node at this address claims our id. Any node can claim that, so the address is skipped only for a while. */
  markOwn(address: Address): void {
    this.#dialling.delete(address);
    if (this.#discovered.has(address)) this.#discovered.set(address, { ...untried });
    this.#learned.delete(address);
    this.remembered.removeAddress(address);
    if (this.#own.get(address) === Number.POSITIVE_INFINITY) return;
    this.#own.delete(address);
    const oldest = [...this.#own].find(([, untilMs]) => untilMs !== Number.POSITIVE_INFINITY);
    if (oldest !== undefined && this.#own.size >= limits.maxDiscoveredAddresses) this.#own.delete(oldest[0]);
    this.#own.set(address, this.#context.nowMs + limits.ownAddressMs);
  }

  /**
   * A random wanted address that is neither our own, nor being dialled, nor left out by the filter. With
   * `includesRemembered`, half of the choices go to remembered peers, so that many dead seeds cannot keep them waiting,
   * nor many dead peers a seed.
   */
  pickCandidate(
    isWanted: (address: Address) => boolean,
    filter: DialFilter,
    includesRemembered = false,
  ): Address | undefined {
    const { nowMs, config, zone, peers, origins } = this.#context;
    const isCandidate = ([address, entry]: readonly [Address, AddressEntry]): boolean =>
      isWanted(address) &&
      // A node may have several addresses.
      peers.findConnected(entry.nodeId ?? '') === undefined &&
      !this.isOwn(address) &&
      !this.#dialling.has(address) &&
      (filter === 'skip-alive' ? !this.#isAlive(entry) : entry.backoffUntilMs <= nowMs) &&
      ((filter !== 'skip-recent' && filter !== 'skip-near') || !this.#isRecentPeer(entry)) &&
      (filter !== 'skip-shed' || entry.wasLost || !this.#isRecentPeer(entry) || !this.#isRunning(entry)) &&
      (filter !== 'skip-near' || zone.isFar(entry.nodeId));
    const candidates = [...this.#discovered, ...this.#learned].filter(isCandidate);
    const remembered = includesRemembered ? this.#onlyRemembered().filter(isCandidate) : [];
    if (remembered.length === 0 || (candidates.length > 0 && config.random() < 0.5))
      return pick(config.random, candidates)?.[0];
    // After a restart, the members that ran until then are the most likely to answer.
    const likely = remembered.filter(
      ([, { nodeId, failures }]) => failures === 0 && origins.get(nodeId ?? '')?.isPresent === true,
    );
    return pick(config.random, likely.length > 0 ? likely : remembered)?.[0];
  }

  /**
   * Returns the remembered addresses that are neither discovered nor learned. While a seed runs, a member that has shut
   * down is left out, because that member returns through the seed.
   */
  #onlyRemembered(): (readonly [Address, AddressEntry])[] {
    const { hasRunningSeed } = this;
    const hasLeft = (nodeId: NodeId | null): boolean => this.#context.origins.get(nodeId ?? '')?.state === 'left';
    return this.remembered
      .all()
      .filter(({ address }) => !this.#discovered.has(address) && !this.#learned.has(address))
      .filter(({ nodeId }) => !hasRunningSeed || !hasLeft(nodeId))
      .map(({ address, nodeId }) => {
        const entry = { ...(this.#rememberedEntries.get(address) ?? untried), nodeId };
        this.#rememberedEntries.set(address, entry);
        return [address, entry];
      });
  }

  /**
   * A former peer that was closed in good order is an exception once it is missing: the network may be partitioned, and a new
   * connection then keeps this part together.
   */
  #isRecentPeer({ nodeId, recentPeerUntilMs, wasLost }: AddressEntry): boolean {
    const state = this.#context.origins.get(nodeId ?? '')?.state;
    const isMissing = state === 'suspect' || state === 'failed';
    return recentPeerUntilMs > this.#context.nowMs && (wasLost || !isMissing);
  }

  #isAlive({ nodeId }: AddressEntry): boolean {
    return nodeId !== null && this.#context.origins.get(nodeId)?.state === 'alive';
  }

  /** Whether the process that was at this address is alive. Another one of the same node may have another address. */
  #isRunning(entry: AddressEntry): boolean {
    return this.#isAlive(entry) && this.#context.origins.get(entry.nodeId ?? '')?.incarnation === entry.incarnation;
  }

  #entry(address: Address): AddressEntry | undefined {
    return this.#discovered.get(address) ?? this.#learned.get(address) ?? this.#rememberedEntries.get(address);
  }
}

/**
 * The peer-to-peer overlay: keeps about `target` random connections, most of them within the zone of this node if it has one
 * (PROTOCOL 6). Dials known addresses, asks discovery, starts random walks to join, closes surplus connections, and dials one
 * more peer now and then so that the halves of a partition find each other again.
 */
import type { Outbox } from '../dissemination/outbox.js';
import type { Address, Join } from '../format/message.js';
import { limits } from '../limits.js';
import type { Context } from '../state/context.js';
import type { PeerConnection } from '../state/peers.js';
import { pickMany, randomBetween } from '../state/random.js';
import { AddressBook } from './address-book.js';
import { type ConnectionManager, peerCloseCodes } from './connection-manager.js';
import { Joins } from './joins.js';
import { targetDegree } from './target-degree.js';

export class Overlay {
  readonly #context: Context;
  readonly #joins: Joins;
  readonly #connections: ConnectionManager;
  readonly addresses: AddressBook;
  #discoverAtMs = 0;
  #discoverWaitMs: number = limits.discoverBackoffMs;
  /** Earliest next dial beyond the target: while a partition is suspected, and in a healthy network. */
  #partitionDialAtMs = 0;
  #extraDialAtMs = 0;
  /** Whether a connection ever lasted. */
  #hadPeers = false;
  /** Remembered peers are not dialled before this time, since their addresses may be outdated (PROTOCOL 6.11). */
  #rememberedFromMs = 0;
  #firstPeerAtMs = Number.POSITIVE_INFINITY;
  #joinAtMs = 0;
  #joinWaitMs: number = limits.overlayIntervalMs;

  constructor(context: Context, outbox: Outbox, connections: ConnectionManager) {
    this.#context = context;
    this.#joins = new Joins(context, outbox, (address) => this.dialOnce(address));
    this.#connections = connections;
    this.addresses = new AddressBook(context);
  }

  start(): void {
    this.#partitionDialAtMs = this.#context.nowMs + limits.partitionDialIntervalMs;
    this.#extraDialAtMs = this.#partitionDialAtMs;
    this.#rememberedFromMs = this.#context.nowMs + limits.seedHeadStartMs;
    this.maintain();
  }

  onDiscovered(addresses: readonly Address[]): void {
    const { peers, origins } = this.#context;
    const needsMore =
      peers.connected().length < this.target ||
      origins.all().some(({ state }) => state === 'suspect' || state === 'failed');
    this.addresses.onDiscovered(addresses, needsMore);
    this.#fill();
  }

  /** PROTOCOL 6.12. */
  onSeedsReplaced(): void {
    this.addresses.clearDiscovered();
    this.#discoverAtMs = 0;
    this.#discover();
  }

  /** Counts the dial as failed until the connection has lasted: the peer may still refuse this node (PROTOCOL 6.4). */
  onDialConnected(address: Address): void {
    this.addresses.recordFailure(address);
  }

  onDialFailed(address: Address, reason: string): void {
    this.#context.emit({ type: 'dial-failed', address, reason });
    this.addresses.recordFailure(address);
    this.#fill();
  }

  onPeerUp(peer: PeerConnection): void {
    this.#firstPeerAtMs = Math.min(this.#firstPeerAtMs, this.#context.nowMs);
    this.addresses.remembered.add({ address: peer.address, nodeId: peer.id });
    this.#resetJoinWait(peer);
  }

  /** A peer in another zone resets the join back-off only while connections are missing. */
  #resetJoinWait(peer: PeerConnection): void {
    if (!this.#context.zone.isFar(peer.id) || this.#missingConnections > 0) this.#joinWaitMs = limits.overlayIntervalMs;
  }

  onPeerDown(peer: PeerConnection, isLost: boolean): void {
    const { nowMs, timers, peers, config } = this.#context;
    // After this time the other end has completed the handshake too, or would have closed the connection (PROTOCOL 7.2).
    if (nowMs - peer.openedAtMs >= limits.handshakeDeadlineMs) {
      this.#hadPeers = true;
      this.addresses.recordSuccess(peer.address);
    }
    if (peer.id !== null) this.addresses.rememberPeer(peer.address, peer.id, peer.hello?.incarnation ?? 0, isLost);
    this.#resetJoinWait(peer);
    if (peers.connected().length === 0) {
      this.#discoverWaitMs = limits.discoverBackoffMs;
      this.#discoverAtMs = Math.min(this.#discoverAtMs, nowMs + limits.discoverBackoffMs);
    }
    timers.setNoLaterThan('overlay', nowMs + randomBetween(config.random, 0, limits.overlayIntervalMs / 4));
  }

  /** The machine has another address now, so the walks that named the old address have found nobody (PROTOCOL 6.2). */
  onAddressChanged(address: Address): void {
    if (address === this.#context.advertise) return;
    this.#context.advertise = address;
    this.addresses.replaceOwn(address);
    this.#joinAtMs = 0;
    this.#joinWaitMs = limits.overlayIntervalMs;
    this.#context.timers.setNoLaterThan('overlay', this.#context.nowMs + limits.overlayIntervalMs);
  }

  /** Checks a peer's join, and relays or answers the join (PROTOCOL 6.7). */
  onJoin(peer: PeerConnection, join: Join): void {
    const { nowMs, advertise } = this.#context;
    const { address } = join;
    if (!peer.quota.joins.tryTake(1, nowMs)) return this.#context.reportLimitReached('maxJoinsPerMinute');
    if (this.addresses.isOwn(address) || !isAddress(address)) return;
    // Otherwise a member could make others dial services of their own machine or its cloud provider.
    if (isLocalAddress(address) && !isLocalAddress(advertise ?? '')) return;
    this.#joins.relay(peer, join);
  }

  /**
   * Dials an address that is not kept if the dial fails. One dial always stays free for the known addresses. Returns whether a
   * dial has begun.
   */
  dialOnce(address: Address): boolean {
    const isPending = this.#connectedAddresses().has(address) || this.addresses.isDialling(address);
    if (isPending || this.addresses.diallingCount >= limits.maxJoinDials) return false;
    this.addresses.dial(address);
    return true;
  }

  /** Runs about once a second while the node is awake. */
  maintain(): void {
    const { nowMs, timers, config, isSavingWork } = this.#context;
    const waitMs = isSavingWork
      ? this.#context.untilIdleCheckMs
      : limits.overlayIntervalMs * randomBetween(config.random, 0.8, 1.2);
    timers.set('overlay', nowMs + waitMs);
    this.addresses.forgetDeparted();
    if (nowMs - this.#firstPeerAtMs >= limits.learnedAddressMs) this.addresses.remembered.removeUnknown();
    this.#discover();
    this.#fill();
    this.#startJoinWalks();
    this.#trim();
    this.#reconnect();
  }

  /** Connections sought at the current size of the network. */
  get target(): number {
    const { presentCount, peers, config } = this.#context;
    // Before members are known, estimate the size from the known addresses. With peers, skip unreachable addresses: their
    // nodes may have left for good.
    const known = peers.connected().length === 0 ? this.addresses.size : this.addresses.reachableCount;
    return targetDegree(Math.max(presentCount, Math.min(known + 1, limits.maxDiscoveredAddresses)), config.connections);
  }

  /** A slowed node adds no connections beyond the default number, whatever its ratio asks for (PROTOCOL 8.19). */
  get #affordableTarget(): number {
    const { slowdown, presentCount } = this.#context;
    if (slowdown.factor === 1) return this.target;
    return Math.min(this.target, targetDegree(presentCount, { type: 'logarithmic' }));
  }

  get #missingConnections(): number {
    return this.#affordableTarget - this.#context.peers.size - this.addresses.diallingCount;
  }

  #nearPeers(peers = this.#context.peers.connected()): readonly PeerConnection[] {
    return peers.filter(({ id }) => !this.#context.zone.isFar(id));
  }

  /** All but `farConnections` of the target should be in this zone, if it has enough members (PROTOCOL 6.10). */
  get #missingNearConnections(): number {
    const sought = Math.min(this.#context.zone.presentCount, this.#affordableTarget - limits.farConnections);
    return sought - this.#nearPeers().length;
  }

  /** 0 if most members are in this zone: the others cannot accept that many connections, and dial this zone themselves. */
  get #missingFarConnections(): number {
    const { zone, peers, presentCount } = this.#context;
    const farCount = presentCount - 1 - zone.presentCount;
    if (!zone.isNamed || farCount < zone.presentCount) return 0;
    return (
      Math.min(farCount, limits.farConnections) - (peers.size - this.#nearPeers().length) - this.addresses.diallingCount
    );
  }

  #connectedAddresses(): Set<Address> {
    return new Set([...this.#context.peers.all()].map((peer) => peer.address));
  }

  /** Dials known addresses while connections are missing (PROTOCOL 6.4). */
  #fill(): void {
    const connected = this.#connectedAddresses();
    const missing = this.#missingConnections;
    const missingFar = this.#missingFarConnections;
    const filter = this.#context.peers.size === 0 ? 'skip-backoff' : missing > 0 ? 'skip-recent' : 'skip-near';
    const dials = Math.min(Math.max(missing, missingFar), limits.maxDials - this.addresses.diallingCount);
    for (let i = 0; i < dials; i++) {
      const address = this.addresses.pickCandidate(connected, filter, this.#needsRememberedPeers);
      if (address === undefined) return;
      this.addresses.dial(address);
    }
  }

  get #needsRememberedPeers(): boolean {
    const { nowMs, peers } = this.#context;
    return nowMs >= this.#rememberedFromMs && (peers.connected().length === 0 || !this.addresses.hasOtherRunningSeed);
  }

  /** Asks discovery for addresses: with a doubling back-off while peers are missing, otherwise rarely (PROTOCOL 6.5). */
  #discover(): void {
    const { nowMs, peers, config } = this.#context;
    if (nowMs < this.#discoverAtMs) return;
    this.#context.emit({ type: 'discover' });
    const needsPeers = peers.connected().length < this.target;
    const waitMs = needsPeers ? this.#discoverWaitMs : limits.discoverIntervalMs;
    this.#discoverAtMs = nowMs + waitMs * randomBetween(config.random, 0.75, 1.25);
    this.#discoverWaitMs = needsPeers
      ? Math.min(limits.maxDiscoverBackoffMs, this.#discoverWaitMs * 2)
      : limits.discoverBackoffMs;
  }

  /** Random walks find members that dial this node, if no address is left or near peers are missing (PROTOCOL 6.6, 6.10). */
  #startJoinWalks(): void {
    const { nowMs, config, peers, presentCount, advertise } = this.#context;
    // After some walks without success, members of a small zone are too hard to find among many others.
    const missingNear = this.#joinWaitMs < limits.maxJoinWaitMs ? this.#missingNearConnections : 0;
    const lack = { near: missingNear, total: Math.min(this.#missingConnections, presentCount - 1 - peers.size) };
    if (advertise === null || nowMs < this.#joinAtMs || Math.max(lack.near, lack.total) <= 0) return;
    const hasCandidate = () => this.addresses.pickCandidate(this.#connectedAddresses(), 'skip-recent') !== undefined;
    if (missingNear <= 0 && hasCandidate()) return;
    this.#joins.ask(advertise, lack);
    this.#joinAtMs = nowMs + randomBetween(config.random, 1, 3) * this.#joinWaitMs;
    this.#joinWaitMs = Math.min(limits.maxJoinWaitMs, 2 * this.#joinWaitMs);
  }

  /** Closes a quarter of the surplus connections, and only older ones, so that new nodes have time to find others (PROTOCOL 6.8). */
  #trim(): void {
    const { nowMs, config, peers, zone } = this.#context;
    const surplus = peers.connected().length - this.target - limits.surplusConnections;
    if (surplus <= 0) return;
    const minAgeMs = surplus > this.target ? limits.crowdedMinAgeMs : limits.surplusMinAgeMs;
    const candidates = this.#unprotectedPeers().filter((peer) => nowMs - peer.openedAtMs >= minAgeMs);
    const far = candidates.filter(({ id }) => zone.isFar(id));
    for (const peer of pickMany(config.random, far.length > 0 ? far : candidates, Math.ceil(surplus / 4))) {
      const { address } = peer;
      this.#connections.close(peer, peerCloseCodes.surplus, 'more connections than wanted');
      // A seed sheds most nodes that join through it, and must not keep their addresses. Such a node can dial again.
      if (peer.direction === 'accepted') this.addresses.forgetPeer(address);
    }
  }

  /**
   * All but the `target` most trustworthy peers. As in Bitcoin Core, these are protected so that nodes that keep reconnecting
   * cannot displace all others: first the peers at addresses of discovery that this node dialled, then the parents of most
   * origins. Other dials do not count, since a node can cause them by a join. Some peers of other zones are always protected,
   * since anybody can claim the zone of this node.
   */
  #unprotectedPeers(): readonly PeerConnection[] {
    const { origins, peers } = this.#context;
    const scores = new Map<PeerConnection | null, number>();
    for (const { parent } of origins.all()) scores.set(parent, (scores.get(parent) ?? 0) + 1);
    for (const peer of peers.connected())
      if (peer.direction === 'dialled' && this.addresses.isDiscovered(peer.address))
        scores.set(peer, Number.MAX_SAFE_INTEGER);
    const scoreOf = (peer: PeerConnection) => scores.get(peer) ?? 0;
    const sorted = [...peers.connected()].sort((a, b) => scoreOf(b) - scoreOf(a));
    const near = this.#nearPeers(sorted);
    const far = sorted.filter((peer) => !near.includes(peer));
    const keptFar = Math.min(far.length, Math.max(limits.farConnections, this.target - near.length));
    return [...far.slice(keptFar), ...near.slice(Math.max(0, this.target - keptFar))];
  }

  /** Dials a known address whose node is not alive, regardless of its back-off, to heal a partition (PROTOCOL 6.9). */
  #reconnect(): void {
    const { nowMs, config } = this.#context;
    if (nowMs < this.#partitionDialAtMs || this.addresses.diallingCount >= limits.maxDials) return;
    const connected = this.#connectedAddresses();
    if (nowMs < this.#extraDialAtMs && !this.addresses.hasUntried(connected) && !this.#isPartitionSuspected()) return;
    const jitter = randomBetween(config.random, 0.75, 1.25);
    this.#extraDialAtMs = nowMs + limits.extraDialIntervalMs * jitter;
    const address = this.addresses.pickCandidate(connected, 'skip-alive', true);
    // A suspect peer may still be connected. Keep the timer due, to dial it once it disconnects.
    if (address === undefined) return;
    this.#partitionDialAtMs = nowMs + limits.partitionDialIntervalMs * jitter;
    this.addresses.dial(address);
  }

  /**
   * A member is suspect or failed recently, or all peers are lost. Without a seed, a member that has shut down counts too:
   * it may have restarted with a release that remembers no peers.
   */
  #isPartitionSuspected(): boolean {
    const { peers, origins } = this.#context;
    const lacksSeed = !this.addresses.hasRunningSeed;
    return (
      (this.#hadPeers && peers.connected().length === 0) ||
      origins
        .all()
        .some(
          ({ state, isArchived }) =>
            state === 'suspect' || (!isArchived && (state === 'failed' || (state === 'left' && lacksSeed))),
        )
    );
  }
}

/** Loopback, link-local and unspecified addresses, and IPv4 addresses in IPv6 form. */
function isLocalAddress(address: Address): boolean {
  return /^(?:0\.|127\.|169\.254\.|\[(?:0{0,4}:|fe[89ab]))/i.test(address);
}

/** An IP literal and a port; the transport checks the numbers. Leading zeros would give one IPv4 address many spellings. */
function isAddress(text: string): boolean {
  return /^(?:(?!0\d)\d{1,3}(?:\.(?!0\d)\d{1,3}){3}|\[[0-9a-fA-F:.]{2,45}\]):\d{1,5}$/.test(text);
}

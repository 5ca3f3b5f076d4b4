/**
 * The peer-to-peer overlay: keeps about `target` random connections, most of them within the zone of this node if it has one
 * (PROTOCOL 6). Dials known addresses, asks discovery, starts random walks to join, closes surplus connections, and dials one
 * more peer now and then so that the halves of a partition find each other again. ways-out.ts and branches.ts have the rules
 * for nodes behind routers.
 */
import type { Outbox } from '../dissemination/outbox.ts';
import type { EngineStatistics } from '../engine-statistics.ts';
import type { Address, BranchMessage, Join } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { PeerConnection } from '../state/peers.ts';
import { pickMany, randomBetween } from '../state/random.ts';
import { AddressBook } from './address-book.ts';
import { isAddress, isLocalAddress, isPublicAddress, privateRangeOf } from './address-scope.ts';
import { Branches } from './branches.ts';
import { type ConnectionManager, peerCloseCodes } from './connection-manager.ts';
import { isOwnJoin, Joins } from './joins.ts';
import { targetDegree } from './target-degree.ts';
import { WaysOut } from './ways-out.ts';

export class Overlay {
  readonly #context: Context;
  readonly #joins: Joins;
  readonly #connections: ConnectionManager;
  readonly #branches: Branches;
  readonly addresses: AddressBook;
  readonly waysOut: WaysOut;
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
    this.#connections = connections;
    this.addresses = new AddressBook(context);
    this.#branches = new Branches(context, outbox, this.addresses);
    this.waysOut = new WaysOut(context, outbox, this.addresses);
    const dial = (address: Address): boolean => this.waysOut.answersJoin(address) && this.dialOnce(address);
    this.#joins = new Joins(context, outbox, this.waysOut, dial);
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
    this.waysOut.onPeerUp(peer);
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
    if (peer.isBranchHost && !this.addresses.isDiscovered(peer.address)) this.addresses.forget(peer.address);
    else if (peer.id !== null) this.addresses.rememberPeer(peer.address, peer.id, peer.hello?.incarnation ?? 0, isLost);
    this.#branches.remove(peer);
    this.waysOut.onPeerDown(peer);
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
    this.waysOut.onAddressChanged();
    this.#joinAtMs = 0;
    this.#joinWaitMs = limits.overlayIntervalMs;
    this.#context.timers.setNoLaterThan('overlay', this.#context.nowMs + limits.overlayIntervalMs);
  }

  /** Checks a peer's join, and relays or answers the join (PROTOCOL 6.7). */
  onJoin(peer: PeerConnection, join: Join): void {
    const { address } = join;
    if (!this.#admitsRequest(peer, address) || this.addresses.isOwn(address)) return;
    const isFromOutside = this.waysOut.isOutside(peer.address);
    if (isFromOutside && !isPublicAddress(address)) this.#onPrivateJoinFromOutside(peer, join);
    else if (isFromOutside && isOwnJoin(join) && peer.isBranchHost) this.#branches.introduce(peer, address);
    else this.#joins.relay(peer, join);
  }

  /** A peer reports its role behind a router (PROTOCOL 6.17). */
  onBranch(peer: PeerConnection, message: BranchMessage): void {
    const { role, address } = message;
    if (role === 'served' || role === 'stranded') return this.waysOut.onNeighbourRole(peer, role);
    this.#branches.onRole(peer, message);
    if (this.#admitsRequest(peer, address)) this.#branches.introduce(peer, address);
  }

  /** Whether a peer may have this address dialled. Takes one request from the peer's quota. */
  #admitsRequest(peer: PeerConnection, address: Address): boolean {
    const { nowMs, advertise } = this.#context;
    if (!peer.quota.joins.tryTake(1, nowMs)) {
      this.#context.reportLimitReached('maxJoinsPerMinute');
      return false;
    }
    // Otherwise a member could make others dial services of their own machine or its cloud provider.
    return isAddress(address) && (!isLocalAddress(address) || isLocalAddress(advertise ?? ''));
  }

  /** PROTOCOL 6.19. */
  #onPrivateJoinFromOutside(peer: PeerConnection, join: Join): void {
    const { advertise, origins } = this.#context;
    const { address, steps, dialler } = join;
    const isSeed = this.addresses.isDiscovered(peer.address);
    if (isSeed && steps === 0 && dialler !== undefined && origins.findByPrefix(dialler)?.isSelf === true) {
      this.dialOnce(address);
    } else if (isSeed || this.waysOut.isBehindRouter) {
      // A seed names no dialler whose records it lacks, and walks the joins of peers that it takes to be inside. The range
      // is then the only hint that the asker may be a neighbour.
      if (advertise !== null && privateRangeOf(address) === privateRangeOf(advertise)) this.#joins.relay(peer, join);
    } else if (isOwnJoin(join)) {
      this.#branches.introduce(peer, address);
    }
  }

  /**
   * Dials an address that is not kept if the dial fails. One dial always stays free for the known addresses. Returns whether a
   * dial has begun.
   */
  dialOnce(address: Address): boolean {
    const isPending = this.#connectedAddresses().has(address) || this.addresses.isDialling(address);
    if (isPending || this.addresses.diallingCount >= limits.maxJoinDials) return false;
    this.addresses.dial(address);
    this.waysOut.onJoinDialled(address);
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
    this.waysOut.review(this.#affordableTarget);
    this.#fill();
    this.#startJoinWalks();
    this.#joins.testReachability();
    this.#trimAcrossRouters();
    this.#trim();
    this.#reconnect();
  }

  statistics(): Pick<EngineStatistics, 'addresses' | 'targetDegree' | 'dependentPeers' | 'isBehindRouter'> {
    return {
      addresses: this.addresses.size,
      targetDegree: this.target,
      dependentPeers: this.#branches.dependentCount,
      isBehindRouter: this.waysOut.isBehindRouter,
    };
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
    this.#dialWaysOut();
    const isWanted = this.#wantedAddresses();
    // Dependent peers do not count, or a busy seed would not connect to the other seeds.
    const missing = this.#missingConnections + this.#branches.dependentCount;
    const missingFar = this.#missingFarConnections;
    const filter = this.#context.peers.size === 0 ? 'skip-backoff' : missing > 0 ? 'skip-recent' : 'skip-near';
    const dials = Math.min(Math.max(missing, missingFar), limits.maxDials - this.addresses.diallingCount);
    for (let i = 0; i < dials; i++) {
      const address = this.addresses.pickCandidate(isWanted, filter, this.#needsRememberedPeers);
      if (address === undefined) return;
      this.addresses.dial(address);
    }
  }

  /** Dials a restarted seed at once. Without any way out, a node also returns at once to a seed that has shed it (PROTOCOL 6.17). */
  #dialWaysOut(): void {
    while (this.waysOut.isBehindRouter && this.addresses.diallingCount < limits.maxDials) {
      const isWanted = this.#wantedAddresses();
      const address = this.addresses.pickCandidate(
        (candidate) => isWanted(candidate) && this.waysOut.isMissing(candidate),
        this.waysOut.isConnected ? 'skip-shed' : 'skip-backoff',
        this.#needsRememberedPeers,
      );
      if (address === undefined) return;
      this.addresses.dial(address);
    }
  }

  /** Returns the test for the addresses that this node would dial to get one more connection. */
  #wantedAddresses(): (address: Address) => boolean {
    const connected = this.#connectedAddresses();
    return (address) => !connected.has(address) && this.waysOut.mayDial(address);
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
    const hasCandidate = () => this.addresses.pickCandidate(this.#wantedAddresses(), 'skip-recent') !== undefined;
    if (missingNear <= 0 && hasCandidate()) return;
    this.#joins.ask(advertise, lack);
    this.#joinAtMs = nowMs + randomBetween(config.random, 1, 3) * this.#joinWaitMs;
    this.#joinWaitMs = Math.min(limits.maxJoinWaitMs, 2 * this.#joinWaitMs);
  }

  /** Closes the connections that a node behind a router does not need, and the dependent peers beyond the limit (PROTOCOL 6.17, 6.18). */
  #trimAcrossRouters(): void {
    const isOldEnough = ({ openedAtMs }: PeerConnection) => this.#context.nowMs - openedAtMs >= limits.crowdedMinAgeMs;
    for (const peer of [...this.waysOut.surplusSeeds(), ...this.#branches.spare()].filter(isOldEnough))
      this.#connections.close(peer, peerCloseCodes.surplus, 'more connections than wanted');
    for (const peer of this.#branches.excess().filter(isOldEnough)) {
      this.#context.reportLimitReached('maxDependentPeers');
      this.#connections.close(peer, peerCloseCodes.surplus, 'no room for another peer behind a router');
    }
  }

  /** Closes a quarter of the surplus connections, and only older ones, so that new nodes have time to find others (PROTOCOL 6.8). */
  #trim(): void {
    const { nowMs, config, peers, zone } = this.#context;
    const surplus = peers.connected().length - this.#branches.dependentCount - this.target - limits.surplusConnections;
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
   * since anybody can claim the zone of this node. Dependent peers are neither protected nor unprotected here, so that they
   * take no place from the others.
   */
  #unprotectedPeers(): readonly PeerConnection[] {
    const { origins, peers } = this.#context;
    const scores = new Map<PeerConnection | null, number>();
    for (const { parent } of origins.all()) scores.set(parent, (scores.get(parent) ?? 0) + 1);
    for (const peer of peers.connected())
      if (peer.direction === 'dialled' && this.addresses.isDiscovered(peer.address))
        scores.set(peer, Number.MAX_SAFE_INTEGER);
    const scoreOf = (peer: PeerConnection) => scores.get(peer) ?? 0;
    const sorted = peers
      .connected()
      .filter((peer) => !this.#branches.isDependent(peer))
      .sort((a, b) => scoreOf(b) - scoreOf(a));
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
    const address = this.addresses.pickCandidate((candidate) => !connected.has(candidate), 'skip-alive', true);
    // A suspect peer may still be connected. Keep the timer due, to dial it once it disconnects.
    if (address === undefined) return;
    this.#partitionDialAtMs = nowMs + limits.partitionDialIntervalMs * jitter;
    this.addresses.dial(address);
  }

  /** A member is suspect or failed recently, or all peers are lost. */
  #isPartitionSuspected(): boolean {
    const { peers, origins } = this.#context;
    return (
      (this.#hadPeers && peers.connected().length === 0) ||
      origins.all().some(({ state, isArchived }) => state === 'suspect' || (state === 'failed' && !isArchived))
    );
  }
}

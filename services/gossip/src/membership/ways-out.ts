/**
 * The part of a node that may be behind a router (PROTOCOL 6.16, 6.17). Nobody outside can dial such a node, so the node keeps
 * two connections to reachable nodes, its ways out, and asks these nodes not to close them. In a branch of many hosts, only
 * the hosts with the smallest ids keep ways out, so that the connections on the uplink do not grow with the branch.
 */
import type { Outbox } from '../dissemination/outbox.ts';
import { type NodeId, toHex } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import type { Address, BranchRole } from '../format/message.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { PeerConnection } from '../state/peers.ts';
import { pick } from '../state/random.ts';
import type { AddressBook } from './address-book.ts';
import { isPublicAddress } from './address-scope.ts';
import { hashText, mix, networkOf } from './diallers.ts';

export class WaysOut {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #addresses: AddressBook;
  #lanId: Uint8Array = new Uint8Array(0);
  /** The recent peers outside that this node has dialled. */
  readonly #dialledOutside = new BoundedMap<NodeId, true>(limits.maxRememberedPeers);
  /** When this node last dialled each address for a join. Even a failed dial opens the router for that address. */
  readonly #answeredAtMs = new BoundedMap<Address, number>(limits.maxRememberedPeers);
  #firstDialler: NodeId | null = null;
  #wasDialledFromOutside = false;
  /** How long this node has seemed to be behind a firewall. */
  #lackingMs = 0;
  #testAtMs = 0;
  #testWaitMs: number = limits.reachabilityTestIntervalMs;
  #reviewedAtMs = 0;
  /** The last `branch` message to each peer. */
  readonly #announced = new Map<PeerConnection, { readonly content: string; readonly atMs: number }>();
  /** The neighbours whose last `branch` message had the role `served`. */
  readonly #servedNeighbours = new Set<PeerConnection>();

  constructor(context: Context, outbox: Outbox, addresses: AddressBook) {
    this.#context = context;
    this.#outbox = outbox;
    this.#addresses = addresses;
  }

  /** Whether this node has dialled a node outside, and has reason to believe that no node outside can dial it. */
  get isBehindRouter(): boolean {
    if (!this.#hasDialledOutside || this.#wasDialledFromOutside) return false;
    return this.#hasPrivateAddress || this.#lackingMs >= limits.unansweredJoinsMs;
  }

  get #hasPrivateAddress(): boolean {
    const { advertise } = this.#context;
    return advertise !== null && !isPublicAddress(advertise);
  }

  /** Whether the address is public, and is not in the IPv4 address or IPv6 /64 of this node. */
  isOutside(address: Address): boolean {
    const { advertise } = this.#context;
    return isPublicAddress(address) && (advertise === null || networkOf(address) !== networkOf(advertise));
  }

  /** Whether a join with this address must not be passed to a peer outside. */
  staysInside(address: Address): boolean {
    return !isPublicAddress(address) || (this.isBehindRouter && !this.isOutside(address));
  }

  /** Returns the connected seeds outside. Only these seeds can find the neighbours of this node. */
  seeds(): PeerConnection[] {
    return this.#outsidePeers().filter(({ address }) => this.#addresses.isDiscovered(address));
  }

  get isConnected(): boolean {
    return this.#outsidePeers().length > 0;
  }

  /**
   * Whether this address would be a way out that this node lacks. Handshakes and pending dials count as ways out. One way out
   * must be a seed, so that two members cannot become the only link of a branch by asking to be dialled.
   */
  isMissing(address: Address): boolean {
    if (!this.isBehindRouter || !this.#needsWaysOut || !this.isOutside(address)) return false;
    const addresses = [...this.#context.peers.all()].map((peer) => peer.address).concat(this.#addresses.dialling);
    const waysOut = addresses.filter((other) => this.isOutside(other));
    const isSeed = (other: Address): boolean => this.#addresses.isDiscovered(other);
    return waysOut.length < limits.waysOut || (isSeed(address) && !waysOut.some(isSeed));
  }

  /** A node behind a router dials no more known addresses outside than it needs, however many connections it lacks. */
  mayDial(address: Address): boolean {
    return !this.isBehindRouter || !this.isOutside(address) || this.isMissing(address);
  }

  /** Whether this node would keep a connection to the node that asks by a join. A further seed would be closed again. */
  answersJoin(address: Address): boolean {
    if (!this.isBehindRouter || !this.isOutside(address)) return true;
    return this.#addresses.isDiscovered(address) ? this.isMissing(address) : this.#needsWaysOut;
  }

  /** Returns the seeds that this node does not need. The order is a rendezvous hash, so the seeds get equal shares. */
  surplusSeeds(): PeerConnection[] {
    if (!this.isBehindRouter) return [];
    const scoreOf = ({ id }: PeerConnection): number => mix(hashText(`${this.#context.config.self}${id}`));
    return this.seeds()
      .filter(({ direction }) => direction === 'dialled')
      .sort((a, b) => scoreOf(a) - scoreOf(b))
      .slice(limits.waysOut);
  }

  /** Must be called before the peer is added to the remembered peers. */
  onPeerUp(peer: PeerConnection): void {
    if (this.isOutside(peer.address)) {
      if (peer.direction === 'dialled') this.#dialledOutside.set(peer.id ?? '', true);
      else this.#onDialledFromOutside(peer);
    }
    this.#reviewSoon();
  }

  /** A router admits packets from an address that this node has recently dialled, also before a restart. */
  #onDialledFromOutside({ id, address }: PeerConnection): void {
    const isRemembered = this.#addresses.remembered.all().some((peer) => peer.address === address);
    const sinceAnswerMs = this.#context.nowMs - (this.#answeredAtMs.get(address) ?? Number.NEGATIVE_INFINITY);
    if (sinceAnswerMs < limits.routerMappingMs) return;
    if (this.#dialledOutside.has(id ?? '') || (isRemembered && this.#addresses.isDiscovered(address))) return;
    // One member can keep its mapping open for any time, and must not be able to take this node's place at the seeds.
    const needsSecondDialler = this.#hasPrivateAddress && (isRemembered || this.#answeredAtMs.size > 0);
    this.#firstDialler ??= id;
    if (!needsSecondDialler || id !== this.#firstDialler) this.#wasDialledFromOutside = true;
  }

  onJoinDialled(address: Address): void {
    if (this.isOutside(address)) this.#answeredAtMs.set(address, this.#context.nowMs);
  }

  get #hasDialledOutside(): boolean {
    return this.#dialledOutside.size > 0;
  }

  onPeerDown(peer: PeerConnection): void {
    this.#announced.delete(peer);
    this.#servedNeighbours.delete(peer);
  }

  onNeighbourRole(peer: PeerConnection, role: 'served' | 'stranded'): void {
    if (role === 'served' && !this.isOutside(peer.address)) this.#servedNeighbours.add(peer);
    else this.#servedNeighbours.delete(peer);
    this.#reviewSoon();
  }

  onAddressChanged(): void {
    this.#firstDialler = null;
    this.#wasDialledFromOutside = false;
    this.#lackingMs = 0;
    this.#testAtMs = 0;
    this.#testWaitMs = limits.reachabilityTestIntervalMs;
  }

  /**
   * Returns the peer through which this node should now ask to be dialled, or undefined if no test is due. Only such a dial
   * can correct the verdict about a public address, for example after a firewall was opened.
   */
  takeTestPeer(): PeerConnection | undefined {
    const { nowMs, config } = this.#context;
    if (!this.isBehindRouter || this.#hasPrivateAddress || nowMs < this.#testAtMs) return undefined;
    const peer = pick(config.random, this.#outsidePeers());
    if (peer === undefined) return undefined;
    this.#testAtMs = nowMs + this.#testWaitMs;
    this.#testWaitMs = Math.min(limits.maxReachabilityTestIntervalMs, 4 * this.#testWaitMs);
    return peer;
  }

  onLanIdentified(lanId: Uint8Array | null): void {
    this.#lanId = lanId?.slice(0, limits.maxLanIdBytes) ?? new Uint8Array(0);
    this.#reviewSoon();
  }

  /**
   * Sends each peer the role of this node, if that role has changed. Runs with each check of the overlay.
   * @param target the number of connections that this node seeks
   */
  review(target: number): void {
    const { nowMs, peers, presentCount } = this.#context;
    if (!this.isBehindRouter && (this.isConnected || this.#isConfined)) {
      // In a smaller network, random walks often miss the last member, and no seed closes a connection.
      const isAmongMany = presentCount - 1 > target + limits.surplusConnections;
      const seemsFirewalled = isAmongMany && (peers.connected().length < target || this.#isConfined);
      this.#lackingMs = seemsFirewalled ? this.#lackingMs + nowMs - this.#reviewedAtMs : 0;
    }
    this.#reviewedAtMs = nowMs;
    if (!this.#hasDialledOutside) return;
    for (const peer of peers.connected()) {
      const role = this.#roleFor(peer);
      if (role !== null) this.#announce(peer, role);
    }
  }

  /** Whether this node has peers in its own public network, and outside only seeds, as in an office with IPv6. */
  get #isConfined(): boolean {
    if (!this.#hasDialledOutside || this.#wasDialledFromOutside) return false;
    const publicPeers = this.#context.peers.connected().filter(({ address }) => isPublicAddress(address));
    const outsideCount = this.#outsidePeers().length;
    return publicPeers.length > outsideCount && outsideCount === this.seeds().length;
  }

  /** Returns null if the peer need not know anything. */
  #roleFor(peer: PeerConnection): BranchRole | null {
    const isOutside = this.isOutside(peer.address);
    if (this.isBehindRouter && isOutside) return this.#needsWaysOut ? 'dependent' : 'spare';
    if (this.isBehindRouter) return this.#needsWaysOut && !this.isConnected ? 'stranded' : 'served';
    // A node that has turned out to be reachable takes back its role. Its private address still needs an introduction.
    if (!isOutside) return this.#announced.has(peer) ? 'stranded' : null;
    return this.#announced.has(peer) || (this.#hasPrivateAddress && peer.direction === 'dialled') ? 'reachable' : null;
  }

  #announce(peer: PeerConnection, role: BranchRole): void {
    const { capabilities, advertise, nowMs } = this.#context;
    const isOutside = this.isOutside(peer.address);
    peer.isWayOut = isOutside && this.isBehindRouter;
    const address = isOutside ? (advertise ?? '') : '';
    const lanId = isOutside ? this.#lanId : new Uint8Array(0);
    const content = `${role} ${address} ${toHex(lanId)}`;
    const last = this.#announced.get(peer);
    if (last?.content === content && !(role === 'dependent' && this.#isRepeatDue(peer, last.atMs))) return;
    if (capabilities.peerHas(peer, protocolCapabilities.skipsUnknown)) {
      this.#announced.set(peer, { content, atMs: nowMs });
      this.#outbox.send(peer, { type: 'branch', role, address, lanId });
    } else if (nowMs - peer.openedAtMs < limits.handshakeDeadlineMs) {
      // The record with the capabilities of a new peer is still on its way.
      this.#reviewSoon();
    }
  }

  /** Each message earns an introduction to a neighbour with a smaller id, which may relieve this node of its ways out. */
  #isRepeatDue({ openedAtMs }: PeerConnection, sentAtMs: number): boolean {
    const waitMs = Math.min(limits.maxRoleRepeatMs, Math.max(limits.overlayIntervalMs, sentAtMs - openedAtMs));
    return this.#servedNeighbours.size >= limits.hostsWithWaysOut && this.#context.nowMs - sentAtMs >= waitMs;
  }

  /** A crowded seed closes a connection after two seconds, and an idle node would review its role much later. */
  #reviewSoon(): void {
    const { timers, nowMs } = this.#context;
    if (this.isBehindRouter || (this.#hasDialledOutside && this.#hasPrivateAddress))
      timers.setNoLaterThan('overlay', nowMs + limits.overlayIntervalMs / 4);
  }

  /** The order of the ids keeps neighbours from relying on each other. */
  get #needsWaysOut(): boolean {
    const { self } = this.#context.config;
    return [...this.#servedNeighbours].filter(({ id }) => id !== null && id < self).length < limits.hostsWithWaysOut;
  }

  #outsidePeers(): PeerConnection[] {
    return this.#context.peers.connected().filter(({ address }) => this.isOutside(address));
  }
}

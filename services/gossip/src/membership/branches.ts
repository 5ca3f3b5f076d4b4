/**
 * The part of a reachable node that serves peers behind routers (PROTOCOL 6.18, 6.19). The node keeps the peers that depend
 * on it, and passes the address of such a peer only to that peer's neighbours.
 *
 * Equal private ranges prove nothing, since most shops use the same range. Two peers are neighbours if their LAN ids show
 * the same router. The public address decides only where a LAN id is missing.
 */
import type { Outbox } from '../dissemination/outbox.ts';
import { kinds } from '../format/bundle.ts';
import { toHex } from '../format/bytes.ts';
import type { Address, BranchMessage, BranchRole } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { PeerConnection } from '../state/peers.ts';
import type { AddressBook } from './address-book.ts';
import { isPublicAddress, subnetOf } from './address-scope.ts';
import { networkOf } from './diallers.ts';

/** What this node knows about a peer behind a router. */
interface BranchHost {
  readonly peer: PeerConnection;
  /** The IPv4 address or IPv6 /64 from which the peer's packets arrive. */
  readonly source: string;
  readonly role: BranchRole;
  /** In hexadecimal; empty if unknown. */
  readonly lanId: string;
  /** The subnet of the peer's own address; empty if unknown. */
  readonly subnet: string;
  introductions: number;
}

export class Branches {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #addresses: AddressBook;
  readonly #hosts = new Map<PeerConnection, BranchHost>();

  constructor(context: Context, outbox: Outbox, addresses: AddressBook) {
    this.#context = context;
    this.#outbox = outbox;
    this.#addresses = addresses;
  }

  get dependentCount(): number {
    return this.#dependents().length;
  }

  isDependent(peer: PeerConnection): boolean {
    return this.#hosts.get(peer)?.role === 'dependent';
  }

  onRole(peer: PeerConnection, { role, address, lanId }: BranchMessage): void {
    if (role === 'reachable' && isPublicAddress(address)) return this.remove(peer);
    this.#hosts.set(peer, {
      peer,
      source: networkOf(peer.address),
      role,
      lanId: toHex(lanId),
      subnet: subnetOf(address),
      introductions: this.#hosts.get(peer)?.introductions ?? 0,
    });
    if (peer.isBranchHost) return;
    peer.isBranchHost = true;
    this.#addresses.forget(peer.address);
  }

  remove(peer: PeerConnection): void {
    peer.isBranchHost = false;
    this.#hosts.delete(peer);
  }

  /**
   * Asks one neighbour of the peer to dial the peer's address. The neighbours with the next smaller ids take turns. So the
   * hosts of a branch form a ring, and a member that keeps asking always meets the same few hosts.
   */
  introduce(peer: PeerConnection, address: Address): void {
    const asker = this.#hosts.get(peer);
    if (asker === undefined) return;
    if (isPublicAddress(address) && networkOf(address) !== asker.source) return;
    const neighbours = [...this.#hosts.values()]
      .filter((other) => other !== asker && this.#areNeighbours(asker, other))
      .map((other) => other.peer);
    const next = predecessorsOf(peer, neighbours).slice(0, limits.introducedNeighbours);
    const receiver = next[asker.introductions % next.length];
    if (receiver === undefined) return;
    asker.introductions += 1;
    const dialler = this.#context.origins.get(receiver.id ?? '')?.prefix;
    this.#outbox.send(receiver, { type: 'join', steps: 0, address, ...(dialler && { dialler }) });
  }

  /**
   * Returns the dependent peers for which there is no room. The source address with the most peers loses its newest peer
   * first, so that a newcomer displaces nobody but the further hosts of a larger branch.
   */
  excess(): PeerConnection[] {
    const dependents = this.#dependents();
    const otherCount = this.#context.peers.connected().length - dependents.length;
    const room = Math.min(limits.maxDependentPeers, limits.maxConnections - limits.freeConnections - otherCount);
    if (dependents.length <= room) return [];
    const counts = new Map<string, number>();
    return dependents
      .sort((a, b) => a.peer.openedAtMs - b.peer.openedAtMs)
      .map(({ peer, source }) => {
        const turn = counts.get(source) ?? 0;
        counts.set(source, turn + 1);
        return { peer, turn };
      })
      .sort((a, b) => a.turn - b.turn)
      .slice(Math.max(0, room))
      .map(({ peer }) => peer);
  }

  /** Returns the peers that have declared their connection spare, since they reach this node through their neighbours. */
  spare(): PeerConnection[] {
    return [...this.#hosts.values()].filter(({ role }) => role === 'spare').map(({ peer }) => peer);
  }

  #dependents(): BranchHost[] {
    return [...this.#hosts.values()].filter(({ role }) => role === 'dependent');
  }

  #areNeighbours(a: BranchHost, b: BranchHost): boolean {
    if (a.lanId !== '' && a.lanId === b.lanId) return true;
    if (a.source !== b.source) return false;
    const { origins, zone } = this.#context;
    const isSameZone = zone.isShared(a.peer.id, b.peer.id);
    // Two routers behind one public address belong to two customers of a carrier, or to two subnets of one office.
    if (a.lanId !== '' && b.lanId !== '') return isSameZone && a.subnet !== b.subnet;
    const members = [a, b].map(({ peer }) => origins.get(peer.id ?? ''));
    if (members.some((member) => member?.currentBundle(kinds.descriptor) === undefined)) return false;
    return isSameZone || members.some((member) => member?.zone === null);
  }
}

/** Returns the others in the falling order of their ids, beginning below the id of the peer. */
function predecessorsOf(peer: PeerConnection, others: readonly PeerConnection[]): PeerConnection[] {
  const ring = [peer, ...others].sort((a, b) => ((a.id ?? '') < (b.id ?? '') ? 1 : -1));
  const at = ring.indexOf(peer);
  return [...ring.slice(at + 1), ...ring.slice(0, at)];
}

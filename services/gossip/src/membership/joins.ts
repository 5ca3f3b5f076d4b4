/**
 * Sends and relays joins, by which a node asks other members to dial it (PROTOCOL 6.6, 6.7). In a small network, a join is a
 * random walk. In a larger one, only a few members may dial an address (diallers.ts), so a join names one of these members,
 * and travels up that member's broadcast tree (PROTOCOL 6.15).
 */
import type { Outbox } from '../dissemination/outbox.ts';
import type { Address, Join } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { PeerConnection } from '../state/peers.ts';
import { pick, pickMany } from '../state/random.ts';
import { diallerCount, diallersOf, networkOf } from './diallers.ts';
import { targetDegree } from './target-degree.ts';
import type { WaysOut } from './ways-out.ts';

/** The connections that a node lacks: in its zone, and in all. */
export interface Lack {
  readonly near: number;
  readonly total: number;
}

/** Whether the sender of a join has begun it. A relay always leaves fewer steps. */
export function isOwnJoin({ steps, dialler }: Join): boolean {
  return steps === (dialler === undefined ? limits.joinSteps : limits.maxJoinHops);
}

export class Joins {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #waysOut: WaysOut;
  readonly #dial: (address: Address) => boolean;

  /** @param dial returns false if this node is connected to the address already, or has too many pending dials */
  constructor(context: Context, outbox: Outbox, waysOut: WaysOut, dial: (address: Address) => boolean) {
    this.#context = context;
    this.#outbox = outbox;
    this.#waysOut = waysOut;
    this.#dial = dial;
  }

  /** Asks for the connections that this node lacks, as far as members are left that may dial it. */
  ask(address: Address, lack: Lack): void {
    const { config, peers, zone } = this.#context;
    // A seed outside passes such a join to a neighbour of this node (PROTOCOL 6.19).
    if (this.#waysOut.staysInside(address))
      for (const seed of this.#waysOut.seeds())
        this.#outbox.send(seed, { type: 'join', steps: limits.joinSteps, address });
    const diallers = this.#limitedDiallersOf(address);
    const hasNeighbour = peers.connected().some((peer) => networkOf(peer.address) === networkOf(address));
    if (diallers === null || hasNeighbour) return this.#startWalks(address, lack);
    const unconnected = diallers.filter(({ id, isSelf }) => !isSelf && peers.findConnected(id) === undefined);
    const nearOnes = unconnected.filter(({ id }) => !zone.isFar(id));
    const near = pickMany(config.random, nearOnes, Math.min(Math.max(lack.near, lack.total), limits.maxDials));
    const others = unconnected.filter(({ id }) => zone.isFar(id));
    const otherCount = Math.max(0, Math.min(lack.total, limits.maxDials) - near.length);
    for (const dialler of [...near, ...pickMany(config.random, others, otherCount)])
      this.#route(null, { type: 'join', steps: limits.maxJoinHops, address }, dialler, diallers);
  }

  /** Asks a member of another zone to dial this node, if the verdict that a firewall hides it is due for a test (PROTOCOL 6.16). */
  testReachability(): void {
    const { advertise, config, origins, peers, zone } = this.#context;
    const peer = this.#waysOut.takeTestPeer();
    if (peer === undefined || advertise === null) return;
    const strangers = (this.#limitedDiallersOf(advertise) ?? origins.all()).filter(
      ({ id, isSelf, isPresent }) =>
        isPresent && !isSelf && peers.findConnected(id) === undefined && (!zone.isNamed || zone.isFar(id)),
    );
    const dialler = pick(config.random, strangers)?.prefix;
    if (!dialler) return;
    // With all steps, the peer would take the join for a request to meet a neighbour.
    this.#outbox.send(peer, { type: 'join', steps: limits.maxJoinHops - 1, address: advertise, dialler });
  }

  #startWalks(address: Address, lack: Lack): void {
    const { config, zone } = this.#context;
    const peers = this.#peersFor(address);
    const near = peers.filter(({ id }) => !zone.isFar(id));
    const receivers = lack.near > 0 && near.length > 0 ? near : peers;
    const walks = Math.min(Math.max(lack.near, lack.total), limits.maxDials);
    // A single peer gets all walks: if it went away before a second peer is found, this node might know no address.
    const isOnlyPeer = peers.length === 1;
    for (const peer of pickMany(config.random, receivers, walks))
      for (let i = 0; i < (isOnlyPeer ? walks : 1); i++)
        this.#outbox.send(peer, { type: 'join', steps: limits.joinSteps, address });
  }

  /** Passes the join on, or ends it here by dialling the node that has asked. */
  // oxlint-disable-next-line complexity
  relay(sender: PeerConnection, join: Join): void {
    const { config, origins, zone, advertise } = this.#context;
    const { address } = join;
    // A dial from the asker's own address or IPv6 subnet reveals nothing that the asker could not find by itself.
    const isNeighbour = advertise !== null && networkOf(advertise) === networkOf(address);
    const diallers = isNeighbour ? null : this.#limitedDiallersOf(address);
    if (join.dialler === undefined && diallers === null) return this.#continueWalk(sender, join);
    const named = join.dialler && origins.findByPrefix(join.dialler);
    const mayDial = diallers === null || diallers.some(({ isSelf }) => isSelf);
    const isAsked = join.dialler === undefined || named?.isSelf === true;
    if (mayDial && isAsked && (this.#dial(address) || diallers === null)) return;
    let dialler = named;
    // Relays check the choice too, because a member that has just started knows too few members to refuse.
    if (diallers !== null && (named === undefined || named.isSelf || !diallers.includes(named))) {
      const others = diallers.filter(({ id, isSelf }) => !isSelf && id !== sender.id);
      const inZone = others.filter(({ id }) => zone.isShared(named?.id ?? sender.id, id));
      dialler = pick(config.random, inZone.length > 0 ? inZone : others);
    }
    const steps = join.dialler === undefined ? limits.maxJoinHops : Math.min(join.steps, limits.maxJoinHops);
    if (steps > 0) this.#route(sender, { ...join, steps: steps - 1 }, dialler, diallers ?? []);
  }

  #continueWalk(sender: PeerConnection, { address, steps }: Join): void {
    const { config, zone } = this.#context;
    const others = this.#relaysFor(sender, address);
    // The walk stays in the zone of the peer that it comes from, because its node may seek peers there.
    const inZone = others.filter((other) => zone.isShared(sender.id, other.id));
    const next = pick(config.random, inZone.length > 0 ? inZone : others);
    const remaining = Math.min(steps, limits.joinSteps);
    if (remaining === 0 || next === undefined) this.#dial(address);
    else this.#outbox.send(next, { type: 'join', steps: remaining - 1, address });
  }

  /**
   * Sends a join one hop towards its dialler. Without a route, another dialler of that zone will do, or else any peer.
   * @param sender null if this node asks
   * @param dialler undefined if this node does not know the member that the join names
   */
  #route(sender: PeerConnection | null, join: Join, dialler: Origin | undefined, diallers: readonly Origin[]): void {
    const { config } = this.#context;
    const { address, steps } = join;
    const relays = this.#relaysFor(sender, address);
    const peerOf = (member: Origin | undefined): PeerConnection | undefined =>
      relays.find(({ id }) => id === member?.id);
    const onRoute = peerOf(dialler) ?? relays.find((peer) => peer === dialler?.parent);
    const neighbours = onRoute ? [] : diallers.filter((other) => other.zone === dialler?.zone && peerOf(other));
    const substitute = pick(config.random, neighbours);
    const next = onRoute ?? peerOf(substitute) ?? pick(config.random, relays);
    const prefix = (substitute ?? dialler)?.prefix ?? join.dialler;
    if (next !== undefined && prefix) this.#outbox.send(next, { type: 'join', steps, address, dialler: prefix });
  }

  #relaysFor(sender: PeerConnection | null, address: Address): readonly PeerConnection[] {
    return this.#peersFor(address).filter((peer) => peer !== sender && peer.address !== address);
  }

  /** Returns the peers that may get a join with this address. A private address stays behind its router (PROTOCOL 6.16). */
  #peersFor(address: Address): readonly PeerConnection[] {
    const peers = this.#context.peers.connected();
    return this.#waysOut.staysInside(address) ? peers.filter((peer) => !this.#waysOut.isOutside(peer.address)) : peers;
  }

  /** Returns null if the network is so small that every member may dial. */
  #limitedDiallersOf(address: Address): Origin[] | null {
    const { presentCount, origins, config } = this.#context;
    const count = diallerCount(targetDegree(presentCount, config.connections));
    return presentCount <= count ? null : diallersOf(address, origins.all(), count);
  }
}

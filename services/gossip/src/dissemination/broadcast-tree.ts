/**
 * Plumtree ("Epidemic Broadcast Trees", Leitão, Pereira, Rodrigues 2007) with a tree for each origin, so that the load is
 * shared (PROTOCOL 7.5). Eager peers get bundles pushed; lazy peers get IHAVE announcements. A duplicate prunes the link that
 * delivered it, and a bundle that was announced but does not arrive is fetched by a graft, which makes the link eager again.
 */
import type { BundleArrival } from '../admission/bundle-checks.ts';
import { isTooBusyForRepair } from '../admission/program-limits.ts';
import { toHex } from '../format/bytes.ts';
import { kinds } from '../format/bundle.ts';
import { isProgramData } from '../format/events.ts';
import type { BundleId, IHave } from '../format/message.ts';
import { limits } from '../limits.ts';
import type { MemberState } from '../output.ts';
import type { Context } from '../state/context.ts';
import { noPeers, type Origin } from '../state/origin.ts';
import type { StoredBundle } from '../state/stored-bundle.ts';
import type { PeerConnection } from '../state/peers.ts';
import { pickMany } from '../state/random.ts';
import type { Outbox } from './outbox.ts';
import type { ProgramQueue } from './program-queue.ts';

/** Size of an empty IHAVE message, and maximum size of one entry. */
const announceOverheadBytes = 1;
const iHaveBytes = 8 + 8 + 5 + 1;

interface Announcer {
  readonly peer: PeerConnection;
  iHave: IHave;
}

/** An origin of which peers announced newer bundles. They are asked for it one after the other until one delivers. */
interface MissingBundle {
  announcers: Announcer[];
  graftAtMs: number;
}

export class BroadcastTree {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #programQueue: ProgramQueue;
  /** Origins merged since the last announcement. */
  readonly #lazyQueue = new Set<Origin>();
  /** By prefix, hexadecimal. */
  readonly #missing = new Map<string, MissingBundle>();
  /** Origins to prune, collected for `pruneDelayMs`. */
  readonly #redundant = new Map<PeerConnection, Origin[]>();
  #announceIndex = 0;
  #announcedAtMs = Number.NEGATIVE_INFINITY;
  /** An urgent record, and an answer to a roll call, must also reach nodes whose parent has died. */
  #announcesToAll = false;

  constructor(context: Context, outbox: Outbox, programQueue: ProgramQueue) {
    this.#context = context;
    this.#outbox = outbox;
    this.#programQueue = programQueue;
  }

  /** Relays a merged bundle. `previousState` is null when the origin was unknown. */
  // oxlint-disable-next-line complexity
  broadcast(origin: Origin, stored: StoredBundle, arrival: BundleArrival, previousState: MemberState | null): void {
    const { peers, timers, nowMs } = this.#context;
    // Our own farewell goes to all peers.
    if (arrival.path === 'own' && stored.bundle.has(kinds.farewell)) {
      for (const peer of peers.connected()) this.#outbox.queueBundle(peer, origin, stored);
      return;
    }
    // Old records of an absent origin are not relayed: anti-entropy delivers them to nodes that lack them.
    if (origin.state === null || origin.state === 'failed' || origin.isArchived) return;
    // A farewell may overtake the last events and values, which have a lower priority.
    const isData = isProgramData(stored.bundle);
    const isOvertaken = isData && arrival.path !== 'anti-entropy' && arrival.path !== 'restored';
    if (origin.state === 'left' && !stored.bundle.has(kinds.farewell) && !isOvertaken) return;
    // Do not relay origins learned while catching up with a new peer: the other peers most likely know them.
    if (previousState === null && arrival.path === 'anti-entropy' && arrival.via?.catchUp) return;
    if (arrival.path === 'anti-entropy' && this.#context.catchUpPhase.isActive) return;
    // The peer may have disconnected while the signature was verified.
    const via = arrival.via?.phase === 'connected' ? arrival.via : null;
    if (via !== null && this.#isWithdrawnFrom(origin, via)) {
      origin.parent = null;
      return this.#prune(via, origin);
    }
    // There is no tree yet, or it is outdated: flood.
    if (previousState !== 'alive' && previousState !== 'suspect' && !(isData && previousState === 'left'))
      for (const peer of this.#peersToFlood()) this.#addEager(peer, origin);
    if (via !== null) {
      this.#addLazy(via, origin);
      if (arrival.path !== 'anti-entropy') origin.parent = via;
    }
    for (const peer of origin.eager) {
      if (peer === via) continue;
      if (isData) this.#programQueue.add(peer, stored, 'eager');
      else this.#outbox.queueBundle(peer, origin, stored);
    }
    if (origin.eager.length + (via === null ? 0 : 1) >= peers.connected().length) return;
    this.#lazyQueue.add(origin);
    const { maySaveWork, rollCallUntilMs, slowdown, rest } = this.#context;
    const isUrgent = nowMs < rollCallUntilMs || (maySaveWork && !stored.bundle.has(kinds.sample));
    this.#announcesToAll ||= isUrgent && slowdown.factor === 1;
    const delayFactor = slowdown.factor * (isUrgent ? 1 : rest.delayFactor);
    const earliestMs = isData ? this.#announcedAtMs + limits.dataAnnounceIntervalMs : nowMs;
    timers.setNoLaterThan('announce', Math.max(earliestMs, nowMs + delayFactor * limits.announceIntervalMs));
  }

  /** Most copies of a flood are duplicates, so a slowed node leaves most peers to announcements (PROTOCOL 8.19). */
  #peersToFlood(): readonly PeerConnection[] {
    const { peers, slowdown, config } = this.#context;
    if (slowdown.factor === 1) return peers.connected();
    return pickMany(config.random, peers.connected(), limits.slowedFloodPeers);
  }

  /** A node that has left the trees still relays the own bundles of its peers, which may have no other link (PROTOCOL 9.8). */
  #isWithdrawnFrom(origin: Origin, sender: PeerConnection): boolean {
    return this.#context.catchUpPhase.isWithdrawn(this.#context.nowMs) && origin.id !== sender.id;
  }

  /** If this node or the peer has no other peer, everything is pushed to it, otherwise only the bundles of this node. */
  onPeerUp(peer: PeerConnection): void {
    const { origins, peers } = this.#context;
    const isOnly = peer.hello?.peers === 0 || peers.connected().length === 1;
    for (const origin of origins.all()) if (isOnly || origin.isSelf) this.#addEager(peer, origin);
  }

  onPeerDown(peer: PeerConnection): void {
    this.#redundant.delete(peer);
    if (peer.pendingIHaves > 0) this.#removeAnnouncer(peer);
    const orphans: Origin[] = [];
    for (const origin of this.#context.origins.all()) {
      if (origin.parent === peer) {
        origin.parent = null;
        if (origin.isPresent) orphans.push(origin);
      }
      if (origin.eager.includes(peer)) origin.eager = without(origin.eager, peer);
    }
    if (orphans.length > 0) this.findParents(orphans);
    this.#offerBranch();
  }

  /**
   * Pushes the bundles that come from inside to all ways out, until these peers prune the links again. A seed that got these
   * bundles through the lost peer cannot know which of its many peers leads to their origins.
   */
  #offerBranch(): void {
    const { peers, origins } = this.#context;
    for (const wayOut of peers.connected().filter(({ isWayOut }) => isWayOut))
      for (const origin of origins.all())
        if (origin.isSelf || origin.parent?.isWayOut === false) this.#addEager(wayOut, origin);
  }

  /** Grafts random links for these origins, which also brings their bundles that are missing here. */
  findParents(origins: readonly Origin[]): void {
    const { config, peers } = this.#context;
    const prefixes = origins.map(({ prefix }) => prefix);
    // Two, since one may itself get these bundles from this node. If both deliver, one is pruned.
    // The hosts of a branch usually get these bundles from this node, and a way out usually has them.
    const waysOut = peers.connected().filter(({ isWayOut }) => isWayOut);
    const others = peers.connected().filter(({ isWayOut, isBranchHost }) => !isWayOut && !isBranchHost);
    const candidates = others.length + waysOut.length > 0 ? others : peers.connected();
    for (const peer of [...waysOut, ...pickMany(config.random, candidates, limits.replacementParents)])
      this.#graft(peer, prefixes);
  }

  #removeAnnouncer(peer: PeerConnection): void {
    for (const [key, missing] of this.#missing) {
      missing.announcers = missing.announcers.filter((announcer) => announcer.peer !== peer);
      if (missing.announcers.length === 0) this.#missing.delete(key);
    }
  }

  forget(origin: Origin): void {
    this.#lazyQueue.delete(origin);
    for (const peer of origin.eager) this.#addLazy(peer, origin);
    origin.parent = null;
  }

  /**
   * Prunes the link to the sender of a duplicate, or makes the sender the parent if there is none. A near sender may replace
   * a far parent, whose link is then pruned.
   */
  onDuplicate(peer: PeerConnection, origin: Origin, hops: number): void {
    const { parent } = origin;
    if (peer.phase !== 'connected') return;
    if (this.#isWithdrawnFrom(origin, peer)) return this.#prune(peer, origin);
    if (parent === peer) return;
    this.#addLazy(peer, origin);
    if (parent === null && !origin.isSelf) origin.parent = peer;
    else if (parent !== null && this.#replacesFarParent(peer, parent, origin, hops - 1)) {
      origin.parent = peer;
      this.#prune(parent, origin);
    } else this.#prune(peer, origin);
  }

  #prune(peer: PeerConnection, origin: Origin): void {
    const redundant = this.#redundant.get(peer);
    if (redundant === undefined) this.#redundant.set(peer, [origin]);
    else if (redundant.length < limits.maxRequestedOrigins && !redundant.includes(origin)) redundant.push(origin);
    this.#context.timers.setNoLaterThan('prune', this.#context.nowMs + limits.pruneDelayMs);
  }

  sendPrunes(): void {
    for (const [peer, origins] of this.#redundant)
      this.#outbox.send(peer, { type: 'prune', prefixes: origins.map((origin) => origin.prefix) });
    this.#redundant.clear();
  }

  onPrune(peer: PeerConnection, prefixes: readonly Uint8Array[]): void {
    for (const prefix of prefixes) {
      const origin = this.#context.origins.findByPrefix(prefix);
      if (origin !== undefined) this.#addLazy(peer, origin);
    }
  }

  /** Makes the link eager for these origins. Anti-entropy sends what the peer lacks of them so far. */
  onGraft(peer: PeerConnection, wanted: readonly BundleId[]): void {
    for (const { prefix } of wanted) {
      const origin = this.#context.origins.findByPrefix(prefix);
      if (origin === undefined) continue;
      // A peer that grafts lacks bundles of this origin, so it cannot be the parent.
      if (origin.parent === peer) origin.parent = null;
      this.#addEager(peer, origin);
    }
  }

  /**
   * Waits for announced bundles that this node lacks; grafts the link if it is a shorter route to bundles that the node
   * has.
   */
  onIHave(peer: PeerConnection, iHaves: readonly IHave[]): void {
    const { origins, catchUpPhase, nowMs } = this.#context;
    if (catchUpPhase.isWithdrawn(nowMs)) return;
    const shorterRoutes: Uint8Array[] = [];
    for (const iHave of iHaves) {
      const origin = origins.findByPrefix(iHave.prefix);
      if (origin === undefined) {
        if (origins.isPrefixForgotten(iHave) || catchUpPhase.isActive) continue;
      } else if (!origin.isNewer(iHave.incarnation, iHave.sequence)) {
        if (this.#isBetterRoute(peer, origin, iHave)) {
          // Keep the current parent eager until the new one delivers first: an IHAVE alone must not prune a link.
          origin.parent = peer;
          this.#addLazy(peer, origin);
          shorterRoutes.push(iHave.prefix);
        }
        continue;
      }
      if (origin !== undefined && isTooBusyForRepair(origin, this.#context)) continue;
      if (!this.#awaitMissing(peer, iHave)) break;
    }
    if (shorterRoutes.length > 0) this.#graft(peer, shorterRoutes);
  }

  /**
   * Whether the peer received the same bundle over at least `treeOptimizationHops` fewer connections, counted to this node, or
   * saves a connection between zones.
   */
  #isBetterRoute(peer: PeerConnection, origin: Origin, { incarnation, sequence, hops }: IHave): boolean {
    const { parent } = origin;
    if (parent === null || parent === peer) return false;
    if (origin.incarnation !== incarnation || origin.sequence !== sequence) return false;
    // A slowed node keeps its routes, because each change brings a graft, duplicates and a prune.
    if (this.#context.slowdown.factor > 1) return false;
    if (this.#isFar(peer) && !this.#isFar(parent)) return false;
    return hops + 1 + limits.treeOptimizationHops <= origin.hops || this.#replacesFarParent(peer, parent, origin, hops);
  }

  /**
   * Whether the peer is in the zone of this node, the parent is not, and the peer precedes this node in the order of hops and
   * node id. Without an order, the nodes of a zone could choose one another, and none would get the bundle from outside.
   */
  #replacesFarParent(peer: PeerConnection, parent: PeerConnection, origin: Origin, peerHops: number): boolean {
    if (this.#isFar(peer) || !this.#isFar(parent)) return false;
    return peerHops < origin.hops || (peerHops === origin.hops && (peer.id ?? '') < this.#context.config.self);
  }

  /** A router separates peers as a zone does, so that a record crosses an uplink only once, also without labels. */
  #isFar(peer: PeerConnection): boolean {
    return peer.isWayOut || peer.isBranchHost || this.#context.zone.isFar(peer.id);
  }

  /** A slowed node grafts later, because a missing bundle usually waits in the node's own queues. */
  get #graftDelayMs(): number {
    return this.#context.slowdown.factor * this.#context.rest.delayFactor * limits.graftDelayMs;
  }

  /** Returns false when a limit is reached. */
  #awaitMissing(peer: PeerConnection, iHave: IHave): boolean {
    const key = toHex(iHave.prefix);
    const missing = this.#missing.get(key);
    const earlier = missing?.announcers.find((announcer) => announcer.peer === peer);
    if (earlier !== undefined) earlier.iHave = iHave;
    if (earlier !== undefined || (missing?.announcers.length ?? 0) >= limits.maxAnnouncers) return true;
    const isPeerAtLimit = peer.pendingIHaves >= limits.maxPeerMissing;
    if (isPeerAtLimit || (missing === undefined && this.#missing.size >= limits.maxMissing)) {
      this.#context.reportLimitReached(isPeerAtLimit ? 'maxPeerMissing' : 'maxMissing');
      return false;
    }
    const graftAtMs = this.#context.nowMs + this.#graftDelayMs;
    peer.pendingIHaves += 1;
    if (missing !== undefined) missing.announcers.push({ peer, iHave });
    else this.#missing.set(key, { announcers: [{ peer, iHave }], graftAtMs });
    this.#context.timers.setNoLaterThan('graft', graftAtMs);
    return true;
  }

  /** Sends a graft for each missing bundle that is due, to the next peer that announced it. */
  fetchMissing(): void {
    const { nowMs, timers } = this.#context;
    const wanted = new Map<PeerConnection, Uint8Array[]>();
    for (const [key, missing] of this.#missing) {
      if (missing.graftAtMs <= nowMs) {
        const next = this.#nextAnnouncer(missing);
        const prefixes = next === null ? undefined : wanted.get(next.peer);
        if (prefixes !== undefined) prefixes.push((next as Announcer).iHave.prefix);
        else if (next !== null) wanted.set(next.peer, [next.iHave.prefix]);
        if (missing.announcers.length === 0) {
          this.#missing.delete(key);
          continue;
        }
        missing.graftAtMs = nowMs + this.#graftDelayMs;
      }
      timers.setNoLaterThan('graft', missing.graftAtMs);
    }
    for (const [peer, prefixes] of wanted) this.#graft(peer, prefixes);
  }

  /** Removes announcers up to the first whose bundle is still missing, and returns that one. */
  #nextAnnouncer({ announcers }: MissingBundle): Announcer | null {
    for (let announcer = announcers.shift(); announcer !== undefined; announcer = announcers.shift()) {
      const { peer, iHave } = announcer;
      peer.pendingIHaves -= 1;
      const origin = this.#context.origins.findByPrefix(iHave.prefix);
      if (origin === undefined || origin.isNewer(iHave.incarnation, iHave.sequence)) return announcer;
    }
    return null;
  }

  /** Rate-limited by `credentialRequestIntervalMs` (PROTOCOL 5.5). */
  requestCredential(peer: PeerConnection, prefix: Uint8Array): void {
    if (this.#context.catchUpPhase.isActive) return;
    if (this.#context.nowMs - peer.quota.credentialRequestedAtMs < limits.credentialRequestIntervalMs) return;
    peer.quota.credentialRequestedAtMs = this.#context.nowMs;
    this.#graft(peer, [prefix]);
  }

  /** Asks a peer to push these origins from now on, and to send the bundles that this node lacks. */
  #graft(peer: PeerConnection, prefixes: readonly Uint8Array[]): void {
    const { origins } = this.#context;
    for (let from = 0; from < prefixes.length; from += limits.maxRequestedOrigins) {
      const wanted = prefixes.slice(from, from + limits.maxRequestedOrigins).map((prefix) => {
        const { incarnation = 0, sequence = 0 } = origins.findByPrefix(prefix) ?? {};
        return { prefix, incarnation, sequence };
      });
      this.#outbox.send(peer, { type: 'graft', wanted });
    }
  }

  /** Sends IHAVEs for recently merged bundles to the next `announcePeers` peers. */
  announce(): void {
    const peers = this.#context.peers.connected();
    const count = this.#announcesToAll ? peers.length : Math.min(limits.announcePeers, peers.length);
    this.#announcesToAll = false;
    this.#announcedAtMs = this.#context.nowMs;
    for (let i = 0; i < count; i++) {
      this.#announceIndex = (this.#announceIndex + 1) % peers.length;
      this.#announceTo(peers[this.#announceIndex] as PeerConnection);
    }
    this.#lazyQueue.clear();
  }

  #announceTo(peer: PeerConnection): void {
    const maxPerMessage = Math.max(1, Math.floor((peer.maxDatagramBytes - announceOverheadBytes) / iHaveBytes));
    const iHaves: IHave[] = [];
    for (const origin of this.#lazyQueue) {
      if (origin.parent === peer || origin.sequence === 0 || origin.eager.includes(peer)) continue;
      const { prefix, incarnation, sequence, hops } = origin;
      iHaves.push({ prefix, incarnation, sequence, hops });
    }
    for (let from = 0; from < iHaves.length; from += maxPerMessage)
      this.#outbox.send(peer, { type: 'ihave', iHaves: iHaves.slice(from, from + maxPerMessage) }, 'best-effort');
  }

  #addEager(peer: PeerConnection, origin: Origin): void {
    if (origin.eager.includes(peer)) return;
    origin.eager = [...origin.eager, peer];
    peer.eagerOrigins += 1;
    if (peer.eagerOrigins === 1) this.#reportPushChanged(peer, 'eager');
  }

  #addLazy(peer: PeerConnection, origin: Origin): void {
    if (!origin.eager.includes(peer)) return;
    origin.eager = without(origin.eager, peer);
    peer.eagerOrigins -= 1;
    if (peer.eagerOrigins === 0) this.#reportPushChanged(peer, 'lazy');
  }

  #reportPushChanged({ connection, id }: PeerConnection, push: 'eager' | 'lazy'): void {
    this.#context.emit({ type: 'peer-push-changed', connection, peer: id ?? '', push });
  }
}

function without(peers: readonly PeerConnection[], peer: PeerConnection): readonly PeerConnection[] {
  return peers.length === 1 ? noPeers : peers.filter((other) => other !== peer);
}

/** Measures loss, delay, reachability and MTU on the network paths to this node's current and former peers. */
import type { Address, ConnectionId, NodeId } from '@starling/gossip';
import { DelayWindow } from './delay-window.ts';
import type { Links } from '../../core/feature/links.ts';
import { isSuspicious, LossWindow, ratioOf, sumOf } from './loss-window.ts';
import { ReachCheck } from './reach-check.ts';
import { type FaultyLink, faults, linkLimits, type LinkReport, type LinkTotals } from './record.ts';
import { SizeCheck } from './size-check.ts';
import { medianOf } from '../../platform/statistics.ts';

/** The thresholds of the network rules. A field is null or false if its rule is switched off. */
export interface Thresholds {
  readonly lossRatio: number | null;
  readonly delayMs: number | null;
  readonly findsCuts: boolean;
  readonly findsMtu: boolean;
}

/** A link's health is evaluated over a time window. The link monitor runs this many times in each window. */
export const ticksPerWindow = 30;
export const burstsPerWindow = 600;

export const monitorLimits = {
  /** Maximum number of peers that are pinged at once while packet loss is being measured. */
  burstLinks: 3,
  /** Maximum number of reachability probes, and separately of MTU probes, that start in one tick. */
  probesPerTick: 2,
  /**
   * The maximum numbers of disconnected peers that are still probed. There is one limit for peers that discovery (such
   * as DNS) still lists, and one for all others.
   */
  discoveredPaths: 32,
  formerPaths: 8,
} as const;

/**
 * When a peer gets a new IP address, this node repeats that news for this many evaluation windows, in case a message is
 * lost.
 */
const movedWindows = 2;

interface Path {
  readonly peer: NodeId;
  readonly address: Address;
  connection: ConnectionId | null;
  /** False if the peer has restarted since it last connected, because the stored IP address may then be outdated. */
  isAddressCurrent: boolean;
  isAlive: boolean;
  isLossMeasured: boolean;
  echoAtMs: number;
  readonly loss: LossWindow;
  readonly delay: DelayWindow;
  readonly size: SizeCheck;
  reach: ReachCheck;
}

/** What the link monitor needs to know about the rest of the network. */
export interface Surroundings {
  /** True while the network is in its power-saving idle mode. A healthy link is then pinged a third as often. */
  readonly isIdle?: boolean;
  isAlive(node: NodeId): boolean;
  /** Returns true if other nodes report an MTU problem on their paths to this peer. */
  isMtuReported(peer: NodeId): boolean;
}

export class LinkMonitor {
  readonly #links: Links;
  readonly #windowMs: number;
  /** The network path to each peer. The peer that connected most recently comes last. */
  readonly #paths = new Map<NodeId, Path>();
  /** The peers that have reconnected from a new IP address, with the approximate time of the move. */
  readonly #moved = new Map<NodeId, number>();
  #tickedAtMs = 0;
  #bursting: readonly Path[] = [];
  #burstTurn = 0;
  #sizeTurnAtMs = Number.NEGATIVE_INFINITY;

  constructor(links: Links, windowMs: number) {
    this.#links = links;
    this.#windowMs = windowMs;
  }

  get isBursting(): boolean {
    return this.#bursting.length > 0;
  }

  /** True if no link is under suspicion, so that no extra probes are needed. */
  get isCalm(): boolean {
    return (
      !this.isBursting &&
      [...this.#paths.values()].every(({ delay, size }) => !delay.needsSamples && (!size.isSuspect || size.isBad))
    );
  }

  /** Starts measuring a new connection. Call this only for peers whose release supports link measurements. */
  onConnected(peer: NodeId, connection: ConnectionId, address: Address): void {
    const known = this.#paths.get(peer);
    const path = known?.address === address ? known : this.#newPath(peer, address);
    if (known !== undefined && hostOf(known.address) !== hostOf(address)) this.#moved.set(peer, this.#tickedAtMs);
    // A peer has connected, so discard the measurements of its previous connection. Also forget disconnected peers that
    // had the same IP address, since the address now belongs to this peer.
    for (const other of this.#paths.values())
      if (other.peer === peer || (other.address === address && other.connection === null)) this.forget(other.peer);
    path.connection = connection;
    path.isAddressCurrent = true;
    path.reach.forgive();
    this.#paths.set(peer, path);
  }

  onDisconnected(peer: NodeId, connection: ConnectionId): void {
    const path = this.#paths.get(peer);
    if (path?.connection === connection) path.connection = null;
  }

  /**
   * Handles the restart of a peer. The peer may now have a new IP address, so its old address is not reported as
   * unreachable until that address has answered a probe again. If the address was already reported as unreachable, that
   * report stays.
   */
  onRestarted(peer: NodeId): void {
    const path = this.#paths.get(peer);
    if (path === undefined) return;
    path.isAddressCurrent = path.connection !== null;
    if (!path.reach.isCut) path.reach = new ReachCheck(this.#windowMs);
  }

  /**
   * Handles the news that a peer has a new IP address. The move explains why probes of the old address fail, so these
   * failures are forgotten. They are kept if the old address was already unreachable long before the move.
   */
  onMoved(peer: NodeId): void {
    const path = this.#paths.get(peer);
    if (path === undefined) return;
    if (path.reach.isCut && path.reach.wasFailingBefore(this.#tickedAtMs - 2 * movedWindows * this.#windowMs)) return;
    path.reach = new ReachCheck(this.#windowMs);
    path.size.forgive();
  }

  onPublished(peer: NodeId, atMs: number): void {
    this.#paths.get(peer)?.reach.onPublished(atMs);
  }

  forget(peer: NodeId): void {
    this.#paths.delete(peer);
  }

  tick(thresholds: Thresholds, surroundings: Surroundings, nowMs: number): void {
    this.#tickedAtMs = nowMs;
    for (const [peer, atMs] of this.#moved) if (nowMs - atMs > movedWindows * this.#windowMs) this.#moved.delete(peer);
    this.#dropSurplus();
    const paths = [...this.#paths.values()];
    const echoIntervalMs = this.#windowMs / (surroundings.isIdle === true ? 1 : 3);
    for (const path of paths) this.#measure(path, thresholds, echoIntervalMs, nowMs);
    this.#poolLoss(paths, thresholds.lossRatio, nowMs);
    this.#bursting = paths.filter(({ loss }) => loss.isBursting);
    for (const path of paths) {
      const { reach, size } = path;
      path.isAlive = surroundings.isAlive(path.peer);
      // Probes to a node that is down always fail, so ignore these failures. But keep a network fault that was
      // confirmed before the node went down, since the fault will still be there when the node returns.
      if (!thresholds.findsCuts || (!path.isAlive && !reach.isCut)) reach.forgive();
      if (!thresholds.findsMtu || (!path.isAlive && !size.isBad)) size.forgive();
    }
    const alive = paths.filter(({ isAlive }) => isAlive);
    if (thresholds.findsCuts) this.#probeReach(alive, nowMs);
    if (thresholds.findsMtu) this.#probeSize(alive, surroundings, nowMs);
  }

  /**
   * Sends the next pings on the links that are being tested for packet loss. If there are many such links, they take
   * turns.
   */
  burst(): void {
    const paths = this.#bursting;
    for (let i = 0; i < Math.min(paths.length, monitorLimits.burstLinks); i++) {
      this.#burstTurn = (this.#burstTurn + 1) % paths.length;
      const connection = paths[this.#burstTurn]?.connection ?? null;
      if (connection !== null) this.#links.requestEcho(connection);
    }
  }

  /**
   * A summary of the states of all links, used to detect changes. It changes when a link appears, disappears, fails or
   * recovers, and when a peer gets a new IP address.
   */
  get outline(): string {
    return this.#counted()
      .map((path) => [path.peer, path.isLossMeasured, ...faultsOf(path).map(({ fault }) => fault)].join())
      .concat([...this.#moved.keys()])
      .join();
  }

  /**
   * Builds the report that this node publishes about its network links. The report has a size limit, so links inside
   * the node's own zone are listed first. These links show whether a fault lies in one node or between two zones.
   */
  report(self: NodeId, zoneOf: (node: NodeId) => string | null, lagMs: number): LinkReport {
    const paths = this.#counted();
    const farness = (zone: string | null): number => Number(zone !== zoneOf(self));
    const zones = [...new Set(paths.flatMap(({ peer }) => zoneOf(peer) ?? []))]
      .map((zone) => ({ zone, ...totalsOf(paths.filter(({ peer }) => zoneOf(peer) === zone)) }))
      .sort((a, b) => farness(a.zone) - farness(b.zone) || b.links - a.links);
    const rank = ({ peer, fault }: FaultyLink): number => faults.length * farness(zoneOf(peer)) + faults.indexOf(fault);
    const bad = paths.flatMap(faultsOf).sort((a, b) => rank(a) - rank(b));
    return {
      ...totalsOf(paths),
      lagMs,
      zones: zones.slice(0, linkLimits.zones),
      bad: bad.slice(0, linkLimits.badLinks),
      ...(this.#moved.size > 0 && { moved: [...this.#moved.keys()].slice(-linkLimits.moved) }),
    };
  }

  #counted(): Path[] {
    return [...this.#paths.values()].filter(
      (path) => path.connection !== null || (path.isAlive && faultsOf(path).length > 0),
    );
  }

  #newPath(peer: NodeId, address: Address): Path {
    const windowMs = this.#windowMs;
    return {
      peer,
      address,
      connection: null,
      isAddressCurrent: true,
      isAlive: true,
      isLossMeasured: false,
      echoAtMs: Number.NEGATIVE_INFINITY,
      loss: new LossWindow(windowMs),
      delay: new DelayWindow(windowMs),
      size: new SizeCheck(windowMs),
      reach: new ReachCheck(windowMs),
    };
  }

  /**
   * Limits how many disconnected peers are remembered, so that no node collects the addresses of the whole network.
   * Faulty and recent paths are kept.
   */
  #dropSurplus(): void {
    const idle = [...this.#paths.values()].filter(({ connection }) => connection === null).reverse();
    const room = { discovered: monitorLimits.discoveredPaths as number, former: monitorLimits.formerPaths as number };
    for (const path of idle.sort((a, b) => faultsOf(b).length - faultsOf(a).length)) {
      const sort = this.#links.isDiscovered(path.address) ? 'discovered' : 'former';
      if (room[sort] === 0 || (sort === 'former' && !path.isAddressCurrent)) this.forget(path.peer);
      else room[sort] -= 1;
    }
  }

  #measure(path: Path, { lossRatio, delayMs }: Thresholds, echoIntervalMs: number, nowMs: number): void {
    const reading = path.connection === null ? null : this.#links.read(path.connection);
    path.isLossMeasured = reading !== null && reading.loss !== null;
    path.loss.update(reading?.loss ?? null, lossRatio, nowMs);
    path.delay.update(reading?.roundTripMs ?? null, delayMs, nowMs);
    if (path.connection === null || (nowMs < path.echoAtMs && !path.delay.needsSamples)) return;
    path.echoAtMs = nowMs + echoIntervalMs;
    this.#links.requestEcho(path.connection);
  }

  /**
   * If the packet loss of all links together looks too high, starts an exact measurement on each link. The total
   * reveals a low loss rate sooner than any single link does.
   */
  #poolLoss(paths: readonly Path[], threshold: number | null, nowMs: number): void {
    const good = paths.filter(({ isLossMeasured, loss }) => isLossMeasured && !loss.isBad);
    if (threshold === null || !isSuspicious(sumOf(good.map(({ loss }) => loss.recent)), threshold, 3)) return;
    for (const { loss } of good) loss.suspect(nowMs);
  }

  #probeReach(paths: readonly Path[], nowMs: number): void {
    const idle = paths.filter(({ connection }) => connection === null).length;
    const intervalMs = this.#windowMs * Math.max(1, idle / 6);
    const due = paths.filter(({ reach, connection }) => reach.isDue(connection !== null, intervalMs, nowMs));
    for (const { reach, address } of due.slice(0, monitorLimits.probesPerTick))
      reach.probe(this.#links, address, nowMs);
  }

  /**
   * Sends MTU probes: normally on one path in each evaluation window, and on all paths as soon as one path looks
   * faulty.
   */
  #probeSize(paths: readonly Path[], { isMtuReported }: Surroundings, nowMs: number): void {
    // Skip paths with packet loss or no connectivity, where an MTU probe would fail for another reason.
    const isDisturbed = ({ loss, reach }: Path): boolean => loss.isBursting || loss.isBad || reach.isCut;
    for (const path of paths) if (isDisturbed(path) && !path.size.isBad) path.size.forgive();
    const candidates = paths
      .filter((path) => path.size.isBad || (path.connection !== null && !isDisturbed(path)))
      .sort((a, b) => a.size.probedAtMs - b.size.probedAtMs || 0);
    const turn = nowMs >= this.#sizeTurnAtMs ? candidates.find(({ size }) => !size.isSuspect) : undefined;
    if (turn !== undefined) this.#sizeTurnAtMs = nowMs + this.#windowMs;
    const isOneSuspect = candidates.some(({ size }) => size.isSuspect && !size.isBad);
    const due = candidates.filter((path) =>
      path.size.isDue(path === turn || isOneSuspect || isMtuReported(path.peer), nowMs),
    );
    for (const { size, address } of due.slice(0, monitorLimits.probesPerTick)) size.probe(this.#links, address, nowMs);
  }
}

/** Returns the address without its port, which a NAT may change with each connection. */
function hostOf(address: Address): string {
  return address.replace(/:\d+$/, '');
}

function faultsOf({ peer, reach, size, loss, delay }: Path): FaultyLink[] {
  if (reach.isCut) return [{ peer, fault: 'cut' }];
  const found = [size.isBad ? ({ fault: 'mtu' } as const) : null, loss.fault, delay.fault];
  return found.flatMap((fault) => (fault === null ? [] : { peer, ...fault }));
}

function totalsOf(paths: readonly Path[]): LinkTotals {
  const lossLinks = paths.filter(({ isLossMeasured, loss }) => isLossMeasured || loss.isBad);
  const counts = lossLinks.map(({ loss }) => loss.recent).filter(({ sent }) => sent.packets > 0);
  const meanOf = (direction: 'sent' | 'received'): number =>
    counts.reduce((sum, count) => sum + ratioOf(count[direction]), 0) / counts.length;
  return {
    links: paths.length,
    lossLinks: lossLinks.length,
    lossRatio: counts.length === 0 ? null : Math.max(meanOf('sent'), meanOf('received')),
    roundTripMs: medianOf(paths.flatMap(({ delay }) => delay.roundTripMs ?? [])),
  };
}

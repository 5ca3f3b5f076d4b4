/**
 * A host's own requests never pass its firewall. So each node opens a TCP connection a minute to the ports at which its peers
 * have sites, at the address of the connection that it already has with that peer, and sends nothing.
 *
 * A port counts as blocked only if this node has reached the port before, and if all the while
 * - the connection with the peer has lasted, which a partition or a dead machine would have ended, and
 * - the peer has kept saying that a site at the port works, which a stopped server would have ended.
 *
 * When a peer no longer reports, the node keeps trying the ports that it has reached. The result tells whether the
 * peer's sites have gone too, and whether they have returned without Starling (absent-hosts.ts).
 */
import type { ConnectionId, EngineEvent } from '@starling/gossip';
import type { NodeId } from '@starling/gossip/format';
import type { Finding } from '@starling/monitor/api';
import { canonicalIp, type Task } from '@starling/runtime';
import { subjectId } from '../../core/causes/subject.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { type State, type StateDeclaration, stored } from '@starling/telemetry/records';
import { isLoopback } from '../../machine/connections.ts';
import { isUnreached, type ProbeOutcome } from '../../platform/probes/outcomes.ts';
import { maxReachedPorts, reachedPortsKind } from './reached-ports.ts';
import { entrancesKind, hostScope, isFailing } from '../../records/entrances/record.ts';
import { tagOf } from '../../records/served-ports.ts';
import { entranceIntervalMs } from './entrance-checks.ts';
import { entranceTimeoutMs } from './entrance-request.ts';
import { isUsualWebPort } from './published-ports.ts';

export interface SavedPort {
  readonly node: NodeId;
  readonly address: string;
  readonly port: number;
  /** A Unix time; 0 while the port accepts connections. */
  readonly blockedSinceMs: number;
}

export const reachedPortsFile: StateDeclaration<readonly SavedPort[]> = {
  name: 'reached-ports.json',
  maxBytes: 16_384,
  content: 'reached ports of peers',
  schema: stored.list(
    stored.object({ node: stored.text, address: stored.text, port: stored.integer, blockedSinceMs: stored.time }),
  ),
};

interface Target extends SavedPort {
  blockedSinceMs: number;
  wasReached: boolean;
  /** The attempts that have failed in a row. For a port that was reached, only the attempts that count as evidence. */
  failures: number;
  firstFailureMs: { readonly wallMs: number; readonly monotonicMs: number } | null;
  /** The attempts that have failed in a row since the peer stopped reporting. Undefined while the peer reports. */
  failuresInAbsence?: number | undefined;
  /** The next or the running attempt. */
  task?: Task | undefined;
}

type Surroundings = Needs<'network' | 'probes' | 'publish' | 'clock' | 'scheduler' | 'findings' | 'graph'>;

const maxPortsOfPeer = 3;
const retryMs = 5_000;
/** A peer notices within a minute that its own server has stopped. Packet loss rarely fails so many attempts in a row. */
const evidence = { minMs: 80_000, minFailures: 8 } as const;
const maxPauseMs = 6 * 3_600_000;

export class PortConfirmer {
  readonly #surroundings: Surroundings;
  readonly #saved: State<readonly SavedPort[]>;
  /** The connected peers, each with its address. */
  readonly #peers = new Map<NodeId, { readonly connection: ConnectionId; readonly address: string }>();
  #targets: Target[];
  #isTracked: boolean;

  constructor(surroundings: Surroundings, saved: State<readonly SavedPort[]>) {
    this.#surroundings = surroundings;
    this.#saved = saved;
    this.#targets = (saved.loaded ?? []).map((port) => ({
      ...port,
      wasReached: true,
      failures: 0,
      firstFailureMs: null,
    }));
    this.#isTracked = saved.loaded !== null;
    this.#publish();
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'member-changed') return this.#setAbsent(event.origin, event.state !== 'alive');
    if (event.type !== 'peer-up' && event.type !== 'peer-down') return;
    const { peer, connection } = event;
    if (event.type === 'peer-up')
      this.#peers.set(peer, { connection, address: canonicalIp(event.address.replace(/^\[|\]?:\d+$/g, '')) });
    else if (this.#peers.get(peer)?.connection === connection) this.#peers.delete(peer);
    for (const target of this.#targets) if (target.node === event.peer) forgetFailures(target);
    this.update(event.peer);
  }

  #setAbsent(node: NodeId, isAbsent: boolean): void {
    const changed = this.#targets.filter(
      (target) => target.node === node && target.wasReached && (target.failuresInAbsence !== undefined) !== isAbsent,
    );
    for (const target of changed) {
      // A new object discards the result of a running attempt.
      this.#remove(target);
      const next = { ...target, failuresInAbsence: isAbsent ? 0 : undefined };
      this.#targets.push(next);
      this.#schedule(next, isAbsent ? 0 : retryMs);
    }
    if (changed.length > 0) this.#publish();
  }

  /** Call this method when a node has published its entrances. */
  update(node: NodeId): void {
    const address = this.#peers.get(node)?.address;
    const own = this.#targets.filter((target) => target.node === node);
    if (address === undefined && own.length === 0) return;
    const ports = this.#portsOf(node);
    if (ports === undefined) return this.#publish();
    // A blocked port keeps its address, so that a new connection with the peer does not resolve the finding.
    const isKept = (target: Target): boolean =>
      ports.includes(target.port) && (target.blockedSinceMs > 0 || (address ?? target.address) === target.address);
    for (const target of own) if (!isKept(target)) this.#remove(target);
    if (address !== undefined && !isLoopback(address))
      for (const port of ports)
        if (!own.some((target) => target.port === port && isKept(target)))
          this.#add({ node, address, port, blockedSinceMs: 0 });
    for (const target of this.#targets)
      if (target.node === node && target.task === undefined) this.#schedule(target, retryMs);
    this.#publish();
  }

  /** Returns undefined if the sites of a node are unknown. */
  #portsOf(node: NodeId): number[] | undefined {
    const list = this.#surroundings.network.record(entrancesKind, node);
    if (list === undefined) return undefined;
    const ports = new Set(list.scope === hostScope ? list.entrances.map(({ port }) => port) : []);
    return [...ports]
      .sort((a, b) => Number(isUsualWebPort(b)) - Number(isUsualWebPort(a)) || a - b)
      .slice(0, maxPortsOfPeer);
  }

  #add(port: SavedPort): void {
    const isKnown = (node: NodeId): boolean => this.#surroundings.network.record(entrancesKind, node) !== undefined;
    const spare = this.#targets.find(
      ({ node, blockedSinceMs }) => !this.#peers.has(node) && (blockedSinceMs === 0 || !isKnown(node)),
    );
    if (this.#targets.length >= maxReachedPorts && spare !== undefined) this.#remove(spare);
    if (this.#targets.length < maxReachedPorts)
      this.#targets.push({ ...port, wasReached: false, failures: 0, firstFailureMs: null });
  }

  #remove(target: Target): void {
    target.task?.cancel();
    this.#targets = this.#targets.filter((other) => other !== target);
  }

  #schedule(target: Target, delayMs: number): void {
    target.task = this.#surroundings.scheduler.after(delayMs, () => this.#confirm(target));
  }

  async #confirm(target: Target): Promise<void> {
    const { probes, clock } = this.#surroundings;
    const { address, port } = target;
    if (!this.#needsAttempts(target)) {
      target.task = undefined;
      return;
    }
    const start = clock.now();
    const request = {
      target: { protocol: 'tcp', host: address, port, path: '' },
      timeoutMs: entranceTimeoutMs,
    } as const;
    const { outcome } = await probes.probe(request);
    if (!this.#targets.includes(target)) return;
    const before = [target.wasReached, target.blockedSinceMs, isLost(target)].join();
    if (target.failuresInAbsence !== undefined)
      target.failuresInAbsence = isUnreached(outcome) ? target.failuresInAbsence + 1 : 0;
    this.#judge(target, outcome, start);
    const isUndecided = target.firstFailureMs !== null && target.blockedSinceMs === 0;
    this.#schedule(target, isUndecided ? retryMs : Math.min(maxPauseMs, pauseMsOf(target)));
    if ([target.wasReached, target.blockedSinceMs, isLost(target)].join() !== before) this.#publish();
  }

  #needsAttempts({ node, blockedSinceMs, failuresInAbsence }: Target): boolean {
    if (this.#peers.has(node)) return true;
    const { network } = this.#surroundings;
    const isRetired = network.statuses().some(({ id, stopReason }) => id === node && stopReason === 'retired');
    if (network.record(entrancesKind, node) === undefined || (isRetired && blockedSinceMs === 0)) return false;
    // A blocked port is tried without the peer too, since only a connection ends its finding.
    return blockedSinceMs > 0 || failuresInAbsence !== undefined;
  }

  #judge(target: Target, outcome: ProbeOutcome, start: NonNullable<Target['firstFailureMs']>): void {
    if (outcome === 'passed') {
      target.wasReached = true;
      target.blockedSinceMs = 0;
    }
    if (!isUnreached(outcome) || (target.wasReached && !this.#servesItself(target))) return forgetFailures(target);
    target.failures++;
    if (!target.wasReached) return;
    const first = (target.firstFailureMs ??= start);
    const hasLasted = this.#surroundings.clock.now().monotonicMs - first.monotonicMs >= evidence.minMs;
    if (!hasLasted || target.failures < evidence.minFailures || target.blockedSinceMs > 0) return;
    if (this.#isToldByClient(target.node)) forgetFailures(target);
    else target.blockedSinceMs = Math.round(first.wallMs);
  }

  /** A balancer or a check that needs one of the ports notices the firewall first. A second message would add nothing. */
  #isToldByClient(node: NodeId): boolean {
    const { findings, graph } = this.#surroundings;
    const ports = this.#portsOf(node) ?? [];
    const needsPort = ({ id, about = '' }: Finding, port: number): boolean =>
      id === `dependency-unreachable:${tagOf(node)}:${port}` ||
      (about.startsWith('check/') &&
        graph()
          .needsOf(about)
          .some(({ subject }) => subject === subjectId('port', node, String(port))));
    return findings().some(
      (finding) =>
        finding.node !== node &&
        finding.isQuiet !== true &&
        kindOf(finding.cause).effect === 'stops' &&
        ports.some((port) => needsPort(finding, port)),
    );
  }

  #servesItself({ node, port }: Target): boolean {
    const { network } = this.#surroundings;
    const sites = network.record(entrancesKind, node)?.entrances.filter((site) => site.port === port) ?? [];
    return (
      this.#peers.has(node) &&
      sites.some((site) => site.usual !== 'none' && !isFailing(site)) &&
      network.statuses().some(({ id, state }) => id === node && state === 'alive')
    );
  }

  #publish(): void {
    const reached = (): Target[] => this.#targets.filter(({ wasReached }) => wasReached);
    const stated = reached()
      .filter(
        (target) => target.blockedSinceMs > 0 || this.#peers.has(target.node) || target.failuresInAbsence !== undefined,
      )
      .map((target) => ({
        server: tagOf(target.node),
        port: target.port,
        blockedSinceMs: target.blockedSinceMs,
        ...(isLost(target) && { isLost: true }),
      }))
      .sort((a, b) => b.blockedSinceMs - a.blockedSinceMs);
    const faults = stated.flatMap((report) =>
      report.blockedSinceMs > 0 || report.isLost === true ? `${report.server} ${report.port}` : [],
    );
    this.#surroundings.publish(reachedPortsKind, stated, { faults });
    this.#isTracked ||= stated.length > 0;
    if (!this.#isTracked) return;
    this.#saved.track(() =>
      reached().map(({ node, address, port, blockedSinceMs }) => ({ node, address, port, blockedSinceMs })),
    );
    void this.#saved.save();
  }
}

/**
 * The pause grows with each failure, because a port that was never reached may be closed to this node on purpose, and the address of
 * a dead machine may pass to a stranger.
 */
function pauseMsOf({ wasReached, failures, failuresInAbsence = 0 }: Target): number {
  return wasReached ? entranceIntervalMs * Math.max(1, failuresInAbsence / 2) : 15_000 * 4 ** failures;
}

function isLost({ failuresInAbsence = 0 }: Target): boolean {
  return failuresInAbsence > 0;
}

function forgetFailures(target: Target): void {
  target.firstFailureMs = null;
  if (target.wasReached) target.failures = 0;
}

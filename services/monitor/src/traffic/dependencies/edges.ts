/**
 * The ledger of the servers that this machine uses. An edge is earned by regular use, fades when it is no longer used, and
 * fails only while attempts fail. The ledger does no I/O and has no clock.
 */
import { groupBy, minuteMs } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { tagOf } from '../../records/served-ports.ts';
import { Sustained } from '../../platform/sustained.ts';
import { areNearPorts } from './pools.ts';
import { byUrgency, dependencyLimits, urgency, type Use, type UseState } from '../../records/used-ports.ts';
import { haveRefusalsRisen, isProbeDue, type RefusalCounts } from './refusals.ts';
import { evidenceOf, freshMs, isInUse, renewedPortsOf, type Sighting } from './sightings.ts';
import type { PortMove } from './traits.ts';

export type { Sighting };

export const edgeLimits = {
  /** An edge is earned once it was seen in use for this long, in at least three scans. */
  earnMs: 110_000,
  idleMs: 5 * minuteMs,
  /** An unused edge is kept for as long as it was used, within these bounds. So the edge of a backup is soon forgotten. */
  minKeptMs: 10 * minuteMs,
  maxKeptMs: 24 * 60 * minuteMs,
  /** The ledger has room for this many earned edges, and for as many candidates. */
  edges: 512,
} as const;

/**
 * What the server says about its port. `unknown` means that it says nothing. A server
 * outside the network counts as `open`.
 */
export type ServerState = 'open' | 'closed' | 'absent' | 'unknown';

/**
 * How long attempts must fail before an edge is `failing`. A closed port may be a deployment, and a fault of a port or a
 * machine has its own finding.
 */
const failingAfterMs: Readonly<Record<ServerState, number>> = {
  open: 45_000,
  // This time also applies after a server has returned, because TCP waits up to two minutes between two attempts.
  unknown: 150_000,
  closed: 5 * minuteMs,
  absent: Number.POSITIVE_INFINITY,
};
/** A failure ends once there has been no failed attempt for this long. */
const suspectHoldMs = minuteMs;
const failingHoldMs = 5 * minuteMs;
/** Refusals are blamed on an edge only if they began within this time of its last use. */
const refusalLeadMs = 2 * minuteMs;
/** A deployment may keep the old server running for this time after the new server has got its first connection. */
const overlapMs = 15 * minuteMs;

/** An earned edge as it is saved. The address stays on this machine. */
export interface SavedEdge {
  /** Null for a server that is not known to be a member. */
  readonly node: NodeId | null;
  readonly address: string;
  readonly port: number;
  units: readonly string[];
  /** How long the edge was seen in use, up to `maxKeptMs`. */
  usedMs: number;
  /** The port from which the client has moved to this edge: a similar port, or this port of another server. */
  formerPort?: number;
  /** Present while the edge is failing. `sinceMs` is a Unix time. */
  readonly failure?: { readonly sinceMs: number; readonly isRefused: boolean };
  /** Present in place of `failure` while attempts fail, but have not failed for long enough yet. */
  readonly suspicion?: SavedEdge['failure'];
}

interface Failure {
  readonly sinceMs: number;
  isRefused: boolean;
  lastEvidenceMs: number;
  server: ServerState;
  delayMs: number;
  delay: Sustained;
  /** True if the server was closed or absent during this failure. */
  wasServerDown: boolean;
}

export interface Edge extends Omit<SavedEdge, 'failure' | 'suspicion'> {
  readonly firstSeenMs: number;
  lastUsedMs: number;
  scansInUse: number;
  /** The number of scans in a row that saw the edge in use, up to its last use. */
  streak: number;
  clientPorts: ReadonlySet<number>;
  /** The client's ports of working connections that began after the stuck connections, which a NAT may have forgotten. */
  renewedPorts: readonly number[];
  traces: number;
  /** The machine's refused connections in a minute, at the last scans that saw the edge in use. */
  failedOpensInUse: readonly number[];
  /** True while a server at an unknown address may be a member. Such an edge is not earned. */
  isAmbiguous: boolean;
  /** True if only a login session or a scheduled job uses the server. Such an edge is not earned. */
  isIncidental: boolean;
  /** When the server has accepted a probe, since the last use of the edge and the last refused probe. */
  acceptedProbesMs: readonly number[];
  failure: Failure | null;
}

export interface EdgeScan extends RefusalCounts {
  readonly sightings: readonly Sighting[];
  readonly nowMs: number;
  readonly wallMs: number;
  /** When other machines began to refuse unusually many connections of this machine, or null. */
  readonly refusedSinceMs: number | null;
  /** True while unusually many packets of this machine get no answer. */
  readonly hasTimeouts: boolean;
  readonly serverState: (edge: Edge) => ServerState;
  /** Returns false if refusals cannot be why the connections of an edge are gone, as when its client has ended. */
  readonly mayBeRefused: (edge: Edge) => boolean;
}

export class EdgeLedger {
  readonly #edges = new Map<string, Edge>();
  #scannedAtMs: number;

  constructor(saved: readonly SavedEdge[], nowMs: number) {
    this.#scannedAtMs = nowMs;
    for (const { suspicion, failure = suspicion, ...known } of saved) {
      // A saved edge that the first scan sees in use counts as steady, so a refusal right after a restart is noticed.
      const history = { lastUsedMs: nowMs, scansInUse: 3, streak: 2 };
      const edge = { ...newEdge(known, Number.NEGATIVE_INFINITY), ...known, ...history };
      if (failure !== undefined)
        edge.failure = {
          ...failure,
          lastEvidenceMs: nowMs,
          server: 'open',
          delayMs: suspicion === undefined ? 0 : failingAfterMs.open,
          delay: new Sustained(suspicion === undefined),
          wasServerDown: false,
        };
      this.#edges.set(keyOf(edge), edge);
    }
  }

  get all(): Edge[] {
    return [...this.#edges.values()];
  }

  get earned(): Edge[] {
    return this.all.filter(isEarned);
  }

  /** True while a failure is new and its server seems well, so that the sockets should be scanned often. */
  hasNewFailure(wallMs: number): boolean {
    return this.all.some(
      ({ failure }) =>
        failure?.delay.isFiring === false && failure.server === 'open' && wallMs - failure.sinceMs < failingHoldMs,
    );
  }

  /** Returns the edges whose servers may refuse connections, although they do not say that they are down. */
  // oxlint-disable-next-line complexity
  update(scan: EdgeScan): Edge[] {
    const elapsedMs = scan.nowMs - this.#scannedAtMs;
    const sightings = new Map<Edge, Sighting[]>();
    let room = 2 * edgeLimits.edges - this.#edges.size;
    for (const sighting of scan.sightings) {
      const place = { node: sighting.node, address: sighting.flow.address, port: sighting.flow.port };
      const known = this.#edges.get(keyOf(place));
      const edge = known ?? (isInUse(sighting) && room-- > 0 ? newEdge(place, scan.nowMs) : null);
      if (edge === null) continue;
      this.#edges.set(keyOf(place), edge);
      sightings.set(edge, [...(sightings.get(edge) ?? []), sighting]);
    }
    for (const edge of this.all) edge.renewedPorts = renewedPortsOf(edge, sightings.get(edge) ?? []);
    const evidence = new Map(this.all.map((edge) => [edge, evidenceOf(edge, sightings.get(edge) ?? [], elapsedMs)]));
    for (const [edge, seen] of evidence) {
      edge.clientPorts = new Set(sightings.get(edge)?.flatMap(({ flow }) => [...flow.clientPorts]));
      edge.traces = sightings.get(edge)?.[0]?.flow.traces ?? 0;
      if (seen !== 'used') continue;
      this.#noteUse(edge, scan.nowMs);
      edge.failedOpensInUse = [...edge.failedOpensInUse, scan.failedOpens ?? 0].slice(-3);
    }
    const unused = this.earned.filter(
      (edge) => evidence.get(edge) === 'nothing' && !this.#isReplaced(edge, scan.nowMs),
    );
    const suspected = this.#refusedEdges(scan, unused);
    const refused = suspected.filter((edge) => !isCleared(edge, scan));
    const doubtful = unused
      .filter((edge) => isProbeDue(edge, scan.nowMs) && !isDown(scan.serverState(edge)))
      .filter((edge) => suspected.includes(edge) || mayServerRefuse(edge, scan));
    for (const [edge, seen] of evidence) {
      // After a failover, connections to the old server stay stuck for a quarter of an hour, and nobody waits for them.
      const isUnanswered = seen === 'connecting' || (seen === 'stuck' && !this.#isReplaced(edge, scan.nowMs));
      if (isEarned(edge) && (isUnanswered || refused.includes(edge))) noteFailure(edge, !isUnanswered, scan);
      else if (this.#hasFaded(edge, scan)) this.#edges.delete(keyOf(edge));
    }
    this.#scannedAtMs = scan.nowMs;
    return doubtful;
  }

  /** Starts or ends the failure of an edge that `update` has returned, according to a probe of its server. */
  noteProbe(edge: Edge, isRefused: boolean, scan: EdgeScan): void {
    edge.acceptedProbesMs = isRefused ? [] : [...edge.acceptedProbesMs, scan.nowMs];
    if (isRefused) return noteFailure(edge, true, scan);
    if (edge.failure?.isRefused === true && !edge.failure.delay.isFiring && isCleared(edge, scan)) edge.failure = null;
  }

  /** Extends the result of an old scan up to a time until which the kernel's counters have shown no trouble. */
  extendLastScan(untilMs: number): void {
    if (untilMs - this.#scannedAtMs < minuteMs) return;
    for (const edge of this.earned) if (edge.lastUsedMs === this.#scannedAtMs) this.#noteUse(edge, untilMs);
    this.#scannedAtMs = untilMs;
  }

  /** Adds an edge that the same client has earned on another machine, or to another port of the same server. */
  inherit(place: Place): void {
    const known = this.#edges.get(keyOf(place));
    if ((known !== undefined && isEarned(known)) || this.#edges.size >= 2 * edgeLimits.edges) return;
    const earned = { usedMs: edgeLimits.earnMs, scansInUse: 3, streak: 3, lastUsedMs: this.#scannedAtMs };
    this.#edges.set(keyOf(place), { ...newEdge(place, Number.NEGATIVE_INFINITY), ...earned });
  }

  /** Returns one entry for each earned edge. A ledger of a network namespace has names in place of addresses. */
  usesByAddress(): (Use & Pick<Edge, 'address'>)[] {
    return this.earned.flatMap((edge) =>
      [useOf([edge], this.#scannedAtMs)].flat().map((use) => ({ ...use, address: edge.address })),
    );
  }

  /**
   * Finds the new edges to members that have taken over from an edge which fails, or whose server is down. Such an edge
   * is earned at once, so that other nodes learn in time that the client is still served.
   */
  adoptSuccessors(serverState: EdgeScan['serverState']): void {
    const used = this.all.filter(({ lastUsedMs }) => lastUsedMs === this.#scannedAtMs);
    const young = used.filter(({ firstSeenMs }) => this.#scannedAtMs - firstSeenMs < 2 * overlapMs);
    const isLost = (edge: Edge): boolean =>
      !used.includes(edge) && (edge.failure !== null || isDown(serverState(edge)));
    for (const former of young.length === 0 ? [] : this.earned.filter(isLost))
      for (const edge of young.filter((candidate) => isSuccessor(candidate, former))) {
        earn(edge);
        if (edge.units.length === 0) edge.units = former.units;
        edge.formerPort ??= former.port;
      }
  }

  moves(): PortMove[] {
    return this.earned.flatMap(({ formerPort, port }) =>
      formerPort === undefined ? [] : { from: formerPort, to: port },
    );
  }

  /** Turns the edges to an address into edges to the member that has this address now. */
  identify(nodeAt: (address: string) => NodeId | null): void {
    for (const edge of this.all) {
      const node = nodeAt(edge.address);
      if (node === null || node === edge.node) continue;
      this.#edges.delete(keyOf(edge));
      const identified = { ...edge, node, isAmbiguous: false };
      if (!this.#edges.has(keyOf(identified))) this.#edges.set(keyOf(identified), identified);
    }
  }

  forget(node: NodeId): void {
    for (const edge of this.all) if (edge.node === node) this.#edges.delete(keyOf(edge));
  }

  /** Returns the earned edges in the form in which they are published: without addresses, and with failures first. */
  uses(): Use[] {
    const groups = groupBy(this.earned, ({ node, port }) => `${node ?? ''} ${port}`);
    const uses = [...groups.values()].flatMap((edges) => useOf(edges, this.#scannedAtMs));
    return byUrgency(uses);
  }

  save(): SavedEdge[] {
    return this.earned.map(({ node, address, port, units, usedMs, formerPort, failure }) => ({
      node,
      address,
      port,
      units,
      // Round down to a power of two, so that the file is rarely written.
      usedMs: edgeLimits.earnMs * 2 ** Math.floor(Math.log2(usedMs / edgeLimits.earnMs)),
      ...(formerPort !== undefined && { formerPort }),
      ...(failure !== null && savedFormOf(failure)),
    }));
  }

  #noteUse(edge: Edge, nowMs: number): void {
    const isInRow = edge.lastUsedMs === this.#scannedAtMs;
    const wasEarned = isEarned(edge);
    if (isInRow) edge.usedMs = Math.min(edgeLimits.maxKeptMs, edge.usedMs + nowMs - edge.lastUsedMs);
    edge.streak = isInRow ? edge.streak + 1 : 1;
    edge.scansInUse++;
    edge.lastUsedMs = nowMs;
    edge.acceptedProbesMs = [];
    edge.failure = null;
    if (!wasEarned && isEarned(edge) && this.earned.length > edgeLimits.edges) this.#edges.delete(keyOf(edge));
  }

  /**
   * Returns the edges that explain the machine's refused connections. The kernel only counts refusals, so they are blamed on
   * a steadily used edge whose connections vanished when the refusals began. If several edges vanished, some may merely have
   * lost their traffic, so only the edges with a closed port are blamed.
   */
  #refusedEdges(scan: EdgeScan, unused: readonly Edge[]): Edge[] {
    const { refusedSinceMs, nowMs, serverState, mayBeRefused } = scan;
    const leadMs = refusalLeadMs + nowMs - this.#scannedAtMs;
    const isNearRefusals = ({ lastUsedMs }: Edge): boolean =>
      Math.abs((refusedSinceMs ?? Infinity) - lastUsedMs) <= leadMs;
    const hasVanished = (edge: Edge): boolean =>
      refusedSinceMs !== null && (edge.failure?.isRefused === true || (edge.streak >= 3 && isNearRefusals(edge)));
    // Older refusals and this machine's own resets can mask a surge, so a closed port needs only a rise since its last use.
    const hasRisen = (edge: Edge): boolean => serverState(edge) === 'closed' && haveRefusalsRisen(edge, scan);
    const vanished = unused.filter((edge) => (hasVanished(edge) || hasRisen(edge)) && mayBeRefused(edge));
    const closed = vanished.filter((edge) => isDown(serverState(edge)));
    // A server that has just gone down explains the refusals, also while old traces still show its edge in use.
    const isExplained = this.earned.some((edge) => isDown(serverState(edge)) && isNearRefusals(edge));
    if (closed.length > 0) return closed;
    if (vanished.length === 1 && !isExplained) return vanished;
    return vanished.filter(({ failure }) => failure?.delay.isFiring === true);
  }

  /** Returns true if the machine has moved on to another server with the same port. */
  #isReplaced({ port, lastUsedMs }: Edge, nowMs: number): boolean {
    return this.all.some(
      (other) => other.port === port && other.lastUsedMs === nowMs && other.firstSeenMs >= lastUsedMs - minuteMs,
    );
  }

  /** Ends a failure that has no more evidence, and returns true if the edge should be forgotten. */
  #hasFaded(edge: Edge, { nowMs, hasTimeouts }: EdgeScan): boolean {
    const { failure } = edge;
    if (failure?.delay.isFiring === true) {
      // A scan can miss the short attempts of a client, but the kernel still counts their timeouts.
      if (hasTimeouts && !failure.isRefused) failure.lastEvidenceMs = nowMs;
      // The client has given up. The edge must be earned again, so that rare retries do not repeat the finding.
      return nowMs - failure.lastEvidenceMs > failingHoldMs;
    }
    if (failure !== null && nowMs - failure.lastEvidenceMs > suspectHoldMs) edge.failure = null;
    const keptMs = isEarned(edge) ? Math.max(edgeLimits.minKeptMs, edge.usedMs) : edgeLimits.earnMs;
    return edge.failure === null && nowMs - edge.lastUsedMs > keptMs;
  }
}

function savedFormOf({ sinceMs, isRefused, delay }: Failure): Pick<SavedEdge, 'failure' | 'suspicion'> {
  return delay.isFiring ? { failure: { sinceMs, isRefused } } : { suspicion: { sinceMs, isRefused } };
}

/** Returns true if the connections of an edge vanished when the refusals of its machine rose. */
function mayServerRefuse(edge: Edge, scan: EdgeScan): boolean {
  const isRecent = edge.failure?.isRefused === true || scan.nowMs - edge.lastUsedMs <= refusalLeadMs;
  // Refusals within the machine come from a local service that has ended, and the edge may be of that service.
  return isRecent && scan.refusedSinceMs !== null && haveRefusalsRisen(edge, scan);
}

/** Returns true if a probe has cleared the server of an unknown client. A firewall may reject only a named client. */
function isCleared(edge: Edge, { serverState }: EdgeScan): boolean {
  return edge.acceptedProbesMs.length > 0 && edge.units.length === 0 && !isDown(serverState(edge));
}

/** Returns true if an edge began when an older edge of the same client ended, at the same port or a similar one. */
function isSuccessor(edge: Edge, former: Edge): boolean {
  const { node, port, units, firstSeenMs } = edge;
  if (node === null || former.node === null || edge.isIncidental || edge.scansInUse < 2) return false;
  const isSameClient = units.length === 0 || units.some((unit) => former.units.includes(unit));
  const isLater = firstSeenMs - former.firstSeenMs >= edgeLimits.earnMs;
  const delayMs = firstSeenMs - former.lastUsedMs;
  // On another machine, a similar port counts only for a named client, because all unnamed programs look like one client.
  const isAlike = node === former.node || units.length > 0 ? areNearPorts(port, former.port) : port === former.port;
  return isSameClient && isLater && isAlike && delayMs >= -overlapMs && delayMs <= refusalLeadMs;
}

function noteFailure(edge: Edge, isRefused: boolean, { nowMs, wallMs, refusedSinceMs, serverState }: EdgeScan): void {
  const isNew = edge.failure === null;
  const server = serverState(edge);
  const delayMs = failingAfterMs[server];
  const delay = new Sustained();
  const failure = (edge.failure ??= {
    sinceMs: wallMs,
    isRefused,
    lastEvidenceMs: nowMs,
    server,
    delayMs,
    delay,
    wasServerDown: false,
  });
  // The kernel counts refusals at once, whereas a scan sees only later that the connections are gone.
  const startMs = Math.max(refusedSinceMs ?? nowMs, edge.lastUsedMs, nowMs - freshMs);
  if (isNew && isRefused) delay.update(true, startMs, { forMs: delayMs });
  if (server !== failure.server) {
    // The delay starts again when the server has changed, because the client needs time to notice the change.
    if (isDown(failure.server) && server === 'open') failure.delay = delay;
    else failure.delay.update(undefined, nowMs, { forMs: 0 });
    failure.server = server;
    failure.delayMs = Math.max(delayMs, failingAfterMs.unknown);
  }
  failure.wasServerDown ||= isDown(server);
  failure.isRefused = isRefused;
  failure.lastEvidenceMs = nowMs;
  failure.delay.update(true, nowMs, { forMs: failure.delayMs });
}

function isDown(server: ServerState): boolean {
  return server === 'closed' || server === 'absent';
}

function stateOf({ failure, lastUsedMs }: Edge, scannedAtMs: number): UseState {
  if (failure !== null) return failure.delay.isFiring ? 'failing' : 'suspect';
  return scannedAtMs - lastUsedMs > edgeLimits.idleMs ? 'idle' : 'working';
}

/** Folds the edges to one port of one member, or to one port of all servers outside the network, into one entry. */
function useOf(edges: readonly Edge[], nowMs: number): Use | [] {
  const [worst] = [...edges].sort((a, b) => urgency.indexOf(stateOf(a, nowMs)) - urgency.indexOf(stateOf(b, nowMs)));
  if (worst === undefined) return [];
  const { node, port, failure } = worst;
  // A scan can miss short connections, so another server need not be in use at this very moment.
  const hasWorkedSince = (edge: Edge): boolean =>
    edge.lastUsedMs > worst.lastUsedMs && stateOf(edge, nowMs) === 'working';
  const units = new Set([worst, ...edges].flatMap((edge) => edge.units));
  return {
    server: node === null ? null : tagOf(node),
    port,
    units: [...units].slice(0, dependencyLimits.unitsPerUse),
    state: stateOf(worst, nowMs),
    sinceMs: Math.round(failure?.sinceMs ?? 0),
    isRefused: failure?.isRefused ?? false,
    awaitsServer: failure?.wasServerDown === true && (failure.server !== 'open' || !failure.delay.isFiring),
    isPartial:
      failure !== null && (edges.some(hasWorkedSince) || (failure.isRefused && worst.acceptedProbesMs.length > 0)),
  };
}

type Place = Pick<Edge, 'node' | 'address' | 'port'>;

function newEdge(place: Place, nowMs: number): Edge {
  return {
    ...place,
    units: [],
    usedMs: 0,
    firstSeenMs: nowMs,
    lastUsedMs: nowMs,
    scansInUse: 0,
    streak: 0,
    clientPorts: new Set(),
    renewedPorts: [],
    traces: 0,
    failedOpensInUse: [],
    isAmbiguous: false,
    isIncidental: false,
    acceptedProbesMs: [],
    failure: null,
  };
}

function keyOf({ node, address, port }: Place): string {
  return `${node ?? address} ${port}`;
}

/** Spares an edge the rest of its probation. */
export function earn(edge: Edge): void {
  edge.usedMs = Math.max(edge.usedMs, edgeLimits.earnMs);
  edge.scansInUse = Math.max(edge.scansInUse, 3);
}

export function isEarned({ usedMs, scansInUse, isIncidental, isAmbiguous }: Edge): boolean {
  return usedMs >= edgeLimits.earnMs && scansInUse >= 3 && !isIncidental && !isAmbiguous;
}

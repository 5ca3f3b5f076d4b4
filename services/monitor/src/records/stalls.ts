/**
 * The stalls of a starved node's process, which make the node a late and doubtful reporter.
 *
 * On an overbooked hypervisor, a node may run for two seconds in twenty. Its peers then lose it again and again, and it
 * loses them, although every machine is up. So stalls lengthen the patience of the finders: while an absence is no longer
 * than recent stalls explain, the last records of the absent node still count as evidence, as if the node were alive. Its
 * finding `missing` exists from the verdict of the failure detector on, and sends no message while the patience lasts.
 *
 * A node cannot publish its first stall before that stall ends. So the finders are also patient, for a short time, with a
 * node whose port still accepts connections.
 */
import type { NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { kindNumbers } from '../manifest.ts';
import type { FinderView, NetworkSnapshot } from './finder-view.ts';
import { codecOf, field, type RecordKind } from '@starling/telemetry/records';
import { isShutOut } from './expired-certificates.ts';

/** A time in which the node's process did not run, although work was due. */
export interface Stall {
  /** The end of the stall: Unix time by the clock of the node. */
  readonly atMs: number;
  readonly durationMs: number;
}

export const stallLimits = {
  /** A shorter stall is published only as the longest of a series. */
  minMs: 3_000,
  /** A longer stall is a suspended machine, which is no overload. */
  maxMs: 120_000,
  maxPublished: 8,
  /** A node counts as starved from this number of recent stalls on. */
  starvedCount: 3,
} as const;

const patience = {
  /** The stalls of this time count. */
  windowMs: 5 * 60_000,
  /** Two nodes must run at the same moment to connect, so an absence lasts several times as long as the stalls. */
  factor: 3,
  /**
   * The minimum for an absent node that has itself stalled for seconds. The first stalls of a starvation are the shortest,
   * and the absent node cannot publish its later stalls.
   */
  minMs: 60_000,
  /** A machine that is absent for this long is missing, unless a starved node knows that its port is open. */
  maxMs: 120_000,
} as const;

const stallField = field.object<Stall>({ atMs: field.time, durationMs: field.integer(stallLimits.maxMs) });

/**
 * @clause 4.18
 * @see Stall
 */
export const stallsKind: RecordKind<readonly Stall[]> = {
  name: 'stalls',
  number: kindNumbers.stalls,
  priority: 'essential',
  summary: 'When the process of the node last stalled for seconds, and for how long.',
  examples: [[], [{ atMs: 1_800_000_000_000, durationMs: 4_200 }]],
  ...codecOf(field.list(stallField, stallLimits.maxPublished)),
};

/** A lost peer whose gossip port has still accepted a connection. */
export interface ListeningPeer {
  readonly node: NodeId;
  /** The time of the probe: Unix time by the clock of the reporter. */
  readonly atMs: number;
}

export const listeningLimits = {
  /** The patience after the loss. It covers a stall of twenty seconds, and the new connection afterwards. */
  waitMs: 25_000,
  /** The patience of a starved node after a probe. It covers the stalls until the result of the next probe. */
  starvedWaitMs: 75_000,
  /** A starved node calls a frozen process missing after this time, although its port accepts connections. */
  maxAbsenceMs: 5 * 60_000,
  maxPublished: 4,
} as const;

const listeningField = field.object<ListeningPeer>({ node: field.text(64), atMs: field.time });

/**
 * @clause 4.18
 * The record lists, by node id, former peers whose gossip port accepted a TCP connection (2.8) at `atMs`. The origin
 * probes when it loses a peer, and after each own stall while that peer is silent. For 25 s, no sender announces the
 * absence of such a node, unless the node has been silent for 120 s. For a sender with three recent stalls, these times
 * are 75 s and 5 minutes.
 */
export const listeningPeersKind: RecordKind<readonly ListeningPeer[]> = {
  name: 'listening-peers',
  number: kindNumbers['listening-peers'],
  priority: 'essential',
  summary: 'The peers that have stopped answering, although their port still accepted a connection.',
  examples: [[], [{ node: 'ab'.repeat(32), atMs: 1_800_000_000_000 }]],
  ...codecOf(field.list(listeningField, listeningLimits.maxPublished)),
};

/** Returns the network without the absences that the stalls of either node explain. */
export function withPatience(view: FinderView): NetworkSnapshot {
  const { cutOffSince, ...connected } = view.asOf;
  if (cutOffSince === undefined && !view.nodes.some(isSilent)) return view;
  let listening: ReadonlySet<NodeId> | undefined;
  const isSelfStarved = isStarved(connected.node, view);
  const waitMs = isSelfStarved ? listeningLimits.starvedWaitMs : listeningLimits.waitMs;
  const maxAbsenceMs = isSelfStarved ? listeningLimits.maxAbsenceMs : patience.maxMs;
  const isExcused = (id: NodeId, absenceMs: number): boolean =>
    absenceMs < allowedAbsenceMs(id, view) ||
    (absenceMs < maxAbsenceMs && (listening ??= listeningNodesOf(view, waitMs)).has(id));
  const nodes = view.nodes.map((node) =>
    isSilent(node) && isExcused(node.id, 1_000 * node.ageSeconds) ? asAlive(node) : node,
  );
  const cutOffMs = Date.parse(connected.time) - Date.parse(cutOffSince ?? '');
  const expectsPeer =
    cutOffSince !== undefined &&
    nodes.some(({ id, state }) => id !== connected.node && state === 'alive' && isExcused(id, cutOffMs));
  return { asOf: expectsPeer ? connected : view.asOf, nodes, record: view.record };
}

/** Returns by how much the stalls of a node and of this node can delay the records of that node. */
export function patienceMsWith(node: NodeId, view: FinderView): number {
  const stalls = [...recentStallsOf(view.asOf.node, view), ...recentStallsOf(node, view)];
  const stalledMs = stalls.reduce((sum, { durationMs }) => sum + durationMs, 0);
  return Math.min(patience.maxMs, patience.factor * stalledMs);
}

export function isStarved(node: NodeId, view: FinderView): boolean {
  return recentStallsOf(node, view).length >= stallLimits.starvedCount;
}

/** Returns the published stalls of a node that count at a Unix time. */
export function recentStalls(published: readonly Stall[] | undefined, wallMs: number): Stall[] {
  return (published ?? []).filter(({ atMs }) => Math.abs(wallMs - atMs) < patience.windowMs);
}

/** Returns for how long a node may be absent before it counts as missing; 0 if neither node has stalled lately. */
function allowedAbsenceMs(node: NodeId, view: FinderView): number {
  const hasStalled = recentStallsOf(node, view).some(({ durationMs }) => durationMs >= stallLimits.minMs);
  return Math.max(hasStalled ? patience.minMs : 0, patienceMsWith(node, view));
}

function listeningNodesOf({ nodes, record, ageMs }: FinderView, waitMs: number): Set<NodeId> {
  const recent = nodes.flatMap(({ id }) =>
    (record(listeningPeersKind, id) ?? []).filter(({ atMs }) => Math.abs(ageMs(id, atMs)) < waitMs),
  );
  return new Set(recent.map(({ node }) => node));
}

export function isSilent({ state, stopReason }: NodeStatus): boolean {
  return (state === 'suspect' || state === 'failed') && !isShutOut(stopReason);
}

function recentStallsOf(node: NodeId, { record, ageMs }: FinderView): Stall[] {
  return (record(stallsKind, node) ?? []).filter(({ atMs }) => Math.abs(ageMs(node, atMs)) < patience.windowMs);
}

function asAlive(node: NodeStatus): NodeStatus {
  const { missingSince: _since, stopReason: _reason, ...present } = node;
  return { ...present, state: 'alive' };
}

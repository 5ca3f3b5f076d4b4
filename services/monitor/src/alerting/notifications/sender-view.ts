/** What a node needs to know about the other nodes in order to send notifications without duplicates. */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { KnownNetwork } from '@starling/telemetry/feature';
import { notificationsKind, senderKind, type SenderState } from '../../records/notification-records.ts';
import { recentStalls, stallsKind } from '../../records/stalls.ts';

/** A sender that has fallen silent may only be stalled. For this long it keeps its claims. */
const maxSilenceSeconds = 45;
/** Starved senders can lose each other for this long. A slow sender keeps its turn, so that both agree on their order. */
const maxSlowSilenceSeconds = 120;

export interface SenderView {
  readonly nodeOf: (node: NodeId) => NodeStatus | undefined;
  readonly zoneOf: (node: NodeId) => string | undefined;
  /** The other nodes that are configured to send notifications, whether alive or not. */
  readonly senders: ReadonlySet<NodeId>;
  /** The other senders that take turns: the live senders, and the slow senders that have only just fallen silent. */
  readonly otherSenders: readonly NodeId[];
  /**
   * The published state of each other live node: which notifications it is sending, and whether its heartbeat calls
   * succeed.
   */
  readonly states: ReadonlyMap<NodeId, SenderState>;
  /** The published state of each other node that is alive, or has only just fallen silent. */
  readonly claims: ReadonlyMap<NodeId, SenderState>;
  /** Returns the longest recent stall of a sender. */
  readonly stallMsOf: (sender: NodeId) => number;
  /** True if a node has fallen silent without a farewell, as all nodes behind a dead line do. */
  readonly hasAbsentNodes: boolean;
}

export function senderViewOf(
  self: NodeId,
  network: Pick<KnownNetwork, 'statuses' | 'record'>,
  wallMs: number,
): SenderView {
  const nodes = network.statuses();
  const others = nodes.filter(({ id }) => id !== self);
  const senders = others.filter(({ id }) => network.record(notificationsKind, id) !== undefined);
  const states = new Map<NodeId, SenderState>();
  const claims = new Map<NodeId, SenderState>();
  for (const node of others) {
    const record =
      node.state === 'alive' || mayBeStalled(node, maxSilenceSeconds) ? network.record(senderKind, node.id) : undefined;
    if (record === undefined) continue;
    claims.set(node.id, record);
    if (node.state === 'alive') states.set(node.id, record);
  }
  const stallMsOf = (id: NodeId): number => {
    const recent = recentStalls(network.record(stallsKind, id), wallMs);
    return Math.max(0, ...recent.map(({ durationMs }) => durationMs));
  };
  const ownStallMs = stallMsOf(self);
  const takesTurns = (node: NodeStatus): boolean =>
    node.state === 'alive' || (mayBeStalled(node, maxSlowSilenceSeconds) && ownStallMs + stallMsOf(node.id) > 0);
  const otherSenders = senders.filter(takesTurns).map(({ id }) => id);
  let byId: ReadonlyMap<NodeId, NodeStatus> | undefined;
  const nodeOf: SenderView['nodeOf'] = (id) => (byId ??= new Map(nodes.map((node) => [node.id, node]))).get(id);
  return {
    nodeOf,
    zoneOf: (id) => zoneOf(nodeOf(id)?.labels ?? {}) ?? undefined,
    senders: new Set(senders.map(({ id }) => id)),
    otherSenders,
    states,
    claims,
    stallMsOf,
    hasAbsentNodes: others.some(({ state }) => state === 'suspect' || state === 'failed'),
  };
}

function mayBeStalled({ state, ageSeconds }: NodeStatus, maxSeconds: number): boolean {
  return (state === 'suspect' || state === 'failed') && ageSeconds < maxSeconds;
}

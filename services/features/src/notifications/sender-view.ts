/** What a sender needs to know of the network, besides its findings. */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { KnownNetwork } from '../feature.js';
import type { SubjectNode } from './notification-plan.js';
import { notificationsKind, senderKind, type SenderState } from './record.js';

export interface SenderView {
  readonly nodeOf: (node: NodeId) => SubjectNode | undefined;
  /** The other senders, in any state. */
  readonly senders: ReadonlySet<NodeId>;
  /** The other senders that are alive. */
  readonly otherSenders: readonly NodeId[];
  /** The sender records of the other nodes that are alive. */
  readonly states: ReadonlyMap<NodeId, SenderState>;
  readonly hasOldSenders: boolean;
}

export function senderViewOf(self: NodeId, network: Pick<KnownNetwork, 'statuses' | 'record'>): SenderView {
  const nodes = network.statuses();
  const others = nodes.filter(({ id }) => id !== self);
  const senders = others.filter(({ id }) => network.record(notificationsKind, id) !== undefined);
  const states = new Map<NodeId, SenderState>();
  for (const { id, state } of others) {
    const record = state === 'alive' ? network.record(senderKind, id) : undefined;
    if (record !== undefined) states.set(id, record);
  }
  let byId: ReadonlyMap<NodeId, NodeStatus> | undefined;
  return {
    nodeOf: (id) => {
      const node = (byId ??= new Map(nodes.map((one) => [one.id, one]))).get(id);
      return node && subjectNodeOf(node);
    },
    senders: new Set(senders.map(({ id }) => id)),
    otherSenders: senders.filter(({ state }) => state === 'alive').map(({ id }) => id),
    states,
    hasOldSenders: senders.some(({ id }) => network.record(senderKind, id) === undefined),
  };
}

/** Treats a node with unreadable conditions as suspect, so that its conditions count as unknown instead of resolved. */
function subjectNodeOf({ state, unreadable, incarnation, labels }: NodeStatus): SubjectNode {
  const isUnreadable = state === 'alive' && unreadable?.includes('conditions') === true;
  return { state: isUnreadable ? 'suspect' : state, incarnation, zone: zoneOf(labels) ?? undefined };
}

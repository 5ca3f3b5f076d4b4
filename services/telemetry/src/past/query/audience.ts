/** Decides which machines a question goes to, and names the machines that cannot answer. */
import { groupBy, type NodeStatus, qualifiedNameOf } from '@starling/contract';
import { limits, type NodeId, runsMonitor } from '@starling/gossip';
import { findNode, isPresent } from '../../members/find-node.ts';

export interface Audience {
  /** The running machines that can answer, sorted by id. This node is among them, unless the request leaves it out. */
  readonly asked: readonly NodeId[];
  readonly unable: readonly { readonly id: NodeId; readonly reason: 'gone' | 'silent' | 'old-release' | 'no-store' }[];
  readonly notAsked: number;
  readonly nameOf: (id: NodeId) => string;
  /** Returns the Unix time since which a machine is gone, or infinity. */
  readonly goneSinceMs: (id: NodeId) => number;
  /** Returns true for a machine that has stopped on purpose. The services of a failed machine may still run. */
  readonly hasLeft: (id: NodeId) => boolean;
  /** The machines that a node of the same name has replaced, unless the request names its machines. */
  readonly replaced: readonly { readonly name: string; readonly untilMs: number }[];
}

function goneSinceMs({ leftSince, missingSince }: NodeStatus): number {
  const since = leftSince ?? missingSince;
  return since === undefined ? Number.POSITIVE_INFINITY : Date.parse(since);
}

/** A node continues the replicated history of an earlier node of its name, so the earlier node would count twice. */
function withoutReplaced(nodes: readonly NodeStatus[]): NodeStatus[] {
  return [...groupBy(nodes, qualifiedNameOf).values()].flatMap((namesakes) =>
    namesakes.some(isPresent)
      ? namesakes.filter(isPresent)
      : [namesakes.reduce((a, b) => (goneSinceMs(b) > goneSinceMs(a) ? b : a))],
  );
}

/**
 * @param names the parameter `node` of the request
 * @param nonAnswering the nodes that have not announced that they answer questions
 * @throws ProblemError for an unknown or ambiguous name
 */
export function audienceOf(
  all: readonly NodeStatus[],
  names: string | undefined,
  self: NodeId,
  nonAnswering: readonly NodeId[],
): Audience {
  const wanted = (names ?? '').split(',').flatMap((name) => name.trim() || []);
  // A member without the monitor keeps no series, so no chart lacks that member unless the request names it.
  const monitoring = all.filter(runsMonitor);
  const nodes =
    wanted.length === 0 ? withoutReplaced(monitoring) : [...new Set(wanted.map((name) => findNode(all, name)))];
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const earlier = new Set(nonAnswering);
  const unable = nodes.flatMap((node): Audience['unable'] => {
    const { id, state } = node;
    if (!isPresent(node)) return [{ id, reason: 'gone' }];
    if (!runsMonitor(node)) return [{ id, reason: 'no-store' }];
    if (earlier.has(id)) return [{ id, reason: 'old-release' }];
    // Waiting for a suspect machine would delay every chart while that machine dies.
    return state === 'suspect' && id !== self ? [{ id, reason: 'silent' }] : [];
  });
  const unableIds = new Set(unable.map(({ id }) => id));
  // Ids are random, so the lowest ids are a fair sample, and every node chooses the same sample.
  const able = [...byId.keys()].filter((id) => !unableIds.has(id)).sort();
  return {
    asked: able.slice(0, limits.maxAskedNodes),
    unable,
    notAsked: Math.max(0, able.length - limits.maxAskedNodes),
    nameOf: (id) => byId.get(id)?.name ?? id,
    goneSinceMs: (id) => goneSinceMs(byId.get(id) as NodeStatus),
    hasLeft: (id) => byId.get(id)?.state === 'left',
    replaced: (wanted.length === 0 ? monitoring.filter(({ id }) => !byId.has(id)) : []).map((node) => ({
      name: node.name,
      untilMs: goneSinceMs(node),
    })),
  };
}

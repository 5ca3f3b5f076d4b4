/** Finds the absent nodes whose pods Kubernetes has removed on purpose. */
import type { Absence } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { NodeRecord } from './node-record.ts';
import type { NodeTable } from './node-table.ts';

/** Kubernetes' reasons for a pod's absence which mean that this pod will never return. */
const removalReasons: ReadonlySet<Absence['reason'] | undefined> = new Set(['scaled-down', 'updated', 'deleted']);

export function nodesOfRemovedPods(table: NodeTable): NodeId[] {
  const isRemoved = (node: NodeRecord): boolean => {
    if (node.state === 'failed') return removalReasons.has(table.absenceOf(node)?.reason);
    // When Kubernetes deletes or updates a pod, only the successor dismisses the pod's Starling node. If the new pod never
    // starts, the old node must still be reported as missing.
    return node.state === 'left' && !node.isRetired && table.absenceOf(node)?.reason === 'scaled-down';
  };
  return [...table.nodes.values()].filter(isRemoved).map(({ id }) => id);
}

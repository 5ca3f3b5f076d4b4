/**
 * Collects the short calls that the pods of other machines have seen. The trace of a short connection stays with the end
 * that closes first, so the client's machine may learn of an edge only from the server's record.
 */
import type { NodeId } from '@starling/gossip/format';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { podEdgesKind, type ShortCall } from '../../records/kubernetes/pod-edges.ts';

/** Returns a function that lists the short calls of the other live nodes in a view. */
export function followShortCalls({
  network,
  self,
}: Pick<FeatureContext, 'network' | 'self'>): (view: FinderView) => ShortCall[] {
  const callsByNode = new Map<NodeId, readonly ShortCall[]>();
  network.onRecord(podEdgesKind, (node, workloads) => {
    const calls = node === self.id ? [] : workloads.flatMap(({ shortCalls = [] }) => shortCalls);
    if (calls.length > 0) callsByNode.set(node, calls);
    else callsByNode.delete(node);
  });
  return ({ nodes }) =>
    [...callsByNode].flatMap(([node, calls]) => (nodeById(nodes, node)?.state === 'alive' ? calls : []));
}

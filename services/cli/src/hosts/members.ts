/** Which key each node of a network uses. */
import type { NodeSummary } from '@starling/contract';
import type { ApiClient } from '../api-client.ts';

export interface KeyedNode extends Pick<NodeSummary, 'id' | 'name' | 'state' | 'stopReason'> {
  /** Null if all nodes share it, or if the node's credential has not arrived. */
  readonly key: string | null;
}

export async function fetchKeyedNodes(api: ApiClient): Promise<KeyedNode[]> {
  const { nodes, keys = {} } = await api.ask('listNodes');
  return nodes.map((node) => ({ ...node, key: keys[node.id] ?? null }));
}

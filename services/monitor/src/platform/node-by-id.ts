import type { NodeStatus } from '@starling/contract';
import { derived } from './derived.ts';

const indexById = derived((nodes: readonly NodeStatus[]) => new Map(nodes.map((node) => [node.id, node])));

/** Returns the node with this id. All callers share one index of the list, so a lookup does not visit every node. */
export function nodeById(nodes: readonly NodeStatus[], id: string): NodeStatus | undefined {
  return indexById(nodes).get(id);
}

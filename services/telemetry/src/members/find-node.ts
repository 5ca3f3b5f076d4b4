/** Finds a node in a list of nodes, and tells whether a node is present. */
import { findNodes, type NodeStatus, ProblemError } from '@starling/contract';

/**
 * Returns the node that a request to the API names.
 * @throws ProblemError if no node or several nodes match
 */
export function findNode(nodes: readonly NodeStatus[], text: string): NodeStatus {
  const [found, ...others] = findNodes(nodes, text);
  if (found === undefined) throw new ProblemError('unknown-node', `No node is named "${text}".`);
  if (others.length === 0) return found;
  const ids = [found, ...others].map(({ id }) => id);
  throw new ProblemError('ambiguous-name', `${ids.length} nodes match. Use an id: ${ids.join(', ')}`);
}

/** Returns true unless the node has failed or left. */
export function isPresent({ state }: Pick<NodeStatus, 'state'>): boolean {
  return state === 'alive' || state === 'suspect';
}

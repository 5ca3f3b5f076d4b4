/** Measures whether other running nodes have the same name as this node. The rule `name-shared` reports them. */
import { type NodeStatus, qualifiedNameOf } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';

const metric = { name: 'starling.name.shared', attributes: {}, unit: '', type: 'gauge', exponent: 0 } as const;

/**
 * Measures how many other running nodes have this node's name, in the same Kubernetes cluster. Returns no reading if there
 * are none, so that a healthy node does not publish an extra series.
 */
export function sharedNameReadings(self: Pick<NodeStatus, 'id' | 'name'>, nodes: readonly NodeStatus[]): Reading[] {
  const ownName = qualifiedNameOf(nodes.find(({ id }) => id === self.id) ?? self);
  const namesakes = nodes.filter(
    (node) => qualifiedNameOf(node) === ownName && node.id !== self.id && ['alive', 'suspect'].includes(node.state),
  );
  return namesakes.length === 0 ? [] : [{ metric, value: namesakes.length }];
}

/** What the running nodes have published about the parts of their clusters. */
import type { NodeStatus } from '@starling/contract';
import type { FinderView } from '../finder.js';
import { machinesKind } from '../machines/record.js';
import { type ClusterHealth, clusterHealthKind, type PublishedPart } from './record.js';

export interface Observation extends PublishedPart, Pick<ClusterHealth, 'windowMs' | 'atMs'> {
  readonly node: NodeStatus;
  /** Tells the Kubernetes clusters of one Starling network apart. */
  readonly scope: string;
}

export function observationsOf(view: FinderView): Observation[] {
  return view.nodes.flatMap((node) => {
    const record = node.state === 'alive' ? view.record(clusterHealthKind, node.id) : undefined;
    if (record === undefined) return [];
    const { windowMs, atMs, parts } = record;
    const scope = view.record(machinesKind, node.id)?.scope ?? '';
    return parts.map((part) => ({ ...part, node, scope, windowMs, atMs }));
  });
}

/** Returns when the failure began, by the clock of the network. */
export function failureStartOf({ sinceMs, node }: Observation): number {
  return sinceMs - 1_000 * (node.clockOffsetSeconds ?? 0);
}

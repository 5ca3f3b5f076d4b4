/** Collects what the live nodes have published about cluster DNS, Service addresses and the Kubernetes API server. */
import type { NodeStatus } from '@starling/contract';
import type { FinderView } from '../finder.js';
import { machinesKind } from '../shared/kubernetes/machines-record.js';
import { type ClusterHealth, clusterHealthKind, type PublishedPart } from './record.js';

export interface Observation extends PublishedPart, Pick<ClusterHealth, 'windowMs' | 'atMs'> {
  readonly node: NodeStatus;
  /** Identifies the node's Kubernetes cluster, since one Starling network can span several clusters. */
  readonly scope: string;
}

/**
 * Returns true if any live node reports a failure of cluster DNS, Services or the API server. This is much cheaper than
 * calling `observationsOf`.
 */
export function hasFailedProbe({ nodes, record }: FinderView): boolean {
  return nodes.some(
    ({ id, state }) =>
      state === 'alive' && record(clusterHealthKind, id)?.parts.some((part) => part.state === 'failed'),
  );
}

export function observationsOf(view: FinderView): Observation[] {
  return view.nodes.flatMap((node) => {
    const record = node.state === 'alive' ? view.record(clusterHealthKind, node.id) : undefined;
    if (record === undefined) return [];
    const { windowMs, atMs, parts } = record;
    const scope = view.record(machinesKind, node.id)?.scope ?? '';
    return parts.map((part) => ({ node, scope, windowMs, atMs, ...part }));
  });
}

/** Returns when a probe began to fail, corrected for the clock offset of the reporting node. */
export function failureStartOf({ sinceMs, node }: Observation): number {
  return sinceMs - 1_000 * (node.clockOffsetSeconds ?? 0);
}

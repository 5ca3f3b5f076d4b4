/** Connects the scope by which records identify a Kubernetes cluster with the name that its owner has given the cluster. */
import { groupBy, kubernetesClusterOf, type NodeStatus } from '@starling/contract';
import { derived } from '../../platform/derived.ts';
import type { FinderView } from '../finder-view.ts';
import { machinesKind } from './machines-record.ts';

/** Returns the cluster name that most of the nodes have, so that one node cannot rename its cluster. */
export function commonClusterNameOf(nodes: readonly NodeStatus[]): string | undefined {
  const groups = [...groupBy(nodes, ({ labels }) => kubernetesClusterOf(labels) ?? undefined)];
  return groups.find(([, members]) => members.length > nodes.length / 2)?.[0];
}

/** Returns the names of the named clusters, by their scopes. */
export const clusterNames = derived((view: Pick<FinderView, 'nodes' | 'record'>): ReadonlyMap<string, string> => {
  const names = new Map<string, string>();
  for (const [scope, members] of groupBy(view.nodes, ({ id }) => view.record(machinesKind, id)?.scope)) {
    const name = commonClusterNameOf(members);
    if (scope !== undefined && name !== undefined) names.set(scope, name);
  }
  return names;
});

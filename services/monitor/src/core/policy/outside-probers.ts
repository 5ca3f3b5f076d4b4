/** Chooses the nodes that request the public names of a cluster's sites, among the nodes whose owner has consented. */
import type { NodeId } from '@starling/gossip/format';
import { derived } from '../../platform/derived.ts';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import { workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import type { FinderView } from '../findings/finder.ts';
import { policyStatusKind } from './record.ts';

type View = Pick<FinderView, 'nodes' | 'record'>;

const maxOutsideProbers = 3;

export const consentingNodes = derived(({ nodes, record }: View): readonly NodeId[] =>
  nodes
    .filter(({ state }) => state === 'alive' || state === 'suspect')
    .flatMap(({ id }) => (record(policyStatusKind, id)?.requestsPublicSites === true ? id : []))
    .sort(),
);

/** Returns the nodes that should request the public name of an entrance. The entrance of a host has no such nodes. */
export function outsideProbersOf({ isOfCluster, scope }: AgreedEntrance, view: View): NodeId[] {
  if (!isOfCluster) return [];
  return consentingNodes(view)
    .filter((id) => view.record(workloadsKind, id)?.scope !== scope)
    .slice(0, maxOutsideProbers);
}

/** Everything about the selected node, requested whenever the stream shows a new record of it. */
import { computed, shallowRef, watch, type ComputedRef, type ShallowRef } from 'vue';
import type { NodeDetail } from '@starling/contract';
import { fetchNode } from '../api/rest.js';
import { readingsOf, type KnownNode, type NetworkView } from '../domain/network-view.js';
import { pageTimeMs } from './clock.js';
import { useNetwork } from './network.js';
import { usePage } from './page.js';

export interface DetailedNode extends KnownNode {
  readonly node: NodeDetail;
  /** Definitions of all its metrics, by id. */
  readonly metrics: NetworkView['metrics'];
}

export interface NodeDetails {
  /** Null before the first answer, and while the page looks back. */
  readonly detail: ComputedRef<DetailedNode | null>;
  /** The newest details, also while the page looks back. */
  readonly newest: Readonly<ShallowRef<DetailedNode | null>>;
  /** Requests the newest values. @throws GatewayApiError */
  readonly refresh: () => Promise<DetailedNode>;
}

export function useNodeDetail(nodeId: string): NodeDetails {
  const network = useNetwork();
  const page = usePage();
  const newest = shallowRef<DetailedNode | null>(null);

  const refresh = async (): Promise<DetailedNode> => {
    const answer = await fetchNode(nodeId, page.from);
    const { node } = answer;
    const metrics = new Map(Object.entries(answer.metrics));
    const detail = {
      node,
      metrics,
      readings: readingsOf(node, metrics, newest.value ?? undefined),
      readAtMs: pageTimeMs(),
    };
    newest.value = detail;
    return detail;
  };

  const record = () => {
    const node = network.newest.value?.nodes.get(nodeId)?.node;
    return node && `${node.incarnation}:${node.sequence}:${node.state}`;
  };
  // The connection status reports a gateway that does not answer.
  const refreshIgnoringErrors = (): void => void refresh().catch(() => undefined);
  watch([record, () => page.from], refreshIgnoringErrors, { immediate: true });
  // A reconnection repeats the request, because a failed node publishes no further record.
  watch(network.isConnected, (isBack) => isBack && refreshIgnoringErrors());
  return { newest, detail: computed(() => (page.pastMs === null ? newest.value : null)), refresh };
}

/** Everything about the selected node, requested whenever the stream shows a new record of it. */
import { computed, shallowRef, watch, type ComputedRef, type Ref } from 'vue';
import type { NodeDetail } from '@starling/contract';
import { fetchNode, isNotFound } from '../api/rest.ts';
import { readingsOf, type KnownNode, type NetworkView } from '../domain/network-view.ts';
import { pageTimeMs } from './clock.ts';
import { useRequestOutcomes } from './failed-requests.ts';
import { useNetwork } from './network.ts';
import { usePage } from './page.ts';

export interface DetailedNode extends KnownNode {
  readonly node: NodeDetail;
  /** Definitions of all its metrics, by id. */
  readonly metrics: NetworkView['metrics'];
}

export interface NodeDetails {
  /** Null before the first answer, and while the page looks back. */
  readonly detail: ComputedRef<DetailedNode | null>;
  /** The newest details, also while the page looks back. */
  readonly newest: Readonly<Ref<DetailedNode | null>>;
  /** Requests the newest values. @throws GatewayApiError */
  readonly refresh: () => Promise<DetailedNode>;
}

const retryMs = 5_000;

/** @param minIntervalMs returns how old the details must be for a new record to cause a request */
export function useNodeDetail(nodeId: string, minIntervalMs: () => number): NodeDetails {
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
  const outcomes = useRequestOutcomes();
  let retryAtMs = Number.POSITIVE_INFINITY;
  const update = (): void => {
    retryAtMs = Number.POSITIVE_INFINITY;
    refresh().then(outcomes.onAnswer, (error: unknown) => {
      outcomes.onError(error);
      if (!isNotFound(error)) retryAtMs = pageTimeMs() + retryMs;
    });
  };
  watch(() => page.from, update, { immediate: true });
  watch(record, () => {
    const { node, readAtMs = 0 } = newest.value ?? {};
    const isSameState = node?.state === network.newest.value?.nodes.get(nodeId)?.node.state;
    if (!isSameState || pageTimeMs() - readAtMs >= minIntervalMs()) update();
  });
  // A reconnection or an error repeats the request, because a failed node publishes no further record.
  watch(network.nowMs, (nowMs) => nowMs >= retryAtMs && network.isConnected.value && update());
  watch(network.isConnected, (isBack) => isBack && update());
  return { newest, detail: computed(() => (page.pastMs === null ? newest.value : null)), refresh };
}

/** The receivers of all senders, from the metrics that each sender publishes about them. */
import { computed, type ComputedRef } from 'vue';
import { isHeartbeatSink } from '@starling/monitor/api';
import { fetchMetric, isNotFound } from '../../api/rest.ts';
import { nameOf } from '../../domain/network-view.ts';
import { type ReceiverSummary, type SenderReceiver, summarizeReceivers } from '../domain/receivers.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

const failingMetric = 'starling.notifications.failing';
const checksumMetric = 'starling.notifications.checksum';
const maxReceivers = 16;

/** The summary is null until the first answer. */
export function useReceivers(): ComputedRef<ReceiverSummary | null> {
  const network = useNetwork();
  const page = usePage();
  const definitions = computed(() => network.newest.value?.metrics);
  const failingIds = computed(() =>
    [...(definitions.value ?? [])]
      .filter(([, { name, attributes }]) => name === failingMetric && !isHeartbeatSink(attributes['sink']))
      .map(([id]) => id)
      .slice(0, maxReceivers),
  );
  /** The page keeps the definition of a metric that no node reports any more. */
  const valuesOf = async (id: string): Promise<Map<string, number | null>> => {
    if (definitions.value?.has(id) !== true) return new Map();
    const answer = await fetchMetric(id, page.from).catch((error: Error) =>
      isNotFound(error) ? null : Promise.reject(error),
    );
    return new Map(answer?.nodes.map(({ id: node, value }) => [node, value]));
  };
  const read = async (id: string): Promise<SenderReceiver[]> => {
    const [failing, checksums] = await Promise.all([valuesOf(id), valuesOf(id.replace(failingMetric, checksumMetric))]);
    const { value: view } = network.newest;
    const receiver = definitions.value?.get(id)?.attributes['sink'] ?? '';
    return [...failing].flatMap(([node, value]) =>
      view === null || view.nodes.get(node)?.node.state === 'left'
        ? []
        : { sender: nameOf(view, node), receiver, isFailing: value === 1, checksum: checksums.get(node) ?? null },
    );
  };
  const { answer } = usePoll({
    wanted: () => failingIds.value.join(),
    // Nodes that have just started publish their receivers some seconds later.
    intervalMs: (_, entries: readonly SenderReceiver[]) => (entries.length === 0 ? 2_000 : 30_000),
    request: async () => (await Promise.all(failingIds.value.map(read))).flat(),
  });
  return computed(() => answer.value && summarizeReceivers(answer.value));
}

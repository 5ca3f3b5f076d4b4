/** All values of all nodes of a small network. The stream has only the main metrics. */
import { computed, type ComputedRef } from 'vue';
import { fetchNodes } from '../api/rest.ts';
import { type Measured, readingsOf } from '../domain/network-view.ts';
import { maxOverviewNodes } from '../domain/vitals.ts';
import { useNetwork } from './network.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';

type ByNode = ReadonlyMap<string, Measured>;

/** Empty in a large network, and for the past. */
export function useAllValues(): ComputedRef<ByNode> {
  const network = useNetwork();
  const page = usePage();
  const { answer, error } = usePoll<ByNode>({
    wanted: () => (page.pastMs === null && (network.view.value?.nodes.size ?? 0) <= maxOverviewNodes ? 'all' : null),
    // A rate needs two answers.
    intervalMs: (count) => (count === 1 ? 1_000 : 3_000),
    request: async (previous) => {
      const { nodes, metrics } = await fetchNodes(page.from);
      const definitions = new Map(Object.entries(metrics));
      return new Map(
        nodes.map((node) => [node.id, { node, readings: readingsOf(node, definitions, previous?.get(node.id)) }]),
      );
    },
  });
  return computed(() => (error.value === null ? answer.value : null) ?? new Map<string, Measured>());
}

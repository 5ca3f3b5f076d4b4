/** The graph of what needs what. */
import { computed, type ComputedRef } from 'vue';
import type { Graph } from '@starling/monitor/ui';
import { fetchGraph } from '../api/rest.ts';
import { maxOverviewNodes } from '../../domain/vitals.ts';
import { useMonitorNetwork } from './network.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

export const emptyGraph: Graph = { subjects: [], edges: [] };

/**
 * The graph is null until the first answer. It is empty for the past, and for a node with telemetry only.
 * @param node limits the graph to what this machine needs, and to what needs this machine
 */
export function useGraph(node?: string): ComputedRef<Graph | null> {
  const network = useMonitorNetwork();
  const page = usePage();
  const isSmall = (): boolean => (network.view.value?.nodes.size ?? 0) <= maxOverviewNodes;
  // The graph of a large fleet is a large answer, so only a new cause repeats the request there.
  const faults = (): string =>
    network.presentFindings.value.flatMap(({ key, role }) => (isSmall() || role === 'cause' ? key : [])).join();
  const { answer, error } = usePoll<Graph>({
    wanted: () => (page.pastMs === null ? faults() : null),
    intervalMs: () => (isSmall() ? 10_000 : 60_000),
    request: async () => (await fetchGraph(page.from, node)) ?? emptyGraph,
  });
  return computed(() => answer.value ?? (page.pastMs === null && error.value === null ? null : emptyGraph));
}

/** The changes and the series that the node has selected for one service. */
import type { ServicePast } from '@starling/contract';
import { graphOfEdges, pastOfService } from '@starling/features';
import { fetchGraph, fetchRecentChanges, fetchServicePast } from '../api/rest.js';
import { sinceOf } from './changes.js';
import type { HistoryWindow } from './machine-history.js';
import { usePage } from './page.js';
import { type Poll, usePoll } from './poll.js';

export function useServicePast(subject: () => string | null, shown: () => HistoryWindow): Poll<ServicePast> {
  const page = usePage();
  return usePoll({
    wanted: () => subject() && `${subject()} ${sinceOf(shown())}`,
    intervalMs: () => 30_000,
    request: async () => {
      const id = subject() ?? '';
      const since = sinceOf(shown());
      const served = await fetchServicePast(id, page.from, since);
      if (served !== null) return served;
      // A node up to release 0.7.0 lacks the route, so the node's function runs here.
      const [graph, listed] = await Promise.all([fetchGraph(page.from), fetchRecentChanges(page.from, since)]);
      return pastOfService(id, graphOfEdges(graph?.edges ?? []), listed?.changes ?? []);
    },
  });
}

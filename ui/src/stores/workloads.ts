/** The workloads of the Kubernetes cluster in which the shown node runs. */
import type { WorkloadsResponse } from '@starling/contract';
import { fetchWorkloads } from '../api/rest.js';
import { usePage } from './page.js';
import { type Poll, usePoll } from './poll.js';

const intervalsMs: Readonly<Record<WorkloadsResponse['state'], number>> = {
  waiting: 2_000,
  listed: 10_000,
  forbidden: 60_000,
  off: 600_000,
};

/** The answer is null for the past, and for a node of a release without this list. */
export function useWorkloads(): Poll<WorkloadsResponse | null> {
  const page = usePage();
  return usePoll<WorkloadsResponse | null>({
    wanted: () => (page.pastMs === null ? 'workloads' : null),
    intervalMs: (_count, answer) => intervalsMs[answer?.state ?? 'off'],
    request: () => fetchWorkloads(page.from),
  });
}

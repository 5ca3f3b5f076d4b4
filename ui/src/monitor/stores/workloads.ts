/** The workloads of the Kubernetes cluster in which the shown node runs. */
import type { PodsResponse, WorkloadsResponse } from '@starling/monitor/api';
import { fetchPods, fetchWorkloads } from '../api/rest.ts';
import { usePage } from '../../stores/page.ts';
import { type Poll, usePoll } from '../../stores/poll.ts';

const intervalsMs: Readonly<Record<WorkloadsResponse['state'], number>> = {
  waiting: 2_000,
  listed: 10_000,
  forbidden: 60_000,
  off: 600_000,
};

/** The answer is null for the past, and for a node with telemetry only. */
export function useWorkloads(): Poll<WorkloadsResponse | null> {
  const page = usePage();
  return usePoll<WorkloadsResponse | null>({
    wanted: () => (page.pastMs === null ? 'workloads' : null),
    intervalMs: (_count, answer) => intervalsMs[answer?.state ?? 'off'],
    request: () => fetchWorkloads(page.from),
  });
}

/** @param workload returns the workload as `namespace/name`, or null if no pods are wanted */
export function usePods(workload: () => string | null): Poll<PodsResponse | null> {
  const page = usePage();
  return usePoll<PodsResponse | null>({
    wanted: () => (page.pastMs === null ? workload() : null),
    intervalMs: (_count, answer) => intervalsMs[answer?.usage === 'waiting' ? 'waiting' : (answer?.state ?? 'off')],
    request: () => fetchPods(workload() ?? '', page.from),
  });
}

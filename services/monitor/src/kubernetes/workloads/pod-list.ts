/** Builds the answer about the pods of one workload, for the page of that workload. */
import type { PodsResponse } from '@starling/monitor/api';
import type { Amounts, WorkloadPod } from '../../platform/kubernetes/pods.ts';

const maxPods = 200;

/** @param usage by the `namespace/name` of each pod; undefined while it is being read, and null if it cannot be read */
export function podListOf(
  pods: readonly WorkloadPod[],
  usage: ReadonlyMap<string, Amounts> | null | undefined,
): PodsResponse {
  const sorted = [...pods].sort(
    (a, b) => Number(a.isReady) - Number(b.isReady) || a.name.localeCompare(b.name, 'en', { numeric: true }),
  );
  return {
    state: 'listed',
    usage: usage === undefined ? 'waiting' : usage === null ? 'unavailable' : 'read',
    pods: sorted.slice(0, maxPods).map((pod) => entryOf(pod, usage?.get(pod.name))),
    omitted: Math.max(0, pods.length - maxPods),
  };
}

/** Sums the restarts and the usage of the pods of each workload. A usage is absent if no pod has a value. */
export function totalsByWorkload(
  pods: readonly WorkloadPod[],
  workloadOf: (pod: WorkloadPod) => string | null | undefined,
  usage: ReadonlyMap<string, Amounts> | null | undefined,
): Map<string, Amounts & { readonly restarts: number }> {
  const totals = new Map<string, { restarts: number; cpuCores?: number; memoryBytes?: number }>();
  for (const pod of pods) {
    const workload = workloadOf(pod) ?? '';
    const total = totals.get(workload) ?? { restarts: 0 };
    total.restarts += pod.restarts;
    for (const resource of ['cpuCores', 'memoryBytes'] as const) {
      const used = usage?.get(pod.name)?.[resource];
      if (used !== undefined) total[resource] = (total[resource] ?? 0) + used;
    }
    totals.set(workload, total);
  }
  return totals;
}

function entryOf(pod: WorkloadPod, usage: Amounts | undefined): PodsResponse['pods'][number] {
  const { name, machine, state, isReady, createdAtMs, restarts, lastExit, limits } = pod;
  return {
    name: name.slice(name.indexOf('/') + 1),
    machine,
    state,
    isReady,
    created: new Date(createdAtMs).toISOString(),
    restarts,
    ...(lastExit !== undefined && {
      lastExit: {
        container: lastExit.container,
        code: lastExit.code,
        reason: lastExit.reason,
        time: new Date(lastExit.atMs).toISOString(),
      },
    }),
    limits,
    ...(usage !== undefined && { usage }),
  };
}

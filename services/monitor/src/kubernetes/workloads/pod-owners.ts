/**
 * Makes a workload of whatever owns pods, such as an Argo Rollout, the cluster of a database operator, or a pod without an
 * owner. Starling has no right to read custom resources, so the ReplicaSets or else the pods say how many pods are wanted.
 */
import { groupBy, workloadOfPod } from '@starling/contract';
import type { ClusterWorkload, WorkloadSnapshot } from '../../platform/kubernetes/cluster.ts';
import type { ClusterReplicaSet, ObjectReference, WorkloadPod } from '../../platform/kubernetes/pods.ts';

/**
 * An operator replaces a pod by deleting it first. The owner keeps its last status for this time without a pod, so that a
 * replacement that crashes still counts as the death of an available workload.
 */
const replacementMs = 30_000;

/** The pods of a deleted Deployment begin to terminate within this time, unless their ReplicaSet was left behind. */
const orphanMs = 30_000;

export interface OwnedPods {
  /** The Deployments, StatefulSets and DaemonSets, and then the other owners of pods. */
  readonly workloads: readonly ClusterWorkload[];
  /** Returns the workload of a pod as `namespace/name`, or undefined for a pod that is meant to end. */
  readonly workloadOf: (pod: WorkloadPod) => string | undefined;
  /** Returns the workload of a ReplicaSet that belongs to no Deployment. */
  readonly workloadOfReplicaSet: (name: string) => string | undefined;
}

export class PodOwners {
  #known = new Map<string, { readonly workload: ClusterWorkload; readonly hadPodAtMs: number }>();
  /** Since when each Deployment that does not exist has had pods that are not terminating. */
  #absentSinceMs = new Map<string, number>();

  update(snapshot: WorkloadSnapshot, monotonicMs: number): OwnedPods {
    const { workloads, pods = [], replicaSets = [] } = snapshot;
    const ownersOfSets = new Map(replicaSets.map(({ name, owner }) => [name, owner]));
    const orphaned = this.#findOrphaned(snapshot, monotonicMs);
    const isOrphan = ({ owner }: WorkloadPod): boolean => owner?.kind === 'Deployment' && orphaned.has(owner.name);
    const ownerOf = (pod: WorkloadPod): ObjectReference | null => {
      const { owner } = pod;
      if (owner !== null && isOrphan(pod)) return { ...owner, kind: 'ReplicaSet' };
      // The map of the application knows a pod without an owner by this name.
      if (owner?.kind === 'Pod') return { ...owner, name: workloadOfPod(owner.name) };
      return (owner?.kind === 'ReplicaSet' ? ownersOfSets.get(owner.name) : undefined) ?? owner;
    };
    const podsByOwner = groupBy(
      pods.filter((pod) => (pod.template !== undefined && pod.owner !== null) || isOrphan(pod)),
      (pod) => ownerOf(pod)?.name ?? '',
    );
    const setsByOwner = groupBy(replicaSets, ({ owner }) => owner.name);
    const before = this.#known;
    this.#known = new Map();
    for (const name of new Set([...setsByOwner.keys(), ...podsByOwner.keys(), ...before.keys()])) {
      const own = podsByOwner.get(name) ?? [];
      const present = own.filter(({ isTerminating }) => !isTerminating);
      const sets = setsByOwner.get(name);
      const owner = sets?.[0].owner ?? (present[0] && ownerOf(present[0]));
      const last = before.get(name);
      if (owner) {
        const workload = workloadOf(owner, present, sets, last?.workload);
        this.#known.set(name, { workload, hadPodAtMs: monotonicMs });
      } else if (last !== undefined && own.length > 0) this.#known.set(name, { ...last, hadPodAtMs: monotonicMs });
      else if (last !== undefined && monotonicMs - last.hadPodAtMs < replacementMs) this.#known.set(name, last);
    }
    return {
      workloads: [...workloads, ...[...this.#known.values()].map(({ workload }) => workload)],
      workloadOf: (pod) => ownerOf(pod)?.name,
      workloadOfReplicaSet: (name) => ownersOfSets.get(name)?.name,
    };
  }

  /**
   * Returns the deleted Deployments whose pods run on, as after `kubectl delete --cascade=orphan`. Their ReplicaSets keep
   * the label of a Deployment, and so are not listed.
   */
  #findOrphaned({ workloads, pods = [] }: WorkloadSnapshot, monotonicMs: number): Set<string> {
    const existing = new Set(workloads.map(({ name }) => name));
    const before = this.#absentSinceMs;
    this.#absentSinceMs = new Map();
    for (const { owner, isTerminating } of pods)
      if (owner?.kind === 'Deployment' && !existing.has(owner.name) && (!isTerminating || this.#known.has(owner.name)))
        this.#absentSinceMs.set(owner.name, before.get(owner.name) ?? monotonicMs);
    return new Set(
      [...this.#absentSinceMs].flatMap(([name, sinceMs]) => (monotonicMs - sinceMs >= orphanMs ? name : [])),
    );
  }
}

// oxlint-disable-next-line complexity
function workloadOf(
  { name, kind }: ObjectReference,
  pods: readonly WorkloadPod[],
  sets: readonly ClusterReplicaSet[] | undefined,
  last: ClusterWorkload | undefined,
): ClusterWorkload {
  // The pods of one operator may differ for good, so the revision changes only when its last pod has gone.
  const revisions = new Set(pods.map(({ template }) => template?.revision));
  const newest = pods.reduce<WorkloadPod | undefined>(
    (a, b) => (a && a.createdAtMs >= b.createdAtMs ? a : b),
    undefined,
  );
  const wanted = sets?.filter(({ desired }) => desired > 0);
  const isUnchanged = last !== undefined && (revisions.has(last.revision) || newest === undefined);
  const sum = (count: (set: ClusterReplicaSet) => number): number | undefined =>
    sets?.reduce((total, set) => total + count(set), 0);
  const startupMs = newest?.template?.startupMs;
  return {
    name,
    kind,
    desired: sum(({ desired }) => desired) ?? pods.length,
    ready: sum(({ ready }) => ready) ?? pods.filter(({ isReady }) => isReady).length,
    isRollingOut: (wanted?.length ?? 0) > 1,
    lacksPods: wanted?.some(({ lacksPods }) => lacksPods) === true,
    isPastDeadline: false,
    revision: isUnchanged ? last.revision : (newest?.template?.revision ?? ''),
    labels: (wanted?.[0] ?? sets?.[0])?.labels ?? newest?.template?.labels ?? {},
    ...(startupMs !== undefined && { startupMs }),
  };
}

/**
 * Says why a pod is absent, according to what Kubernetes has recorded. Without evidence, the reason is `deleted`, so
 * that nothing is guessed.
 */
import type { V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import type { Absence } from '@starling/contract';

export type AbsenceReason = Absence['reason'];

/** The fields of a pod that tell why it is absent. */
export interface PodFacts {
  readonly ordinal: number | null;
  readonly revision: string | null;
  readonly isDeleted: boolean;
  /** Its containers have ended and will not be restarted. */
  readonly hasEnded: boolean;
  /** `status.reason`. */
  readonly reason: string | null;
  /** The reason of the condition DisruptionTarget, if that is true. */
  readonly disruption: string | null;
  /** Whether the container of the node runs, by the last report of its machine. */
  readonly isRunning: boolean;
  /** Its machine stopped reporting. Only then is a pod unready without a reason while its containers are ready. */
  readonly isUnreported: boolean;
}

export interface StatefulSetFacts {
  readonly firstOrdinal: number;
  readonly replicas: number;
  readonly updateRevision: string | null;
  readonly isDeleted: boolean;
}

const containerName = 'node';

const reasonsByDisruption: Readonly<Record<string, AbsenceReason>> = {
  EvictionByEvictionAPI: 'evicted',
  PreemptionByScheduler: 'preempted',
  DeletionByTaintManager: 'machine-lost',
  DeletionByPodGC: 'machine-lost',
};
const reasonsByStatus: Readonly<Record<string, AbsenceReason>> = {
  Evicted: 'evicted',
  Preempting: 'preempted',
  NodeLost: 'machine-lost',
  Terminated: 'machine-shutdown',
  NodeShutdown: 'machine-shutdown',
};

// oxlint-disable-next-line complexity
export function podFacts({ metadata, status }: V1Pod): PodFacts {
  const condition = (type: string) => status?.conditions?.find((one) => one.type === type);
  const disruption = condition('DisruptionTarget');
  const ready = condition('Ready');
  const container = status?.containerStatuses?.find(({ name }) => name === containerName);
  const ordinal = /-(\d{1,9})$/.exec(metadata?.name ?? '')?.[1];
  return {
    ordinal: ordinal === undefined ? null : Number(ordinal),
    revision: metadata?.labels?.['controller-revision-hash'] ?? null,
    isDeleted: Boolean(metadata?.deletionTimestamp),
    hasEnded: ['Failed', 'Succeeded'].includes(status?.phase ?? ''),
    reason: status?.reason ?? null,
    disruption: disruption?.status === 'True' ? (disruption.reason ?? null) : null,
    isRunning: container === undefined || Boolean(container.state?.running),
    isUnreported: ready?.status === 'False' && !ready.reason && condition('ContainersReady')?.status === 'True',
  };
}

export function statefulSetFacts({ metadata, spec, status }: V1StatefulSet): StatefulSetFacts {
  return {
    firstOrdinal: spec?.ordinals?.start ?? 0,
    replicas: spec?.replicas ?? 1,
    updateRevision: status?.updateRevision ?? null,
    isDeleted: Boolean(metadata?.deletionTimestamp),
  };
}

/** Null when the pod is not absent. `set` is null when there is no StatefulSet, or it is not known yet. */
export function absenceReasonOf(
  pod: PodFacts,
  presence: 'present' | 'deleted',
  set: StatefulSetFacts | null,
): AbsenceReason | null {
  if (presence === 'present' && !pod.isDeleted && !pod.hasEnded)
    return pod.isUnreported ? 'machine-lost' : pod.isRunning ? null : 'container-ended';
  // For the condition TerminationByKubelet, the reason is in the status.
  const recorded = reasonsByDisruption[pod.disruption ?? ''] ?? reasonsByStatus[pod.reason ?? ''];
  if (recorded !== undefined) return recorded;
  if (pod.isUnreported) return 'machine-lost';
  if (presence === 'present' && !pod.isDeleted) return 'container-ended';
  if (set === null || set.isDeleted) return 'deleted';
  if (pod.ordinal !== null && pod.ordinal >= set.firstOrdinal + set.replicas) return 'scaled-down';
  return set.updateRevision !== null && pod.revision !== null && pod.revision !== set.updateRevision
    ? 'updated'
    : 'deleted';
}

export interface PodAbsence {
  readonly reason: AbsenceReason;
  /** When this process learned the reason, wall clock. */
  readonly sinceMs: number;
}

/** Deleted pods that are remembered: more than a network loses before it forgets their nodes. */
const maxDeletedPods = 4_096;

/** The absence of every pod, present or deleted, updated by the events of the informers. */
export class AbsenceTracker {
  readonly #presentPods = new Map<string, PodFacts>();
  readonly #absences = new Map<string, PodAbsence>();
  /** Oldest first. */
  readonly #deletedPods = new Set<string>();
  readonly #wallMs: () => number;
  readonly #onChanged: (uid: string) => void;
  #set: StatefulSetFacts | null = null;

  /** `onChanged` is called for a pod whose reason changed. */
  constructor(wallMs: () => number, onChanged: (uid: string) => void) {
    this.#wallMs = wallMs;
    this.#onChanged = onChanged;
  }

  /** Null when the pod with this uid is not absent, or unknown. */
  of(uid: string): PodAbsence | null {
    return this.#absences.get(uid) ?? null;
  }

  podChanged(uid: string, pod: PodFacts): void {
    this.#deletedPods.delete(uid);
    this.#presentPods.set(uid, pod);
    this.#update(uid, pod, 'present');
  }

  /** The reason is final: later changes of the StatefulSet do not affect it. */
  podDeleted(uid: string, pod: PodFacts): void {
    this.#presentPods.delete(uid);
    this.#deletedPods.add(uid);
    this.#update(uid, pod, 'deleted');
    for (const oldest of this.#deletedPods) {
      if (this.#deletedPods.size <= maxDeletedPods) break;
      this.#deletedPods.delete(oldest);
      this.#absences.delete(oldest);
    }
  }

  /** Null when the StatefulSet was deleted. */
  setChanged(set: StatefulSetFacts | null): void {
    this.#set = set;
    for (const [uid, pod] of this.#presentPods) this.#update(uid, pod, 'present');
  }

  #update(uid: string, pod: PodFacts, presence: 'present' | 'deleted'): void {
    const reason = absenceReasonOf(pod, presence, this.#set);
    if (reason === (this.#absences.get(uid)?.reason ?? null)) return;
    if (reason === null) this.#absences.delete(uid);
    else this.#absences.set(uid, { reason, sinceMs: this.#wallMs() });
    this.#onChanged(uid);
  }
}

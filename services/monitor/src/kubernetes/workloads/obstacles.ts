/** What is known of each reason why pods do not run, and the rules that decide where such a fault lies. */
import type { ClusterWorkload } from '../../platform/kubernetes/cluster.ts';
import type { WorkloadProblem } from '../../records/kubernetes/workload-types.ts';
import type { Obstacle } from '../../platform/kubernetes/pods.ts';

export type Reason = Obstacle | 'out-of-memory';

interface ReasonFacts {
  /** Returns the text for one of several containers, given words such as `the container nginx`. */
  readonly ofContainer?: (container: string) => string;
  /** True if the obstacle also occurs in an ordinary start, so that it does not shorten the delay of a finding. */
  readonly mayPass?: true;
  /** True if a fault of another part of the cluster, such as DNS, can have this effect. */
  readonly isVague?: true;
  /**
   * Set if the obstacle can be a fault of the machine or the cluster: the number of workloads that must meet the
   * obstacle before the workloads themselves are no longer suspected.
   */
  readonly minWorkloads?: number;
}

const describeImageFault = (container: string): string => `the image of ${container} cannot be pulled`;

/** A workload with several obstacles is described by the obstacle that comes first in this table. */
export const reasons: Readonly<Record<Reason, ReasonFacts>> = {
  webhook: { minWorkloads: 2 },
  quota: {},
  rejected: {},
  'image-absent': { ofContainer: describeImageFault },
  image: { ofContainer: describeImageFault, minWorkloads: 3 },
  configuration: { ofContainer: (name) => `a Secret or ConfigMap is missing, or ${name} cannot be created` },
  'no-address': { minWorkloads: 1 },
  sandbox: { minWorkloads: 2 },
  volume: { mayPass: true, minWorkloads: 3 },
  'out-of-memory': { ofContainer: (name) => `${name} is killed for lack of memory` },
  liveness: { ofContainer: (name) => `the liveness probe of ${name} fails`, isVague: true, mayPass: true },
  crash: { ofContainer: (name) => `${name} crashes`, isVague: true },
  'machine-lost': {},
  unschedulable: { mayPass: true },
  startup: { ofContainer: (name) => `the startup probe of ${name} fails`, isVague: true, mayPass: true },
  readiness: { ofContainer: (name) => `the readiness probe of ${name} fails`, isVague: true, mayPass: true },
};

/** An obstacle that still holds a pod of a workload back. */
export interface Hindrance {
  /** The workload as `namespace/name`, or the pod if it belongs to no watched workload. */
  readonly workload: string;
  /** The machine of the pod; empty if the pod has none, or if the machine is unknown. */
  readonly machine: string;
  readonly reason: Reason;
  /** The uid of the pod that has met the obstacle, if the pods are watched. */
  readonly podUid?: string | undefined;
  /** When the pod ceased to serve, if the pod has served. */
  readonly servedUntilMs?: number | undefined;
  /** When the obstacle was last met, as Unix time. */
  readonly atMs?: number;
  /** Facts for people, such as the name of the pod and its image. */
  readonly details?: Readonly<Record<string, string | number | undefined>>;
}

export interface Place {
  /** The machine on which pods cannot start; empty if they cannot start anywhere. */
  readonly machine: string;
  readonly reason: Reason;
}

const reasonOrder = Object.keys(reasons) as readonly Reason[];

/**
 * Prefers a pod that has served, because the waiting pod of a stuck rollout does not explain why the old pod has failed.
 * All watchers must choose the same pod, so the choice does not depend on times.
 */
export function mainHindrance(hindrances: readonly Hindrance[]): Hindrance | undefined {
  const podOf = ({ details }: Hindrance): string => String(details?.['pod']);
  const rankOf = ({ reason, servedUntilMs }: Hindrance): number =>
    reasonOrder.indexOf(reason) + (servedUntilMs === undefined ? reasonOrder.length : 0);
  return [...hindrances].sort((a, b) => rankOf(a) - rankOf(b) || (podOf(a) < podOf(b) ? -1 : 1))[0];
}

/** Returns true if the reason of a dead workload, such as a wrong image, rules out what the workload needs as the cause. */
export function hasOwnFault({ obstacle }: WorkloadProblem): boolean {
  return obstacle !== undefined && reasons[obstacle].isVague !== true;
}

/** Returns true if the pods of a workload have started, and have failed only afterwards. */
export function hasFailedAfterStart({ obstacle }: WorkloadProblem): boolean {
  return obstacle === 'out-of-memory' || (obstacle !== undefined && reasons[obstacle].isVague === true);
}

/**
 * Returns the places at which pods cannot start through no fault of their workloads. An obstacle that gets no place
 * remains a matter of each workload.
 */
export function placesOf(
  hindrances: readonly Hindrance[],
  statusOf: (workload: string) => ClusterWorkload | undefined,
  machineCount: number,
): Place[] {
  const places = new Map<string, Place>();
  for (const reason of reasonOrder) {
    const { minWorkloads } = reasons[reason];
    const met = minWorkloads === undefined ? [] : hindrances.filter((hindrance) => hindrance.reason === reason);
    if (met.length > 0)
      for (const machine of blamedMachines(met, minWorkloads ?? 0, statusOf, machineCount))
        if (!places.has(machine)) places.set(machine, { machine, reason });
  }
  return [...places.values()];
}

/** @param met the pods that meet one kind of obstacle */
function blamedMachines(
  met: readonly Hindrance[],
  minWorkloads: number,
  statusOf: (workload: string) => ClusterWorkload | undefined,
  machineCount: number,
): string[] {
  const workloadsOn = new Map<string, Set<string>>();
  const machinesOf = new Map<string, Set<string>>();
  for (const { machine, workload } of met) {
    workloadsOn.set(machine, (workloadsOn.get(machine) ?? new Set<string>()).add(workload));
    machinesOf.set(workload, (machinesOf.get(workload) ?? new Set<string>()).add(machine));
  }
  // The workloads of one namespace often share a registry, its credentials, a storage class or a webhook.
  const areIndependent = (names: readonly string[]): boolean =>
    names.length >= minWorkloads && (minWorkloads === 1 || new Set(names.map((name) => name.split('/')[0])).size > 1);
  // Pods that the API server does not create have no machine.
  const isWidespread = workloadsOn.has('') || (workloadsOn.size >= 2 && workloadsOn.size > machineCount / 2);
  if (isWidespread) return areIndependent([...machinesOf.keys()]) ? [''] : [];
  // A pod of this template runs on another machine, so the template is not at fault. The pods of a StatefulSet differ in
  // their volumes, and therefore prove nothing.
  const runsElsewhere = (name: string): boolean => {
    const { kind, ready = 0, isRollingOut } = statusOf(name) ?? {};
    return ready > 0 && isRollingOut === false && kind !== 'StatefulSet' && machinesOf.get(name)?.size === 1;
  };
  return [...workloadsOn].flatMap(([machine, names]) =>
    areIndependent([...names]) || [...names].some(runsElsewhere) ? machine : [],
  );
}

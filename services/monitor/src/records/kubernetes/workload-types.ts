/**
 * What the watchers of a Kubernetes cluster say about its workloads, Services and machines. workloads-record.ts writes these
 * types into the record `workloads`, and reads them back. Workloads, CronJobs and Services are named `namespace/name`.
 */
import type { ChangeFacts, DeclaredChange } from './declared-change.ts';
import type { PodFacts } from './report-facts.ts';

export interface Fault {
  readonly name: string;
  /** True if the fault has outlasted its delay, so that it becomes a finding. */
  readonly isOverdue: boolean;
  /** When the fault began, as Unix time. */
  readonly sinceMs: number;
  /** The words for people. Code decides by the other fields. */
  readonly reason: string;
}

export interface WorkloadProblem extends Fault, PodFacts {
  /**
   * - `outage`: the workload was available, and has no ready pod.
   * - `failed-start`: the workload has not been available so far.
   * - `stuck-rollout`: the rollout has passed its deadline, and pods are still ready.
   */
  readonly type: 'outage' | 'failed-start' | 'stuck-rollout';
}

/** The runs of a CronJob fail. That is overdue from the second run on, or once a pod has been unable to start for five minutes. */
export interface CronJobFailure extends Fault {
  readonly type: 'failed-runs';
}

/** Pods cannot start on the machine in `name`, or on any machine if `name` is empty. */
export interface BlockedMachine extends Fault, Pick<PodFacts, 'obstacle'> {
  readonly type: 'blocked-machine';
}

export interface ServiceFault extends Fault {
  /** With `no-ready-pod`, the workloads of the Service have a problem. With `no-server`, `reason` tells what is wrong. */
  readonly type: 'no-ready-pod' | 'no-server';
  readonly isScaledToZero: boolean;
}

/** A caller that was using a headless Service when the Service lost its pods by a scale to zero. */
export interface AwaitedService {
  readonly service: string;
  readonly caller: string;
  readonly sinceMs: number;
}

/** A workload behind the Service that a check probes, or that Service itself while it has no server. */
export interface CheckTarget {
  readonly check: string;
  readonly type: 'workload' | 'service';
  readonly name: string;
}

export interface ReportedWorkload {
  /** A workload has several problems only if watchers disagree, or if several clusters have a workload of its name. */
  readonly problems: readonly WorkloadProblem[];
  /** True if the containers are restarted because they exit with 0, which is no fault. */
  readonly isFinishing: boolean;
  /** The checks that probe a Service of the workload. */
  readonly checks: readonly string[];
  /** The machines that the workload needs. An empty name stands for the pods that have no machine. */
  readonly machines: readonly string[];
  /** The facts of a pod that has a problem, such as `restarts` and `image`. */
  readonly podDetails: Readonly<Record<string, string>>;
  /** The Unix time of the latest rollout. */
  readonly rolledOutAtMs: number | undefined;
  /** The Unix time at which the workload was last scaled to zero or deleted. */
  readonly stoppedAtMs: number | undefined;
}

export interface ReportedService {
  /** A Service has several faults only if watchers disagree, or if several clusters have a Service of its name. */
  readonly faults: readonly ServiceFault[];
  /** The workloads behind the Service. If the list is empty, the Service leads to the workload of the same name. */
  readonly workloads: readonly string[];
}

/** Whether a watcher has listed the workloads, lacks the right to do so, or has no answer from the API server. */
export type WorkloadAccess = 'listed' | 'no-right' | 'no-answer';

/** The present state of a cluster. Each list has the order of the record, which is the order of the findings. */
export interface ClusterState {
  readonly access: WorkloadAccess;
  /** True if the watchers are set to notify about Services and CronJobs. */
  readonly notifiesAboutApplications: boolean;
  /** The faults that are findings by themselves. The fault of a Service needs a victim. */
  readonly faults: readonly (WorkloadProblem | CronJobFailure | BlockedMachine)[];
  readonly problems: readonly WorkloadProblem[];
  readonly blockedMachines: readonly BlockedMachine[];
  readonly serviceFaults: readonly ServiceFault[];
  readonly awaitedServices: readonly AwaitedService[];
  readonly checkTargets: readonly CheckTarget[];
  readonly workloads: ReadonlyMap<string, ReportedWorkload>;
  readonly services: ReadonlyMap<string, ReportedService>;
  /** The labels of namespaces and workloads, such as `team=pay`. */
  readonly labels: ReadonlyMap<string, readonly string[]>;
}

/** A rollout, a scaling, or a stop, which is a scale to zero or a deletion. */
export interface WorkloadEvent {
  readonly type: 'rollout' | 'scaled' | 'stopped';
  readonly name: string;
  readonly atMs: number;
  /** The words for a scaling, such as `from 2 to 3`. */
  readonly detail?: string;
}

export interface FormerRevision {
  /** All watchers give a revision the same id. */
  readonly id: string;
  /** All pods had this revision between these Unix times. */
  readonly sinceMs: number;
  readonly untilMs: number;
  /**
   * How to return from the present revision. `undo` is empty if that cannot help. For `rollout`, `argument` is the number
   * of the revision while Kubernetes keeps it. Otherwise, `fields` has the images if nothing else differs.
   */
  readonly difference: ChangeFacts;
}

/** The recent past of the workload, Service, Ingress and NetworkPolicy of one name. */
export interface ObjectHistory {
  readonly name: string;
  readonly events: readonly WorkloadEvent[];
  readonly changes: readonly { readonly atMs: number; readonly change: DeclaredChange }[];
  /** The Unix time at which the latest rollout was complete. */
  readonly settledAtMs: number | undefined;
  /** Oldest first. */
  readonly revisions: readonly FormerRevision[];
}

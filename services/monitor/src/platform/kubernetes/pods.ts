/** What features know about the pods of a cluster and their owners. `services/monitor/src/watchers/pods.ts` reads them. */

export type Labels = Readonly<Record<string, string>>;

export interface ObjectReference {
  readonly kind: string;
  /** The object, as `namespace/name`. */
  readonly name: string;
}

export interface Amounts {
  readonly cpuCores?: number;
  readonly memoryBytes?: number;
}

/** Why a pod does not start or is not ready. The text of an event may hold addresses and secrets, so only this is kept. */
export type Obstacle =
  | 'webhook'
  | 'quota'
  | 'rejected'
  | 'no-address'
  | 'sandbox'
  | 'image-absent'
  | 'image'
  | 'configuration'
  | 'volume'
  | 'unschedulable'
  | 'machine-lost'
  | 'liveness'
  | 'crash'
  | 'startup'
  | 'readiness';

export interface PodState {
  readonly machine: string;
  readonly isPending: boolean;
  /** How the restarted containers last ended. `finished` means exit code 0 after some seconds of work. */
  readonly lastEnd: 'finished' | 'out-of-memory' | 'crashed' | null;
  /** True while a running container has not passed its startup probe. */
  readonly isStarting?: boolean;
  /** The image, restarts and last exit code of the container that is most likely at fault. */
  readonly container?: {
    readonly image: string;
    readonly restarts: number;
    readonly exitCode?: number;
    /** The name, if the pod has several containers. An init container has the other field instead. */
    readonly container?: string;
    readonly initContainer?: string;
  };
}

export interface WorkloadPod extends PodState {
  /** The pod, as `namespace/name`. */
  readonly name: string;
  /** The next pod of a StatefulSet has the same name, and another uid. */
  readonly uid: string;
  /**
   * The controller of the pod, or the pod itself if it has none. Null for a pod that is meant to end, such as the pod of a
   * Job, and for a static pod of a machine.
   */
  readonly owner: ObjectReference | null;
  readonly createdAtMs: number;
  readonly isReady: boolean;
  /** When the pod ceased to be ready, as Unix time. Present only if its status shows that the pod had served before. */
  readonly servedUntilMs?: number;
  readonly isTerminating: boolean;
  /** As kubectl prints it, such as `Running` or `Init:CrashLoopBackOff`. */
  readonly state: string;
  /** What the status of the pod itself gives as the reason why the pod does not run. */
  readonly obstacle?: Obstacle;
  readonly restarts: number;
  readonly lastExit?: {
    readonly container: string;
    readonly code: number;
    readonly reason: string;
    readonly atMs: number;
  };
  readonly limits: Amounts;
  /** Absent for the pods of Deployments, StatefulSets and DaemonSets, whose own objects have these facts. */
  readonly template?: { readonly revision: string; readonly labels: Labels; readonly startupMs?: number };
}

/** A ReplicaSet that belongs to no Deployment. */
export interface ClusterReplicaSet {
  readonly name: string;
  /** The controller of the ReplicaSet, such as an Argo Rollout, or the ReplicaSet itself if it has none. */
  readonly owner: ObjectReference;
  readonly desired: number;
  readonly ready: number;
  readonly lacksPods: boolean;
  readonly labels: Labels;
}

export interface ClusterNamespace {
  readonly name: string;
  readonly labels: Labels;
}

/**
 * The interface through which features read Kubernetes Nodes, pods and workloads. `services/monitor/src/watchers` implements
 * it.
 */
import type { MetricsLabels } from '../../machine/metrics-labels.ts';
import type { ClusterNetworkPolicy } from './network-policies.ts';
import type { Amounts, ClusterNamespace, ClusterReplicaSet, Labels, Obstacle, PodState, WorkloadPod } from './pods.ts';
import type { RouteWatch } from './routes.ts';

export interface ClusterMachine {
  readonly name: string;
  /** True if an autoscaler or a cloud has announced the machine's removal, or its Node object is being deleted. */
  readonly isBeingRemoved: boolean;
  /** True if the machine accepts no new pods, as during and after a drain. */
  readonly isCordoned?: boolean;
  /** When the machine was cordoned, as Unix time, if Kubernetes has recorded that. */
  readonly cordonedAtMs?: number;
  /** The taints as kubectl prints them, such as `dedicated=gpu:NoSchedule`. Only `readMachine` provides them. */
  readonly taints?: readonly string[];
  /** Null if the machine is Ready; otherwise the message from Kubernetes, which may be empty. */
  readonly notReady: string | null;
  /** The Kubernetes Node's conditions other than `Ready`, leaving out conditions with the status `Unknown`. */
  readonly conditions?: readonly { readonly type: string; readonly isTrue: boolean }[];
}

export interface ClusterPod {
  readonly machine: string;
  /** Why the pod's Starling node does not run, such as `waits: ImagePullBackOff`; null if the pod is ready. */
  readonly problem: string | null;
  readonly uid?: string;
  /** True if the pod's containers have started, whether or not the pod is ready. */
  readonly isRunning?: boolean;
}

export interface ClusterEviction {
  readonly machine: string;
  /** The evicted pod, as `namespace/name`. */
  readonly pod: string;
  /** The time of the eviction, Unix time. */
  readonly atMs: number;
}

export interface ClusterSnapshot {
  readonly machines: readonly ClusterMachine[];
  /** The pods of Starling's DaemonSet. */
  readonly pods: readonly ClusterPod[];
  /** The number of machines on which the DaemonSet should have a pod. */
  readonly desiredPods: number;
  readonly evictions?: readonly ClusterEviction[];
}

export interface ClusterWatch {
  /** Returns the cluster's state; null until all objects have been listed, and while the API does not answer. */
  snapshot(): ClusterSnapshot | null;
  stop(): void;
}

/** What the owner of an object has declared, as far as a message can name its changes. */
export interface Declaration {
  /** The whole reference of each container's image, such as `ghcr.io/us/blog:2`. IP addresses are masked. */
  readonly images: readonly { readonly container: string; readonly reference: string }[];
  /** The other values by names for people, such as `the port of php`. A value that begins with `#` is a hash, and is never shown. */
  readonly fields: Readonly<Record<string, string>>;
  /** The program that has last written the object, such as `helm`, and the Unix time of that write. */
  readonly manager: string;
  readonly managedAtMs: number;
  /** The Helm release, as `name` or, in another namespace, as `namespace/name`. Empty if there is none. */
  readonly helmRelease: string;
  /** The annotation that `kubectl rollout restart` sets. */
  readonly restartedAt: string;
  /** The objects that the pods read, such as `ConfigMap web` and `Secret db`. */
  readonly reads: readonly string[];
  readonly isDeleted?: boolean;
}

/** The key of `Declaration.fields` for the annotations of a workload's pods. */
export const podAnnotationsField = 'the annotations of the pods';

/** Returns the key of `Declaration.fields` for the registry and the folder of a container's image. */
export function repositoryFieldOf(container: string): string {
  return `the repository of ${container}`;
}

export interface DeclaredObject {
  readonly kind: 'Service' | 'Ingress' | 'ConfigMap';
  /** The object, as `namespace/name`. */
  readonly name: string;
  readonly declaration: Declaration;
}

/** A Deployment, StatefulSet or DaemonSet, or any other owner of pods. */
export interface ClusterWorkload {
  /** The workload, as `namespace/name`. */
  readonly name: string;
  /** Such as `Deployment` or `Rollout`. A pod without an owner has the kind `Pod`. */
  readonly kind: string;
  readonly desired: number;
  readonly ready: number;
  /** True while pods of an earlier template exist. */
  readonly isRollingOut: boolean;
  /** True while the controller has not been able to create all pods that it wants. */
  readonly lacksPods: boolean;
  /** True if the rollout of a Deployment has made no progress for its `progressDeadlineSeconds`. */
  readonly isPastDeadline: boolean;
  /** Changes with the pod template. May be empty until the workload's controller has seen the workload. */
  readonly revision: string;
  /** Only a Deployment tells the numbers of its revisions. */
  readonly revisionHistory?: {
    /** The number of the newest revision, or 0. */
    readonly latest: number;
    /** False until the controller has given that number to the present template. */
    readonly isOfTemplate: boolean;
    /** How many former revisions Kubernetes keeps. */
    readonly limit: number;
  };
  /** The Unix time at which the rollout of the present template was complete. Only a Deployment tells that time. */
  readonly completedAtMs?: number;
  /** How long the startup probes allow a pod to start. Absent without such a probe. */
  readonly startupMs?: number;
  /** The labels of the workload and of its pod template. */
  readonly labels?: Labels;
  /** Absent for an owner that is known only through its pods. */
  readonly declaration?: Declaration;
}

export interface ClusterCronJob {
  /** The CronJob, as `namespace/name`. */
  readonly name: string;
  /** When the latest run was due, Unix time. */
  readonly scheduledAtMs: number;
  /** When a run last succeeded, Unix time; null if no run has. */
  readonly succeededAtMs: number | null;
  /** When the second run after that success is due, Unix time; undefined if the schedule is not understood. */
  readonly secondDueAtMs?: number | undefined;
  /** The names of the Jobs that are running. */
  readonly activeJobs: readonly string[];
  readonly isSuspended: boolean;
}

/** What the EndpointSlices say about a Service. */
export interface ClusterService {
  readonly exists: boolean;
  /** True if the Service has no address of its own, so that its name vanishes with its last pod. */
  readonly isHeadless?: boolean;
  /** The number of endpoints, whether or not they are ready, and whether or not they are pods. */
  readonly endpoints: number;
  /** The pods, as `namespace/name`, whether or not they are ready. */
  readonly pods: readonly { readonly pod: string; readonly machine: string }[];
  /** The TCP ports of the pods to which the Service leads. */
  readonly ports: readonly number[];
}

/** A warning event. */
export interface ClusterWarning {
  /** The object of the event, as `namespace/name`. */
  readonly object: string;
  readonly uid?: string;
  /** The kind of that object, such as `Pod` or `ReplicaSet`. */
  readonly kind: string;
  /** The machine whose kubelet has sent the event; otherwise empty. */
  readonly machine: string;
  readonly obstacle: Obstacle;
  /** The object or resource that is missing or exhausted, such as `Secret db`. */
  readonly lacking?: string;
  /** When the event was last repeated, Unix time. */
  readonly atMs: number;
}

export interface WorkloadSnapshot {
  readonly workloads: readonly ClusterWorkload[];
  readonly warnings: readonly ClusterWarning[];
  readonly cronJobs?: readonly ClusterCronJob[];
  /** Absent if the pods cannot be listed. */
  readonly pods?: readonly WorkloadPod[];
  readonly replicaSets?: readonly ClusterReplicaSet[];
  readonly namespaces?: readonly ClusterNamespace[];
  /** The Services, Ingresses and ConfigMaps, as far as the role may read them. */
  readonly declared?: readonly DeclaredObject[];
  /** Undefined while the NetworkPolicies are unknown. */
  readonly networkPolicies?: readonly ClusterNetworkPolicy[] | 'forbidden' | undefined;
  /** With rights that are limited to namespaces: the namespaces in which the right is missing. */
  readonly forbiddenNamespaces?: readonly string[];
}

export interface WorkloadWatch {
  /** Returns null until all workloads have been listed, and while the API does not answer. */
  snapshot(): WorkloadSnapshot | 'forbidden' | null;
  /** Reads one pod, given as `namespace/name`. Resolves to null if the pod no longer exists. */
  readPod(pod: string): Promise<PodState | null>;
  /**
   * Reads from the metrics API what each pod of a namespace uses, by `namespace/name`. An empty name stands for all
   * namespaces. Rejects without that API.
   */
  readUsage(namespace: string): Promise<ReadonlyMap<string, Amounts>>;
  /** Returns one Service, given as `namespace/name`, or undefined while its EndpointSlices are unknown. */
  service(name: string): ClusterService | undefined;
  stop(): void;
}

export interface OpenCluster {
  /** The number of machines on which Starling's DaemonSet should have a pod. */
  readonly desiredPods: number;
  watch(options?: { readonly evictions: boolean }): ClusterWatch;
  watchWorkloads(options?: { readonly configMaps: boolean }): WorkloadWatch;
  watchRoutes(): RouteWatch;
}

/** Where a pod listens. */
export interface PodEndpoint {
  readonly uid: string;
  /** Null until the pod has an IP address. */
  readonly address: string | null;
  /** The TCP ports that the containers declare. A port without a name has an empty name. */
  readonly ports: readonly { readonly name: string; readonly port: number }[];
}

/** A pod of this node's machine. */
export interface OwnPod extends PodEndpoint {
  /** The pod, as `namespace/name`. */
  readonly name: string;
  /** A pod has ended once its deletion has begun. The status of such a pod keeps an address that the next pod may get. */
  readonly phase: 'waiting' | 'running' | 'ended';
  readonly isReady: boolean;
  readonly usesHostNetwork: boolean;
  readonly metricsLabels?: MetricsLabels | undefined;
}

export interface OwnPodWatch {
  /** Returns the last known pods, also while the API does not answer. */
  pods(): readonly OwnPod[];
  isCurrent(): boolean;
  isForbidden(): boolean;
  stop(): void;
}

/** Access to the Kubernetes API. The methods reject if the API does not answer. */
export interface Cluster {
  /**
   * An id for Starling's DaemonSet. All its pods have the same id, and pods in another Kubernetes cluster have another
   * id.
   */
  readonly scope: string;
  /** Reads Starling's DaemonSet. */
  open(): Promise<OpenCluster>;
  /** Resolves to null if the Node object does not exist. */
  readMachine(name: string): Promise<ClusterMachine | null>;
  /**
   * Returns the time of a Lease's last renewal in ISO 8601. By default, the Lease belongs to the named machine's
   * kubelet, whose renewal shows that the kubelet is alive.
   */
  leaseRenewal(name: string, namespace?: string): Promise<string>;
  /**
   * Returns true if cert-manager has not issued the certificate that this pod requested, or cannot accept a request.
   */
  awaitsCertManager(podUid: string): Promise<boolean>;
  /** Reads one pod, given as `namespace/name`. */
  readPodEndpoint?(pod: string): Promise<PodEndpoint>;
  /** Watches the pods of this node's machine. */
  watchOwnPods?(): OwnPodWatch;
}

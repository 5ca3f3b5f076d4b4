/**
 * The interface through which features read Kubernetes Nodes, pods and workloads. `services/node/src/kubernetes` implements
 * it.
 */

export interface ClusterMachine {
  readonly name: string;
  /** True if an autoscaler or a cloud has announced the machine's removal, or its Node object is being deleted. */
  readonly isBeingRemoved: boolean;
  /** True if the machine accepts no new pods, as during and after a drain. */
  readonly isCordoned?: boolean;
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

export interface OpenCluster {
  /** The number of machines on which Starling's DaemonSet should have a pod. */
  readonly desiredPods: number;
  watch(options?: { readonly evictions: boolean }): ClusterWatch;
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
  hasMachine(name: string): Promise<boolean>;
  /**
   * Returns a string that changes whenever the machine's kubelet renews its lease, which shows that the kubelet is
   * alive.
   */
  leaseRenewal(machine: string): Promise<string>;
  /**
   * Returns true if cert-manager has not issued the certificate that this pod requested, or cannot accept a request.
   */
  awaitsCertManager(podUid: string): Promise<boolean>;
}

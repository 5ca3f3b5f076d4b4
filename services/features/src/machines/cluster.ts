/** What this feature needs to know of a Kubernetes cluster. `services/node/src/kubernetes` provides it. */

export interface ClusterMachine {
  readonly name: string;
  /** True if an autoscaler or a cloud has announced the machine's removal, or its Node object is being deleted. */
  readonly isBeingRemoved: boolean;
  /** Null if the machine is Ready; otherwise the message from Kubernetes, which may be empty. */
  readonly notReady: string | null;
  /** The conditions other than `Ready` whose status is known. */
  readonly conditions?: readonly { readonly type: string; readonly isTrue: boolean }[];
}

export interface ClusterPod {
  readonly machine: string;
  /** Why the pod's Starling node does not run, such as `waits: ImagePullBackOff`; null if the pod is ready. */
  readonly problem: string | null;
  readonly uid?: string;
  /** The containers have started, whether or not the pod is ready. */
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

/** Methods reject if the API does not answer. */
export interface Cluster {
  /**
   * Identifies the DaemonSet. All its pods have the same scope, and pods in another Kubernetes cluster have another.
   */
  readonly scope: string;
  /** Reads the DaemonSet. */
  open(): Promise<{ readonly desiredPods: number; watch(options?: { readonly evictions: boolean }): ClusterWatch }>;
  hasMachine(name: string): Promise<boolean>;
  /** Returns a text that changes whenever the kubelet of the machine renews its lease. */
  leaseRenewal(machine: string): Promise<string>;
  /**
   * Returns true if cert-manager has not issued the certificate that this pod requested, or cannot accept a request.
   */
  awaitsCertManager(podUid: string): Promise<boolean>;
}

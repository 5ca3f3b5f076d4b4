/**
 * The door of this folder, which implements the interfaces of `platform/kubernetes` with the Kubernetes client. The node
 * loads this file on demand, because the client takes memory.
 */
import type { ApiServerProbe } from '../platform/kubernetes/api-server.ts';
import type { Cluster } from '../platform/kubernetes/cluster.ts';
import { apiServerProbe } from './api-server-probe.ts';
import type { KubernetesClient } from '@starling/network/kubernetes';
import { type DaemonSetOptions, openCluster } from './cluster.ts';

export interface Watchers {
  apiServerProbe(): ApiServerProbe;
  cluster(options: DaemonSetOptions): Cluster;
}

export function watchersOf(client: KubernetesClient): Watchers {
  return {
    apiServerProbe: () => apiServerProbe(client.config),
    cluster: (options) => openCluster(client, options),
  };
}

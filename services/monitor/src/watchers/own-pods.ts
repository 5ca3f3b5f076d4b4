/** Watches the pods of this node's machine, with the selector that each kubelet uses too. */
import type { V1Pod } from '@kubernetes/client-node';
import { metricsLabelsOf } from '../machine/metrics-labels.ts';
import type { OwnPod, OwnPodWatch, PodEndpoint } from '../platform/kubernetes/cluster.ts';
import type { KubernetesClient } from '@starling/network/kubernetes';
import { watchCollection, type WatchOptions } from './collection.ts';
import { nameOf } from './pods.ts';

export function watchOwnPods(client: KubernetesClient, options: WatchOptions, machine: string): OwnPodWatch {
  const { namespaces, nowMs, random, limits = {} } = options;
  const pods = watchCollection({
    namespaces,
    nowMs,
    random,
    limits,
    client,
    apiVersion: 'v1',
    kind: 'Pod',
    fieldSelector: `spec.nodeName=${machine}`,
    read: ownPodOf,
    onErrorChanged: (error) => options.onErrorChanged('pods of this machine', error),
  });
  return {
    pods: () => pods.values,
    isCurrent: () => pods.isCurrent,
    isForbidden: () => pods.isForbidden && !pods.isPolled,
    stop: () => pods.stop(),
  };
}

export function endpointOf({ metadata, spec, status }: V1Pod): PodEndpoint {
  const ports = (spec?.containers ?? []).flatMap((container) => container.ports ?? []);
  return {
    uid: metadata?.uid ?? '',
    address: status?.podIP ?? null,
    ports: ports
      .filter(({ protocol = 'TCP' }) => protocol === 'TCP')
      .map(({ name = '', containerPort }) => ({ name, port: containerPort })),
  };
}

function ownPodOf(pod: V1Pod): OwnPod {
  const { metadata, spec, status } = pod;
  return {
    ...endpointOf(pod),
    name: nameOf(metadata),
    phase: phaseOf(pod),
    isReady: status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true,
    usesHostNetwork: spec?.hostNetwork === true,
    metricsLabels: metricsLabelsOf(metadata?.annotations ?? {}),
  };
}

function phaseOf({ metadata, status }: V1Pod): OwnPod['phase'] {
  if (metadata?.deletionTimestamp || status?.phase === 'Succeeded' || status?.phase === 'Failed') return 'ended';
  const isRunning = status?.containerStatuses?.some(({ state }) => state?.running !== undefined) === true;
  return status?.phase === 'Running' && isRunning ? 'running' : 'waiting';
}

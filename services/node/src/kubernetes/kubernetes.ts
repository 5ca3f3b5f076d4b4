/** What the node uses of the Kubernetes API. compose.ts loads this on demand, because the client takes memory. */
import type { Address, Now, Random } from '@starling/gossip';
import { AbsenceTracker, type PodAbsence, podFacts, statefulSetFacts } from './absence-reason.ts';
import { anchorReplacer } from './anchor.ts';
import { certificateRequests, type KubernetesClient, openClient } from '@starling/network/kubernetes';
import { addressesOfSlice, addressesOfSlices } from './endpoint-slices.ts';
import {
  Informer,
  type InformerLimits,
  type LabelOptions,
  readMachineLabelsPatiently,
  volumeClaims,
} from '@starling/telemetry/kubernetes';
import type { KubernetesSettings } from '../kubernetes-settings.ts';

export interface KubernetesOptions extends KubernetesSettings {
  readonly limits?: Partial<InformerLimits>;
  readonly clock: { now(): Now };
  readonly random: Random;
  /** Called when a resource cannot be watched, and with null when it can again. */
  readonly onErrorChanged: (resource: 'endpointslices' | 'pods' | 'statefulsets', error: string | null) => void;
  /** Called when the reason of absence of this pod changed. */
  readonly onAbsence: (podUid: string) => void;
}

/**
 * What the Kubernetes API knows about the pods of this network: their addresses, and why one is absent. It is watched in the
 * background. The node never waits for it, and runs without it.
 */
export interface Kubernetes {
  /** At most as many as discovery uses; empty until the first response. */
  addresses(): readonly Address[];
  /** Null when the pod is not absent, or unknown. */
  absenceOf(podUid: string): PodAbsence | null;
  stop(): void;
}

export type KubernetesApi = ReturnType<typeof connectToKubernetes>;

export function connectToKubernetes(client = openClient()) {
  return {
    client,
    certificateRequests: (namespace: string) => certificateRequests(client, namespace),
    anchorReplacer: (names: Parameters<typeof anchorReplacer>[1]) => anchorReplacer(client, names),
    readMachineLabels: (options: LabelOptions) => readMachineLabelsPatiently(client, options),
    volumeClaims: (nowMs: () => number) => volumeClaims(client, nowMs),
    watch: (options: KubernetesOptions) => watchPods(client, options),
  };
}

function watchPods(client: KubernetesClient, options: KubernetesOptions): Kubernetes {
  const { namespace, service, random, clock, limits, onErrorChanged } = options;
  const common = { client, namespace, random, nowMs: () => clock.now().monotonicMs, ...(limits && { limits }) };
  const slices = new Informer({
    ...common,
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    labelSelector: `kubernetes.io/service-name=${service}`,
    read: addressesOfSlice,
    onErrorChanged: (error) => onErrorChanged('endpointslices', error),
  });
  const absences = new AbsenceTracker(() => clock.now().wallMs, options.onAbsence);
  const informers: { stop(): void }[] = [slices];
  if (options.absences !== null)
    informers.push(
      new Informer({
        ...common,
        apiVersion: 'v1',
        kind: 'Pod',
        labelSelector: options.absences.podSelector,
        read: podFacts,
        onChanged: (uid, pod) => absences.podChanged(uid, pod),
        onDeleted: (uid, pod) => absences.podDeleted(uid, pod),
        onErrorChanged: (error) => onErrorChanged('pods', error),
      }),
    );
  if (typeof options.absences?.statefulSet === 'string')
    informers.push(
      new Informer({
        ...common,
        apiVersion: 'apps/v1',
        kind: 'StatefulSet',
        // The role permits access to this object only, by its name.
        fieldSelector: `metadata.name=${options.absences.statefulSet}`,
        read: statefulSetFacts,
        onChanged: (_uid, facts) => absences.setChanged(facts),
        onDeleted: () => absences.setChanged(null),
        onErrorChanged: (error) => onErrorChanged('statefulsets', error),
      }),
    );
  return {
    addresses: () => addressesOfSlices(slices.values, random),
    absenceOf: (podUid) => absences.of(podUid),
    stop: () => informers.forEach((informer) => informer.stop()),
  };
}

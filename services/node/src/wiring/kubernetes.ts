/** The optional use of the Kubernetes API. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kubernetes, KubernetesApi } from '../kubernetes/kubernetes.ts';
import { replicaLabel } from '@starling/gossip';
import type { Settings } from '../own-settings.ts';
import { watchErrorLogger } from '@starling/telemetry/feature';
import type { NetworkState } from '@starling/telemetry/view';
import type { NodeBase } from './base.ts';

/** Loaded on demand, because the client takes memory. */
export async function openKubernetesApi({
  certificates,
  machine,
  kubernetes,
}: Settings): Promise<KubernetesApi | null> {
  if (certificates.source !== 'request' && machine === null && kubernetes === null) return null;
  const { connectToKubernetes } = await import('../kubernetes/kubernetes.ts');
  return connectToKubernetes();
}

/** The node starts without zone and pool if the API takes longer. */
const labelsMs = 2_000;

/**
 * Returns a function for the present labels. The labels from the settings come last, so that they override the others.
 */
export async function readNodeLabels(base: NodeBase): Promise<() => Settings['labels']> {
  const { settings, log, kubernetesApi, random, stopping } = base;
  const { machine } = settings;
  const labels = runsAsReplica(base) ? { ...settings.labels, [replicaLabel]: 'true' } : settings.labels;
  if (machine === null || kubernetesApi === null) return () => labels;
  let present: Settings['labels'] = { machine, ...labels };
  const reading = kubernetesApi.readMachineLabels({
    machine,
    random,
    sleep: (ms) => sleep(ms, undefined, { signal: stopping, ref: false }),
    onError: (message) => log.warn({ machine }, `Zone and pool of this machine are not known yet: ${message}`),
  });
  const applied = reading.then((ofMachine) => (present = { machine, ...ofMachine, ...labels })).catch(() => undefined);
  await Promise.race([applied, sleep(labelsMs)]);
  return () => present;
}

/** An ephemeral pod is a replica, unless the pod stands for its machine, whose name it has or whose files it reads. */
function runsAsReplica({ settings, machine: { host, root } }: NodeBase): boolean {
  const standsForMachine = root !== '' || settings.name === (settings.machine ?? settings.labels['machine']);
  return settings.features['isEphemeral'] === true && host.system.container === 'pod' && !standsForMachine;
}

export function startKubernetes(
  { settings, log, clock, random, kubernetesApi }: NodeBase,
  view: Pick<NetworkState, 'onAbsence'>,
): Kubernetes | null {
  if (settings.kubernetes === null || kubernetesApi === null) return null;
  return kubernetesApi.watch({
    ...settings.kubernetes,
    clock,
    random,
    onErrorChanged: watchErrorLogger(log),
    onAbsence: (podUid) => {
      for (const { node, reason } of view.onAbsence(podUid))
        log.info({ origin: node, absence: reason }, 'The reason why a node is absent changed');
    },
  });
}

/** Where a machine of a Kubernetes cluster belongs, from the labels of its Node object. */
import type { Random } from '@starling/gossip';
import { type KubernetesClient, throwApiServerError, toApiServerError } from '@starling/network/kubernetes';
import { backoffMs } from './informer.ts';

/** The label that a node publishes, and the labels of Kubernetes and its providers that have the value. */
const sources: Readonly<Record<string, readonly string[]>> = {
  zone: ['topology.kubernetes.io/zone'],
  pool: [
    'karpenter.sh/nodepool',
    'eks.amazonaws.com/nodegroup',
    'cloud.google.com/gke-nodepool',
    'kubernetes.azure.com/agentpool',
    'doks.digitalocean.com/node-pool',
  ],
};

/** `zone` and `pool` of the machine, if the cluster has them. @throws ApiServerError */
export async function readMachineLabels(
  { objects }: KubernetesClient,
  machine: string,
): Promise<Readonly<Record<string, string>>> {
  const { metadata } = await objects
    .read({ apiVersion: 'v1', kind: 'Node', metadata: { name: machine } })
    .catch(throwApiServerError);
  return Object.fromEntries(
    Object.entries(sources).flatMap(([label, names]) => {
      const value = names.map((name) => metadata?.labels?.[name]).find(Boolean);
      return value ? [[label, value]] : [];
    }),
  );
}

export interface LabelOptions {
  readonly machine: string;
  /** Rejects when the process stops. */
  readonly sleep: (ms: number) => Promise<void>;
  readonly random: Random;
  /** Called for the first failure. */
  readonly onError: (message: string) => void;
}

/** Tries until the API answers, which it is least likely to do when all pods start. Rejects only when `sleep` does. */
export async function readMachineLabelsPatiently(
  client: KubernetesClient,
  { machine, sleep, random, onError }: LabelOptions,
): Promise<Readonly<Record<string, string>>> {
  for (let failures = 1; ; failures++) {
    try {
      return await readMachineLabels(client, machine);
    } catch (error) {
      const { message, retryAfterMs } = toApiServerError(error);
      if (failures === 1) onError(message);
      await sleep(retryAfterMs + backoffMs(failures, random, { firstBackoffMs: 1_000, maxBackoffMs: 300_000 }));
    }
  }
}

/** The Nodes of the cluster and the pods of one DaemonSet, reduced to what tells whether a machine should run a node. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { CoreV1Event, V1DaemonSet, V1Lease, V1Node, V1Pod, V1Taint } from '@kubernetes/client-node';
import type {
  Cluster,
  ClusterEviction,
  ClusterMachine,
  ClusterPod,
  ClusterWatch,
} from '../platform/kubernetes/cluster.ts';
import { withoutAddresses } from '../platform/foreign-text.ts';
import { type ApiServerError, type KubernetesClient, throwApiServerError } from '@starling/network/kubernetes';
import { awaitsCertManager } from './cert-manager-check.ts';
import { watchCollection } from './collection.ts';
import { Informer, type InformerOptions } from '@starling/telemetry/kubernetes';
import { endpointOf, watchOwnPods } from './own-pods.ts';
import { watchRoutes } from './routes.ts';
import { watchWorkloads } from './workloads.ts';

export interface DaemonSetOptions extends Pick<InformerOptions<V1Node, unknown>, 'nowMs' | 'random' | 'limits'> {
  readonly namespace: string;
  readonly daemonSet: string;
  /** The name of the Node on which this pod runs. */
  readonly machine?: string;
  /** The only namespaces whose workloads, routes and events the role may read. Absent for the whole cluster. */
  readonly namespaces?: readonly string[] | undefined;
  /** Called when a resource cannot be watched, and with null when it can again. */
  readonly onErrorChanged: (resource: string, error: string | null) => void;
}

/** Cluster Autoscaler, Karpenter (the second before its version 1), and clouds that reclaim a spot machine. */
const removalTaints: ReadonlySet<string> = new Set([
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
  'cloud.google.com/impending-node-termination',
  'aws-node-termination-handler/spot-itn',
  'aws-node-termination-handler/asg-lifecycle-termination',
]);
const maxMachines = 20_000;
const notReadyPod = 'is not ready; its log says why';

export function openCluster(client: KubernetesClient, options: DaemonSetOptions): Cluster {
  const { namespace, daemonSet: name, machine: ownMachine } = options;
  const { caFile, caData = '' } = client.config.getCurrentCluster() ?? {};
  const authority = caFile === undefined ? caData : readFileSync(caFile);
  return {
    scope: createHash('sha256').update(authority).update(`${namespace}/${name}`).digest('hex').slice(0, 16),
    open: async () => {
      const set: V1DaemonSet = await client.objects
        .read({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { namespace, name } })
        .catch(throwApiServerError);
      const labels = Object.entries(set.spec?.selector.matchLabels ?? {}).map((label) => label.join('='));
      return {
        desiredPods: desiredPodsOf(set),
        watch: (wanted) => watchCluster(client, options, labels.join(','), wanted?.evictions === true),
        watchWorkloads: (wanted) => watchWorkloads(client, options, wanted?.configMaps === true),
        watchRoutes: () => watchRoutes(client, options),
      };
    },
    readMachine: (machine) =>
      client.objects
        .read<V1Node>({ apiVersion: 'v1', kind: 'Node', metadata: { name: machine } })
        .catch(throwApiServerError)
        .then(
          (node) => ({ ...machineOf(node), taints: (node.spec?.taints ?? []).map(describeTaint) }),
          (error: ApiServerError) => (error.status === 404 ? null : Promise.reject(error)),
        ),
    leaseRenewal: async (leaseName, leaseNamespace = 'kube-node-lease') => {
      const metadata = { namespace: leaseNamespace, name: leaseName };
      const lease: V1Lease = await client.objects
        .read({ apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata })
        .catch(throwApiServerError);
      return new Date(lease.spec?.renewTime ?? 0).toISOString();
    },
    awaitsCertManager: (podUid) => awaitsCertManager(client, namespace, podUid),
    readPodEndpoint: (pod) => {
      const [podNamespace = '', podName = ''] = pod.split('/');
      return client.objects
        .read<V1Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { namespace: podNamespace, name: podName } })
        .then(endpointOf, throwApiServerError);
    },
    ...(ownMachine !== undefined && { watchOwnPods: () => watchOwnPods(client, options, ownMachine) }),
  };
}

function watchCluster(
  client: KubernetesClient,
  options: DaemonSetOptions,
  labelSelector: string,
  hasEvictions: boolean,
): ClusterWatch {
  const { namespace, daemonSet, nowMs, random, onErrorChanged } = options;
  const common = (resource: string) => ({
    client,
    nowMs,
    random,
    limits: { maxObjects: maxMachines, ...options.limits },
    onErrorChanged: (error: string | null) => onErrorChanged(resource, error),
  });
  const machines = new Informer({ ...common('nodes'), apiVersion: 'v1', kind: 'Node', read: machineOf });
  const pods = new Informer({
    ...common('pods'),
    apiVersion: 'v1',
    kind: 'Pod',
    namespace,
    labelSelector,
    read: podOf,
  });
  const sets = new Informer({
    ...common('daemonsets'),
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    namespace,
    // The role permits access to this object only, by its name.
    fieldSelector: `metadata.name=${daemonSet}`,
    read: desiredPodsOf,
  });
  const informers = [machines, pods, sets];
  // The snapshot does not wait for the events, which a role may not permit.
  const evictions = hasEvictions
    ? watchCollection({
        ...common('events'),
        namespaces: options.namespaces,
        apiVersion: 'v1',
        kind: 'Event',
        fieldSelector: 'reason=Evicted,involvedObject.kind=Pod',
        read: evictionOf,
        retains: () => true,
      })
    : null;
  return {
    snapshot: () =>
      informers.every(({ isCurrent }) => isCurrent)
        ? {
            machines: machines.values,
            pods: pods.values,
            desiredPods: sets.values[0] ?? 0,
            evictions: evictions?.values ?? [],
          }
        : null,
    stop: () => [...informers, evictions].forEach((informer) => informer?.stop()),
  };
}

function desiredPodsOf({ status }: V1DaemonSet): number {
  return status?.desiredNumberScheduled ?? 0;
}

function describeTaint({ key, value, effect }: V1Taint): string {
  return `${key}${value ? `=${value}` : ''}:${effect}`;
}

// oxlint-disable-next-line complexity
export function machineOf({ metadata, spec, status }: V1Node): ClusterMachine {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  const cordonedAt = spec?.taints?.find(({ key }) => key === 'node.kubernetes.io/unschedulable')?.timeAdded;
  const isTainted = spec?.taints?.some(({ key }) => removalTaints.has(key)) ?? false;
  return {
    name: metadata?.name ?? '',
    isBeingRemoved: isTainted || Boolean(metadata?.deletionTimestamp),
    ...(spec?.unschedulable === true && { isCordoned: true }),
    ...(cordonedAt !== undefined && { cordonedAtMs: new Date(cordonedAt).getTime() }),
    notReady: ready?.status === 'True' ? null : withoutAddresses(ready?.message ?? ''),
    conditions: (status?.conditions ?? [])
      .filter((condition) => condition !== ready && condition.status !== 'Unknown')
      .map((condition) => ({ type: condition.type, isTrue: condition.status === 'True' })),
  };
}

/** A bookmark of a watch has no involved object. */
export function evictionOf({
  involvedObject,
  source,
  reportingInstance,
  lastTimestamp,
  metadata,
}: Partial<CoreV1Event>): ClusterEviction {
  return {
    machine: source?.host ?? reportingInstance ?? '',
    pod: `${involvedObject?.namespace}/${involvedObject?.name}`,
    atMs: new Date(lastTimestamp ?? metadata?.creationTimestamp ?? 0).getTime(),
  };
}

export function podOf(pod: V1Pod): ClusterPod {
  // Until it is scheduled, the pod of a DaemonSet names its machine only in its affinity.
  const terms = pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const wanted = terms?.[0]?.matchFields?.find(({ key }) => key === 'metadata.name')?.values?.[0];
  const problem = problemOf(pod);
  const isRunning = problem === null || problem === notReadyPod;
  return {
    machine: pod.spec?.nodeName ?? wanted ?? '',
    problem: problem && withoutAddresses(problem),
    uid: pod.metadata?.uid ?? '',
    isRunning,
  };
}

// oxlint-disable-next-line complexity
function problemOf({ metadata, status = {} }: V1Pod): string | null {
  const condition = (type: string) => status.conditions?.find((one) => one.type === type);
  const scheduled = condition('PodScheduled');
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const waiting = containers.find(({ state }) => state?.waiting && state.waiting.reason !== 'PodInitializing');
  if (metadata?.deletionTimestamp) return 'is being deleted';
  if (scheduled?.status === 'False') return `cannot be scheduled: ${scheduled.message ?? scheduled.reason}`;
  if (status.phase === 'Failed') return `has failed: ${status.message ?? status.reason ?? 'no reason given'}`;
  if (waiting !== undefined) {
    const { reason, exitCode } = waiting.lastState?.terminated ?? {};
    const lastEnd = exitCode === undefined ? '' : ` (last exit code ${exitCode}, ${reason})`;
    return `waits: ${waiting.state?.waiting?.reason}${lastEnd}`;
  }
  if (status.phase !== 'Running') return 'has not started; its events say why';
  return condition('Ready')?.status === 'True' ? null : notReadyPod;
}

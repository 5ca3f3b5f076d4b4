/**
 * Watches the workloads, pods, CronJobs and warning events of all namespaces. Only counts, names, labels, states and
 * a kind of obstacle leave this file, besides the fields that declarations.ts allows: pod templates and the texts of events can hold secrets and addresses.
 */
import { createHash } from 'node:crypto';
import type {
  CoreV1Event,
  KubernetesObject,
  V1CronJob,
  V1DaemonSet,
  V1Deployment,
  V1Pod,
  V1StatefulSet,
} from '@kubernetes/client-node';
import type {
  ClusterCronJob,
  ClusterWarning,
  ClusterWorkload,
  DeclaredObject,
  WorkloadWatch,
} from '../platform/kubernetes/cluster.ts';
import type { Obstacle } from '../platform/kubernetes/pods.ts';
import { type ApiServerError, type KubernetesClient, throwApiServerError } from '@starling/network/kubernetes';
import { type Collection, watchCollection, type WatchOptions } from './collection.ts';
import { secondRunAfter } from './cron-schedule.ts';
import { declarationOfWorkload, declaredConfigMap, declaredIngress, declaredService } from './declarations.ts';
import { networkPolicyOf } from './network-policies.ts';
import { deploymentLabel, nameOf, podStateOf, replicaSetOf, startupOf, sumAmounts, workloadPodOf } from './pods.ts';
import { watchServices } from './service-watch.ts';
import { requestPage } from '@starling/telemetry/kubernetes';

interface PodMetric extends KubernetesObject {
  readonly containers: readonly { readonly usage: Readonly<Record<string, string>> }[];
}

/** A page of workloads is parsed at once, so small pages keep the peak of the memory low. */
const workloadLimits = { maxObjects: 20_000, pageObjects: 20 };
const routeLimits = { maxObjects: 20_000, pageObjects: 50 };
const podLimits = { maxObjects: 150_000, pageObjects: 100 };
const maxWarnings = 5_000;

/** The first entry whose patterns match the reason and the message of an event gives its obstacle. */
const obstacles: readonly (readonly [reason: RegExp, message: RegExp, obstacle: Obstacle])[] = [
  [/^FailedCreate$/, /failed calling webhook/, 'webhook'],
  [/^FailedCreate$/, /(?:exceeded|failed) quota/, 'quota'],
  [/^FailedCreate$/, /^/, 'rejected'],
  [
    /^FailedCreatePodSandBox$/,
    /no (?:available )?IP(?: addresse)?s|failed to assign an IP|range is full|No IPs currently available/i,
    'no-address',
  ],
  // NetworkNotReady is no obstacle: every new machine reports it until its network plugin runs, and is NotReady meanwhile.
  [/^FailedCreatePodSandBox$/, /^/, 'sandbox'],
  [/^Failed$/, /^Failed to pull image.*(?:not found|manifest unknown|denied|unauthorized|forbidden)/is, 'image-absent'],
  [/^Failed$/, /^Failed to pull image/, 'image'],
  [/^(?:ErrImageNeverPull|InspectFailed)$/, /^/, 'image-absent'],
  [/^FailedMount$/, /(?:secret|configmap) "[^"]{1,253}" not found|references non-existent/, 'configuration'],
  [/^Failed(?:Mount|AttachVolume|MapVolume)$/, /^/, 'volume'],
  // The messages "Error: ErrImagePull" and "Error: ImagePullBackOff" only repeat the event that has the reason.
  [/^Failed$/, /^Error: (?!ErrImage|ImagePull|InvalidImage)/, 'configuration'],
  [/^FailedScheduling$/, /^/, 'unschedulable'],
  [/^NodeNotReady$/, /^/, 'machine-lost'],
  [/^BackOff$/, /^Back-off restarting/, 'crash'],
  [/^Unhealthy$/, /^Liveness/, 'liveness'],
  [/^Unhealthy$/, /^Startup/, 'startup'],
  [/^Unhealthy$/, /^/, 'readiness'],
];

/** The first pattern that matches the message of an event names what is lacking. The patterns match only names of objects. */
const lackingObjects: readonly (readonly [message: RegExp, words: string])[] = [
  [/couldn't find key ([\w.-]+) in (Secret|ConfigMap) [a-z0-9-]+\/([a-z0-9.-]+)/, 'key $1 of $2 $3'],
  [/\bsecret "([a-z0-9.-]+)" not found/, 'Secret $1'],
  [/\bconfigmap "([a-z0-9.-]+)" not found/, 'ConfigMap $1'],
  [/\bserviceaccount "([a-z0-9.-]+)" not found/, 'ServiceAccount $1'],
  [/\bpersistentvolumeclaim "([a-z0-9.-]+)"/, 'PersistentVolumeClaim $1'],
  [/(?:exceeded|failed) quota: ([a-z0-9.-]+)/, 'ResourceQuota $1'],
  [/\bwebhook "([a-z0-9.-]+)"/, 'webhook $1'],
  [/failed for volume "([a-z0-9.-]+)"/, 'volume $1'],
  [/unbound immediate PersistentVolumeClaims/, 'a PersistentVolumeClaim is not bound'],
  [/Insufficient ([\w./-]*\w)/, 'too little $1'],
  [/didn't match Pod's node affinity\/selector/, 'the node selector or affinity'],
];

export function watchWorkloads(
  client: KubernetesClient,
  { nowMs, random, limits, namespaces, onErrorChanged }: WatchOptions,
  hasConfigMaps = false,
): WorkloadWatch {
  const common = <Kind extends string>(apiVersion: string, kind: Kind, ownLimits: WatchOptions['limits']) => ({
    client,
    nowMs,
    random,
    namespaces,
    apiVersion,
    kind,
    limits: { ...ownLimits, ...limits },
    onErrorChanged: (error: string | null) => onErrorChanged(`${kind.toLowerCase()}s`, error),
  });
  const informers = [
    watchCollection({ ...common('apps/v1', 'Deployment', workloadLimits), read: deploymentOf }),
    watchCollection({ ...common('apps/v1', 'StatefulSet', workloadLimits), read: statefulSetOf }),
    watchCollection({ ...common('apps/v1', 'DaemonSet', workloadLimits), read: daemonSetOf }),
  ];
  const cronJobs = watchCollection({ ...common('batch/v1', 'CronJob', workloadLimits), read: cronJobOf });
  const warnings = watchCollection({
    ...common('v1', 'Event', { maxObjects: maxWarnings }),
    fieldSelector: 'type=Warning',
    read: warningOf,
    retains: (warning) => warning !== null,
  });
  const pods = watchCollection({ ...common('v1', 'Pod', podLimits), read: workloadPodOf });
  const replicaSets = watchCollection({
    ...common('apps/v1', 'ReplicaSet', workloadLimits),
    labelSelector: `!${deploymentLabel}`,
    read: replicaSetOf,
  });
  // A role that is limited to namespaces cannot read their labels.
  const labelled =
    namespaces === undefined
      ? watchCollection({
          ...common('v1', 'Namespace', { maxObjects: 20_000 }),
          read: ({ metadata }) => ({ name: metadata?.name ?? '', labels: metadata?.labels ?? {} }),
        })
      : null;
  // The role has these rights only if the entrances are watched, so a refusal is no error, and ends the watch.
  const watchIfPermitted = <Source extends KubernetesObject>(
    apiVersion: string,
    kind: string,
    plural: string,
    read: (object: Source) => DeclaredObject,
  ): Collection<DeclaredObject> => {
    const collection: Collection<DeclaredObject> = watchCollection({
      ...common(apiVersion, kind, routeLimits),
      plural,
      read,
      onErrorChanged: () => (collection.isForbidden ? collection.stop() : undefined),
    });
    return collection;
  };
  const declared = [
    watchIfPermitted('v1', 'Service', 'services', declaredService),
    watchIfPermitted('networking.k8s.io/v1', 'Ingress', 'ingresses', declaredIngress),
    ...(hasConfigMaps
      ? [watchCollection({ ...common('v1', 'ConfigMap', workloadLimits), read: declaredConfigMap })]
      : []),
  ];
  const policies = watchCollection({
    ...common('networking.k8s.io/v1', 'NetworkPolicy', routeLimits),
    plural: 'networkpolicies',
    read: networkPolicyOf,
    onErrorChanged: (error) => onErrorChanged('networkpolicies', error),
  });
  const optional = [warnings, cronJobs, pods, replicaSets, ...(labelled === null ? [] : [labelled])];
  const services = watchServices(client, { nowMs, random, limits: { ...limits }, namespaces, onErrorChanged });
  return {
    snapshot: () => {
      if (informers.some(({ isForbidden }) => isForbidden)) return 'forbidden';
      // Without the right to read events, workloads are reported without their reasons.
      if (!informers.every(({ isCurrent }) => isCurrent) || !optional.every(({ hasSettled }) => hasSettled))
        return null;
      // While the watch of the pods fails, its last copy keeps their owners from looking deleted.
      const knownPods = pods.isForbidden ? [] : pods.values;
      return {
        workloads: informers.flatMap(({ values }) => values),
        warnings: warnings.values.filter((warning) => warning !== null),
        cronJobs: cronJobs.values,
        ...((pods.isCurrent || knownPods.length > 0) && { pods: knownPods }),
        replicaSets: replicaSets.values,
        namespaces: labelled?.values ?? [],
        declared: declared.flatMap(({ values }) => values),
        networkPolicies:
          policies.isCurrent || policies.isPolled ? policies.values : policies.isForbidden ? 'forbidden' : undefined,
        forbiddenNamespaces: [...new Set(informers.flatMap(({ forbiddenNamespaces = [] }) => forbiddenNamespaces))],
      };
    },
    readPod: (pod) => {
      const [namespace = '', name = ''] = pod.split('/');
      return client.objects
        .read<V1Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name } })
        .catch(throwApiServerError)
        .then(podStateOf, (error: ApiServerError) => (error.status === 404 ? null : Promise.reject(error)));
    },
    readUsage: async (namespace) => {
      const scope = namespace === '' ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
      const path = `/apis/metrics.k8s.io/v1beta1${scope}/pods`;
      const { items } = await requestPage<PodMetric>(client.config, path, {});
      return new Map(
        items.map(({ metadata, containers }) => [nameOf(metadata), sumAmounts(containers.map(({ usage }) => usage))]),
      );
    },
    service: services.service,
    stop: () => [...informers, ...optional, ...declared, policies, services].forEach((informer) => informer.stop()),
  };
}

function cronJobOf({ metadata, spec, status = {} }: V1CronJob): ClusterCronJob {
  const succeededAtMs = status.lastSuccessfulTime === undefined ? null : new Date(status.lastSuccessfulTime).getTime();
  return {
    name: nameOf(metadata),
    scheduledAtMs: new Date(status.lastScheduleTime ?? 0).getTime(),
    succeededAtMs,
    secondDueAtMs:
      succeededAtMs === null ? undefined : secondRunAfter(succeededAtMs, spec?.schedule ?? '', spec?.timeZone),
    activeJobs: (status.active ?? []).map(({ name = '' }) => name),
    isSuspended: spec?.suspend === true,
  };
}

// oxlint-disable-next-line complexity
export function deploymentOf({ metadata, spec, status = {} }: V1Deployment): ClusterWorkload {
  const lacksPods = status.conditions?.some(isCreationFailure) === true;
  const isObserved = status.observedGeneration === metadata?.generation;
  const completion = status.conditions?.find(({ reason }) => reason === 'NewReplicaSetAvailable')?.lastUpdateTime;
  return {
    name: nameOf(metadata),
    kind: 'Deployment',
    desired: metadata?.deletionTimestamp ? 0 : (spec?.replicas ?? 1),
    ready: status.readyReplicas ?? 0,
    isRollingOut: (status.replicas ?? 0) > (status.updatedReplicas ?? 0) || lacksPods,
    lacksPods,
    isPastDeadline: status.conditions?.some(({ reason }) => reason === 'ProgressDeadlineExceeded') === true,
    // With the strategy `Recreate`, the controller's revision changes only after the old pods have gone.
    revision: createHash('sha256')
      .update(JSON.stringify(spec?.template ?? {}))
      .digest('hex')
      .slice(0, 12),
    revisionHistory: {
      latest: Number(metadata?.annotations?.['deployment.kubernetes.io/revision']) || 0,
      isOfTemplate: isObserved && (status.updatedReplicas ?? 0) > 0,
      limit: spec?.revisionHistoryLimit ?? 10,
    },
    ...(isObserved && completion !== undefined && { completedAtMs: new Date(completion).getTime() }),
    labels: { ...spec?.template?.metadata?.labels, ...metadata?.labels },
    declaration: declarationOfWorkload(metadata, spec?.template),
    ...startupOf(spec?.template?.spec?.containers),
  };
}

/** A rollout whose first new pod cannot be created has only old pods, and shows in this condition. */
function isCreationFailure({ type, status }: { readonly type: string; readonly status: string }): boolean {
  return type === 'ReplicaFailure' && status === 'True';
}

// oxlint-disable-next-line complexity
export function statefulSetOf({ metadata, spec, status }: V1StatefulSet): ClusterWorkload {
  return {
    name: nameOf(metadata),
    kind: 'StatefulSet',
    desired: metadata?.deletionTimestamp ? 0 : (spec?.replicas ?? 1),
    ready: status?.readyReplicas ?? 0,
    isRollingOut: (status?.replicas ?? 0) > (status?.updatedReplicas ?? 0),
    lacksPods: (status?.replicas ?? 0) < (spec?.replicas ?? 1),
    isPastDeadline: false,
    revision: status?.updateRevision ?? '',
    labels: { ...spec?.template?.metadata?.labels, ...metadata?.labels },
    declaration: declarationOfWorkload(metadata, spec?.template),
    ...startupOf(spec?.template?.spec?.containers),
  };
}

// oxlint-disable-next-line complexity
function daemonSetOf({ metadata, spec, status }: V1DaemonSet): ClusterWorkload {
  return {
    name: nameOf(metadata),
    kind: 'DaemonSet',
    desired: metadata?.deletionTimestamp ? 0 : (status?.desiredNumberScheduled ?? 0),
    ready: status?.numberReady ?? 0,
    isRollingOut: (status?.currentNumberScheduled ?? 0) > (status?.updatedNumberScheduled ?? 0),
    lacksPods: (status?.currentNumberScheduled ?? 0) < (status?.desiredNumberScheduled ?? 0),
    isPastDeadline: false,
    revision: metadata?.annotations?.['deprecated.daemonset.template.generation'] ?? '',
    labels: { ...spec?.template?.metadata?.labels, ...metadata?.labels },
    declaration: declarationOfWorkload(metadata, spec?.template),
    ...startupOf(spec?.template?.spec?.containers),
  };
}

/** Returns null for an event that names no obstacle of a pod. */
// oxlint-disable-next-line complexity
export function warningOf(event: Partial<CoreV1Event>): ClusterWarning | null {
  const { involvedObject, reason = '', message = '', source, series, lastTimestamp, eventTime, metadata } = event;
  const kind = involvedObject?.kind ?? '';
  const [, , obstacle] =
    obstacles.find(([ofReason, ofMessage]) => ofReason.test(reason) && ofMessage.test(message)) ?? [];
  if (obstacle === undefined || !['Pod', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Job'].includes(kind)) return null;
  const atMs = new Date(
    series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata?.creationTimestamp ?? 0,
  ).getTime();
  // The message of a failed probe is the answer of the application.
  const [pattern, words = ''] = lackingObjects.find(([known]) => reason !== 'Unhealthy' && known.test(message)) ?? [];
  const lacking = pattern?.exec(message)?.[0].replace(pattern, words);
  return {
    object: nameOf(involvedObject),
    ...(involvedObject?.uid !== undefined && { uid: involvedObject.uid }),
    kind,
    machine: source?.host ?? '',
    obstacle,
    ...(lacking !== undefined && { lacking }),
    atMs,
  };
}

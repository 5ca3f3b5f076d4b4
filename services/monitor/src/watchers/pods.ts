/**
 * Reduces pods and ReplicaSets to their owners, states and limits. Nothing of a pod's environment, arguments or messages
 * leaves this file, because these can hold secrets and addresses.
 */
import { createHash } from 'node:crypto';
import type { V1Container, V1ContainerStatus, V1ObjectMeta, V1Pod, V1ReplicaSet } from '@kubernetes/client-node';
import type {
  Amounts,
  ClusterReplicaSet,
  ObjectReference,
  Obstacle,
  PodState,
  WorkloadPod,
} from '../platform/kubernetes/pods.ts';
import type { ClusterWorkload } from '../platform/kubernetes/cluster.ts';
import { withoutAddresses } from '../platform/foreign-text.ts';

/** The label that a Deployment gives to its ReplicaSets and pods. */
export const deploymentLabel = 'pod-template-hash';
/** A container that exits with 0 sooner than this has done no work, and counts as crashed. */
const minWorkMs = 5_000;
/** A container that crashes from its start is ready for moments, and reaches this many restarts within this time. */
const crashLoop = { restarts: 3, withinMs: 120_000 } as const;

/** The obstacle for each reason why a container waits. */
const waitingObstacles: ReadonlyMap<string, Obstacle> = new Map([
  ['CrashLoopBackOff', 'crash'],
  ['CreateContainerConfigError', 'configuration'],
  ['ImagePullBackOff', 'image-absent'],
  ['ErrImageNeverPull', 'image-absent'],
  ['InvalidImageName', 'image-absent'],
]);

const quantityFactors: ReadonlyMap<string, number> = new Map([
  ...['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'].map((suffix, i) => [suffix, 10 ** (3 * i - 9)] as const),
  ...['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'].map((suffix, i) => [suffix, 1_024 ** (i + 1)] as const),
]);

export function nameOf(object: { readonly namespace?: string; readonly name?: string } | undefined): string {
  return `${object?.namespace}/${object?.name}`;
}

export function startupOf(containers: readonly V1Container[] = []): Pick<ClusterWorkload, 'startupMs'> {
  const startupMs = Math.max(0, ...containers.map(startupMsOf));
  return startupMs > 0 ? { startupMs } : {};
}

function startupMsOf({ startupProbe }: V1Container): number {
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = startupProbe ?? {};
  return startupProbe === undefined ? 0 : 1_000 * (initialDelaySeconds + periodSeconds * failureThreshold);
}

// oxlint-disable-next-line complexity
export function podStateOf(pod: V1Pod): PodState {
  const { spec, status } = pod;
  const containers = containersOf(pod);
  const ends = containers.flatMap(({ name, restartCount, state, lastState }) => {
    const end = state?.terminated ?? lastState?.terminated;
    if (restartCount === 0 || end === undefined) return [];
    if (end.reason === 'OOMKilled') return 'out-of-memory' as const;
    const workedMs = new Date(end.finishedAt ?? 0).getTime() - new Date(end.startedAt ?? 0).getTime();
    // An exit at about the end of the startup probe's time is the answer to the kubelet's signal, even if no event says so.
    const { startupMs } = startupOf(spec?.containers.filter((container) => container.name === name));
    const minMs = startupMs === undefined ? minWorkMs : startupMs + 30_000;
    return end.exitCode === 0 && workedMs >= minMs ? 'finished' : 'crashed';
  });
  const worst = worstOf(containers);
  const exitCode = (worst?.state?.terminated ?? worst?.lastState?.terminated)?.exitCode;
  const image = withoutAddresses(worst?.image ?? spec?.containers[0]?.image ?? '');
  // The only container of a pod needs no name, and among containers that are all ready or all starting, none stands out.
  const isNamed = worst !== undefined && containers.length > 1 && faultRankOf(worst, containers) > 0;
  return {
    machine: spec?.nodeName ?? '',
    isPending: status?.phase === 'Pending',
    lastEnd: (['out-of-memory', 'crashed', 'finished'] as const).find((end) => ends.includes(end)) ?? null,
    isStarting: containers.some(({ started, state }) => started === false && state?.running !== undefined),
    container: {
      image,
      restarts: worst?.restartCount ?? 0,
      ...(exitCode !== undefined && { exitCode }),
      ...(isNamed && (isInit(worst, pod) ? { initContainer: worst.name } : { container: worst.name })),
    },
  };
}

function containersOf({ status }: V1Pod): V1ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

function isInit(container: V1ContainerStatus, { status }: V1Pod): boolean {
  return status?.initContainerStatuses?.includes(container) === true;
}

/** Returns the container that is most likely at fault. */
function worstOf(containers: readonly V1ContainerStatus[]): V1ContainerStatus | undefined {
  const rankOf = (container: V1ContainerStatus): number => faultRankOf(container, containers);
  return [...containers].sort((a, b) => rankOf(b) - rankOf(a) || b.restartCount - a.restartCount)[0];
}

/** Returns 0 for a container that shows no fault of its own. */
function faultRankOf(container: V1ContainerStatus, all: readonly V1ContainerStatus[]): number {
  const { ready, state, restartCount } = container;
  if (ready) return 0;
  const isHeldBack = /^(?:PodInitializing|ContainerCreating)$/.test(state?.waiting?.reason ?? '');
  if (isHeldBack || state?.running === undefined) return isHeldBack ? 0 : 2;
  return Number(restartCount > 0 || all.every((other) => other === container || other.ready));
}

export function workloadPodOf(pod: V1Pod): WorkloadPod {
  const { metadata, spec, status } = pod;
  const containers = containersOf(pod);
  const owner = ownerOfPod(pod);
  const isUnschedulable = status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;
  const obstacle = isUnschedulable ? 'unschedulable' : obstacleOfContainers(pod);
  const lastExit = lastExitOf(containers);
  // A sidecar is an init container that keeps running.
  const running = [
    ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always'),
    ...(spec?.containers ?? []),
  ];
  return {
    ...podStateOf(pod),
    name: nameOf(metadata),
    uid: metadata?.uid ?? '',
    owner,
    createdAtMs: new Date(metadata?.creationTimestamp ?? 0).getTime(),
    isReady:
      status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') === true,
    ...endOfServiceOf(pod),
    isTerminating: Boolean(metadata?.deletionTimestamp),
    state: stateOf(pod),
    ...(obstacle !== undefined && { obstacle }),
    restarts: containers.reduce((sum, { restartCount }) => sum + restartCount, 0),
    ...(lastExit !== undefined && { lastExit }),
    limits: sumAmounts(running.map(({ resources }) => resources?.limits)),
    ...(owner !== null && !hasWatchedOwner(pod) && { template: templateOf(pod) }),
  };
}

function obstacleOfContainers(pod: V1Pod): Obstacle | undefined {
  const { state, restartCount = 0 } = worstOf(containersOf(pod)) ?? {};
  // A container can wait for its restart in the state `terminated`, and Kubernetes throttles the event about that wait.
  const hasCrashedAgain = restartCount > 0 && (state?.terminated?.exitCode ?? 0) !== 0;
  return hasCrashedAgain && pod.status?.phase !== 'Failed'
    ? 'crash'
    : waitingObstacles.get(state?.waiting?.reason ?? '');
}

/** A pod that has never been ready keeps the time of its start in its condition `Ready`. */
function endOfServiceOf(pod: V1Pod): Pick<WorkloadPod, 'servedUntilMs'> {
  const { conditions = [], startTime = NaN } = pod.status ?? {};
  const unready = conditions.find(({ type, status }) => type === 'Ready' && status === 'False');
  const servedUntilMs = new Date(unready?.lastTransitionTime ?? NaN).getTime();
  const isOldEnough = servedUntilMs - new Date(startTime).getTime() >= crashLoop.withinMs;
  const isLooping = containersOf(pod).some(({ restartCount }) => restartCount >= crashLoop.restarts);
  return isOldEnough && !isLooping ? { servedUntilMs } : {};
}

function hasWatchedOwner({ metadata }: V1Pod): boolean {
  const { apiVersion, kind } = metadata?.ownerReferences?.find(({ controller }) => controller) ?? {};
  return apiVersion === 'apps/v1' && (kind !== 'ReplicaSet' || metadata?.labels?.[deploymentLabel] !== undefined);
}

function templateOf({ metadata, spec }: V1Pod): NonNullable<WorkloadPod['template']> {
  // The pods of an operator differ in their names, volumes and arguments, so only the images tell a rollout.
  const images = (spec?.containers ?? []).map(({ image }) => image).join();
  const revision = createHash('sha256').update(images).digest('hex').slice(0, 12);
  return { revision, labels: metadata?.labels ?? {}, ...startupOf(spec?.containers) };
}

function ownerOfPod({ metadata, spec }: V1Pod): ObjectReference | null {
  const owner = ownerOf('Pod', metadata);
  if ((spec?.restartPolicy ?? 'Always') !== 'Always' || owner.kind === 'Node') return null;
  const hash = metadata?.labels?.[deploymentLabel];
  if (owner.kind !== 'ReplicaSet' || hash === undefined) return owner;
  return { kind: 'Deployment', name: owner.name.replace(`-${hash}`, '') };
}

/** Returns the controller of an object, or the object itself if it has none. */
function ownerOf(ownKind: string, metadata: V1ObjectMeta | undefined): ObjectReference {
  const owners = metadata?.ownerReferences ?? [];
  // Some operators do not mark themselves as the controller.
  const { kind = ownKind, name = metadata?.name } = owners.find(({ controller }) => controller) ?? owners[0] ?? {};
  return { kind, name: `${metadata?.namespace}/${name}` };
}

function stateOf(pod: V1Pod): string {
  if (pod.metadata?.deletionTimestamp) return 'Terminating';
  const worst = worstOf(containersOf(pod));
  const { waiting, terminated } = worst?.ready === false ? (worst.state ?? {}) : {};
  const reason = waiting?.reason ?? terminated?.reason;
  if (worst === undefined || reason === undefined) return pod.status?.reason ?? pod.status?.phase ?? 'Pending';
  return isInit(worst, pod) ? `Init:${reason}` : reason;
}

/** The successful end of an init container is no exit that anybody asks about. */
function lastExitOf(containers: readonly V1ContainerStatus[]): WorkloadPod['lastExit'] {
  const exits = containers.flatMap(({ name, ready, state, lastState }) => {
    const end = (ready ? undefined : state?.terminated) ?? lastState?.terminated;
    if (end === undefined) return [];
    return {
      container: name,
      code: end.exitCode,
      reason: end.reason ?? '',
      atMs: new Date(end.finishedAt ?? 0).getTime(),
    };
  });
  return exits.sort((a, b) => b.atMs - a.atMs)[0];
}

export function replicaSetOf({ metadata, spec, status }: V1ReplicaSet): ClusterReplicaSet {
  const desired = metadata?.deletionTimestamp ? 0 : (spec?.replicas ?? 1);
  return {
    name: nameOf(metadata),
    owner: ownerOf('ReplicaSet', metadata),
    desired,
    ready: status?.readyReplicas ?? 0,
    lacksPods: (status?.replicas ?? 0) < desired,
    labels: { ...spec?.template?.metadata?.labels, ...metadata?.labels },
  };
}

/** Adds up the limits or the usage of containers. A sum is absent unless every container has a value. */
export function sumAmounts(containers: readonly (Readonly<Record<string, string>> | undefined)[]): Amounts {
  const sumOf = (resource: string): number =>
    containers.reduce((sum, values) => sum + parseQuantity(values?.[resource] ?? ''), containers.length > 0 ? 0 : NaN);
  const cpuCores = sumOf('cpu');
  const memoryBytes = sumOf('memory');
  return { ...(cpuCores >= 0 && { cpuCores }), ...(memoryBytes >= 0 && { memoryBytes }) };
}

/** Reads a quantity such as `250m`, `1.5Gi` or `1e9`. Returns NaN for any other text. */
function parseQuantity(text: string): number {
  const [, number, suffix = ''] = /^([\d.]+(?:[eE][+-]?\d+)?)([a-zA-Z]*)$/.exec(text) ?? [];
  return Number(number) * (quantityFactors.get(suffix) ?? NaN);
}

/** Finds the pods of this machine that offer metrics, and decides whether the address of each pod is still its own. */
import { workloadOfPod } from '@starling/contract';
import type { OwnPod, OwnPodWatch } from '../../platform/kubernetes/cluster.ts';
import { asksPrometheus, type Declaration, readDeclaration } from './declaration.ts';
import { badLabel, type Target, unreadable } from './target.ts';

export interface PodSources {
  readonly watch: Pick<OwnPodWatch, 'pods' | 'isCurrent'>;
  readonly isWatchedNamespace: (namespace: string) => boolean;
  /** Returns true if the pod has a control group on this machine. */
  readonly runsHere: (uid: string) => boolean;
  /** Returns the names of the metrics that a pod publishes through the library. */
  readonly publishedNamesOf?: (pod: string) => ReadonlySet<string> | undefined;
}

export function findPodTargets(sources: PodSources, followsPrometheus: boolean): Target[] {
  return sources.watch.pods().flatMap((pod): Target | [] => {
    const { uid, name, metricsLabels, ports, phase, isReady } = pod;
    const isWanted = phase !== 'ended' && sources.isWatchedNamespace(name.split('/')[0] ?? '');
    const declaration = metricsLabels && isWanted ? readDeclaration(metricsLabels, ports, followsPrometheus) : null;
    if (declaration === null) return [];
    const page = declaration.ok ? pageOf(pod, declaration.value, sources) : badLabel(declaration.reason);
    const isScrapedDirectly = asksPrometheus(metricsLabels ?? {});
    return { id: uid, name, service: workloadOfPod(name), isPod: true, isScrapedDirectly, isReady, page };
  });
}

function pageOf(
  pod: OwnPod,
  declaration: Declaration,
  { watch, runsHere, publishedNamesOf }: PodSources,
): Target['page'] {
  const { uid, address, ports, usesHostNetwork } = pod;
  if (address === null || pod.phase !== 'running') return null;
  // The scheduler reserves the declared ports of such a pod. Any other port may belong to the kubelet or to another pod.
  if (usesHostNetwork && !ports.some(({ port }) => port === declaration.port))
    return badLabel(`with hostNetwork, port ${declaration.port} must be a containerPort`);
  if (!watch.isCurrent() && !runsHere(uid)) return unreadable('no answer from the API server');
  const isStillOwn = (): boolean => {
    const [holder, rival] = watch
      .pods()
      .filter((other) => (usesHostNetwork ? other.uid === uid : other.address === address && other.phase !== 'ended'));
    return holder?.uid === uid && holder.phase === 'running' && rival === undefined;
  };
  // After a reboot, the status of a pod keeps an address that another pod may already have.
  if (!isStillOwn()) return unreadable('another pod claims its address');
  return { ...declaration, address, isStillOwn, publishedNames: publishedNamesOf?.(pod.name) };
}

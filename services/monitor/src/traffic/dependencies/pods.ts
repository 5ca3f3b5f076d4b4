/**
 * Supplies the learner with the pods of a Kubernetes machine. The owner of a pod is its workload,
 * and the cluster's DNS translates an address into its Service, so that no right to the Kubernetes API is needed.
 */
import type { FeatureContext, RunningFeature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import { noteBlindSpot } from '@starling/telemetry/records';
import { applicationMapOf, entriesForRecord, maxListedUses, podEdgesKind } from '../../records/kubernetes/pod-edges.ts';
import { clusterViewOf, reportedService } from '../../records/kubernetes/reported-clusters.ts';
import { addressesOf } from '../../machine/container-names.ts';
import { NamespaceOwners, type NamespaceSource } from './namespaces.ts';
import { followShortCalls } from './pod-short-calls.ts';
import { isWatcher } from './pools.ts';
import { byUrgency, isFailing } from '../../records/used-ports.ts';
import { ServiceNames } from './service-names.ts';
import { namespaceEdgesFile } from './stored.ts';

const republishMs = 1_000;

/** @param daemonSet the DaemonSet of the nodes, as `namespace/name` */
export async function learnPodEdges(
  context: FeatureContext & Needs<'lookForCause' | 'probes'>,
  isSelected: (namespace: string) => boolean,
  daemonSet: string | null,
): Promise<Pick<RunningFeature, 'lookForCause'>> {
  const { machine, network, publish } = context;
  const saved = await context.state(namespaceEdgesFile);
  const names = new ServiceNames(context);
  const shortCallsIn = followShortCalls(context);
  let hostAddresses: readonly string[] | undefined;
  const isOfMachine = (address: string): boolean => (hostAddresses ??= addressesOf(machine, '1')).includes(address);
  const isWatched = (name: string): boolean => isSelected(name.slice(0, name.indexOf('/')));
  // A second installation in another namespace usually has the same name.
  const isStarling = (owner: string): boolean => owner.split('/')[1] === daemonSet?.split('/')[1];
  // One view serves all questions of a tick.
  let view = currentViewOf(network);
  const source: NamespaceSource = {
    namespaces: () => {
      view = clusterViewOf(currentViewOf(network));
      hostAddresses = undefined;
      return machine.namespaces.ofPods()?.filter(({ owner }) => isWatched(owner)) ?? null;
    },
    targetOf: async (address, port, owner) => {
      // A failed scrape harms nobody, and Prometheus has its own alert for it.
      if (isWatcher(owner)) return null;
      const service = await names.targetAt(address, port, isOfMachine(address));
      // The probes of the API server report its faults, which would otherwise have every operator as a victim.
      return service !== null && service !== 'default/kubernetes' && isWatched(service) ? service : null;
    },
    nameAt: async (address) => {
      // The kubelet's probes come from an address of the machine.
      if (isOfMachine(address)) return undefined;
      const service = await names.aliasAt(address);
      return service !== null && isWatched(service) && !isWatcher(service) ? service : undefined;
    },
    serverAt: (address, port) => names.targetAt(address, port),
    otherCalls: () => shortCallsIn(view),
    serverState: (service) => (reportedService(view, service).faults.length > 0 ? 'closed' : 'open'),
    inheritedBy: (workload) => applicationMapOf(view).byCaller.get(workload) ?? [],
  };
  const publishEdges = (): void => {
    const learned = learner
      .edges()
      // Checks and entrances evaluate the nodes' own requests, which a NetworkPolicy may block without any harm.
      .map((own) => (isStarling(own.owner) ? { ...own, uses: [] } : own))
      .map((own) => (own.uses.length > maxListedUses ? { ...own, uses: byUrgency(own.uses) } : own));
    noteBlindSpot(
      context,
      'calls to some private addresses',
      names.lacksNames ? 'cluster DNS has no name for them' : null,
    );
    const edges = entriesForRecord(learned);
    publish(podEdgesKind, edges, { faults: edges.filter(({ uses }) => uses.some(isFailing)) });
  };
  const learner = new NamespaceOwners(context, source, saved.loaded?.owners ?? [], publishEdges);
  // A restart withdraws the published edges, without which no fault of this machine's pods can be explained.
  if (saved.loaded !== null) context.scheduler.after(republishMs, () => learner.tick().then(publishEdges));
  saved.track(() => ({ owners: learner.save() }));
  return {
    lookForCause: (subjects) => {
      for (const { type, name } of subjects) if (type === 'workload') learner.lookForCause(name);
    },
  };
}

/** Starts the features of the monitor, with the context and the services that telemetry alone does not need. */
import { performance } from 'node:perf_hooks';
import type { OwnMachine, RunningFeature } from '../core/feature/feature.ts';
import { guardedHooksOf } from '../core/feature/guarded-hooks.ts';
import type { Links } from '../core/feature/links.ts';
import type { NodeServices } from '../core/feature/needs.ts';
import type { ExceptionSwitch } from '../core/findings/exceptions.ts';
import type { Findings } from '../core/findings/findings.ts';
import type { Machine } from '../machine/machine.ts';
import { networkIncidents } from '../network-incidents.ts';
import { nodeFeatures } from '../node-features.ts';
import type { Cluster } from '../platform/kubernetes/cluster.ts';
import { recordKinds } from '../record-kind-list.ts';
import type { Watchers } from '../watchers/watchers.ts';
import type { CertificateSource, Member, probe } from '@starling/network';
import { formatHostPort } from '@starling/runtime';
import {
  type FeatureDependencies,
  type FeatureList,
  featureResources,
  type ListOffers,
  type ModeBase,
  type NodeServices as TelemetryServices,
  type RunningFeatures,
  watchErrorLogger,
} from '@starling/telemetry/feature';

/** What only the monitor uses of the outside world. The virtual fleet (test/fleet) replaces these parts. */
export interface MonitorResources extends Pick<NodeServices, 'probes' | 'openReceiverTransport'> {
  /** Probes the path to a peer. */
  readonly probePath: typeof probe;
  /** Null if the node does not use the Kubernetes API. */
  readonly watchers: Watchers | null;
  /** Only the search for wrong answers sets this switch. Without it, all exceptions of the logic of causes apply. */
  readonly exceptions?: ExceptionSwitch;
  /** Replaces the list of features. The search wraps each feature, to record the inputs of the logic of causes. */
  readonly features?: FeatureList<Findings, NodeServices>;
}

type MonitorBase = ModeBase & MonitorResources;

/** @throws StartError */
export function startFeatures(
  base: MonitorBase & { readonly machine: Machine },
  features: RunningFeatures,
  dependencies: FeatureDependencies,
  findings: Findings,
): Promise<ListOffers> {
  const { context, services } = featureResources(base, dependencies, recordKinds);
  const machine: OwnMachine = {
    ...base.machine,
    cluster: (daemonSet) => clusterOf(base, daemonSet),
    apiServer: base.watchers?.apiServerProbe(),
  };
  const running: RunningFeature[] = [];
  return features.start(base.features ?? nodeFeatures, base, {
    context: { ...context, machine },
    services: { ...services, ...monitorServices(base, dependencies, running) },
    view: dependencies.view,
    evaluator: findings,
    onStarted: (isolated, index) => {
      const hooks = guardedHooksOf(isolated, base.identity.nodeId);
      running.splice(index, 0, hooks);
      findings.add(hooks, index);
    },
  });
}

function monitorServices(
  base: MonitorBase,
  { member, view, certificates }: FeatureDependencies,
  running: readonly RunningFeature[],
): Omit<NodeServices, keyof TelemetryServices> {
  const { settings, probes, openReceiverTransport } = base;
  const { records, state } = member;
  return {
    withSignedIncidents: (logged) => networkIncidents(view, logged),
    networkPast: view.sharedPast,
    explanations: (...condition) => running.flatMap((feature) => feature.explainCondition?.(...condition) ?? []),
    retire: (nodes) => member.submit({ type: 'members-dismissed', nodes }),
    removalOf: (id) => (records.isRevoked(id) ? 'revoked' : records.departureOf(id)),
    dial: (host) =>
      member.submit({ type: 'dial-wanted', address: formatHostPort({ host, port: settings.listen.port }) }),
    lookForCause: (subjects) => running.forEach((feature) => feature.lookForCause?.(subjects)),
    probes,
    links: linksOf(base, member, certificates),
    connections: () => ({ isBehindRouter: state.statistics().isBehindRouter, peers: view.peers() }),
    openReceiverTransport,
  };
}

/** `daemonSet` is `namespace/name`. Returns null for a node that does not know its machine. */
function clusterOf({ settings, log, clock, random, watchers }: MonitorBase, daemonSet: string): Cluster | null {
  if (settings.machine === null || watchers === null) return null;
  const [namespace = '', name = ''] = daemonSet.split('/');
  return watchers.cluster({
    namespace,
    daemonSet: name,
    machine: settings.machine,
    namespaces: settings.permittedNamespaces ?? undefined,
    nowMs: () => clock.now().monotonicMs,
    random,
    onErrorChanged: watchErrorLogger(log),
  });
}

/** Gives the features the measurements and probes of the transport. */
function linksOf({ settings, probePath }: MonitorBase, member: Member, certificates: CertificateSource): Links {
  const options = { ...settings.listen, certificates: certificates.current };
  return {
    read: (connection) => member.connections.readLink(connection),
    requestEcho: (connection) => member.submit({ type: 'echo-wanted', connection }),
    probe: (address, type, onResult) => void probePath(address, type, options).then(onResult),
    isDiscovered: (address) => member.state.isDiscovered(address),
    busyMs: () => performance.eventLoopUtilization().active,
  };
}

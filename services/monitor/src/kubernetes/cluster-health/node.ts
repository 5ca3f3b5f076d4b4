/**
 * Finds faults of the parts of a Kubernetes cluster, such as DNS and the API server (docs/monitor/kubernetes.md).
 *
 * From inside one pod, nobody can tell whether such a fault affects one machine or the whole cluster. Every node
 * therefore probes from its own pod (probe-round.ts), and three nodes also read the Leases of the control plane. Each node
 * publishes its votes when they change. Every node combines the votes of all machines with the verdicts that checks use:
 *
 *     node-2: pods cannot resolve names; the other machines can
 *     the API server is slow for all machines: 3.0 s instead of 20 ms
 *
 * Platforms replace or hide some parts. Such a part counts only after an answer of its own program, and is a gap until then.
 */
import type { AsOf, NodeStatus } from '@starling/contract';
import { gapReasonOf } from '@starling/monitor/api';
import { readDuration, readOneOf, readText, setting } from '@starling/runtime';
import { noteBlindSpot } from '@starling/telemetry/records';
import { settingNames } from '../../manifest.ts';
import type { Feature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { watcherCount } from '../../records/kubernetes/agreement.ts';
import { machinesKind } from '../../records/kubernetes/machines-record.ts';
import { daemonSetSettings } from '../../platform/kubernetes/settings.ts';
import { probeSettings } from '../../platform/probes/settings.ts';
import { median } from '../../core/verdicts/attempts.ts';
import { goodQuality } from '../../core/verdicts/quality.ts';
import { isOverloaded } from '../../core/verdicts/overload.ts';
import { clusterDetailsKind, type Part, type PartDetails } from './details-record.ts';
import { clusterHealthFindings, explainNotReady } from './findings.ts';
import { clusterGraph } from './graph.ts';
import { Leases } from './leases.ts';
import { ClusterProber } from './prober.ts';
import { healthFile } from './saved-health.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  ...probeSettings,
  ...daemonSetSettings,
  kubernetesDomain: setting(
    settingNames.kubernetesDomain,
    null,
    readText(/^[\w-]{1,63}(?:\.[\w-]{1,63}){0,8}\.?$/, 'a DNS domain, such as cluster.local'),
    'DNS domain of the Kubernetes cluster in which this node runs. The node then probes cluster DNS and, if it uses the Kubernetes API, Service addresses and the API server.',
  ),
  kubernetesProbeWindow: setting(
    settingNames.kubernetesProbeWindow,
    '1m',
    readDuration(6_000, 3_600_000),
    'With `KUBERNETES_DOMAIN`: how long the probes must fail before that is a finding. A node probes twice in this time, and up to twelve times while a probe fails.',
  ),
  kubernetesHostIp: setting(
    settingNames.kubernetesHostIp,
    null,
    readText(/^[\d.:a-f]{2,45}$/, 'an IP address'),
    'With `KUBERNETES_DOMAIN`: the address of the machine of this pod. The node probes kube-proxy there, at port 10256.',
  ),
  kubernetesPartialFaults: setting(
    settingNames.kubernetesPartialFaults,
    'notify',
    readOneOf('show', 'notify'),
    'With `KUBERNETES_DOMAIN`: whether slow or lossy parts of the cluster, upstream DNS, kube-proxy and the control plane cause notifications.',
  ),
} as const;

export const clusterHealthFeature: Feature<typeof settings, Needs<'probes'>> = {
  settings,
  start: async (context) => {
    const { self, network, machine } = context;
    const { probes, daemonSet, kubernetesDomain: domain } = context.settings;
    const presenting = {
      findings: derived(clusterHealthFindings),
      review: explainNotReady,
      graph: clusterGraph,
    };
    if (!probes || domain === null) return presenting;
    const cluster = daemonSet === null ? null : machine.cluster(daemonSet);
    const leases = cluster && new Leases(cluster, self.labels()['machine'] ?? self.name);
    const isAhead = ({ id, state }: NodeStatus): boolean =>
      id < self.id && state === 'alive' && network.record(machinesKind, id)?.scope === cluster?.scope;
    // A starved node keeps losing its peers. Such a node is not cut off, and its probes still count.
    const asOf = (): AsOf => (network.asOf().cutOffSince === undefined ? network.asOf() : currentViewOf(network).asOf);
    const detailsOf = (part: Part, nodes: readonly NodeStatus[]): PartDetails[] =>
      nodes
        .filter(({ id }) => network.record(machinesKind, id)?.scope === cluster?.scope)
        .flatMap(({ id }) => network.record(clusterDetailsKind, id)?.parts ?? [])
        .filter((details) => details.part === part);
    const prober = new ClusterProber({
      ...context,
      network: { nodeCount: () => network.nodeCount(), asOf },
      domain,
      hostIp: context.settings.kubernetesHostIp,
      apiServer: machine.apiServer ?? null,
      windowMs: context.settings.kubernetesProbeWindow,
      isNotifying: context.settings.kubernetesPartialFaults === 'notify',
      usualQualityOf: (part) => {
        const durationsMs = detailsOf(part, network.statuses()).map(({ quality }) => quality.usualMs);
        return { ...goodQuality, usualMs: median(durationsMs.filter((durationMs) => durationMs > 0)) };
      },
      isSeenElsewhere: (part) => {
        const others = network.statuses().filter(({ id, state }) => id !== self.id && state === 'alive');
        return detailsOf(part, others).length > 0;
      },
      noteGap: (subject, isUnseen) =>
        noteBlindSpot(context, subject, isUnseen ? gapReasonOf('part-unseen').text : null, 'part-unseen'),
      saved: await context.state(healthFile),
      // A node that is cut off has the lowest id that it can see, but must not add to the load of the API server.
      leases: () =>
        leases !== null && asOf().cutOffSince === undefined && network.statuses().filter(isAhead).length < watcherCount
          ? leases
          : null,
    });
    network.onRecord(clusterDetailsKind, (_node, { parts }) => {
      for (const { part, quality } of parts) if (quality.unreliable !== null) prober.suspect(part);
    });
    return {
      ...presenting,
      readings: () => prober.readings(),
      onReadings: (readings) => void (prober.ownDelay.isOverloaded = isOverloaded(readings)),
      lookForCause: (subjects) => {
        if (subjects.some(({ type }) => type === 'cluster')) prober.hurry();
      },
    };
  },
};

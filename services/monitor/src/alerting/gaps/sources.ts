/** Derives the gaps from what the nodes already publish. Each function reads one source. */
import { isExpected, isReplica, kubernetesClusterOf, type MetricInfo } from '@starling/contract';
import { type NodeId, modeLabel, runsMonitor } from '@starling/gossip/format';
import { factsOf, type Finding, type Mute, quietReasons } from '@starling/monitor/api';
import { blindSpotsKind, isPresent } from '@starling/telemetry/records';
import { coreSubjects } from '../../records/gap-subjects.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { containerStatesKind } from '../../records/container-states.ts';
import { isInContainerText } from '../../records/earlier-texts.ts';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import { describeMissingPage } from '../../records/entrances/missing-page.ts';
import { entrancesKind } from '../../records/entrances/record.ts';
import { unwatchedSites } from '../../records/entrances/unwatched.ts';
import { podEdgesKind } from '../../records/kubernetes/pod-edges.ts';
import { workloadCoverage } from '../../records/kubernetes/reported-clusters.ts';
import { workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { senderKind } from '../../records/notification-records.ts';
import { type Gap, gapOf } from './gap.ts';

/**
 * The findings that tell of a gap themselves, by their cause. The list shows such a finding with its advice, and sends no
 * second message. `messages` marks a gap in the way out.
 */
export const gapCauses: ReadonlyMap<string, 'sight' | 'messages'> = new Map([
  ['source-failed', 'sight'],
  ['feature-failed', 'sight'],
  ['no-data', 'sight'],
  ['rules-invalid', 'sight'],
  ['certificate-expired', 'sight'],
  ['own-certificate-expired', 'sight'],
  ['certificates-not-renewed', 'sight'],
  ['check-unseen', 'sight'],
  ['policy-invalid', 'sight'],
  ['policy-lapsed', 'sight'],
  ['no-sender', 'messages'],
  ['too-few-senders', 'messages'],
  ['receiver-lost', 'messages'],
  ['notifications-failing', 'messages'],
]);

/** These findings concern the whole node, and not some of its sources. */
const expiryCauses: readonly string[] = ['certificate-expired', 'own-certificate-expired'];

/** A blind spot already stands for each of these collectors. */
const collectorsWithSpots = [...Object.keys(coreSubjects), 'systemd'];

const reasonsOfWorkloads = {
  'switched off': 'switched-off',
  'no right to list them': 'no-right',
  'no answer from the API server': 'api-server-silent',
} as const;

/** The losses of an absent machine stay, so that a reboot neither resolves nor repeats their warning. */
export function blindSpotGaps({ nodes, record, localTime }: FinderView): Gap[] {
  return nodes.flatMap((node) =>
    (record(blindSpotsKind, node.id) ?? [])
      .filter(({ isLost }) => isPresent(node) || (isLost === true && isExpected(node)))
      .map(({ what, reason: text, reasonName = 'unavailable', sinceMs, isLost }) => {
        const reason = isInContainerText(text) ? 'in-container' : reasonName;
        return gapOf(what, node.id, reason, {
          text,
          isLost,
          sinceMs: sinceMs ? localTime(node.id, sinceMs) : undefined,
        });
      }),
  );
}

/** Returns the declared sites that are not watched, and the number of further such sites. */
export function siteGaps({ nodes, record, localTime }: FinderView): { gaps: Gap[]; omitted: number } {
  const absentHosts = new Set(
    nodes.flatMap((node) =>
      !isPresent(node) && isExpected(node) && record(entrancesKind, node.id)?.scope === '' ? node.id : [],
    ),
  );
  const asIfAlive = nodes.map((node) => (absentHosts.has(node.id) ? { ...node, state: 'alive' as const } : node));
  const { sites, omitted } = unwatchedSites({ nodes: asIfAlive, record });
  const gaps = sites.flatMap(({ name, node, reporter, reason, sinceMs, loss }) => {
    const isLost = loss === 'confirmed';
    if (absentHosts.has(reporter) && !isLost) return [];
    return gapOf(name, node, `site-${reason}`, { isLost, sinceMs: sinceMs ? localTime(reporter, sinceMs) : undefined });
  });
  return { gaps, omitted };
}

/** Returns the watched sites of which no page is known, among the sites that `starling checks` lists. */
export function pageGaps(view: FinderView): Gap[] {
  return agreedEntrances(view).shown.flatMap((entrance) => {
    const text = describeMissingPage(entrance);
    if (text === undefined) return [];
    const nodes = entrance.isOfCluster ? [null] : [...entrance.probers.keys()];
    return nodes.map((node) => gapOf(entrance.name, node, 'no-known-page', { text }));
  });
}

export function unmonitoredGaps({ nodes }: FinderView): Gap[] {
  return nodes
    .filter((node) => isPresent(node) && !runsMonitor(node) && !isReplica(node))
    .map(({ id, labels }) =>
      gapOf('disks and services', id, labels[modeLabel] === 'library' ? 'embedding-program' : 'telemetry-only'),
    );
}

export function containerGaps({ nodes, record }: FinderView): Gap[] {
  return nodes.filter(isPresent).flatMap(({ id }) => {
    const access = record(containerStatesKind, id)?.access;
    if (access !== 'none' && access !== 'failing') return [];
    return gapOf('container states', id, access === 'none' ? 'no-engine-access' : 'engine-silent');
  });
}

export function clusterGaps({ asOf, nodes, record, isReached }: FinderView): {
  gaps: Gap[];
  watchesWorkloads: boolean;
} {
  const alive = nodes.filter(({ state }) => state === 'alive');
  const coverages = workloadCoverage({ asOf, nodes: alive, record, isReached });
  const gaps = coverages.flatMap((text) =>
    text === 'watched' ? [] : gapOf('Kubernetes workloads', null, reasonsOfWorkloads[text], { text }),
  );
  const watchesWorkloads = coverages.includes('watched');
  const edgeLists = alive.map(({ id }) => record(podEdgesKind, id)).filter((edges) => edges !== undefined);
  if (watchesWorkloads && !edgeLists.flat().some(({ uses }) => uses.length > 0))
    gaps.push(gapOf('calls between workloads', null, edgeLists.length === 0 ? 'no-machine-access' : 'none-seen'));
  return { gaps, watchesWorkloads };
}

/** Returns a gap if all senders are pods of one cluster, and no node calls a heartbeat. A mute of its reason accepts the gap. */
export function wholeClusterGaps(
  { nodes, record }: FinderView,
  senders: readonly NodeId[],
  mutes: readonly Mute[],
): Gap[] {
  const clusterOf = (id: NodeId): string | null =>
    record(workloadsKind, id)?.scope ?? kubernetesClusterOf(nodeById(nodes, id)?.labels ?? {});
  const clusters = new Set(senders.map(clusterOf));
  const hasHeartbeat = nodes.some(
    (node) => isPresent(node) && (record(senderKind, node.id)?.heartbeat ?? 'none') !== 'none',
  );
  if (clusters.size !== 1 || clusters.has(null) || hasHeartbeat) return [];
  const gap = gapOf('loss of the cluster', null, 'no-sender-outside');
  return [mutes.some(({ rule }) => rule.includes(gap.reason)) ? { ...gap, state: 'accepted' } : gap];
}

export const unmeasuredMetric = 'starling.source.unmeasured';

/** @param metrics the definitions of the metrics that the node publishes */
export function unmeasuredGaps(node: NodeId, metrics: readonly MetricInfo[]): Gap[] {
  return metrics.flatMap(({ name, attributes: { kind = '', source = '', reason } }) => {
    const hasSpot = kind === 'collector' && collectorsWithSpots.includes(source);
    if (name !== unmeasuredMetric || hasSpot) return [];
    return gapOf(kind === 'collector' ? source : `${kind} ${source}`, node, 'not-measured', { text: reason });
  });
}

/** Returns the findings that tell of a gap, and the findings whose harm would stay untold. */
export function findingGaps(findings: readonly Finding[]): Gap[] {
  return findings.flatMap((finding): Gap[] => {
    const { cause, name, text, isQuiet } = finding;
    const startMs = Date.parse(finding.since ?? '');
    const common = { node: finding.node || null, sinceMs: Number.isNaN(startMs) ? undefined : startMs };
    if (cause === 'records-rejected' && factsOf(finding).reason === 'credential-untrusted-chain')
      return [gapOf('machines of another CA', common.node, 'untrusted-members', { sinceMs: common.sinceMs })];
    const topic = gapCauses.get(cause);
    if (topic !== undefined) {
      const ofMachine = expiryCauses.includes(cause) ? 'Starling' : 'some sources';
      const subject = topic === 'messages' ? 'messages' : common.node === null ? name : ofMachine;
      const state = isQuiet === true ? 'open' : 'failing';
      return [{ ...common, subject, reason: cause, text, remedy: kindOf(cause).advice, state }];
    }
    return (finding.quietReasons ?? []).flatMap((reason): Gap | [] => {
      const row = quietReasons.get(reason);
      if (row?.class !== 'unwatched') return [];
      const subject = common.node === null ? finding.sentence : text;
      return { ...common, subject, reason, text: row.sentence, remedy: row.remedy, state: 'open' };
    });
  });
}

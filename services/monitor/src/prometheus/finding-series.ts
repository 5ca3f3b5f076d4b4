/** Findings and incidents as series of Prometheus. */
import { printable } from '@starling/contract';
import { type Finding, type FindingGroup, groupByIncident, incidentLabelOf, raisesAlert } from '@starling/monitor/api';
import { clusterLabelOf, type FindingExporter, type FindingSeries, type Labels } from '@starling/telemetry/prometheus';
import type { NetworkReader } from '@starling/telemetry/view';
import type { Findings } from '../core/findings/findings.ts';
import { maxForeignFindings, selectFindings } from './finding-selection.ts';

/** Returns the name that a node has in all other families. The name in a finding changes when a second node takes that name. */
type NameOf = (id: string) => string | undefined;

interface ExportedFindings {
  readonly findings: readonly Finding[];
  /** The problems that absent nodes had last. */
  readonly lastKnown?: readonly Finding[];
  readonly omittedFindings?: number;
  readonly nameOf?: NameOf;
}

const noMetrics: ReadonlySet<string> = new Set();

export function findingExporter(
  findings: Pick<Findings, 'recent' | 'lastKnown'>,
  view: Pick<NetworkReader, 'node'>,
  self: string,
): FindingExporter {
  const nameOf: NameOf = (id) => view.node(id, noMetrics)?.name;
  const isAlive = (id: string): boolean => view.node(id, noMetrics)?.state === 'alive';
  return {
    ofOwnMachine: () =>
      seriesOfFindings({
        ...selectFindings(findings.recent(), self, isAlive),
        lastKnown: findings.lastKnown().slice(0, maxForeignFindings),
        nameOf,
      }),
    ofNode: (id) => seriesOfFindings({ findings: findings.recent().filter(({ node }) => node === id), nameOf }),
    ofNetwork: () => seriesOfFindings({ findings: findings.recent(), lastKnown: findings.lastKnown(), nameOf }),
    overdueNodes: () => new Set(findings.recent().flatMap(({ cause, node }) => (cause === 'shut-down' ? node : []))),
  };
}

export function seriesOfFindings(exported: ExportedFindings): FindingSeries {
  const { findings, lastKnown = [], omittedFindings = 0, nameOf = () => undefined } = exported;
  return {
    findingLabels: [...findings, ...lastKnown].map((finding) => labelsOfFinding(finding, nameOf)),
    lastConditionLabels: lastKnown
      .filter(({ isCondition }) => isCondition)
      .map(({ node, name, id, severity, kubernetesCluster }) => ({
        node: nameOf(node) ?? name,
        id: node,
        ...clusterLabelOf(kubernetesCluster),
        condition: id,
        severity,
      })),
    incidents: () =>
      openIncidents(findings, lastKnown).map((group) => [labelsOfIncident(group, nameOf), 1 + group.affected.length]),
    omittedFindings,
  };
}

/** Groups the findings by incident. The last problem of an absent node may have joined the incident of that absence. */
export function openIncidents(findings: readonly Finding[], lastKnown: readonly Finding[]): FindingGroup[] {
  const causeKeys = new Map(findings.map(({ incident, causeKey, key }) => [incident, causeKey ?? key]));
  const joined = lastKnown.map((finding) => {
    const causeKey = finding.incident === undefined ? undefined : causeKeys.get(finding.incident);
    return causeKey === undefined ? finding : { ...finding, causeKey };
  });
  return groupByIncident([...findings, ...joined]);
}

function labelsOfIncident({ cause, affected, severity }: FindingGroup, nameOf: NameOf): Labels {
  return {
    node: nameOf(cause.node) ?? cause.name,
    id: cause.node,
    cause: cause.cause,
    problem: cause.id,
    incident: incidentLabelOf(cause.key),
    severity,
    quiet: String(![cause, ...affected].some(raisesAlert)),
    ...clusterLabelOf(cause.kubernetesCluster),
  };
}

/** For the causes whose phrases contain measured values or the names of peers. */
const steadySummaries: ReadonlyMap<string, string> = new Map([
  ['network-loss', 'packets are lost'],
  ['network-delay', 'round trips are long'],
  ['network-cut', 'some nodes that run cannot reach each other'],
]);

/** A label that changes ends the finding's alert and begins another. So the sentence is no label. */
function labelsOfFinding(finding: Finding, nameOf: NameOf): Labels {
  const { node, id, cause, severity, subject, phrase, owners } = finding;
  const name = nameOf(node) ?? finding.name;
  const steady = steadySummaries.get(cause);
  // The alert StarlingNodeIsolated finds its node by these labels, also when the finding names the lost side.
  const owner = String(finding.evidence['isolatedNode'] ?? node);
  return {
    node: nameOf(owner) ?? finding.name,
    id: owner,
    cause,
    problem: id,
    severity,
    subject: subject.type,
    summary: steady === undefined ? `${printable(name)} ${phrase}` : `${printable(name)}: ${steady}`,
    quiet: String(!raisesAlert(finding)),
    ...clusterLabelOf(finding.kubernetesCluster),
    // Prometheus gives the label `namespace` to the scraped pod, so the namespace of the finding needs another name.
    ...(owners?.[0] && { workload_namespace: owners[0].namespace, workload: owners[0].workload ?? '' }),
    // Only a finding that shares its incident gets these labels.
    ...(finding.incident !== undefined && {
      incident: incidentLabelOf(finding.causeKey ?? finding.key),
      role: finding.role ?? 'cause',
    }),
  };
}

/**
 * Turns Kubernetes reports about machines into findings. Planned removals raise no finding, and faults get a reason.
 */
import { type NodeStatus, printable } from '@starling/contract';
import { type Finding, inState } from '@starling/monitor/api';
import { clusterNames } from '../../records/kubernetes/cluster-names.ts';
import { type GraphPart, subjectId } from '../../core/causes/subject.ts';
import { isAbsence } from '../../core/findings/finding-kinds.ts';
import { type FinderView, type FindingDraft, withClause, withText } from '../../core/findings/finder.ts';
import { nodeConditionFindings } from './condition-findings.ts';
import { hasUnreachablePods } from '../../records/earlier-texts.ts';
import { type ReportedMachine, reportedMachines } from '../../records/kubernetes/reported-machines.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';

/**
 * When Kubernetes removes a machine on purpose, findings about the machine are suppressed for this long. The time
 * counts from the announcement of the removal, or from the machine's last report once it has gone silent.
 */
const maxRemovalSeconds = 1_800;
/**
 * The notification about a missing machine waits this long after the watchers have noticed the silence. A kubelet
 * renews its lease within this time, which tells a broken pod network from a loss of power.
 */
const diagnosisMs = 15_000;

/** Pods start only where the kubelet works, and a kubelet that cannot reach the API server becomes NotReady. */
export const kubeletGraph: GraphPart = {
  needsOf: ({ type, node, name }) => {
    if (type !== 'cluster' || (name !== 'pods' && name !== 'kubelet')) return [];
    const ofCluster = node === '' ? [] : [subjectId('cluster', '', 'kubelet')];
    const needed = [subjectId('cluster', node, name === 'pods' ? 'kubelet' : 'api-server'), ...ofCluster];
    return needed.map((subject) => ({ subject }));
  },
};

export function machineFindings(view: FinderView): FindingDraft[] {
  const machines = reportedMachines(view);
  // Report a machine as unmonitored only if no Starling node was ever seen on it. A known node is reported as missing
  // instead.
  const unmonitored = machines.filter(
    ({ state, isOverdue, nodes }) => isOverdue && state === 'no-node' && nodes.length === 0,
  );
  return [
    ...nodeConditionFindings(machines),
    ...unmonitored.map(({ name, scope, sinceMs, reason }): FindingDraft => ({
      subject: { type: 'network', nodes: [], name },
      cause: 'machine-without-node',
      id: `machine-without-node:${name}${clusterNames(view).has(scope) ? `:${scope}` : ''}`,
      severity: 'critical',
      text: `not monitored: ${reason || 'Starling does not run there'}`,
      statement: {
        subject: name,
        ...inState('not monitored'),
        detail: reason || 'Starling does not run there',
        end: 'is no longer unmonitored',
      },
      since: new Date(sinceMs).toISOString(),
      evidence: { machine: name },
    })),
  ];
}

/**
 * Drops the findings caused by the planned removal of a machine, and gives a cordoned machine the grace time to return.
 * For other missing nodes, adds the reason that Kubernetes gives.
 */
export function reviewAbsences(findings: readonly Finding[], view: FinderView, graceMs: number): readonly Finding[] {
  const machines = reportedMachines(view);
  if (machines.length === 0) return findings;
  const nowMs = Date.parse(view.asOf.time);
  const isExcused = ({ state, sinceMs }: ReportedMachine, node: NodeStatus): boolean => {
    if (state === 'cordoned') return node.state !== 'alive' && node.ageSeconds * 1_000 < graceMs;
    return (
      state === 'removed' && (node.state === 'alive' ? (nowMs - sinceMs) / 1_000 : node.ageSeconds) < maxRemovalSeconds
    );
  };
  const removed = new Set(
    machines.flatMap((machine) => machine.nodes.flatMap((node) => (isExcused(machine, node) ? node.id : []))),
  );
  const silent = machines.filter(({ state }) => state === 'no-node');
  const reports = new Map(silent.flatMap((machine) => machine.nodes.map(({ id }) => [id, machine] as const)));
  const isLast = view.nodes.every(({ id, state }) => id === view.asOf.node || state === 'left' || removed.has(id));
  return findings.flatMap((finding) => {
    const { id, subject, node } = finding;
    // Even if the machine is being removed, keep the finding that two processes use its node key. The key may have been
    // stolen.
    if (id === 'key-shared') return finding;
    if (finding.cause === 'cut-off' && isLast) return [];
    // Kubernetes is removing this machine on purpose, so drop the findings about its absence and its network links.
    // Alerts such as a full disk are kept while the machine still runs.
    const isOfRemoved = subject.nodes.length > 0 && subject.nodes.every((one) => removed.has(one));
    const isOfLink = subject.type === 'pair' && subject.nodes.some((one) => removed.has(one));
    if (isOfLink || (isOfRemoved && !finding.isCondition)) return [];
    const report = isAbsence(finding) ? reports.get(node) : undefined;
    if (report === undefined) return finding;
    if (report.reason !== '') return withReason(finding, report);
    const isBeingDiagnosed = finding.cause === 'missing' && Math.abs(nowMs - report.sinceMs) < diagnosisMs;
    return withQuietIf(finding, { 'awaits-kubelet': isBeingDiagnosed });
  });
}

function withReason(finding: Finding, report: ReportedMachine): Finding {
  const { reason } = report;
  if (finding.cause !== 'missing' || !hasUnreachablePods(report)) return withClause(finding, printable(reason));
  const pluralPhrase = 'are up according to Kubernetes, but their pods are unreachable';
  const statement = {
    subject: finding.name,
    present: `is ${reason}`,
    past: 'was up according to Kubernetes, but its pods were unreachable',
    end: 'is back',
  };
  return { ...withText(finding, reason, statement), phrase: `is ${reason}`, pluralPhrase };
}

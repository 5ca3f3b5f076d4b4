/**
 * Turns Kubernetes reports about machines into findings. Planned removals raise no finding, and faults get a reason.
 */
import { type Finding, type NodeStatus, printable } from '@starling/contract';
import { isAbsence } from '../causes.js';
import { type FinderView, type FindingDraft, withText } from '../finder.js';
import { nodeConditionFindings } from './condition-findings.js';
import { unreachablePods } from './report.js';
import { reportedMachines } from './reported-machines.js';

/**
 * When Kubernetes removes a machine on purpose, findings about the machine are suppressed for this long. The time
 * counts from the announcement of the removal, or from the machine's last report once it has gone silent.
 */
const maxRemovalSeconds = 1_800;

export function machineFindings(view: FinderView): FindingDraft[] {
  const machines = reportedMachines(view);
  // Report a machine as unmonitored only if no Starling node was ever seen on it. A known node is reported as missing
  // instead.
  const unmonitored = machines.filter(
    ({ state, isOverdue, nodes }) => isOverdue && state === 'no-node' && nodes.length === 0,
  );
  return [
    ...nodeConditionFindings(machines),
    ...unmonitored.map(({ name, sinceMs, reason }): FindingDraft => ({
      subject: { type: 'network', nodes: [], name },
      cause: 'machine-without-node',
      id: `machine-without-node:${name}`,
      severity: 'critical',
      text: `not monitored: ${reason || 'its node does not run'}`,
      since: new Date(sinceMs).toISOString(),
      evidence: { machine: name },
    })),
  ];
}

/**
 * Drops the findings caused by the planned removal of a machine. For other missing nodes, adds the reason that
 * Kubernetes gives.
 */
export function reviewAbsences(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const machines = reportedMachines(view).filter(({ state }) => state === 'removed' || state === 'no-node');
  if (machines.length === 0) return findings;
  const reports = new Map(machines.flatMap((machine) => machine.nodes.map(({ id }) => [id, machine] as const)));
  const nowMs = Date.parse(view.asOf.time);
  const isRemoved = ({ id, state, ageSeconds }: NodeStatus): boolean => {
    const report = reports.get(id);
    if (report?.state !== 'removed') return false;
    return (state === 'alive' ? (nowMs - report.sinceMs) / 1_000 : ageSeconds) < maxRemovalSeconds;
  };
  const removed = new Set(view.nodes.flatMap((node) => (isRemoved(node) ? node.id : [])));
  const isLast = view.nodes.every(({ id, state }) => id === view.asOf.node || state === 'left' || removed.has(id));
  return findings.flatMap((finding) => {
    const { id, subject, node } = finding;
    // Even if the machine is being removed, keep the finding that two processes use its node key. The key may have been
    // stolen.
    if (id === 'key-shared') return finding;
    if (id === 'cut-off' && isLast) return [];
    // Kubernetes is removing this machine on purpose, so drop the findings about its absence and its network links.
    // Alerts such as a full disk are kept while the machine still runs.
    const isOfRemoved = subject.nodes.length > 0 && subject.nodes.every((one) => removed.has(one));
    const isOfLink = subject.type === 'pair' && subject.nodes.some((one) => removed.has(one));
    if (isOfLink || (isOfRemoved && !finding.isCondition)) return [];
    const report = reports.get(node);
    const reason = report?.state === 'no-node' && isAbsence(finding) ? report.reason : '';
    return reason === '' ? finding : withReason(finding, reason);
  });
}

function withReason(finding: Finding, reason: string): Finding {
  if (finding.cause !== 'missing' || reason !== unreachablePods)
    return withText(finding, `${finding.text}; ${printable(reason)}`);
  const pluralPhrase = 'are up according to Kubernetes, but their pods are unreachable';
  return { ...withText(finding, reason), phrase: `is ${reason}`, pluralPhrase };
}

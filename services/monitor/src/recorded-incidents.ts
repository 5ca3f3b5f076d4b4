/** Derives incidents from another node's published history, to cover the time in which this node was not running. */
import { type NodeStatus, printable } from '@starling/contract';
import { factsOf, type Finding, incidentIdOf } from '@starling/monitor/api';
import { isAbsence } from './core/findings/finding-kinds.ts';
import { ruleOf } from './core/rules/overflow.ts';
import { type PublishedWithdrawal, withdrawalOf } from './core/rules/withdrawals.ts';
import { completeFinding, type FindingDraft } from './core/findings/finder.ts';
import { datedCrashId, type Incident } from '@starling/telemetry/kinds';
import {
  defaultShutdownGraceMs,
  shutdownText,
  statementOfMissing,
  statementOfShutdown,
} from './members/presence/findings.ts';
import { endOf, type LoggedIncident } from './core/incidents/incident.ts';

/**
 * A downtime after a crash must be at least this long to count as an incident, since even an instant restart looks like a
 * short outage. Peers date a crash up to 15 s too early, and the node's last save may be a minute earlier than the crash.
 */
const minOutageMs = { datedByPeers: 30_000, datedBySave: 75_000 } as const;

/**
 * Converts the conditions and downtimes in a node's published history to incidents.
 * @param records the entries of that history, with times converted to this node's clock
 * @param observed the incidents that this node logged itself; they are more exact, so overlapping records are skipped
 * @param withdrawals the other node's conditions that ended although their value did not recover
 */
export function recordedIncidents(
  node: Pick<NodeStatus, 'id' | 'name'>,
  records: readonly Incident[],
  observed: readonly LoggedIncident[],
  withdrawals?: readonly PublishedWithdrawal[],
): LoggedIncident[] {
  return records.flatMap((record): LoggedIncident | [] => {
    const { sinceMs, untilMs } = record;
    const draft = draftOf(node, record);
    if (draft === null) return [];
    const finding = completeFinding(draft, { nameOf: () => printable(node.name) });
    const overlaps = (incident: LoggedIncident): boolean =>
      incident.startMs <= (untilMs ?? Number.POSITIVE_INFINITY) && endOf(incident) >= sinceMs;
    if (observed.some((incident) => isSameProblem(incident.finding, finding) && overlaps(incident))) return [];
    const isLast = !records.some((other) => other.id === record.id && other.sinceMs > sinceMs);
    const isWithdrawn = finding.isCondition && isLast && withdrawalOf(record.id, withdrawals) !== undefined;
    return {
      id: incidentIdOf(finding.key, sinceMs),
      startMs: sinceMs,
      lastMs: untilMs ?? sinceMs,
      outcome: untilMs === null ? 'open' : isWithdrawn ? 'withdrawn' : 'resolved',
      source: 'recorded',
      finding,
      steps: [],
    };
  });
}

/**
 * Returns true if two findings about a node describe the same problem: they have the same key, or both say that it is
 * down.
 */
export function isSameProblem(a: Finding, b: Finding): boolean {
  // The history of a node has its condition about a whole service as a condition of that node.
  if (a.id === b.id && factsOf(a).ofService !== undefined) return true;
  return a.key === b.key || (isAbsence(a) && isAbsence(b) && a.cause !== 'silent');
}

/**
 * Converts a condition or downtime from a node's history to a finding. Returns null for a short downtime. Also returns
 * null for a downtime that has not ended, because a current finding already reports it.
 */
function draftOf({ id: subject, name }: Pick<NodeStatus, 'id' | 'name'>, record: Incident): FindingDraft | null {
  const { type, sinceMs, untilMs, id, text } = record;
  if (type === 'warning' || type === 'critical')
    return { subject, id, cause: ruleOf(record), severity: type, text, isCondition: true };
  const durationMs = (untilMs ?? sinceMs) - sinceMs;
  if (type === 'lost')
    return durationMs < (id === datedCrashId ? minOutageMs.datedByPeers : minOutageMs.datedBySave)
      ? null
      : { subject, cause: 'missing', severity: 'critical', text: 'missing', statement: statementOfMissing(name) };
  if (durationMs < defaultShutdownGraceMs) return null;
  return {
    subject,
    cause: 'shut-down',
    severity: 'critical',
    text: shutdownText,
    statement: statementOfShutdown(name),
  };
}

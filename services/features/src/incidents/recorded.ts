/** Converts the signed history of a node into incidents, for the time that the answering node did not see. */
import { type Finding, incidentIdOf, type NodeStatus, printable } from '@starling/contract';
import { isAbsence } from '../causes.js';
import { ruleOf } from '../conditions/overflow.js';
import { completeFinding, type FindingDraft } from '../finder.js';
import type { Incident } from '../history/record.js';
import { defaultShutdownGraceMs, shutdownText } from '../membership/findings.js';
import { endOf, type LoggedIncident } from './incident.js';

/**
 * A crashed node dates its outage by its last save, which is up to a minute early. Shorter outages are only restarts.
 */
const minOutageMs = 75_000;

/**
 * @param records the incidents in the node's history, dated by the clock of the answering node
 * @param observed the logged incidents that involve the node. They are more exact, so they replace the records that
 * they overlap.
 */
export function recordedIncidents(
  node: Pick<NodeStatus, 'id' | 'name'>,
  records: readonly Incident[],
  observed: readonly LoggedIncident[],
): LoggedIncident[] {
  return records.flatMap((record): LoggedIncident | [] => {
    const { sinceMs, untilMs } = record;
    const draft = draftOf(node, record);
    if (draft === null) return [];
    const finding = completeFinding(draft, { nameOf: () => printable(node.name) });
    const overlaps = (incident: LoggedIncident): boolean =>
      incident.startMs <= (untilMs ?? Number.POSITIVE_INFINITY) && endOf(incident) >= sinceMs;
    if (observed.some((incident) => isSameProblem(incident.finding, finding) && overlaps(incident))) return [];
    return {
      id: incidentIdOf(finding.key, sinceMs),
      startMs: sinceMs,
      lastMs: untilMs ?? sinceMs,
      outcome: untilMs === null ? 'open' : 'resolved',
      source: 'recorded',
      finding,
      steps: [],
    };
  });
}

/** Two findings of one node are the same problem if they have one key, or if both say that the node is absent. */
export function isSameProblem(a: Finding, b: Finding): boolean {
  return a.key === b.key || (isAbsence(a) && isAbsence(b) && a.cause !== 'silent');
}

/**
 * Returns null for an absence that still lasts, since the present findings decide whether that absence is a problem.
 */
function draftOf({ id: subject }: Pick<NodeStatus, 'id'>, record: Incident): FindingDraft | null {
  const { type, sinceMs, untilMs, id, text } = record;
  if (type === 'warning' || type === 'critical')
    return { subject, id, cause: ruleOf(record), severity: type, text, isCondition: true };
  const durationMs = (untilMs ?? sinceMs) - sinceMs;
  if (type === 'lost')
    return durationMs < minOutageMs ? null : { subject, cause: 'missing', severity: 'critical', text: 'missing' };
  if (durationMs < defaultShutdownGraceMs) return null;
  return { subject, cause: 'shut-down', severity: 'critical', text: shutdownText };
}

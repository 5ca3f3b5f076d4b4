/**
 * Keeps the last incidents of a cluster whose machines are all replaced, as in the upgrade of a managed cluster.
 *
 * A node logs only the incidents that it sees, and its log is deleted with its machine. So a node hands on summaries of its
 * ended incidents, and adds the summaries that two peers have to its own log.
 */
import { type Finding, groupBy, parseIncidentId, printable } from '@starling/contract';
import type { FeatureContext } from '../../core/feature/feature.js';
import type { Needs } from '../../core/feature/needs.js';
import { completeFinding } from '../../core/findings/finder.js';
import { kindOf } from '../../core/findings/finding-kinds.js';
import { describeIncident, findIncident, type LoggedIncident } from '../../core/incidents/incident.js';
import { type StateDeclaration, stored } from '@starling/telemetry/feature/state';

/** The fields that join a cause and its victims into one incident. */
type Membership = Pick<Finding, 'role' | 'incident' | 'causeKey'>;

const subjectTypes = ['node', 'pair', 'zone', 'network'] as const;
const severities = ['warning', 'critical'] as const;
const outcomes = ['resolved', 'replaced', 'removed', 'withdrawn', 'unknown'] as const;

interface Summary extends Membership {
  readonly id: string;
  /** Unix times by the clock of the publisher. */
  readonly startMs: number;
  readonly endMs: number;
  readonly outcome: (typeof outcomes)[number];
  readonly severity: (typeof severities)[number];
  readonly subjectType: (typeof subjectTypes)[number];
  /** The id of the node that the finding was about; empty for another subject. */
  readonly node: string;
  readonly name: string;
  readonly cause: string;
  readonly findingId: string;
  readonly title: string;
  readonly text: string;
}

const maxIncidents = 1_000;
const maxSummaryBytes = 500_000;

/** The incident log has its own files, so this declaration gives only the form in which the summaries are handed on. */
const endedIncidents: StateDeclaration<readonly Summary[]> = {
  content: 'ended incidents',
  name: 'ended-incidents',
  maxBytes: 2 ** 20,
  schema: stored.list(
    stored.object(
      {
        id: stored.text,
        startMs: stored.time,
        endMs: stored.time,
        outcome: { enum: outcomes },
        severity: { enum: severities },
        subjectType: { enum: subjectTypes },
        node: stored.text,
        name: stored.text,
        cause: stored.text,
        findingId: stored.text,
        title: stored.text,
        text: stored.text,
      },
      { role: { enum: ['cause', 'affected'] }, incident: stored.text, causeKey: stored.text },
    ),
  ),
};

export function handOverIncidents(
  context: FeatureContext & Needs<'handOver' | 'loggedIncidents' | 'adoptIncidents'>,
): void {
  const { loggedIncidents, adoptIncidents, clock } = context;
  const adopt = (copies: readonly (readonly Summary[])[]): void => {
    const lists = copies.map((copy) => copy.slice(0, maxIncidents));
    adoptIncidents(incidentsToAdopt(lists, loggedIncidents(), clock.now().wallMs));
  };
  context.handOver(endedIncidents, { current: () => summariesOf(loggedIncidents()), adopt });
}

/** Returns the newest critical incidents, and then the newest warnings, as far as they fit. */
export function summariesOf(logged: readonly LoggedIncident[]): Summary[] {
  const rankOf = ({ finding }: LoggedIncident): number => Number(finding.severity !== 'critical');
  let bytes = 0;
  return logged
    .filter(({ outcome, finding: { cause, isQuiet } }) => {
      const isAlerting = isQuiet !== true && kindOf(cause).isTransient !== true;
      return outcome !== 'open' && isAlerting;
    })
    .sort((a, b) => rankOf(a) - rankOf(b) || b.startMs - a.startMs)
    .slice(0, maxIncidents)
    .map(summaryOf)
    .filter((summary) => (bytes += Buffer.byteLength(JSON.stringify(summary))) <= maxSummaryBytes);
}

function summaryOf(incident: LoggedIncident): Summary {
  const { id, startMs, lastMs, outcome, finding } = incident;
  const { severity, subject, node, name, cause, text } = finding;
  return {
    id,
    startMs: Math.round(startMs),
    endMs: Math.round(lastMs),
    outcome: outcome === 'open' ? 'unknown' : outcome,
    severity,
    subjectType: subject.type,
    node,
    name,
    cause,
    findingId: finding.id,
    title: describeIncident(incident, lastMs).title ?? '',
    text,
    ...membershipOf(finding),
  };
}

function membershipOf({ role, incident, causeKey }: Membership): Membership {
  return {
    ...(role !== undefined && { role }),
    ...(incident !== undefined && parseIncidentId(incident) !== null && { incident }),
    ...(causeKey !== undefined && { causeKey }),
  };
}

/**
 * Returns the incidents that the log lacks. Two nodes must have each incident, so that one member cannot invent a past.
 * @param lists the summaries of each peer
 */
export function incidentsToAdopt(
  lists: readonly (readonly Summary[])[],
  logged: readonly LoggedIncident[],
  nowMs: number,
): LoggedIncident[] {
  const claims = lists.flatMap((list, publisher) =>
    list.flatMap((summary) => (isPlausible(summary, nowMs) ? { publisher, incident: incidentOf(summary) } : [])),
  );
  const adopted: LoggedIncident[] = [];
  for (const alike of groupBy(claims, ({ incident }) => incident.finding.key).values()) {
    const known = logged.filter(({ finding }) => finding.key === alike[0].incident.finding.key);
    for (const { publisher, incident } of alike) {
      if (known.some((other) => overlap(other, incident))) continue;
      const isSame = (other: LoggedIncident): boolean => findIncident([other], incident.id) !== undefined;
      const isConfirmed = alike.some((other) => other.publisher !== publisher && isSame(other.incident));
      if (lists.length > 1 && !isConfirmed) continue;
      known.push(incident);
      adopted.push(incident);
    }
  }
  return adopted;
}

function overlap(known: LoggedIncident, other: LoggedIncident): boolean {
  return known.id === other.id || (known.startMs <= other.lastMs && other.startMs <= known.lastMs);
}

function isPlausible({ id, startMs, endMs, node, subjectType }: Summary, nowMs: number): boolean {
  const hasSubject = subjectType === 'node' ? /^[\da-f]{64}$/.test(node) : node === '';
  return hasSubject && parseIncidentId(id) !== null && startMs <= endMs && endMs <= nowMs;
}

function incidentOf(summary: Summary): LoggedIncident {
  const { id, startMs, endMs, outcome, severity, subjectType, node, name, cause, findingId, title, text } = summary;
  const subject = node === '' ? { type: subjectType, nodes: [], name } : node;
  const draft = { subject, cause: printable(cause), id: printable(findingId), severity, text };
  const finding = { ...completeFinding(draft, { nameOf: () => printable(name) }), ...membershipOf(summary) };
  return { id, startMs, lastMs: endMs, outcome, source: 'recorded', finding, steps: [], toldTitle: printable(title) };
}

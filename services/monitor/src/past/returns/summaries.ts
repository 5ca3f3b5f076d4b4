/** The form in which a node hands its incidents to a peer: each entry of the log, without its bulky evidence. */
import { personSources, printable } from '@starling/contract';
import { type Finding, monitorSchemas, parseIncidentId, type Statement } from '@starling/monitor/api';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import { completeFinding } from '../../core/findings/finder.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { quietIf } from '../../core/findings/quiet.ts';
import { incidentLimits } from '../../core/incidents/incident-log.ts';
import { describeIncident, type LoggedIncident } from '../../core/incidents/incident.ts';

/** The fields that join a cause and its victims into one incident. */
type Membership = Pick<Finding, 'role' | 'incident' | 'causeKey'>;

export type Acknowledgement = NonNullable<Finding['acknowledged']>;

const statementSchema = monitorSchemas.finding.properties.statement;
const subjectTypes = ['node', 'pair', 'zone', 'network'] as const;
const severities = ['warning', 'critical'] as const;
const outcomes = ['open', 'resolved', 'replaced', 'removed', 'withdrawn', 'unknown'] as const;

interface Summary extends Membership, Pick<Finding, 'node' | 'name' | 'cause' | 'text' | 'evidence' | 'isCondition'> {
  readonly id: string;
  readonly startMs: number;
  readonly lastMs: number;
  readonly outcome: (typeof outcomes)[number];
  readonly severity: (typeof severities)[number];
  readonly subjectType: (typeof subjectTypes)[number];
  readonly nodes: readonly string[];
  readonly findingId: string;
  readonly title: string;
  readonly statement?: Statement;
  readonly about?: string;
  /** The reasons why the finding has sent no message. */
  readonly reasons?: readonly string[];
  readonly acknowledgements?: readonly Acknowledgement[];
}

/** A node's incidents. All times are Unix times by the clocks of most nodes. */
export interface IncidentsCopy {
  /** Since when the node has observed the network without a break. */
  readonly presentSinceMs: number;
  readonly summaries: readonly Summary[];
}

const maxIncidents = 1_000;
const maxSummaryBytes = 800_000;
/** A summary names this many machines of a zone. */
const maxSubjectNodes = 50;
/** The clocks of two nodes may differ by this much before the nodes correct the difference. */
const clockToleranceMs = 60_000;

/** The incident log has its own files, so this declaration gives only the form in which the summaries are handed on. */
export const incidentsCopy: StateDeclaration<IncidentsCopy> = {
  content: 'incidents',
  name: 'incidents',
  maxBytes: 2 ** 20,
  schema: stored.object({
    presentSinceMs: stored.time,
    summaries: stored.list(
      stored.object(
        {
          id: stored.text,
          startMs: stored.time,
          lastMs: stored.time,
          outcome: { enum: outcomes },
          severity: { enum: severities },
          subjectType: { enum: subjectTypes },
          nodes: stored.list({ type: 'string', pattern: '^[0-9a-f]{64}$' }),
          node: stored.text,
          name: stored.text,
          cause: stored.text,
          findingId: stored.text,
          title: stored.text,
          text: stored.text,
          evidence: stored.map({ type: ['string', 'number'] }),
          isCondition: stored.boolean,
        },
        {
          role: { enum: ['cause', 'affected'] },
          incident: stored.text,
          causeKey: stored.text,
          statement: statementSchema,
          about: stored.text,
          reasons: stored.list(stored.text),
          acknowledgements: stored.list(
            stored.object(
              { by: stored.text, comment: stored.text, time: stored.text },
              {
                person: stored.object({ name: stored.text, source: { enum: personSources } }),
                signedBy: stored.text,
                withdrawn: stored.object({ time: stored.text, signedBy: stored.text }),
              },
            ),
          ),
        },
      ),
    ),
  }),
};

/**
 * Returns the summaries that fit. The last day comes first, and then the critical incidents, the warnings and the notes.
 * @param errorMs how far the clock of this node is ahead of most clocks
 */
export function summariesOf(logged: readonly LoggedIncident[], nowMs: number, errorMs = 0): Summary[] {
  const rankOf = ({ finding, lastMs }: LoggedIncident): number =>
    (nowMs - lastMs < 86_400_000 ? 0 : 3) + (finding.isQuiet === true ? 2 : Number(finding.severity !== 'critical'));
  let bytes = 0;
  return logged
    .filter(({ finding }) => kindOf(finding.cause).isTransient !== true)
    .sort((a, b) => rankOf(a) - rankOf(b) || b.startMs - a.startMs)
    .slice(0, maxIncidents)
    .map((incident) => summaryOf(incident, errorMs))
    .filter((summary) => (bytes += Buffer.byteLength(JSON.stringify(summary))) <= maxSummaryBytes);
}

/** Returns the plausible entries of a peer's copy, with times on the clock of this node. */
export function entriesOf(summaries: readonly Summary[], nowMs: number, errorMs = 0): LoggedIncident[] {
  return summaries
    .slice(0, maxIncidents)
    .filter((summary) => isPlausible(summary, nowMs - errorMs + clockToleranceMs))
    .map((summary) => entryOf(summary, (atMs) => Math.min(nowMs, atMs + errorMs)));
}

export function membershipOf({ role, incident, causeKey }: Membership): Membership {
  return {
    ...(role !== undefined && { role }),
    ...(incident !== undefined && parseIncidentId(incident) !== null && { incident }),
    ...(causeKey !== undefined && { causeKey: printable(causeKey) }),
  };
}

function summaryOf(incident: LoggedIncident, errorMs: number): Summary {
  const { id, startMs, lastMs, outcome, finding, acknowledgements } = incident;
  const { severity, subject, node, name, cause, text, statement, about, isCondition, quietReasons } = finding;
  const facts = Object.entries(finding.evidence).filter(
    ([, fact]) => typeof fact === 'string' || Number.isFinite(fact),
  );
  return {
    id,
    startMs: Math.max(0, Math.round(startMs - errorMs)),
    lastMs: Math.max(0, Math.round(lastMs - errorMs)),
    outcome,
    severity,
    subjectType: subject.type,
    nodes: subject.nodes.slice(0, maxSubjectNodes),
    node,
    name,
    cause,
    findingId: finding.id,
    title: describeIncident(incident, lastMs).title,
    text,
    evidence: Object.fromEntries(facts),
    isCondition,
    ...(statement && { statement }),
    ...(about !== undefined && { about }),
    ...(quietReasons && { reasons: quietReasons }),
    ...(acknowledgements && { acknowledgements }),
    ...membershipOf(finding),
  };
}

function isPlausible({ id, startMs, lastMs, node, nodes, subjectType }: Summary, latestMs: number): boolean {
  const hasSubject = node === '' || (subjectType === 'node' && node === nodes[0]);
  return hasSubject && parseIncidentId(id) !== null && startMs <= lastMs && lastMs <= latestMs;
}

function isPartOfStatement([name]: readonly [string, unknown]): boolean {
  return Object.hasOwn(statementSchema.properties, name);
}

function entryOf(summary: Summary, toOwnClock: (atMs: number) => number): LoggedIncident {
  const { id, outcome, severity, subjectType, nodes, node, name, text, statement, about, isCondition } = summary;
  const facts = Object.entries(summary.evidence).map(
    ([key, fact]) => [printable(key), typeof fact === 'string' ? printable(fact) : fact] as const,
  );
  const draft = {
    subject: node === '' ? { type: subjectType, nodes: [...nodes], name } : node,
    cause: printable(summary.cause),
    id: printable(summary.findingId),
    severity,
    text,
    statement: statement && (Object.fromEntries(Object.entries(statement).filter(isPartOfStatement)) as Statement),
    about,
    isCondition,
    evidence: Object.fromEntries(facts),
    ...quietIf(Object.fromEntries((summary.reasons ?? []).map((reason) => [printable(reason), true]))),
  };
  const finding = {
    ...completeFinding(draft, { nameOf: () => printable(name) }),
    ...membershipOf(summary),
  };
  const times = { startMs: toOwnClock(summary.startMs), lastMs: toOwnClock(summary.lastMs) };
  const acknowledgements = (summary.acknowledgements ?? [])
    .slice(0, incidentLimits.maxAcknowledgements)
    .filter(({ time, withdrawn }) => isTime(time) && isTime(withdrawn?.time ?? time))
    .map(printableAcknowledgementOf);
  const toldTitle = printable(summary.title);
  return {
    id,
    ...times,
    outcome,
    source: 'recorded',
    finding,
    steps: [],
    toldTitle,
    ...(acknowledgements.length > 0 && { acknowledgements }),
  };
}

function isTime(text: string): boolean {
  return new Date(text).toJSON() === text;
}

function printableAcknowledgementOf({
  by,
  comment,
  time,
  person,
  signedBy,
  withdrawn,
}: Acknowledgement): Acknowledgement {
  return {
    by: printable(by),
    comment: printable(comment),
    time,
    ...(person && { person: { name: printable(person.name), source: person.source } }),
    ...(signedBy !== undefined && { signedBy: printable(signedBy) }),
    ...(withdrawn && { withdrawn: { time: withdrawn.time, signedBy: printable(withdrawn.signedBy) } }),
  };
}

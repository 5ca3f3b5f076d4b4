/**
 * An entry of the incident log records one problem from its start to its end (incident-log.ts). The entries of a cause
 * and its victims share the field `finding.incident`, and people see them as one incident.
 *
 * For example, `host-2: /srv is 91 % full` appears at 14:20, rises to 98 %, and vanishes at 14:50. The log then has one
 * entry from 14:20 to 14:50 with the worst value 0.98. `/v1/incidents`, `/v1/events` and `/v1/nodes?at=` all read
 * the log. Entries from a time when this node was not running are taken from the other nodes' histories
 * (recorded-incidents.ts).
 */
import {
  describeIncidentTitle,
  factsOf,
  type Finding,
  incidentIdOf,
  type IncidentInfo,
  type Lead,
  parseIncidentId,
} from '@starling/monitor/api';
import { isAbsence, isLateness, kindOf } from '../findings/finding-kinds.ts';
import { withStatement, withText } from '../findings/finder.ts';

/** One entry in an incident's progression: the severity, text and values that its finding had from some moment on. */
export interface IncidentStep extends Pick<Finding, 'severity' | 'text' | 'statement' | 'evidence'> {
  /** Time since the start of the incident. */
  readonly afterMs: number;
  /** Absent in the incident logs of releases up to 0.5.0. */
  readonly cause?: string;
}

/** The stored form of an incident. All times are Unix times by the clock of this node. */
export interface LoggedIncident extends Pick<IncidentInfo, 'id' | 'outcome' | 'source' | 'acknowledgements'> {
  readonly startMs: number;
  /** How old the finding was at `startMs`. Present only if the finding has returned after an earlier incident. */
  readonly findingAgeMs?: number;
  /** For an open incident, when its finding was last seen. For a closed incident, its end. */
  readonly lastMs: number;
  /**
   * The finding behind the incident. Its severity, text and values come from the worst moment of the incident. Its
   * other fields, such as a silence, are the most recent.
   */
  readonly finding: Finding;
  /** How the finding's severity and text changed during the incident, oldest first. */
  readonly steps: readonly IncidentStep[];
  /** The title of the last message, or the title that an incident without a message keeps (titles.ts). */
  readonly toldTitle?: string;
  /** The leads that the finding has had, in the order of their appearance. The finding has only its latest leads. */
  readonly seenLeads?: readonly Lead[];
}

/** Different nodes may date the start of the same incident up to this far apart. */
const idToleranceMs = 10 * 60_000;

export function endOf({ outcome, lastMs }: LoggedIncident): number {
  return outcome === 'open' ? Number.POSITIVE_INFINITY : lastMs;
}

/** Returns the measured value behind a finding, such as a disk's utilization, or null if there is none. */
export function measuredValueOf({ cause, evidence }: Finding): number | null {
  const value = evidence[kindOf(cause).valueName ?? 'value'];
  return typeof value === 'number' ? value : null;
}

/** Returns the finding with the severity, text and values of its worst version. */
export function withTextOf(finding: Finding, worst: Finding): Finding {
  const { cause, severity, text, sentence, phrase, pluralPhrase, evidence } = worst;
  const { title: _, ...untitled } = finding;
  const title = worst.title === undefined ? {} : { title: worst.title };
  const worded = { ...untitled, ...title, cause, severity, text, sentence, phrase, pluralPhrase, evidence };
  return withWordsOf(worded, worst);
}

/** Returns the finding with the statement of another version, and with the start to which that statement belongs. */
export function withWordsOf({ causeSince: _, ...finding }: Finding, { statement, causeSince }: Finding): Finding {
  return withStatement({ ...finding, ...(causeSince !== undefined && { causeSince }) }, statement);
}

/**
 * Returns a positive number if the first version of a finding is worse, a negative number if the second is worse, and
 * otherwise 0. A transient version, such as a check without a result in the middle of an outage, is never the worse.
 */
export function compareBadness(a: Finding, b: Finding): number {
  // A requested stop that follows a fault is usually its repair, and must not replace the description of that fault.
  if (a.suspicion === 'planned' && b.suspicion === undefined && a.cause === b.cause) return -1;
  if (b.suspicion === 'planned' && a.suspicion === undefined && a.cause === b.cause) return 1;
  const rankOf = ({ cause, severity }: Finding): number =>
    2 * Number(kindOf(cause).isTransient !== true) + Number(severity === 'critical');
  return rankOf(a) - rankOf(b) || compareValues(a, b) || a.subject.nodes.length - b.subject.nodes.length;
}

function compareValues(a: Finding, b: Finding): number {
  // The seconds of a wait cannot be compared with the errors of a minute.
  if (a.cause !== b.cause) return 0;
  const value = measuredValueOf(a);
  const otherValue = measuredValueOf(b);
  if (value === null || otherValue === null) return Number(value !== null) - Number(otherValue !== null);
  const { threshold } = factsOf(b);
  const isLowBad = otherValue < (typeof threshold === 'number' ? threshold : 0);
  return isLowBad ? otherValue - value : value - otherValue;
}

/** Returns the incident as the API shows it. */
export function describeIncident(incident: LoggedIncident, nowMs: number): IncidentInfo {
  const { id, startMs, lastMs, outcome, source, finding, acknowledgements } = incident;
  const start = new Date(startMs).toISOString();
  const isOpen = outcome === 'open';
  return {
    id,
    incidentId: finding.incident ?? id,
    title: titleOfEntry(incident),
    start,
    end: isOpen ? null : new Date(lastMs).toISOString(),
    durationSeconds: Math.max(0, Math.round(((isOpen ? nowMs : lastMs) - startMs) / 1_000)),
    outcome,
    worstValue: measuredValueOf(finding),
    source,
    finding: { ...finding, since: start },
    ...(acknowledgements && { acknowledgements }),
  };
}

function titleOfEntry({ outcome, finding, steps, toldTitle }: LoggedIncident): string {
  const last = steps.at(-1);
  const isPresent = outcome === 'open' && last !== undefined;
  return toldTitle ?? describeIncidentTitle(isPresent ? withText(finding, last.text, last.statement) : finding);
}

/**
 * Finds an incident by id. An id contains the incident's start time, on which nodes may disagree slightly. So if no id
 * matches exactly, the same finding's incident that is closest in time is returned.
 */
export function findIncident(incidents: readonly LoggedIncident[], id: string): LoggedIncident | undefined {
  const wanted = parseIncidentId(id);
  if (wanted === null) return undefined;
  const distanceOf = (incident: LoggedIncident): number =>
    incident.id === id ? -1 : Math.max(0, incident.startMs - wanted.startMs, wanted.startMs - endOf(incident));
  const hasHash = ({ id: ownId, finding }: LoggedIncident): boolean =>
    [ownId, ...cutOffIdsOf(finding)].some((known) => known.startsWith(wanted.hash));
  return incidents
    .filter((incident) => hasHash(incident) && distanceOf(incident) <= idToleranceMs)
    .sort((a, b) => distanceOf(a) - distanceOf(b))[0];
}

/** Returns the ids that an absent node can have sent for its finding `cut-off`, which no other node has. */
function cutOffIdsOf(finding: Finding): string[] {
  const keys =
    isAbsence(finding) && !isLateness(finding) ? [`${finding.node}/cut-off`, `zone/cut-off:${finding.node}`] : [];
  return keys.map((key) => incidentIdOf(key, 0));
}

/** The state of the network in one sentence, for the page, the terminal and the title of the tab. */
import { printable } from '@starling/runtime/basics';
import { compareNames, listOf } from './finding-text.ts';
import {
  type FindingGroup,
  groupByIncident,
  isLossOfAllSenders,
  isOwnCheck,
  isPartOfCause,
  namesOfAffected,
} from './incident-groups.ts';
import { describeIncidentTitle, isOnlyLead } from './leads.ts';
import { formatCount } from './quantities.ts';
import { countMembers, isProgram, isReplica, nounOfMembers } from './replicas.ts';
import { describeTitle } from './statement.ts';
import type { Finding, NodeStatus } from './types.ts';
import { withPlainZoneLabel } from './zones.ts';

type Subject = Pick<Finding, 'node' | 'name' | 'phrase' | 'pluralPhrase' | 'title' | 'statement' | 'harm' | 'leads'> &
  Partial<Pick<Finding, 'cause' | 'text'>>;
type DescribedNode = Pick<
  NodeStatus,
  'id' | 'state' | 'labels' | 'version' | 'stopReason' | 'leftSince' | 'missingSince'
> &
  Partial<Pick<NodeStatus, 'name'>>;

/** Causes that began within this time belong to one incident, milliseconds. */
const incidentMs = 10 * 60_000;
/** From this number on, it is worth saying what the nodes have in common. */
const minAlike = 3;
const maxTraits = 2;
/** The headline counts the nodes if more than this many have the worst cause. */
const maxNames = 3;

/** Such as `48 machines wait for their disks`, or `node-7 is missing`. All findings have the same cause. */
export function titleOf(findings: readonly [Subject, ...Subject[]], memberNoun = 'machine'): string {
  const [first] = findings;
  const { node, name, phrase, pluralPhrase } = first;
  const ownTitleOf = (finding: Subject): string => describeTitle({ text: '', ...finding });
  if (findings.length === 1) return describeIncidentTitle({ text: '', ...first });
  const title = ownTitleOf(first);
  if (node === '') return `${title}, and ${findings.length - 1} more like it`;
  if (findings.every((other) => ownTitleOf(other) === title)) return title;
  const count = nodesOf(findings).size;
  return count === 1 ? `${name} ${phrase}` : `${formatCount(count)} ${memberNoun}s ${pluralPhrase}`;
}

/**
 * Returns one sentence about the worst cause, with a count of the other incidents. Examples are `All 300 machines report.` and
 * `db-1 is missing (since 14:22 UTC), which affects shop and 3 more; 2 other problems.` A finding that sends no notification
 * is only a note.
 * @param findings the sorted findings of `nodes`
 * @param formatTime formats a time that is given in ISO 8601
 */
export function headlineOf(
  nodes: readonly DescribedNode[],
  findings: readonly Finding[],
  formatTime: (iso: string) => string,
): string {
  const members = nodes.filter(isExpected);
  if (members.length === 0) return 'No machine is known yet.';
  const absent = members.filter(({ state }) => state !== 'alive');
  const incidents = groupByIncident(findings);
  const alarms = incidents.filter(({ isQuiet }) => !isQuiet);
  if (alarms.length > 0) {
    const named = nodesOf(findings);
    const stopped = absent.filter(({ id, state }) => state === 'left' && !named.has(id));
    const clauses = [
      // The loss of all senders must not push the worst outage out of the sentence.
      ...worstClauses(
        alarms.filter(({ cause }) => isLossOfAllSenders(cause)),
        'problem',
        nodes,
        formatTime,
      ),
      ...worstClauses(
        alarms.filter(({ cause }) => !isLossOfAllSenders(cause)),
        'problem',
        nodes,
        formatTime,
      ),
      ...absenceClause(stopped, 'shut down', formatTime),
    ];
    return `${clauses.join('; ')}.`;
  }
  const everybody =
    members.length === 1 ? `The only ${nounOfMembers(members)} reports.` : `All ${countMembers(members)} report.`;
  const presence = absent.length > 0 ? absenceSentence(members, absent, formatTime) : everybody;
  const absentIds = new Set(absent.map(({ id }) => id));
  const notes = incidents.filter(({ cause, affected }) => affected.length > 0 || !absentIds.has(cause.node));
  return notes.length === 0
    ? presence
    : `${presence} Note: ${worstClauses(notes, 'note', nodes, formatTime).join('; ')}.`;
}

/** Says why the answer of a node with telemetry only proves no health. */
export function describeTelemetryOnly(name: string): string {
  return `${printable(name)} runs with telemetry only, so it looks for no faults and keeps no incidents. Ask a full node whether all is well.`;
}

/** Describes the first incident together with the incidents that are like it, and counts the others under the noun. */
function worstClauses(
  incidents: readonly FindingGroup[],
  noun: string,
  nodes: readonly DescribedNode[],
  formatTime: (iso: string) => string,
): string[] {
  const [worst] = incidents;
  if (worst === undefined) return [];
  const { cause, subject, phrase, pluralPhrase } = worst.cause;
  const isAlike = ({ cause: other }: FindingGroup): boolean =>
    other.cause === cause && other.pluralPhrase === pluralPhrase && other.subject.type === subject.type;
  // The name of a pair already contains "and", so several pairs would read as one list of nodes.
  const alike = subject.type === 'pair' || isOnlyLead(worst.cause) ? [worst] : incidents.filter(isAlike);
  const names = [...new Set(alike.map((incident) => incident.cause.name))];
  const ids = nodesOf(alike.map((incident) => incident.cause));
  const memberNoun = nounOfMembers(nodes.filter(({ id }) => ids.has(id)));
  const who =
    names.length > maxNames && subject.type === 'node' ? `${formatCount(names.length)} ${memberNoun}s` : listOf(names);
  const start = startOf(alike.map((incident) => incident.cause));
  const victims = alike.flatMap((incident) =>
    incident.affected.filter(
      (finding) => !isOwnCheck(finding, incident.cause) && !isPartOfCause(finding, incident.cause),
    ),
  );
  // A lead is not known to affect anything.
  const [victim, ...moreVictims] = isOnlyLead(worst.cause) ? [] : namesOfAffected(victims);
  const title = isOnlyLead(worst.cause) ? describeIncidentTitle(worst.cause) : describeTitle(worst.cause);
  const others = incidents.length - alike.length;
  const parts = [
    alike.length === 1 ? title : `${who} ${names.length === 1 ? phrase : pluralPhrase}`,
    start === null ? '' : ` (since ${formatTime(start)})`,
    victim === undefined ? '' : `, which affects ${victim}`,
    moreVictims.length === 0 ? '' : ` and ${formatCount(moreVictims.length)} more`,
  ];
  return [parts.join(''), ...(others === 0 ? [] : [`${formatCount(others)} other ${noun}${others === 1 ? '' : 's'}`])];
}

/**
 * A machine is expected until it is retired, also while it is shut down. A replica is expected until its farewell. If the
 * replica is a program, its silence ends that too, because its workload reports an outage.
 */
export function isExpected(node: Pick<NodeStatus, 'state' | 'stopReason' | 'labels'>): boolean {
  const { state, stopReason } = node;
  if (isReplica(node)) return isProgram(node) ? state === 'alive' : state !== 'left';
  return state !== 'left' || stopReason === 'shut-down';
}

/**
 * Such as `5 of 6 machines report; node-2 shut down at 14:22 UTC.` These absences are no findings: a node may only be
 * rebooting, or an autoscaler removes its machine.
 */
function absenceSentence(
  members: readonly DescribedNode[],
  absent: readonly DescribedNode[],
  formatTime: (iso: string) => string,
): string {
  const reporting = members.length - absent.length;
  const count = `${formatCount(reporting)} of ${formatCount(members.length)} ${nounOfMembers(members)}s ${reporting === 1 ? 'reports' : 'report'}`;
  const stopped = absent.filter(({ state }) => state === 'left');
  const silent = absent.filter(({ state }) => state !== 'left');
  return `${[count, ...absenceClause(stopped, 'shut down', formatTime), ...absenceClause(silent, 'stopped reporting', formatTime)].join('; ')}.`;
}

/** Empty without nodes. */
function absenceClause(nodes: readonly DescribedNode[], verb: string, formatTime: (iso: string) => string): string[] {
  const [first] = nodes;
  if (first === undefined) return [];
  const names = listOf(nodes.map(({ id, name = id }) => printable(name)));
  const since = nodes.length === 1 ? (first.leftSince ?? first.missingSince) : undefined;
  return [`${names} ${verb}${since === undefined ? '' : ` at ${formatTime(since)}`}`];
}

/**
 * Labels, or the version, that all of these nodes have and at most half of the others: where to look for the cause. The
 * traits that the fewest other nodes have come first.
 */
export function traitsOf(nodes: readonly DescribedNode[], ids: ReadonlySet<string>): string[] {
  if (ids.size < minAlike) return [];
  const described = nodes.map(({ id, labels, version }) => ({ id, version, labels: withPlainZoneLabel(labels) }));
  const affected = described.filter(({ id }) => ids.has(id));
  const others = described.filter(({ id }) => !ids.has(id));
  const [first] = affected;
  if (first === undefined || affected.length < minAlike) return [];
  return Object.entries({ ...first.labels, version: first.version })
    .flatMap(([key, value]) => {
      const hasTrait = (node: typeof first) => (key === 'version' ? node.version : node.labels[key]) === value;
      const shared = others.filter(hasTrait).length;
      const isTelling = value !== '' && affected.every(hasTrait) && shared <= others.length / 2 && others.length > 0;
      return isTelling ? [{ name: printable(`${key} ${value}`), shared }] : [];
    })
    .sort((a, b) => a.shared - b.shared || compareNames(a, b))
    .slice(0, maxTraits)
    .map(({ name }) => name);
}

/** When the findings began, ISO 8601; null if that is unknown, or if they have nothing to do with each other. */
export function startOf(findings: readonly Finding[]): string | null {
  const times = findings.flatMap(({ since }) => (since === null ? [] : Date.parse(since))).filter(Number.isFinite);
  const [first, last] = [Math.min(...times), Math.max(...times)];
  return times.length > 0 && last - first <= incidentMs ? new Date(first).toISOString() : null;
}

function nodesOf(findings: readonly Pick<Finding, 'node'>[]): Set<string> {
  return new Set(findings.map(({ node }) => node));
}

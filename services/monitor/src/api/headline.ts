/** The state of the network in one sentence, for the page, the terminal and the title of the tab. */
import {
  absenceClause,
  type DescribedNode,
  formatCount,
  isExpected,
  nounOfMembers,
  presenceSentenceOf,
  withPlainZoneLabel,
} from '@starling/contract';
import { compareNames, listOf, printable } from '@starling/runtime/basics';
import {
  type FindingGroup,
  groupByIncident,
  isLossOfAllSenders,
  isOwnCheck,
  isPartOfCause,
  namesOfAffected,
} from './incident-groups.ts';
import { describeIncidentTitle, isOnlyLead } from './leads.ts';
import { describeTitle } from './statement.ts';
import type { Finding } from './types.ts';

type Subject = Pick<Finding, 'node' | 'name' | 'phrase' | 'pluralPhrase' | 'title' | 'statement' | 'harm' | 'leads'> &
  Partial<Pick<Finding, 'cause' | 'text'>>;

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
  if (members.length === 0) return presenceSentenceOf(nodes, formatTime);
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
  const presence = presenceSentenceOf(nodes, formatTime);
  const absentIds = new Set(absent.map(({ id }) => id));
  const notes = incidents.filter(({ cause, affected }) => affected.length > 0 || !absentIds.has(cause.node));
  return notes.length === 0
    ? presence
    : `${presence} Note: ${worstClauses(notes, 'note', nodes, formatTime).join('; ')}.`;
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

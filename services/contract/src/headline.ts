/** The state of the network in one sentence, for the page, the terminal and the title of the tab. */
import { compareNames, groupByCause, listOf } from './finding-text.js';
import { formatCount } from './quantities.js';
import { printable } from './printable.js';
import type { Finding, NodeStatus } from './types.js';
import { withPlainZoneLabel } from './zones.js';

type Subject = Pick<Finding, 'node' | 'name' | 'phrase' | 'pluralPhrase'>;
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
/** At most this many nodes that need attention are named, each once, and at most this many causes. */
const maxNames = 4;

/** Such as `48 nodes wait for their disks`, or `node-7 is missing`. All findings have the same cause. */
export function titleOf(findings: readonly [Subject, ...Subject[]]): string {
  const [{ node, name, phrase, pluralPhrase }] = findings;
  if (node === '')
    return `${name} ${phrase}${findings.length === 1 ? '' : `, and ${findings.length - 1} more like it`}`;
  const count = nodesOf(findings).size;
  return count === 1 ? `${name} ${phrase}` : `${formatCount(count)} nodes ${pluralPhrase}`;
}

/**
 * Such as `All 300 nodes report.`, or `50 of 1,000 nodes need attention (since 14:22 UTC): db-1 and db-2 are missing and 48
 * wait for their disks. All are in zone eu-west-1b and run version 0.2.0.` `findings` are the sorted findings of `nodes`.
 * @param formatTime for a time in ISO 8601
 */
export function headlineOf(
  nodes: readonly DescribedNode[],
  findings: readonly Finding[],
  formatTime: (iso: string) => string,
): string {
  const members = nodes.filter(isExpected);
  if (members.length === 0) return 'No node is known yet.';
  const absent = members.filter(({ state }) => state !== 'alive');
  if (findings.length === 0 && absent.length > 0) return absenceSentence(members.length, absent, formatTime);
  if (findings.length === 0)
    return members.length === 1 ? 'The only node reports.' : `All ${formatCount(members.length)} nodes report.`;
  const ofNetwork = findings.filter(({ node }) => node === '');
  const ofNodes = findings.filter(({ node }) => node !== '');
  const named = nodesOf(ofNodes);
  const stopped = absent.filter(({ id, state }) => state === 'left' && !named.has(id));
  return [
    ...(ofNetwork.length === 0 ? [] : [networkSentence(ofNetwork, formatTime)]),
    ...(ofNodes.length === 0 ? [] : [nodesSentence(members, ofNodes, formatTime)]),
    ...absenceClause(stopped, 'shut down', formatTime).map((clause) => `${clause}.`),
  ].join(' ');
}

/** A node is expected until it is retired, also while it is shut down. */
export function isExpected({ state, stopReason }: Pick<NodeStatus, 'state' | 'stopReason'>): boolean {
  return state !== 'left' || stopReason === 'shut-down';
}

/**
 * Such as `5 of 6 nodes report; node-2 shut down at 14:22 UTC.` These absences are no findings: a node may only be
 * rebooting, or an autoscaler removes its machine.
 */
function absenceSentence(total: number, absent: readonly DescribedNode[], formatTime: (iso: string) => string): string {
  const reporting = total - absent.length;
  const count = `${formatCount(reporting)} of ${formatCount(total)} nodes ${reporting === 1 ? 'reports' : 'report'}`;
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

/** The findings are about pairs of nodes, zones or the whole network. */
function networkSentence(findings: readonly Finding[], formatTime: (iso: string) => string): string {
  // Findings about checks are no faults of the network between the machines.
  const checks = new Set(findings.map(({ evidence }) => evidence['check']));
  const subject = checks.has(undefined) ? 'The network needs' : checks.size === 1 ? 'A service needs' : 'Services need';
  return `${subject} attention${sinceText(findings, formatTime)}: ${sentenceList(groupByCause(findings).map(titleOf))}.`;
}

function sinceText(findings: readonly Finding[], formatTime: (iso: string) => string): string {
  const start = startOf(findings);
  return start === null ? '' : ` (since ${formatTime(start)})`;
}

function nodesSentence(
  members: readonly DescribedNode[],
  findings: readonly Finding[],
  formatTime: (iso: string) => string,
): string {
  const needy = nodesOf(findings);
  const groups = groupByCause(worstOfEachNode(findings));
  const since = sinceText(findings, formatTime);
  const subject = [
    needy.size > 1 && needy.size === members.length ? 'All ' : `${formatCount(needy.size)} of `,
    `${formatCount(members.length)} ${members.length === 1 ? 'node' : 'nodes'}`,
  ].join('');
  const traits = traitsOf(members, needy);
  const common = traits.length === 0 ? '' : ` All ${traits.map(traitPhrase).join(' and ')}.`;
  const [first, ...others] = groups;
  if (first !== undefined && others.length === 0 && needy.size >= maxNames)
    return `${subject} ${first[0].pluralPhrase}${since}: ${namesOf(first)}.${common}`;
  const clauses = sentenceList(clausesOf(groups, findings));
  return `${subject} ${needy.size === 1 ? 'needs' : 'need'} attention${since}: ${clauses}.${common}`;
}

/** Returns the first finding of each node. The findings are sorted, so that is the worst finding. */
function worstOfEachNode(findings: readonly Finding[]): Finding[] {
  const worst = new Map<string, Finding>();
  for (const finding of findings) if (!worst.has(finding.node)) worst.set(finding.node, finding);
  return [...worst.values()];
}

/** Names the nodes of the worst causes, and counts the other nodes. Each group has one finding for each of its nodes. */
function clausesOf(groups: readonly (readonly [Finding, ...Finding[]])[], all: readonly Finding[]): string[] {
  let nodesSoFar = 0;
  const clauses = groups.slice(0, maxNames).map((group, i) => {
    const [{ node, phrase, pluralPhrase }] = group;
    nodesSoFar += group.length;
    const isNamed = i === 0 || nodesSoFar <= maxNames;
    if (!isNamed) return `${formatCount(group.length)} ${group.length === 1 ? phrase : pluralPhrase}`;
    if (group.length > 1) return `${namesOf(group)} ${pluralPhrase}`;
    const more = all.filter((finding) => finding.node === node).length - 1;
    return `${namesOf(group)} ${phrase}${more === 0 ? '' : ` (and ${more} more ${more === 1 ? 'problem' : 'problems'})`}`;
  });
  const rest = groups.slice(maxNames).flat().length;
  if (rest > 0) clauses.push(rest === 1 ? '1 has another problem' : `${formatCount(rest)} have other problems`);
  return clauses;
}

function namesOf(findings: readonly Finding[]): string {
  const names = findings.map(({ name }) => name);
  return names.length <= maxNames ? sentenceList(names) : listOf(names);
}

/** `zone eu-1` becomes `are in zone eu-1`, and `zone zone-b` becomes `are in zone-b`. */
function traitPhrase(trait: string): string {
  const [label = '', value = ''] = trait.split(' ');
  const text = value.startsWith(label) ? trait.slice(label.length + 1) : trait;
  if (['zone', 'region', 'rack', 'site', 'pool'].includes(label)) return `are in ${text}`;
  return ['version', 'kernel'].includes(label) ? `run ${text}` : `have ${trait}`;
}

/**
 * Labels, or the version, that all of these nodes have and at most half of the others: where to look for the cause. Those
 * that the fewest others have come first.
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

/** `a, b and c` */
function sentenceList(parts: readonly string[]): string {
  return parts.length < 2 ? parts.join('') : `${parts.slice(0, -1).join(', ')} and ${parts.at(-1) ?? ''}`;
}

/** Findings in the words of page, terminal and messages. */
import { groupBy, printable } from '@starling/runtime/basics';
import { describeChangesBefore } from './change-text.ts';
import { describeIncidentSentence } from './leads.ts';
import { describePerson, describeRequester, withSigner } from './person.ts';
import type { Finding, NodeStatus } from './types.ts';

/** The states of a node as page and terminal name them. */
export const stateWords: Readonly<Record<NodeStatus['state'], string>> = {
  alive: 'reporting',
  suspect: 'silent',
  failed: 'missing',
  left: 'shut down',
};

/** The word for the state of this node, which tells a retired node from a node that is expected back. */
export function stateText({ state, stopReason }: Pick<NodeStatus, 'state' | 'stopReason'>): string {
  return state === 'left' && stopReason === 'retired' ? 'retired' : stateWords[state];
}

export function describeAcknowledgement({
  by,
  person,
  comment,
  signedBy,
}: NonNullable<Finding['acknowledged']>): string {
  return `Acknowledged by ${withSigner(person?.name ?? describeRequester(by), signedBy)}${comment === '' ? '' : ` (${comment})`}`;
}

/** Describes an acknowledgement for a timeline, which also says where the name comes from. */
export function describeAcknowledgementInFull({
  by,
  person,
  comment,
  signedBy,
}: NonNullable<Finding['acknowledged']>): string {
  const who = person === undefined ? by : `${describePerson(person)} through ${by}`;
  return `Acknowledged by ${withSigner(who, signedBy)}${comment === '' ? '' : `: ${comment}`}`;
}

const maxNames = 3;
/** Created at its first use, since it loads tables that take memory. */
let collator: Intl.Collator | undefined;

/** Sorts critical findings first, then the findings that have lasted longest. */
export function compareFindings(a: Finding, b: Finding): number {
  return compareKeys(sortKeyOf(a), sortKeyOf(b));
}

/** A copy in the order of `compareFindings`. It parses each time once, since a large network may have thousands of findings. */
export function sortFindings(findings: readonly Finding[]): Finding[] {
  return findings
    .map(sortKeyOf)
    .sort(compareKeys)
    .map(({ finding }) => finding);
}

interface SortKey {
  readonly finding: Finding;
  readonly rank: number;
  readonly startMs: number;
}

function sortKeyOf(finding: Finding): SortKey {
  const startMs = finding.since === null ? Number.POSITIVE_INFINITY : Date.parse(finding.since);
  return { finding, rank: Number(finding.severity === 'warning'), startMs };
}

function compareKeys(a: SortKey, b: SortKey): number {
  // The difference of two unknown times is NaN, which counts as equal.
  return a.rank - b.rank || a.startMs - b.startMs || compareNames(a.finding, b.finding);
}

/** Findings of one cause, worst first. */
export function groupByCause(findings: readonly Finding[]): (readonly [Finding, ...Finding[]])[] {
  return [...groupBy(findings, ({ cause }) => cause).values()];
}

/** Returns findings of one cause and their changes in one line, for a place without rows. `now` is ISO 8601. */
export function describeGroup(
  findings: readonly [Finding, ...Finding[]],
  now: string,
  formatTime: typeof timeOf = timeOf,
): string {
  return [describeOpening(findings, now, formatTime), ...describeChangesBefore(findings)].join('; ');
}

/** Returns the sentence that the rows of an incident follow, with the names of the other findings of the same cause. */
export function describeOpening(
  [first, ...others]: readonly [Finding, ...Finding[]],
  now: string,
  formatTime: typeof timeOf = timeOf,
): string {
  const sentence = describeIncidentSentence(first, (dated) => describeStart(dated, now, formatTime));
  const names = [...new Set(others.map(({ name }) => name))].filter((name) => name !== first.name);
  return names.length === 0 ? sentence : `${sentence}; also ${listOf(names)}`;
}

/** Returns the time that a sentence gives as the start of a finding, or undefined if the start is unknown. */
export function describeStart(
  { since, causeSince }: Pick<Finding, 'since' | 'causeSince'>,
  now: string,
  formatTime: typeof timeOf = timeOf,
): string | undefined {
  return since === null ? undefined : formatTime(causeSince ?? since, now);
}

/** `node-2` comes before `node-10`. The collator is created on first use, because its tables take memory. */
export function compareNumerically(a: string, b: string): number {
  return (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b);
}

export function compareNames(a: { readonly name: string }, b: { readonly name: string }): number {
  return compareNumerically(a.name, b.name);
}

/** `node-1, node-2, node-3 and 4 more` */
export function listOf(names: readonly string[], maxShown = maxNames): string {
  const shown = names.slice(0, maxShown);
  const more = names.length - shown.length;
  if (more > 0) return `${shown.join(', ')} and ${more} more`;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1) ?? ''}`;
}

/** `14:22 UTC`, or with its date if that is not the date of `now`. Both are ISO 8601. */
export function timeOf(iso: string, now: string): string {
  const [date = '', time = ''] = printable(iso).split('T');
  return `${now.startsWith(date) ? '' : `${date} `}${time.slice(0, 5)} UTC`;
}

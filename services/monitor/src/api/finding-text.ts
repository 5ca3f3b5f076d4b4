/** Findings in the words of page, terminal and messages. */
import { describePerson, describeRequester, withSigner } from '@starling/contract';
import { compareNames, groupBy, listOf, timeOf } from '@starling/runtime/basics';
import { describeChangesBefore } from './change-text.ts';
import { describeIncidentSentence } from './leads.ts';
import type { Finding } from './types.ts';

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

/** The first sentence of a report: the harm, how long it lasted, and its cause. */
import { formatCount, formatSpan, printable } from '@starling/contract';
import { describeFinding, describeTitle, factsOf, type Finding, isOwnCheck, type Tense } from '@starling/monitor/api';
import { isWitnessedCause } from '../../core/causes/leads.ts';
import { isHarm, isOutage, kindOf } from '../../core/findings/finding-kinds.ts';
import { causesOf, type IncidentEntries, type ReportEntry, worstSecondsOf } from './entries.ts';

/**
 * Returns a sentence such as `shop was down for 9 min: redis on db-1 was killed`.
 * @param outermost the subject at the top of the chain of causes, if the chain is known
 */
export function headlineOfIncident(incident: IncidentEntries, outermost?: string): string {
  const { cause, victims } = incident;
  const isOpen = [cause, ...victims].some(({ end }) => end === null);
  const fault = describeCauses(cause);
  const harm = mainHarmOf(incident, outermost);
  const [first] = harm;
  if (first === undefined) {
    const span = isOpen ? null : describeSeenSpan([cause]);
    return printable(span === null ? fault : `${fault}; the problem lasted ${span}`);
  }
  const { key, certainty = 'certain' } = first.finding;
  // A node that did not see the incident has not looked for a cause.
  const lacksCause = kindOf(cause.finding.cause).isSymptom === true && cause.source !== 'recorded';
  if (key === cause.finding.key) return printable(`${describeHarm(harm)}${lacksCause ? '; the cause is unknown' : ''}`);
  const others = new Set(harmfulVictimsOf(incident).map(({ finding }) => finding.name));
  others.delete(first.finding.name);
  const more = others.size === 0 ? '' : ` (${formatCount(others.size)} more affected)`;
  if (!isWitnessedCause(cause.finding))
    return printable(`${describeHarm(harm)}${more}; the cause is unknown, but ${fault}`);
  const link = certainty === 'certain' ? ':' : ', probably because';
  return printable(`${describeHarm(harm)}${more}${link} ${fault}`);
}

/** Returns words such as `postgresql on db-1 kept its clients waiting, and then logged new errors`. */
function describeCauses(entry: ReportEntry): string {
  const causes = causesOf(entry);
  return causes
    .map((finding, i) => {
      const tense = entry.end === null && i === causes.length - 1 ? 'present' : 'past';
      const { statement } = finding;
      if (i === 0) return describeBriefly(finding, tense);
      const hasSameSubject = statement !== undefined && statement.subject === causes[i - 1]?.statement?.subject;
      return `, and ${tense === 'past' ? 'then' : 'now'} ${hasSameSubject ? statement[tense] : describeBriefly(finding, tense)}`;
    })
    .join('');
}

/** Returns the entries of the finding that says best what users have suffered. Returns nothing if no harm was seen. */
export function mainHarmOf(incident: IncidentEntries, outermost?: string): ReportEntry[] {
  const { cause, victims } = incident;
  const candidates = [...harmfulVictimsOf(incident), ...(isHarm(cause.finding) ? [cause] : [])];
  const [main] = sortByHarm(candidates, outermost);
  return [cause, ...victims].filter(({ finding }) => finding.key === main?.finding.key);
}

/** Sorts the entries that are closest to the visitors first: outages, then checks, and among the checks the web pages. */
export function sortByHarm(entries: readonly ReportEntry[], outermost?: string): ReportEntry[] {
  const rankOf = ({ finding }: ReportEntry): number =>
    32 * Number(isHarm(finding)) +
    16 * Number(isOutage(finding)) +
    8 * Number(outermost !== undefined && finding.about === outermost) +
    4 * Number(factsOf(finding).check !== undefined) +
    2 * Number(String(factsOf(finding).url).startsWith('http')) +
    Number(finding.node === '');
  return [...entries].sort((a, b) => rankOf(b) - rankOf(a) || a.finding.key.localeCompare(b.finding.key));
}

function harmfulVictimsOf({ cause, victims }: IncidentEntries): ReportEntry[] {
  const harmful = victims.filter(({ finding }) => isHarm(finding));
  const others = harmful.filter(({ finding }) => !isOwnCheck(finding, cause.finding));
  return others.length > 0 ? others : harmful;
}

/** Returns words such as `shop was down for 9 min`, for the entries of one finding. */
function describeHarm(entries: readonly ReportEntry[]): string {
  const [first] = entries;
  if (first === undefined) return '';
  const { statement } = first.finding;
  const span = describeSeenSpan(entries);
  if (entries.some(({ end }) => end === null))
    return statement?.lasting === undefined || span === null
      ? describeTitle(first.finding)
      : `${statement.subject} ${statement.lasting} for ${span}`;
  const past = describeTitle(first.finding, 'past');
  if (span === null) return `${past} for an unknown time`;
  return statement?.lasting === undefined ? `${past} (${span})` : `${past} for ${span}`;
}

/** Returns the rounded duration of entries, or null if this node was not running at their end. */
function describeSeenSpan(entries: readonly ReportEntry[]): string | null {
  if (entries.some(({ outcome }) => outcome === 'unknown')) return null;
  const isComplete = entries.every(({ outcome }) => outcome === 'resolved' || outcome === 'open');
  const seconds = worstSecondsOf(entries);
  return isComplete ? formatRoughSpan(seconds, Math.round) : `at least ${formatRoughSpan(seconds, Math.floor)}`;
}

function formatRoughSpan(seconds: number, round: (value: number) => number): string {
  if (seconds < 100) return `${round(seconds)} s`;
  if (seconds < 2 * 3_600) return `${round(seconds / 60)} min`;
  return formatSpan(seconds);
}

/** Returns the title of a finding. A user's rule has no other words than its text. */
function describeBriefly(finding: Finding, tense: Tense): string {
  return finding.statement === undefined ? describeFinding(finding) : describeTitle(finding, tense);
}

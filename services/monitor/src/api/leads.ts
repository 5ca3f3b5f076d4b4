/**
 * Words a whole incident, given its leading finding. The harm comes first. "Because" is said only of a witnessed cause, and
 * everything else is a lead (docs/monitor/incidents.md).
 *
 *     shop is down, because redis on db-1 was killed (signal 9)
 *     shop is down; /etc/hosts was changed on web-1 just before
 */
import { printable } from '@starling/runtime/basics';
import { describeFinding, describeTitle, type WordedFinding } from './statement.ts';
import type { Finding } from './types.ts';

export type Harm = NonNullable<Finding['harm']>;
export type Lead = NonNullable<Finding['leads']>[number];
type LeadingFinding = WordedFinding & Pick<Finding, 'harm' | 'leads'>;

/** A message names at most this many leads. The report has all leads. */
export const maxLeadsInMessage = 3;

/** Returns true if the leading finding is only a lead, so that the sentences of its incident are about the harm. */
export function isOnlyLead({ harm }: Pick<Finding, 'harm'>): boolean {
  return harm?.link === 'lead';
}

/** Returns the title of an incident, which is the same in messages, lists, cards and reports. */
export function describeIncidentTitle(finding: LeadingFinding): string {
  const { harm, leads: [first] = [] } = finding;
  if (harm !== undefined && !isOnlyLead(finding)) return `${describeBecause(harm)} ${describeTitle(finding)}`;
  const title = describeTitle(harm ?? finding);
  // A probe has passed since an earlier change, so such a change must not look like the answer.
  return first === undefined || first.type === 'earlier-change' ? title : `${title}; ${first.title}`;
}

/**
 * Returns the first sentence about an incident. The leads follow on lines of their own.
 * @param formatStart words the start of a finding, such as `14:20 UTC`
 */
export function describeIncidentSentence(
  finding: Finding,
  formatStart: (dated: Pick<Finding, 'since' | 'causeSince'>) => string | undefined,
): string {
  const { harm } = finding;
  if (harm?.link === 'lead') return describeFinding(harm, 'present', formatStart(harm));
  const start = formatStart(finding);
  if (harm === undefined) return describeFinding(finding, 'present', start);
  return `${describeBecause(harm)} ${describeFinding(withReasonAsDetail(finding), 'present', start)}`;
}

/** Moves the reason of a cause behind a colon, so that a sentence says "because" only once. */
function withReasonAsDetail(finding: Finding): Finding {
  if (finding.statement?.reason === undefined) return finding;
  const { reason, detail, ...statement } = finding.statement;
  return { ...finding, statement: { ...statement, detail: detail ? `${reason}: ${detail}` : reason } };
}

/** Returns a numbered line for each of the first leads, and the way back from the first lead if one is known. */
export function describeLeads({ leads = [] }: Pick<Finding, 'leads'>, limit: number = maxLeadsInMessage): string[] {
  const lines = leads.slice(0, limit).map(({ text }, index) => `${index + 1}. ${text}`);
  const { wayBack, machine } = leads[0] ?? {};
  if (wayBack === undefined) return lines;
  const label = `${wayBack.isHistory === true ? 'History' : 'Way back'}${machine === undefined ? '' : `, on ${machine}`}`;
  return [...lines, `${label}: ${wayBack.command ?? wayBack.text}`, ...(wayBack.note ? [printable(wayBack.note)] : [])];
}

function describeBecause(harm: Harm): string {
  return `${describeTitle(harm)}, ${harm.link === 'cause' ? 'because' : 'probably because'}`;
}

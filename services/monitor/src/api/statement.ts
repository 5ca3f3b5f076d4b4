/**
 * The one renderer of findings, for messages, reports, the terminal and the web UI. A finder writes the parts of a
 * statement, and this file only joins the parts. It never reads a sentence, so it never changes a name.
 *
 *     { subject: 'shop', ...inState('down'), end: 'works again', ...timeless('HTTP status 502') }
 *
 *     title      shop is down
 *     sentence   shop is down: HTTP status 502, since 14:20 UTC
 *     past       shop was down: HTTP status 502
 *     end        shop works again after 10 min. From 14:20 UTC, it was down: HTTP status 502
 *
 * A user's rule has no statement, nor has a finding in an incidents.json of release 0.5.0 or earlier. Both are shown as
 * `name: text`.
 */
import { withSubject } from './released-texts.ts';
import type { Finding } from './types.ts';

/** schemas/statement.ts describes each part. */
export type Statement = NonNullable<Finding['statement']>;
export type Tense = 'present' | 'past';
export type WordedFinding = Pick<Finding, 'name' | 'node' | 'text'> &
  Partial<Pick<Finding, 'cause' | 'phrase' | 'statement' | 'title'>>;

/** Returns the parts for a state, such as `is down`, `was down` and `has been down`. */
export function inState(state: string, isPlural = false): Pick<Statement, Tense | 'lasting' | 'state' | 'isPlural'> {
  return isPlural
    ? { present: `are ${state}`, past: `were ${state}`, lasting: `have been ${state}`, state, isPlural }
    : { present: `is ${state}`, past: `was ${state}`, lasting: `has been ${state}`, state };
}

/** Returns the parts for a moment, such as `was killed`, which has the same words while the problem lasts and afterwards. */
export function happened(event: string): Pick<Statement, Tense | 'timing'> {
  return { present: event, past: event, timing: 'moment' };
}

/** Returns the parts for an inability, such as `cannot reach db-1`, `could not reach db-1` and `can reach db-1 again`. */
export function unableTo(action: string, isPlural = false): Pick<Statement, Tense | 'end' | 'isPlural'> {
  return {
    present: `cannot ${action}`,
    past: `could not ${action}`,
    end: `can ${action} again`,
    ...(isPlural && { isPlural }),
  };
}

/** Returns the parts for a detail that fits both tenses, such as `connection refused` or a quotation. */
export function timeless(detail: string): Pick<Statement, 'detail' | 'pastDetail'> {
  return { detail, pastDetail: detail };
}

/** Returns the statement with one more remark. An empty remark changes nothing. */
export function withRemark(statement: Statement, remark = ''): Statement {
  return remark === '' ? statement : { ...statement, remark: joinParts([statement.remark, remark], '; ') };
}

/** Returns the title of a finding, such as `redis on db-1 was killed (signal 9)`. */
export function describeTitle(finding: WordedFinding, tense: Tense = 'present'): string {
  const { statement, title, name, cause, phrase } = finding;
  if (statement !== undefined) return `${statement.subject} ${statement[tense]}`;
  // Only the text is true of both tenses, because it reads as a quotation.
  if (tense === 'past' || phrase === undefined || isOfUser({ cause, phrase })) return describeFinding(finding);
  return title ?? `${name} ${phrase}`;
}

/**
 * Returns the whole sentence without a full stop, such as `shop is down: HTTP status 502`.
 * @param start when the problem began, such as `14:20 UTC`, if the sentence should say so
 */
export function describeFinding(finding: WordedFinding, tense: Tense = 'present', start?: string): string {
  const { statement } = finding;
  if (statement !== undefined) return `${statement.subject} ${describePredicate(statement, tense, start)}`;
  const sentence = withSubject(finding, finding.text, finding.title);
  return start === undefined ? sentence : `${sentence}, ${tense === 'present' ? 'since' : 'from'} ${start}`;
}

/** Returns the sentence without its subject, such as `is down: HTTP status 502`. */
export function describePredicate(statement: Statement, tense: Tense, start?: string): string {
  const { timing } = statement;
  const moment = start !== undefined && timing === 'moment' ? ` at ${start}` : '';
  const period =
    start !== undefined && timing === undefined ? `, ${tense === 'present' ? 'since' : 'from'} ${start}` : '';
  const remark = tense === 'present' ? following('; ', statement.remark) : '';
  return `${statement[tense]}${measuresOf(statement)}${moment}${following(': ', detailOf(statement, tense))}${period}${remark}`;
}

/**
 * Returns what the sentence adds to the title, for the line below that title, such as `Since 14:20 UTC: HTTP status 502`.
 * The result is empty if the title says everything.
 */
export function describeBelowTitle(finding: WordedFinding, start?: string): string {
  const { statement } = finding;
  if (statement === undefined)
    return joinParts([start && `Since ${start}`, isOfUser(finding) ? '' : finding.text], ': ');
  const { reason, figures, qualifier, detail, remark, timing = 'period' } = statement;
  if (start === undefined)
    return joinParts([joinParts([joinParts([reason, figures, qualifier], ', '), detail], ': '), remark], '; ');
  const lead = { period: 'Since', moment: 'At', outlook: 'Noticed at' }[timing];
  const explanation = joinParts([reason, detail], ': ');
  return `${lead} ${start}${measuresOf({ ...statement, reason: '' })}${following(': ', explanation)}${following('; ', remark)}`;
}

export interface EndFacts {
  /** A remark on the subject, such as ` (zone b)`. */
  readonly place?: string;
  /** Such as `3 min 01 s`. */
  readonly duration?: string | undefined;
  /** When the problem began, such as `14:20 UTC`. */
  readonly start?: string | undefined;
  /** True if the text has the problem's worst value instead of its last value. */
  readonly isPeak?: boolean | undefined;
}

/** Says that a problem is over, such as `db-1 is back after 10 min`. A second sentence has the facts that the title lacks. */
export function describeRecovery(
  finding: WordedFinding,
  { place = '', duration, start, isPeak }: EndFacts = {},
): string {
  const { statement, name, text } = finding;
  const after = following(' after ', duration);
  if (statement === undefined)
    return `${name}${place} no longer has this problem${after}: "${text}"${isPeak === true ? ' (the worst value)' : ''}`;
  const { subject, end, pastDetail = '', timing, isPlural = false } = statement;
  const recovery = `${subject}${place} ${end}${after}`;
  if (measuresOf(statement) === '' && pastDetail === '' && timing !== 'moment') return recovery;
  const opening =
    start === undefined || timing === 'outlook'
      ? `${isPlural ? 'They' : 'It'}`
      : `${timing === 'moment' ? 'At' : 'From'} ${start}, ${isPlural ? 'they' : 'it'}`;
  return `${recovery}. ${opening} ${describePredicate(statement, 'past')}`;
}

/** Returns the end of a problem for a place without a title, such as `Resolved: db-1 is back after 10 min`. */
export function describeEnd(finding: WordedFinding, facts?: EndFacts): string {
  return `Resolved: ${describeRecovery(finding, facts)}`;
}

/**
 * Returns what a finding says in a row that already has a name, such as `is down: HTTP status 502` in the row `shop`. The
 * subject stays unless it is one of the names of the row.
 */
export function describeInRow(finding: WordedFinding, names: readonly string[], tense: Tense = 'present'): string {
  const { statement } = finding;
  if (statement === undefined) return finding.text;
  return names.includes(statement.subject) ? describePredicate(statement, tense) : describeFinding(finding, tense);
}

/** A rule of a user has no phrase of its own, so its text is its title. */
export function isOfUser({
  cause,
  phrase,
}: {
  readonly cause?: string | undefined;
  readonly phrase?: string | undefined;
}): boolean {
  return phrase === `reports ${cause}`;
}

function measuresOf({ reason, figures = '', qualifier }: Statement): string {
  return `${following(' because ', reason)}${figures && ` (${figures})`}${following(', ', qualifier)}`;
}

function detailOf({ detail, pastDetail }: Statement, tense: Tense): string | undefined {
  return tense === 'present' ? detail : pastDetail;
}

function following(separator: string, part = ''): string {
  return part && `${separator}${part}`;
}

function joinParts(parts: readonly (string | undefined)[], separator: string): string {
  return parts.filter((part = '') => part !== '').join(separator);
}

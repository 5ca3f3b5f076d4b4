/** Turns what people know about a problem into an item of a message. */
import {
  describeAffected,
  describeAlsoAffected,
  type Finding,
  isPartOfCause,
  namesOfAffected,
} from '@starling/monitor/api';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { measuredValueOf, withWordsOf } from '../../core/incidents/incident.ts';
import type { Problem } from '../../core/incidents/problem.ts';
import type { IncidentSummary, MessageItem } from './message.ts';
import type { ProblemNews } from './problem-news.ts';

/** @param harmed the problem of the harm that the last alert has named, if this node still follows that problem */
export function itemOf(
  { problem, zone, toldTitle, toldHarm }: ProblemNews,
  status: MessageItem['status'],
  note: MessageItem['note'],
  harmed?: Problem,
): MessageItem {
  if (status === 'begun')
    return { finding: problem.finding, zone, status, note, ...(note === 'acknowledged' && { title: toldTitle }) };
  const { worst, end } = problem;
  const { harm: _harm, leads: _leads, ...finding } = problem.finding;
  // A title that begins with the harm would call that harm resolved, although the harm has outlasted this problem.
  const title = harmed === undefined || harmed.end?.outcome === 'resolved' ? toldTitle : undefined;
  if (end === null) return { finding, zone, status, title, note };
  if (end.outcome === 'removed') return { finding, zone, status, title, note: 'removed', removal: end.removal };
  // The "resolved" message shows the text and values from the problem's worst moment. The severity, however, stays the
  // most recent severity, because receivers use it to find the alert to resolve.
  const { text, sentence, evidence } = worst;
  const hasRecovered = end.outcome === 'resolved' && harmed?.end?.outcome === 'resolved';
  const harm = toldHarm && hasRecovered && { harm: { ...toldHarm, ...durationOf(harmed) } };
  return {
    finding: withWordsOf({ ...finding, text, sentence, evidence, ...harm } satisfies Finding, worst),
    title,
    zone,
    status,
    note: note === 'missed' ? note : end.withdrawal,
    ...(measuredValueOf(worst) !== measuredValueOf(finding) && { isPeak: true }),
    ...durationOf(problem),
  };
}

/**
 * Returns the item for a receiver that has missed a message. If a check has no result for a moment, as during a restart
 * of its probers, the item states the outage that the other receivers know.
 */
export function lateItemOf(...[news, status, note, harmed]: Parameters<typeof itemOf>): MessageItem {
  const item = itemOf(news, status, note, harmed);
  const { finding, worst } = news.problem;
  const awaitsResult = status === 'begun' && finding.isQuiet === true && kindOf(finding.cause).isTransient === true;
  if (!awaitsResult) return item;
  const { acknowledged } = finding;
  return { ...item, finding: { ...worst, ...(acknowledged && { acknowledged }) } };
}

function durationOf({ durationMs }: Problem): { readonly durationSeconds?: number } {
  return durationMs === null ? {} : { durationSeconds: Math.round(durationMs / 1_000) };
}

/** Words the victims of an incident. @param namesAll true for an update about new victims */
export function affectedLinesOf(
  { finding: leading, toldHarm }: ProblemNews,
  victims: readonly ProblemNews[],
  isEnd: boolean,
  namesAll: boolean,
): Pick<IncidentSummary, 'affected' | 'alsoAffected' | 'affectedNames'> {
  const listed = victims.filter((victim) => (isEnd ? victim.wasListed || victim.wasHeldBack : victim.isAlerting));
  const brief = victims.filter((victim) => victim.wasHeldBack && !listed.includes(victim));
  const others = listed.map(({ finding }) => finding).filter((finding) => !isPartOfCause(finding, leading));
  const when = 'until then';
  // An update about new victims must name them, even the check of the failed service.
  const lasting = isEnd ? describeAffected(others, leading, { when }) : describeAlsoAffected(others, leading, namesAll);
  const recovered = describeAffected(
    brief.map(({ finding }) => finding),
    undefined,
    { when: 'for a short time' },
  );
  const affected = [lasting, recovered].filter((text) => text !== '').join('. ');
  const ofEnd = isEnd &&
    toldHarm && { alsoAffected: describeAlsoAffected(others, { ...leading, harm: toldHarm }, false, when) };
  const names = leading.atRisk && {
    affectedNames: namesOfAffected([...listed, ...brief].map(({ finding }) => finding)),
  };
  return affected === '' ? {} : { ...ofEnd, ...names, affected };
}

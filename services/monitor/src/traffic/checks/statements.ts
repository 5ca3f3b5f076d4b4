/** Words the findings about checks and entrances, such as `shop is down: HTTP status 502`. */
import { dayMs, formatTimestamp, listOf } from '@starling/contract';
import { happened, inState, type Statement } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { Verdict } from '../../core/verdicts/verdict.ts';
import type { CheckPlace, CheckVerdict } from './verdicts.ts';
import { describeFault, describePlace, describeShare, explainUnknown } from './wording.ts';

export const unknownState = {
  present: 'has an unknown state',
  past: 'had an unknown state',
  end: 'has a result again',
} as const;

/** Returns the subject for a check that a machine runs for itself. The name of a site such as `web-1:443` has its machine. */
export function describeLocalCheck({ name, entrance }: ServiceCheck, machine: string): string {
  return `${entrance === undefined ? '' : 'the site '}${name}${name.startsWith(`${machine}:`) ? '' : ` on ${machine}`}`;
}

/** Words a check that is down, slow or unreliable. */
export function statementOfFault(subject: string, check: ServiceCheck, verdict: Verdict<CheckPlace>): Statement {
  const { state } = verdict;
  return {
    subject,
    ...inState(state),
    detail: describeFault(check, verdict) ?? '',
    pastDetail: describeFault(check, verdict, 'past') ?? '',
    end: state === 'slow' ? 'is fast again' : 'works again',
  };
}

/** Words a check that several machines probe together. */
export function statementOfVerdict(verdict: CheckVerdict, nameOf: FinderView['nameOf']): Statement {
  const { check, state, affected, places } = verdict;
  if (state === 'unknown') return { subject: check.name, ...unknownState, qualifier: explainUnknown(verdict, nameOf) };
  const statement = statementOfFault(check.name, check, verdict);
  if (state === 'partial') {
    const { lasting: _lasting, state: _state, ...rest } = statement;
    const where = `only from ${listOf(affected.map((place) => describePlace(place, verdict, nameOf)))}`;
    const remark = verdict.failsOnlyOutside === true ? 'it answers inside its cluster' : '';
    return { ...rest, present: `fails ${where}`, past: `failed ${where}`, remark, end: 'works from everywhere again' };
  }
  const isEverywhere = affected.length === places.length;
  return { ...statement, figures: isEverywhere ? '' : `from ${describeShare(affected.length, places)}` };
}

/** @param site the subject of the check whose certificate it is */
export function statementOfCertificate(site: string, notAfterMs: number, nowMs: number): Statement {
  const common = { subject: `the certificate of ${site}`, end: 'has been renewed' };
  const date = `on ${formatTimestamp(notAfterMs / 1_000)}`;
  if (notAfterMs <= nowMs) return { ...common, ...happened(`expired ${date}`), timing: 'outlook' };
  const days = Math.floor((notAfterMs - nowMs) / dayMs);
  const rest = days === 0 ? 'within a day' : `in ${days} ${days === 1 ? 'day' : 'days'}`;
  return { ...common, present: `expires ${rest}`, past: 'was about to expire', qualifier: date, timing: 'outlook' };
}

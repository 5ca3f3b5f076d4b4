/**
 * Makes one incident of the checks that fail because the probers' own way to the internet is broken. The checks of
 * unrelated domains then get no connection at the same time, and no check of a public domain passes.
 */
import { isIP } from 'node:net';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { isResolverFailure } from '../../platform/probes/outcomes.ts';
import { raisedIntervalMs } from '../../core/verdicts/attempts.ts';
import { type CheckPlace, type CheckVerdict, roundMsOf } from './verdicts.ts';

export const uplinkSubject: SubjectId = subjectId('path', '', 'to the internet');

/** A machine that was lost this recently may have served the failing domains itself. */
const recentLossSeconds = 600;

/** Returns true if a probe got no answer from the service or from DNS. */
export function isCutOff({ state, failure }: CheckPlace): boolean {
  return state === 'down' && failure !== null && (isResolverFailure(failure.outcome) || hasNoRoute(failure.outcome));
}

/** @param outside the verdicts of the checks with a public target that no member serves */
export function uplinkFindings(outside: readonly CheckVerdict[], { nodes, asOf }: FinderView): FindingDraft[] {
  const lost = outside.filter(({ state, failing }) => state === 'down' && failing.every(isCutOff));
  // If only DNS fails, the findings about the resolvers say more.
  if (!lost.some(({ failing }) => failing.some(({ failure }) => hasNoRoute(failure?.outcome)))) return [];
  const nowMs = Date.parse(asOf.time);
  // The checks recover one after the other, and the last ones are still victims of the uplink.
  const recovering = outside.filter(
    ({ check, state, sinceMs, places }) =>
      state === 'up' &&
      nowMs - (sinceMs ?? 0) < roundMsOf(check) &&
      places.some(({ vote }) => /[23]0?$/.test(vote?.strip ?? '')),
  );
  const isReached = (verdict: CheckVerdict): boolean =>
    verdict.state !== 'unknown' && !recovering.includes(verdict) && !verdict.failing.some(isCutOff);
  if (!hasSeveralDomains([...lost, ...recovering]) || outside.some(isReached)) return [];
  if (nodes.some(({ state, stateSinceSeconds }) => state !== 'alive' && stateSinceSeconds < recentLossSeconds))
    return [];
  return [
    {
      subject: { type: 'network', nodes: [], name: 'The uplink' },
      about: uplinkSubject,
      cause: 'uplink-down',
      severity: lost.some(({ check }) => check.severity === 'critical') ? 'critical' : 'warning',
      text: 'The uplink probably fails: no checked service outside the network can be reached',
      statement: {
        subject: 'the uplink',
        present: 'is probably down',
        past: 'was probably down',
        detail: 'no checked service outside the network can be reached',
        end: 'works again',
      },
      since: new Date(Math.min(nowMs, ...lost.map(({ sinceMs }) => sinceMs ?? nowMs))).toISOString(),
      evidence: { checks: lost.length },
    },
  ];
}

/**
 * Returns true while the other outside checks are being probed, after a check has begun to get no connection. The check's
 * own message waits that long, because the uplink may take its place.
 */
export function awaitsUplinkTest(verdict: CheckVerdict, outside: readonly CheckVerdict[], nowMs: number): boolean {
  const { check, state, failing, sinceMs } = verdict;
  if (state !== 'down' || !failing.some(({ failure }) => hasNoRoute(failure?.outcome))) return false;
  // Two failed probes of this check, and then two of each other check.
  const testMs = 4 * (check.timeoutMs + raisedIntervalMs);
  return nowMs - (sinceMs ?? 0) < testMs && outside.includes(verdict) && hasSeveralDomains(outside);
}

export function hasSeveralDomains(verdicts: readonly CheckVerdict[]): boolean {
  return new Set(verdicts.map(({ check }) => domainOf(check))).size > 1;
}

function hasNoRoute(outcome: string | undefined): boolean {
  return outcome === 'connect-timeout' || outcome === 'unreachable';
}

function domainOf({ target: { host } }: ServiceCheck): string {
  return isIP(host) === 0 ? host.replace(/\.$/, '').split('.').slice(-2).join('.') : host;
}

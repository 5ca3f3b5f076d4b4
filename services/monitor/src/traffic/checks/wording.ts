/** Describes the results of service checks in words, for findings, the terminal and the web UI. */
import { describeZone, formatTimestamp, listOf, nounOfMembers, zoneOf } from '@starling/contract';
import type { Tense } from '@starling/monitor/api';
import { formatDuration } from '@starling/runtime';
import type { FinderView } from '../../core/findings/finder.ts';
import { describeSelector } from '../../core/policy/selector.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { quoteForeignText } from '../../platform/foreign-text.ts';
import { isFailure, isResolverFailure, outcomes } from '../../platform/probes/outcomes.ts';
import { reportDegradation, type Verdict } from '../../core/verdicts/verdict.ts';
import type { ProbeFailure, Vote } from './record.ts';
import type { CheckPlace, CheckVerdict } from './verdicts.ts';

type Failure = ProbeFailure & Partial<Pick<Vote, 'certificate'>>;
type NameOf = FinderView['nameOf'];

function describeAbsence({ entrance }: ServiceCheck): string {
  return `its ${entrance?.isOfCluster === true ? 'cluster' : 'machine'} does not report`;
}

/** Describes one probe result in words, such as `connection refused` or `HTTP status 502`. */
export function describeVote(check: ServiceCheck, { outcome, status, certificate }: Failure): string {
  const dateOf = (timeMs: number | undefined): string =>
    timeMs === undefined ? 'an unknown date' : formatTimestamp(timeMs / 1_000);
  const values: Readonly<Record<string, string>> = {
    timeout: formatDuration(check.timeoutMs),
    status: String(status),
    contains: check.contains ?? '',
    absent: check.absent ?? '',
    secret: check.secret ?? '',
    notBefore: dateOf(certificate?.notBeforeMs),
    notAfter: dateOf(certificate?.notAfterMs),
  };
  const text = outcomes[outcome].text.replaceAll(/\{(\w+)\}/g, (_, key: string) => values[key] ?? '');
  const isRedirect = outcome === 'wrong-status' && status >= 300 && status < 400 && !check.followsRedirects;
  return isRedirect ? `${text}, a redirect that the check does not follow` : text;
}

/**
 * Returns a probe result with the most common failure of a check, so that a single node cannot dictate the shown
 * reason.
 */
export function leadingFailureOf({ state, affected }: Verdict<CheckPlace>): Failure | undefined {
  const counts = new Map<string, number>();
  const votes = state === 'slow' ? [] : affected.flatMap(({ failure }) => failure ?? []);
  for (const { outcome } of votes) counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  return votes.sort((a, b) => (counts.get(b.outcome) ?? 0) - (counts.get(a.outcome) ?? 0))[0];
}

/** Describes a fault, such as `connection refused` or `1.3 s instead of 8 ms`. Returns null if there is none. */
export function describeFault(
  check: ServiceCheck,
  verdict: Verdict<CheckPlace>,
  tense: Tense = 'present',
): string | null {
  const { state, affected } = verdict;
  if (state === 'slow') return reportDegradation(state, affected).text;
  const failure = leadingFailureOf(verdict);
  if (failure === undefined) return affected.some(({ isHostAbsent }) => isHostAbsent) ? describeAbsence(check) : null;
  const reason = describeVote(check, failure);
  if (state !== 'unreliable' && affected.some((place) => place.state === 'down'))
    return failure.outcome === 'wrong-status' ? reason + describeErrorPage(affected) : reason;
  const share = reportDegradation('unreliable', affected).text;
  if (tense === 'past') return `${share} of the probes failed: ${reason}`;
  return isResolverFailure(failure.outcome) && check.target.protocol !== 'dns'
    ? `its name cannot be resolved in ${share} of the probes (${reason}), but the service answers`
    : `${share} of the probes fail: ${reason}`;
}

/** If several probers fail, two must have read the same words, so that a single node cannot dictate them. */
function describeErrorPage(places: readonly CheckPlace[]): string {
  const texts = places.flatMap(({ errorPage }) => errorPage ?? []);
  const text = places.length === 1 ? texts[0] : texts.find((one, index) => texts.indexOf(one) !== index);
  const quote = text === undefined ? '' : quoteForeignText(text);
  return quote && `: ${quote}`;
}

/**
 * Returns the display name of a node that probes a check. If the node is the check's only prober in its zone, the zone
 * is shown instead of the node's name.
 */
export function describePlace({ node }: CheckPlace, { check, places }: CheckVerdict, nameOf: NameOf): string {
  const zone = zoneOf(node.labels);
  if (zone === null || check.isOnEachNode) return nameOf(node.id);
  const isAlone = places.filter((place) => zoneOf(place.node.labels) === zone).length === 1;
  return isAlone ? describeZone(zone) : `${nameOf(node.id)} in ${describeZone(zone)}`;
}

/** Describes a check's overall result in words, such as `down from 3 of 3 machines` or `fails only from zone-b`. */
export function summarizeVerdict(verdict: CheckVerdict, nameOf: NameOf): string {
  const { check, state, places, affected } = verdict;
  const preposition = check.isOnEachNode ? 'on' : 'from';
  const passing = places.filter((place) => place.state === 'up').length;
  if (state === 'up') return `up ${preposition} ${describeShare(passing, places)}`;
  if (state === 'partial')
    return `fails only from ${listOf(affected.map((place) => describePlace(place, verdict, nameOf)))}`;
  if (state === 'down' && check.entrance?.isLost === true) return state;
  if (state !== 'unknown') return `${state} ${preposition} ${describeShare(affected.length, places)}`;
  const unproven =
    check.entrance?.hasWorked === false && places.find(({ vote }) => vote && isFailure(vote.outcome))?.vote;
  return unproven
    ? `has not worked yet: ${describeVote(check, unproven)}`
    : `unknown, ${explainUnknown(verdict, nameOf)}`;
}

/** Says why the state of a check is unknown, such as `with results from 1 of 3 machines`. */
export function explainUnknown({ check, places, failing }: CheckVerdict, nameOf: NameOf): string {
  if (places.length > 0 && places.every(({ isHostAbsent }) => isHostAbsent)) return `because ${describeAbsence(check)}`;
  const results = places.filter((place) => place.state === 'up').length + failing.length;
  const lacking = places.find(
    ({ vote }) => vote?.outcome === 'secret-missing' || (vote?.outcome === 'pending' && vote.status > 0),
  );
  const reason = lacking?.vote ? `; on ${nameOf(lacking.node.id)}, ${describeVote(check, lacking.vote)}` : '';
  if (places.length > 0) return `with results from ${describeShare(results, places)}${reason}`;
  const selector = describeSelector(check.on);
  return `because no running machine ${selector === '' ? '' : `with ${selector} `}can probe it`;
}

/** Returns a text such as `2 of 3 machines` or `2 of 3 pods`. */
export function describeShare(count: number, places: readonly CheckPlace[]): string {
  return `${count} of ${places.length} ${nounOfMembers(places.map(({ node }) => node))}${places.length === 1 ? '' : 's'}`;
}

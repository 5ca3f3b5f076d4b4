/**
 * A check of a site's public name passes DNS, firewalls and balancers, while the site's entrance asks the router directly.
 * The check alone sends the messages. The entrance is its inner probe, which tells on which side of the router a fault lies:
 *
 *     shop is down: no connection within 5s; the site answers at its router, but not at its public address
 */
import { hostName } from '@starling/contract';
import { factsOf, type Finding } from '@starling/monitor/api';
import { type FinderView, withClause } from '../../core/findings/finder.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { isUnreached } from '../../platform/probes/outcomes.ts';
import { isFailing } from '../../records/entrances/record.ts';
import { lastPassesKind } from '../checks/record.ts';
import { type CheckPlace, type CheckVerdict, findEntry } from '../checks/verdicts.ts';

function isOfPublicName({ target, isOnEachNode, entrance }: ServiceCheck): boolean {
  return entrance === undefined && target.protocol.startsWith('http') && !isOnEachNode;
}

/** Returns the name that the inner probe of a check would have, or undefined if the check can have none. */
export function innerNameOf(check: ServiceCheck): string | undefined {
  const { host, path } = check.target;
  const name = (hostName(check.headers?.['host']) ?? host) + (path === '/' ? '' : path);
  return isOfPublicName(check) && name !== check.name ? name : undefined;
}

/** Returns the verdict of the inner probe for the verdict of each check that has an inner probe. */
export function innerProbesOf(verdicts: readonly CheckVerdict[]): ReadonlyMap<CheckVerdict, CheckVerdict> {
  const pairs = new Map<CheckVerdict, CheckVerdict>();
  for (const verdict of verdicts) {
    const name = innerNameOf(verdict.check);
    const inner = name === undefined ? undefined : verdicts.find(({ check }) => check.entrance?.name === name);
    if (inner !== undefined) pairs.set(verdict, inner);
  }
  return pairs;
}

/** The site of a silent cluster does not count as down while the check of its public name passes. */
export function withReachedSites(verdicts: CheckVerdict[]): CheckVerdict[] {
  if (!verdicts.some(({ check }) => check.entrance?.isLost)) return verdicts;
  const reached = new Set(verdicts.flatMap(({ check, state }) => (state === 'up' ? (innerNameOf(check) ?? []) : [])));
  return verdicts.map((verdict) =>
    verdict.state === 'down' && verdict.check.entrance?.isLost === true && reached.has(verdict.check.name)
      ? { ...verdict, state: 'unknown', affected: [], failing: [], sinceMs: null }
      : verdict,
  );
}

/** Returns true if the inner probe has passed before the outage of the check, and again since, and fails nowhere. */
export function answersOnlyInside(
  { state, sinceMs, failing }: CheckVerdict,
  inner: CheckVerdict,
  view: FinderView,
): boolean {
  const probers = [...(inner.check.entrance?.probers.values() ?? [])];
  if (state !== 'down' || sinceMs === null || inner.state !== 'up' || probers.some(isFailing)) return false;
  // The check may ask more of an answer than the inner probe does, or follow a redirect to a page that fails.
  const getsPage = probers.every(({ usual }) => usual === 'page');
  const isUnanswered = ({ failure }: CheckPlace): boolean =>
    failure !== null && (isUnreached(failure.outcome) || (getsPage && failure.status >= 500));
  return (
    failing.every(isUnanswered) &&
    inner.places.some(({ node }) => {
      const pass = findEntry(view.record(lastPassesKind, node.id) ?? [], inner.check);
      if (pass === undefined) return false;
      return (
        view.localTime(node.id, pass.firstAtMs ?? pass.atMs) < sinceMs && view.localTime(node.id, pass.atMs) > sinceMs
      );
    })
  );
}

/** Sets aside the findings of the inner probes, and adds what these probes show to the outages of their checks. */
export function withInnerProbes(
  findings: readonly Finding[],
  verdicts: readonly CheckVerdict[],
  view: FinderView,
): readonly Finding[] {
  const pairs = findings.length === 0 ? [] : [...innerProbesOf(verdicts)];
  if (pairs.length === 0) return findings;
  return findings.flatMap((finding) => {
    const { check, declaredBy } = factsOf(finding);
    if (declaredBy !== undefined && pairs.some(([, inner]) => inner.check.name === check)) return [];
    const pair = finding.cause === 'check-down' ? pairs.find(([outer]) => outer.check.name === check) : undefined;
    if (pair === undefined || !answersOnlyInside(...pair, view)) return finding;
    const address = pair[0].check.headers?.['host'] === undefined ? 'its public address' : 'the checked address';
    return withClause(finding, `the site answers at its reverse proxy, but not at ${address}`);
  });
}

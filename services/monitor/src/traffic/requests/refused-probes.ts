/** Lets real requests outrank a probe: while visitors get good answers as before, a refused probe pages nobody. */
import { factsOf, type Finding } from '@starling/monitor/api';
import type { FinderView } from '../../core/findings/finder.ts';
import { withQuietIf } from '../../core/findings/quiet.ts';
import { isFailure } from '../../platform/probes/outcomes.ts';
import { agreedEntrances } from '../../records/entrances/agreed.ts';
import { countersBySite, type PlacedCounter } from '../../records/request-counts.ts';
import { type Vote, votesKind } from '../checks/record.ts';
import { checkOfEntrance } from '../entrances/entrance-checks.ts';

/** A router publishes its counts in each step while the probe of one of its sites fails. */
const maxAgeMs = 100_000;

export function withServedVisitors(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  return findings.map((finding) => {
    const { check, declaredBy } = factsOf(finding);
    const isOfProbe = finding.cause === 'check-down' || finding.cause === 'check-unseen';
    if (!isOfProbe || check === undefined || declaredBy === undefined) return finding;
    const isServed = areVisitorsServed(check, finding.node, view);
    return withQuietIf(finding, { 'visitors-are-served': isServed && isOnlyRefused(check, finding.node, view) });
  });
}

/** The good answers of a counter with several sites may all belong to the other sites. */
function areVisitorsServed(site: string, node: string, view: FinderView): boolean {
  const oldestMs = Date.parse(view.asOf.time) - maxAgeMs;
  const counters = (countersBySite(view).get(site) ?? []).filter((counter) => node === '' || counter.node === node);
  return (
    areMostlyUsual(counters) &&
    counters.every(
      ({ name, sites, state, atMs }) => name === site && sites.length === 1 && state !== 'doubtful' && atMs >= oldestMs,
    )
  );
}

/** One member must not keep the outage of a cluster's router quiet, while the router's own node has no counts. */
export function areMostlyUsual(counters: readonly Pick<PlacedCounter, 'node' | 'state'>[]): boolean {
  const usual = new Set(counters.flatMap(({ node, state }) => (state === 'usual' ? node : [])));
  return 2 * usual.size > new Set(counters.map(({ node }) => node)).size;
}

/** Any other failure, such as a missing front page or a bad certificate, may harm visitors whom the counts do not show. */
function isOnlyRefused(site: string, node: string, view: FinderView): boolean {
  const entrance = agreedEntrances(view).shown.find(({ name }) => name === site);
  if (entrance === undefined) return false;
  const { id } = checkOfEntrance(entrance.facts, entrance.isOfCluster);
  const failures = (node === '' ? [...entrance.probers.keys()] : [node])
    .flatMap((prober) => view.record(votesKind, prober)?.votes ?? [])
    .filter(({ check, outcome }) => check === id && isFailure(outcome));
  return failures.length > 0 && failures.every(isRefusal);
}

function isRefusal({ outcome, status }: Vote): boolean {
  if (outcome === 'wrong-status') return [401, 403, 429].includes(status);
  return ['refused', 'connect-timeout', 'no-http', 'tls-client-certificate'].includes(outcome);
}

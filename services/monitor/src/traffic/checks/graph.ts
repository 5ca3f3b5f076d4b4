/** What a check needs: its target's port, or the resolvers and routes of its probers if the probes did not get that far. */
import { isLoopbackName, type NodeStatus } from '@starling/contract';
import { assumedResolverOf } from '../../core/causes/graph.ts';
import { type GraphPart, type Need, type Subject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { isResolverFailure, isUnreached, outcomes } from '../../platform/probes/outcomes.ts';
import { routerHostsBySite } from '../../records/request-counts.ts';
import { isLost, needsInCluster, needsOfControllerPath } from '../entrances/entrance-findings.ts';
import { answersOnlyInside, innerProbesOf } from '../entrances/inner-probes.ts';
import { hostingNodeOf, outsideVerdicts } from './findings.ts';
import { probeHistoryPart } from './probe-history.ts';
import { lastPassesKind } from './record.ts';
import type { SiteTimelines } from './site-timelines.ts';
import { isOutside } from './own-line.ts';
import { isCutOff, uplinkFindings, uplinkSubject } from './uplink.ts';
import { type CheckPlace, type CheckVerdict, findEntry, localVerdictOf } from './verdicts.ts';

export function checkGraph(
  verdictsOf: () => readonly CheckVerdict[],
  view: FinderView,
  timelines?: SiteTimelines,
): GraphPart {
  let verdicts: ReadonlyMap<string, CheckVerdict> | undefined;
  const placesByNode = new Map<CheckVerdict, ReadonlyMap<string, CheckPlace>>();
  const hosts = new Map<CheckVerdict, NodeStatus | undefined>();
  const all = (): ReadonlyMap<string, CheckVerdict> =>
    (verdicts ??= new Map(verdictsOf().map((verdict) => [verdict.check.name, verdict])));
  const verdictOf = ({ type, name }: Subject): CheckVerdict | undefined =>
    type === 'check' ? all().get(name) : undefined;
  const placeOf = (verdict: CheckVerdict, node: string): CheckPlace | undefined => {
    const places = placesByNode.get(verdict) ?? new Map(verdict.places.map((place) => [place.node.id, place]));
    placesByNode.set(verdict, places);
    return places.get(node);
  };
  let routerHosts: ReturnType<typeof routerHostsBySite> | undefined;
  /** A public name is no name of a machine, but the only router that counts the visitors of that name shows the machine. */
  const routerHostOf = ({ name, machine, entrance, isOnEachNode }: ServiceCheck): NodeStatus | undefined => {
    if (machine !== null || entrance !== undefined || isOnEachNode) return undefined;
    const ids = (routerHosts ??= routerHostsBySite(view)).get(name);
    return ids?.size === 1 ? view.nodes.find(({ id }) => ids.has(id)) : undefined;
  };
  const hostOf = (verdict: CheckVerdict): NodeStatus | undefined => {
    if (!hosts.has(verdict)) hosts.set(verdict, hostingNodeOf(verdict.check, view) ?? routerHostOf(verdict.check));
    return hosts.get(verdict);
  };
  let hasUplinkFinding: boolean | undefined;
  const isUplinkDown = (): boolean =>
    (hasUplinkFinding ??= uplinkFindings(outsideVerdicts(verdictsOf(), view), view).length > 0);
  let pairs: ReturnType<typeof innerProbesOf> | undefined;
  const innerProbes = (): ReturnType<typeof innerProbesOf> => (pairs ??= innerProbesOf(verdictsOf()));
  const needsOfSharedCheck = (verdict: CheckVerdict): Need[] => {
    const { check, places } = verdict;
    if (isUplinkDown() && isOutside(check) && places.some(isCutOff))
      return [{ subject: uplinkSubject, isTarget: true }];
    const needs = needsOfProbes(verdict, places, hostOf(verdict));
    const inner = innerProbes().get(verdict);
    // Without a known machine, only the inner probe knows what stands behind the public name.
    if (inner === undefined || hostOf(verdict) !== undefined || answersOnlyInside(verdict, inner, view)) return needs;
    return [...needs, { subject: subjectId('check', '', inner.check.name), isTarget: true }];
  };
  const subjects = (): SubjectId[] => [...all().keys()].map((name) => subjectId('check', '', name));
  return {
    needsOf: (subject) => {
      if (subject.type === 'path') return needsOfControllerPath(subject.name);
      // The name servers of the machines ask servers on the internet.
      if (subject.type === 'resolver') return isUplinkDown() ? [{ subject: uplinkSubject }] : [];
      const verdict = verdictOf(subject);
      if (verdict === undefined) return [];
      const { check, places } = verdict;
      if (check.entrance?.isLost === true && places.some(({ isHostAbsent }) => isHostAbsent))
        return places.map(({ node }) => ({ subject: subjectId('machine', node.id), isTarget: true }));
      if (check.entrance?.isOfCluster === true) return needsInCluster(check.entrance, places);
      if (!check.isOnEachNode) return needsOfSharedCheck(verdict);
      if (subject.node === '')
        return places.map(({ node }) => ({ subject: subjectId('check', node.id, check.name), pool: 'places' }));
      const place = placeOf(verdict, subject.node);
      if (place === undefined) return [];
      const entrance = check.entrance?.probers.get(subject.node);
      // A router calls all its containers, and a fault of one container must not explain the outage of another.
      if (entrance !== undefined && entrance.backend !== '' && !isLost([place]))
        return [{ subject: subjectId('unit', subject.node, entrance.backend), isTarget: true }];
      if (entrance !== undefined) return needsOfProbes(verdict, [place], place.node, entrance.port);
      return needsOfProbes(verdict, [place], isLoopbackName(check.target.host) ? place.node : hostOf(verdict));
    },
    workedAtMs: (subject) => {
      const verdict = verdictOf(subject);
      if (verdict === undefined) return undefined;
      const place = subject.node === '' ? undefined : placeOf(verdict, subject.node);
      const ownMs = workedAtMs(verdict.check, place === undefined ? verdict.places : [place], view);
      if (ownMs === undefined || !isDownWithoutPass(verdict, view)) return ownMs;
      return Math.min(ownMs, serverWorkedAtMs(verdict.check, verdictsOf(), view));
    },
    ...probeHistoryPart(verdictOf, view, timelines),
    subjects,
    watchedSubjects: () =>
      [...all().values()].flatMap((verdict) => {
        const { name, entrance } = verdict.check;
        if (entrance === undefined) return subjectId('check', '', name);
        if (!entrance.isNotifying || !entrance.hasWorked || [...innerProbes().values()].includes(verdict)) return [];
        return (entrance.isOfCluster ? [''] : [...entrance.probers.keys()]).map((node) =>
          subjectId('check', node, name),
        );
      }),
  };
}

/** Such a check may have been added during the outage, and its first failure then does not show when the outage began. */
function isDownWithoutPass({ check, state, places }: CheckVerdict, view: FinderView): boolean {
  const hasPassed = (place: CheckPlace): boolean =>
    place.state === 'up' || findEntry(view.record(lastPassesKind, place.node.id) ?? [], check) !== undefined;
  return state === 'down' && check.entrance === undefined && !check.isOnEachNode && !places.some(hasPassed);
}

/** Returns when the other checks of a check's server last passed, or infinity unless such checks exist and all fail. */
function serverWorkedAtMs(own: ServiceCheck, verdicts: readonly CheckVerdict[], view: FinderView): number {
  const serverOf = ({ target, headers }: ServiceCheck): string => [target.host, target.port, headers?.['host']].join();
  const timesMs = verdicts
    .filter((verdict) => verdict.check.entrance === undefined && serverOf(verdict.check) === serverOf(own))
    .filter((verdict) => !isDownWithoutPass(verdict, view))
    .map(({ check, places }) => workedAtMs(check, places, view) ?? Number.POSITIVE_INFINITY);
  return timesMs.length === 0 ? Number.POSITIVE_INFINITY : Math.max(...timesMs);
}

/** Returns when a failing check last passed, or infinity while the check proves that its service works. */
function workedAtMs(check: ServiceCheck, places: readonly CheckPlace[], view: FinderView): number | undefined {
  const failing = places.filter(({ state }) => state === 'down');
  const passesMs = failing.flatMap(({ node }) => {
    const pass = findEntry(view.record(lastPassesKind, node.id) ?? [], check);
    return pass === undefined ? [] : view.localTime(node.id, pass.atMs);
  });
  // A node that took the check over during the outage has no last pass.
  // So only the earliest failure shows when the check still passed: at most one interval before.
  const firstFailureMs = failing.reduce((first, { sinceMs }) => Math.min(first, sinceMs), Number.POSITIVE_INFINITY);
  // A prober that has seen a recovery has seen the service work, although the other probers may have missed that moment.
  const recoveriesMs = places.flatMap(({ state, sinceMs }) => (state === 'up' ? sinceMs : []));
  if (failing.length > 0)
    return [...passesMs, ...recoveriesMs].reduce((a, b) => Math.max(a, b), firstFailureMs - check.intervalMs);
  // A TCP connection proves little, an entrance may only redirect or show a default page, and a node that has died leaves its last good vote behind.
  const isProven =
    check.entrance === undefined &&
    check.target.protocol.startsWith('http') &&
    places.length > 0 &&
    places.every((place) => place.node.state === 'alive' && localVerdictOf(place).state === 'up');
  return isProven ? Number.POSITIVE_INFINITY : undefined;
}

function needsOfProbes(
  { check }: CheckVerdict,
  places: readonly CheckPlace[],
  host: NodeStatus | undefined,
  portNumber = check.target.port,
): Need[] {
  const failures = places.flatMap(({ node, failure }) => (failure ? { node: node.id, outcome: failure.outcome } : []));
  // A probe that fails on its way to the service is the check's own evidence against that step of the way.
  const failingSinceMs = places.reduce(
    (last, { state, sinceMs }) => (state === 'down' ? Math.max(last, sinceMs) : last),
    0,
  );
  const failing = failingSinceMs === 0 ? {} : { state: 'failing' as const, failingSinceMs };
  const unresolved = failures.filter(({ outcome }) => isResolverFailure(outcome));
  if (2 * unresolved.length > failures.length)
    return unresolved.map(({ node }) => ({ subject: subjectId('resolver', node), ...failing }));
  const blocked = failures.filter(({ outcome }) => outcome === 'unreachable');
  const routes = blocked.map(({ node }) => ({ subject: subjectId('route', node), pool: 'routes' }));
  const isCertificateFault = failures.some(({ outcome }) => outcome.startsWith('certificate-'));
  const isNameFault = failures.length > 0 && failures.every(({ outcome }) => outcomes[outcome].phase === 'dns');
  if (isCertificateFault || isNameFault || check.target.protocol === 'dns') return routes;
  if (host === undefined) {
    // The name in the URL may be an alias of a member. A closed port of that number is then the probable cause.
    const isRefused = failures.length > 0 && failures.every(({ outcome }) => outcome === 'refused');
    return isRefused ? [{ subject: subjectId('port', '', String(check.target.port)), isAssumed: true }] : routes;
  }
  const hasAnswered = failures.length > 0 && !failures.some(({ outcome }) => isUnreached(outcome));
  // If a machine answers although its node is absent, the absence does not explain the wrong answer.
  if (hasAnswered && host.state !== 'alive') return [];
  const port = { subject: subjectId('port', host.id, String(portNumber)), isTarget: true };
  if (hasAnswered) return [port, ...routes, assumedResolverOf(host.id)];
  // A machine that refuses a connection is running, even if its node has been missing for hours.
  const isRefusedByMissing = host.state === 'failed' && failures.some(({ outcome }) => outcome === 'refused');
  return [isRefusedByMissing ? port : { ...port, ...failing }, ...routes];
}

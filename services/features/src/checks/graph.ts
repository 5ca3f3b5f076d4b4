/** What a check needs: its target's port, or the resolvers and routes of its probers if the probes did not get that far. */
import { isLoopbackName, type NodeStatus } from '@starling/contract';
import { assumedResolverOf } from '../base/graph/graph.js';
import { type GraphPart, type Need, type Subject, subjectId } from '../base/graph/subject.js';
import type { FinderView } from '../finder.js';
import { isResolverFailure, isUnreached, outcomes } from '../shared/probes/outcomes.js';
import { hostingNodeOf } from './findings.js';
import { type CheckPlace, type CheckVerdict, localVerdictOf } from './verdicts.js';

export function checkGraph(verdictsOf: () => readonly CheckVerdict[], view: FinderView): GraphPart {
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
  const hostOf = (verdict: CheckVerdict): NodeStatus | undefined => {
    if (!hosts.has(verdict)) hosts.set(verdict, hostingNodeOf(verdict.check, view));
    return hosts.get(verdict);
  };
  return {
    needsOf: (subject) => {
      const verdict = verdictOf(subject);
      if (verdict === undefined) return [];
      const { check, places } = verdict;
      if (!check.isOnEachNode) return needsOfProbes(verdict, places, hostOf(verdict));
      if (subject.node === '')
        return places.map(({ node }) => ({ subject: subjectId('check', node.id, check.name), pool: 'places' }));
      const place = placeOf(verdict, subject.node);
      if (place === undefined) return [];
      return needsOfProbes(verdict, [place], isLoopbackName(check.target.host) ? place.node : hostOf(verdict));
    },
    isWorking: (subject) => {
      const verdict = verdictOf(subject);
      if (verdict === undefined) return false;
      const place = subject.node === '' ? undefined : placeOf(verdict, subject.node);
      const deciding = place === undefined ? verdict.places : [place];
      // A TCP connection proves little, and a node that has died leaves its last good vote behind.
      return (
        verdict.check.target.protocol.startsWith('http') &&
        deciding.length > 0 &&
        deciding.every((each) => each.node.state === 'alive' && localVerdictOf(each).state === 'up')
      );
    },
    subjects: () => [...all().keys()].map((name) => subjectId('check', '', name)),
  };
}

function needsOfProbes({ check }: CheckVerdict, places: readonly CheckPlace[], host: NodeStatus | undefined): Need[] {
  const failures = places.flatMap(({ node, failure }) => (failure ? { node: node.id, outcome: failure.outcome } : []));
  const unresolved = failures.filter(({ outcome }) => isResolverFailure(outcome));
  if (2 * unresolved.length > failures.length)
    return unresolved.map(({ node }) => ({ subject: subjectId('resolver', node) }));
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
  const port = { subject: subjectId('port', host.id, String(check.target.port)), isTarget: true };
  return [port, ...routes, ...(hasAnswered ? [assumedResolverOf(host.id)] : [])];
}

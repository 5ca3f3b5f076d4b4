/** What entrances add to the findings and the graph of checks: their declarations, their controllers and their backends. */
import { groupBy, listOf } from '@starling/contract';
import { factsOf, type Finding, timeless, unableTo } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import { type Need, parseSubject, type SubjectId, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import { formerNamesOf } from '../../records/entrances/former-names.ts';
import { isUnreached } from '../../platform/probes/outcomes.ts';
import { type CheckPlace, type CheckVerdict, localVerdictOf } from '../checks/verdicts.ts';
import { describeFault } from '../checks/wording.ts';
import { asChangedAnswer, excuseOf } from './changed-answers.ts';
import { quietIf, withQuietIf } from '../../core/findings/quiet.ts';

type JudgedEntrance = AgreedEntrance & { readonly verdict: CheckVerdict };
type Group = readonly [JudgedEntrance, ...JudgedEntrance[]];

const controllerPrefix = 'into the controller ';
/** The finding about a controller names this many of its sites. */
const maxNamedSites = 3;

/**
 * Adapts the findings about the check of an entrance. An entrance that has never worked has no findings, and the findings
 * of a node that only shows its entrances send no notification.
 */
export function adaptToEntrance(
  drafts: readonly FindingDraft[],
  verdict: CheckVerdict,
  entrance: AgreedEntrance,
  view: FinderView,
): FindingDraft[] {
  const reasonOf = ({ subject }: FindingDraft): string => {
    const place = verdict.places.find(({ node }) => node.id === subject);
    return describeFault(verdict.check, place === undefined ? verdict : localVerdictOf(place)) ?? '';
  };
  return drafts.flatMap((draft) => {
    const own = typeof draft.subject === 'string' ? entrance.probers.get(draft.subject) : undefined;
    if (own === undefined ? !entrance.hasWorked : own.usual === 'none') return [];
    const formerNames = typeof draft.subject === 'string' ? formerNamesOf(entrance, draft.subject, view).join(' ') : '';
    const { declaredBy } = own ?? entrance.facts;
    const evidence = { ...draft.evidence, declaredBy, ...(formerNames !== '' && { formerNames }) };
    // A message begins with the machine, whose name is often part of the entrance's name too.
    const beginsWithName = draft.cause !== 'check-unknown' && draft.cause !== 'check-certificate-expiring';
    const text = own !== undefined && beginsWithName ? `the site ${draft.text}` : draft.text;
    const adapted = withQuietIf(
      { ...draft, text, evidence },
      {
        'entrances-only-shown': !(own ?? entrance).isNotifying,
        // A missing result is no harm, and nobody has asked for this check.
        'no-result': draft.cause === 'check-unknown',
      },
    );
    const excuse = draft.cause === 'check-down' ? excuseOf(own ? [own] : entrance.probers.values()) : undefined;
    return excuse === undefined ? adapted : asChangedAnswer(adapted, entrance.name, excuse, reasonOf(draft));
  });
}

/** Returns the findings about declarations that lead nowhere, and about controllers that accept no connections. */
export function routingFindings(verdicts: readonly CheckVerdict[]): FindingDraft[] {
  const ofClusters = verdicts.flatMap((verdict): JudgedEntrance | [] => {
    const { entrance } = verdict.check;
    const hasTrouble = verdict.state === 'down' || entrance?.facts.defect !== '';
    return entrance?.isOfCluster === true && hasTrouble ? { verdict, ...entrance } : [];
  });
  const defective = ofClusters.filter(({ facts }) => facts.defect !== '');
  const unreached = ofClusters.filter(
    ({ verdict, facts }) => verdict.state === 'down' && facts.controller !== '' && isLost(verdict.places),
  );
  return [
    ...[...groupBy(defective, routeOf).values()].map(routeFinding),
    ...[...groupBy(unreached, controllerPathOf).values()].map(controllerFinding),
  ];
}

function routeFinding(entrances: Group): FindingDraft {
  const [{ facts, scope }] = entrances;
  const { declaredBy, backend, defect, controller } = facts;
  const isAlerting = entrances.some(({ hasWorked, isNotifying }) => hasWorked && isNotifying);
  // The owner has deleted the application, and has only forgotten its route.
  const isLeftBehind = entrances.every(({ probers }) => excuseOf(probers.values()) === 'removed');
  return {
    subject: { type: 'network', nodes: [], name: declaredBy },
    id: `route-broken:${declaredBy}:${backend}:${scope}`,
    about: routeOf(entrances[0]),
    cause: 'route-broken',
    severity: isAlerting && !isLeftBehind ? 'critical' : 'warning',
    text: `${declaredBy} ${defect}`,
    statement: {
      subject: declaredBy,
      present: defect,
      past: 'led nowhere',
      end: 'is no longer broken',
    },
    since: startOf(entrances),
    evidence: { declaredBy, kubernetesService: backend },
    ...quietIf({
      'never-worked': !entrances.some(({ hasWorked }) => hasWorked),
      'entrances-only-shown': !isAlerting && entrances.some(({ isNotifying }) => !isNotifying),
    }),
    // Without a controller there is nothing to request, so no failed request can confirm the harm.
    suspicion: isAlerting && controller !== '' ? 'early' : undefined,
  };
}

function controllerFinding(entrances: Group): FindingDraft {
  const [{ facts, verdict, scope }] = entrances;
  // A node evaluates only some hundred entrances, so the text gives no count.
  const first = entrances.slice(0, maxNamedSites).map(({ name }) => name);
  const names = entrances.length > first.length ? `${first.join(', ')} and other sites` : listOf(first);
  return {
    // A message lists its victims by their names, and the controller's own workload is usually the cause.
    subject: { type: 'network', nodes: [], name: names },
    id: `controller-unreachable:${facts.controller}:${scope}`,
    about: controllerPathOf(entrances[0]),
    cause: 'controller-unreachable',
    severity: 'critical',
    text: `${names} cannot be reached through ${facts.controller}: ${describeFault(verdict.check, verdict) ?? ''}`,
    statement: {
      subject: names,
      ...unableTo(`be reached through ${facts.controller}`, entrances.length > 1),
      ...timeless(describeFault(verdict.check, verdict) ?? ''),
    },
    since: startOf(entrances),
    evidence: { kubernetesService: facts.controller },
    ...quietIf({ 'entrances-only-shown': !entrances.some(({ isNotifying }) => isNotifying) }),
  };
}

/** Returns true if a controller has lost more alerting sites than its finding names. */
export function hasUnnamedSites(path: SubjectId, verdicts: readonly CheckVerdict[]): boolean {
  let count = 0;
  for (const { check, state, places } of verdicts) {
    if (state !== 'down' || check.entrance?.isNotifying !== true) continue;
    if (controllerPathOf(check.entrance) === path && isLost(places) && ++count > maxNamedSites) return true;
  }
  return false;
}

/** Sets aside the findings of the entrances that the finding about their controller names. */
export function withoutUnreachedEntrances(
  findings: readonly Finding[],
  verdicts: readonly CheckVerdict[],
): readonly Finding[] {
  const dead = new Set(findings.flatMap(({ cause, about }) => (cause === 'controller-unreachable' ? about : [])));
  if (dead.size === 0) return findings;
  const unreached = new Set<SubjectId | undefined>();
  for (const { check, state, places } of verdicts) {
    if (state !== 'down' || check.entrance?.isOfCluster !== true) continue;
    if (needsInCluster(check.entrance, places).some(({ subject }) => dead.has(subject)))
      unreached.add(subjectId('check', '', check.name));
  }
  return findings.filter(({ cause, about }) => cause !== 'check-down' || !unreached.has(about));
}

/**
 * Returns what an entrance of a cluster needs. The controller is among the needs only while it accepts no connections:
 * the controller calls all backends, and a fault of one backend must not explain the outage of another.
 */
export function needsInCluster(entrance: AgreedEntrance, places: readonly CheckPlace[]): Need[] {
  const { facts } = entrance;
  if (facts.controller !== '' && (isLost(places) || facts.state === 'unreached'))
    return [{ subject: controllerPathOf(entrance), isTarget: true }];
  if (facts.defect !== '') return [{ subject: routeOf(entrance), isTarget: true }];
  return [{ subject: subjectId('service', '', facts.backend), isTarget: true }];
}

/** Returns what the way into a controller needs, given the name of a subject of the type `path`. */
export function needsOfControllerPath(name: string): Need[] {
  if (!name.startsWith(controllerPrefix)) return [];
  return [
    { subject: subjectId('service', '', name.slice(controllerPrefix.length).replace(/ .*/, '')), isTarget: true },
  ];
}

/** Returns true if the failing probes got no connection. */
export function isLost(places: readonly CheckPlace[]): boolean {
  const failing = places.filter(({ state, failure }) => state === 'down' && failure !== null);
  return failing.length > 0 && failing.every(({ failure }) => failure !== null && isUnreached(failure.outcome));
}

/**
 * Mutes the entrance of a machine that stands behind a balancer with another working server. Visitors then arrive at the
 * balancer, whose own entrance shows whether they are harmed.
 */
export function withBalancedEntrances(findings: readonly Finding[], graph: Graph): readonly Finding[] {
  const hasOtherServer = (port: SubjectId): boolean =>
    graph.clientsOf(port).some((client) => {
      const needs = graph.needsOf(client);
      const pools = needs.flatMap(({ subject, pool }) => (subject === port ? (pool ?? []) : []));
      return needs.some(
        ({ subject, pool, state }) => subject !== port && state === 'working' && pools.includes(pool ?? ''),
      );
    });
  return findings.map((finding) => {
    if (finding.node === '' || factsOf(finding).declaredBy === undefined) return finding;
    const targets = graph.needsOf(finding.about ?? '').map(({ subject }) => subject);
    const isBalanced = targets.some((target) => parseSubject(target).type === 'port' && hasOtherServer(target));
    return withQuietIf(finding, { 'served-by-others': isBalanced });
  });
}

/** Two clusters may have objects of the same name, so the subjects have the cluster's scope. */
function routeOf({ facts: { declaredBy, backend }, scope }: AgreedEntrance): SubjectId {
  return subjectId('path', '', `from ${declaredBy} to ${backend} in ${scope}`);
}

export function controllerPathOf({ facts, scope }: Pick<AgreedEntrance, 'facts' | 'scope'>): SubjectId {
  return subjectId('path', '', `${controllerPrefix}${facts.controller} in ${scope}`);
}

function startOf(entrances: Group): string | null {
  const startsMs = entrances.flatMap(({ verdict }) => verdict.failing[0]?.sinceMs ?? []);
  return startsMs.length === 0 ? null : new Date(Math.min(...startsMs)).toISOString();
}

/**
 * Groups findings into incidents: one cause, and the findings that the cause affects. The function is pure. Nodes with the
 * same records get the same incidents, unless their histories differ (`NodeHistory` in fault.ts).
 *
 *     db-1: port 6379 (redis) has stopped listening       role: cause
 *     shop: down from 3 of 3 machines: HTTP status 502      role: affected, causeKey: the key of the closed port
 */
import { groupBy } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { Finding } from '@starling/monitor/api';
import type { KindOf } from '../findings/finding-kind.ts';
import { allExceptions, type Exception, holds } from '../findings/exceptions.ts';
import { checksAtRisk, disksAwaitingProbes } from './at-risk.ts';
import { type Blames, findCauses } from './blame.ts';
import { type Blame, certainties, doubts } from './evidence.ts';
import {
  type Fault,
  faultsOf,
  type GroupingContext,
  isPlanned,
  isStoppedOnRequest,
  isSuspicion,
  type NodeHistory,
  noHistory,
  withFinding,
} from './fault.ts';
import { withFellowClients } from './fellow-clients.ts';
import type { Graph } from './graph.ts';
import { harmlessAttemptsIn, withAnnouncedAbsences, withServedClients } from './harm.ts';
import { type GroupedFinding, otherFaultsOf } from './other-faults.ts';
import type { SubjectId } from './subject.ts';
import { withQuietIf } from '../findings/quiet.ts';

/** The first message about an incident with `awaitsCause` waits at most this long for evidence of a cause or of harm. */
export const causeWaitMs = 15_000;

export interface Grouping {
  /** The findings with their roles. Suspicions that explain no victim are left out, and so are inhibited findings. */
  readonly findings: readonly GroupedFinding[];
  /** The findings that only repeat another finding, such as `missing` in a crash loop. `causeKey` names that finding. */
  readonly inhibited: readonly Finding[];
}

export interface GroupingOptions extends Partial<Omit<GroupingContext, 'graph'>> {
  readonly kindOf: KindOf;
  readonly nameOf?: (node: NodeId) => string;
  /** The present Unix time. Without it, no fault counts as new. */
  readonly nowMs?: number;
}

const recoveringVictimStaysMuted: Exception<Blame & { readonly victim: Fault; readonly history: NodeHistory }> = {
  name: 'recovering-victim-stays-muted',
  reason:
    'A check is still recovering from a planned stop of its service, so neither a guess nor an old fault of a server that the service used ends its mute.',
  mends: 'Story: a site that returns from maintenance is no victim of a server that died meanwhile',
  applies: ({ cause, doubt, isRemote, victim, history }) =>
    (doubt >= doubts.possible || (isRemote && cause.finding.suspicion !== 'planned')) &&
    history.wasExpected(victim.finding),
};

const knownStopStaysListed: Exception<{ readonly fault: Fault; readonly history: NodeHistory }> = {
  name: 'known-stop-stays-listed',
  reason:
    'People were told that the queue was stopped, and its worker has given up, so the stop stays a note and its end is not announced as a recovery.',
  mends: 'Seeds: the search found a restarted node that dropped an announced stop from its status (0f5772ea).',
  applies: ({ fault, history }) =>
    isStoppedOnRequest(fault) &&
    (history.previous(fault.finding.key) !== undefined || history.isAnnounced(fault.finding)),
};

const suspicionRaisesNoSeverity: Exception<{ readonly fault: Fault; readonly victims: readonly Finding[] }> = {
  name: 'suspicion-raises-no-severity',
  reason:
    'A port closed 5 s ago, which may be a harmless restart, and its only victim is a warning, so the incident is a warning too.',
  mends: 'Story: a short outage of a port below a check that only warns is not critical',
  applies: ({ fault: { finding }, victims }) =>
    finding.suspicion === 'early' &&
    finding.severity === 'critical' &&
    victims.every(({ severity, isQuiet }) => severity === 'warning' || isQuiet),
};

const stopMutesOnlyCertainVictims: Exception<Blame> = {
  name: 'stop-mutes-only-certain-victims',
  reason:
    'Port 443 of web-1 was stopped on request, and a refused check names an unknown host with port 443, so the stop does not mute that check.',
  mends: 'Hidden harm: an assumed edge muted a failing check (78430369).',
  applies: ({ cause, doubt }) => isStoppedOnRequest(cause) && doubt === doubts.probable,
};

export const groupingExceptions = [
  recoveringVictimStaysMuted,
  knownStopStaysListed,
  suspicionRaisesNoSeverity,
  stopMutesOnlyCertainVictims,
] as const;

export function groupFindings(all: readonly Finding[], graph: Graph, options: GroupingOptions): Grouping {
  const { kindOf, nowMs = Number.POSITIVE_INFINITY, nameOf = String, exceptions = allExceptions } = options;
  const { history = noHistory, isSilenced = (): boolean => false } = options;
  const context: GroupingContext = { graph, history, isSilenced, exceptions };
  const confirmed = withoutConfirmedSuspicions(faultsOf(all, kindOf), graph);
  const rated = withAnnouncedAbsences(withServedClients(confirmed, nameOf, context), graph);
  const { kept, inhibited } = inhibit(rated, graph);
  const { causes: allCauses, dismissed } = withFellowClients(kept, blameWithSuspicions(kept, context), context);
  const causes = new Map(
    [...allCauses].filter(
      ([victim, blamed]) => !holds(recoveringVictimStaysMuted, { ...blamed, victim, history }, exceptions),
    ),
  );
  const risks = checksAtRisk(kept, causes, nowMs, context);
  const untestedDisks = disksAwaitingProbes(kept, nowMs, graph);
  const isHarmlessAttempt = harmlessAttemptsIn(kept, context);
  const victims = new Map<Fault, Finding>();
  for (const [fault, blamed] of causes)
    if (!isSuspicion(fault)) victims.set(fault, asVictim(fault, blamed, isHarmlessAttempt, context));
  const victimsOf = groupBy(victims.keys(), (victim) => causes.get(victim)?.cause);
  const findings = kept.flatMap((fault): GroupedFinding | [] => {
    if (causes.has(fault)) return victims.get(fault) ?? [];
    const affected = victimsOf.get(fault) ?? [];
    const own = affected.flatMap((victim) => victims.get(victim) ?? []);
    if (isSuspicion(fault) && own.length === 0 && !holds(knownStopStaysListed, { fault, history }, exceptions))
      return [];
    const hasAlertingVictim = own.some(({ isQuiet }) => isQuiet !== true);
    const awaitsCause = mayHaveDeeperCause(fault, hasAlertingVictim, graph) || untestedDisks.has(fault);
    const atRisk = risks.get(fault) ?? [];
    const isHarmlessStop = isPlanned(fault) && !hasAlertingVictim;
    return {
      ...withQuietIf(fault.finding, {
        'stopped-on-request': isHarmlessStop && isStoppedOnRequest(fault),
        'planned-stop': isHarmlessStop && !isStoppedOnRequest(fault),
      }),
      ...(own.length > 0 && { role: 'cause' }),
      ...(awaitsCause && { awaitsCause }),
      ...otherFaultsOf(fault, affected, { causes, dismissed }),
      ...(atRisk.length > 0 && { atRisk }),
      ...(holds(suspicionRaisesNoSeverity, { fault, victims: own }, exceptions) && { severity: 'warning' }),
    };
  });
  return { findings, inhibited };
}

function mayHaveDeeperCause(fault: Fault, hasAlertingVictim: boolean, graph: Graph): boolean {
  const { kind, subject, finding } = fault;
  const hasNeeds = subject.id !== '' && graph.needsOf(subject.id).length > 0;
  // One machine may merely be the first to notice a fault of all machines, whose tests of DNS end some seconds apart.
  const mayBeEverywhere = kind.everywhere !== undefined && finding.node !== '' && isSuspicion(fault);
  return (kind.isSymptom === true && hasNeeds) || ((kind.isTransient === true || mayBeEverywhere) && hasAlertingVictim);
}

function asVictim(
  fault: Fault,
  blamed: Blame,
  isHarmlessAttempt: (fault: Fault) => boolean,
  { history, exceptions }: GroupingContext,
): Finding {
  const { cause, doubt, isRemote } = blamed;
  // What has been stopped as planned is expected to be down for a while. Its clients are not, unless a client is still
  // recovering from its own reboot when the next machine of a rolling reboot goes down.
  const isExpected =
    cause.finding.suspicion === 'planned' &&
    doubt < doubts.possible &&
    (!isRemote || history.wasExpected(fault.finding)) &&
    !holds(stopMutesOnlyCertainVictims, blamed, exceptions);
  const finding = withQuietIf(fault.finding, {
    'planned-stop': isExpected,
    'stopped-on-request': isStoppedOnRequest(fault),
    'checks-decide': isStoppedOnRequest(cause) && isHarmlessAttempt(fault),
  });
  const certainty = certainties[doubt] ?? 'possible';
  return { ...finding, role: 'affected', causeKey: cause.finding.key, certainty };
}

/**
 * Drops each suspicion that a finding has confirmed, and dates that finding at the suspicion's earlier evidence. That also
 * confirms the suspicions directly above, such as the closed port of a failed unit.
 */
function withoutConfirmedSuspicions(all: readonly Fault[], graph: Graph): readonly Fault[] {
  const suspicions = new Map(all.filter(isSuspicion).map((fault) => [fault.finding.key, fault]));
  if (suspicions.size === 0) return all;
  const confirmedSubjects = new Set<SubjectId>();
  const faults = all.flatMap((fault) => {
    if (isSuspicion(fault)) return [];
    const suspicion = suspicions.get(fault.finding.key);
    if (suspicion === undefined) return fault;
    suspicions.delete(fault.finding.key);
    confirmedSubjects.add(fault.subject.id);
    const isEarlier = suspicion.startMs < fault.startMs;
    return isEarlier ? withFinding(fault, { ...fault.finding, since: suspicion.finding.since }) : fault;
  });
  const others = [...suspicions.values()].map((fault): Fault => {
    const { suspicion: _, ...confirmed } = fault.finding;
    const needs = fault.subject.id === '' ? [] : graph.needsOf(fault.subject.id);
    const isConfirmed = needs.some(({ subject, origin }) => !origin && confirmedSubjects.has(subject));
    return isConfirmed ? withFinding(fault, confirmed) : fault;
  });
  return [...faults, ...others];
}

/** Blames again without the suspicions that explain no alerting finding, so that such a suspicion joins nothing. */
function blameWithSuspicions(faults: readonly Fault[], context: GroupingContext): Blames {
  if (faults.every(isSuspicion)) return findCauses([], context);
  const blames = findCauses(faults, context);
  const needed = new Set<Fault>();
  for (const [victim, { cause }] of blames.causes)
    if (!isSuspicion(victim) && victim.finding.isQuiet !== true) needed.add(cause);
  const isUsed = (fault: Fault): boolean => !isSuspicion(fault) || needed.has(blames.causes.get(fault)?.cause ?? fault);
  const areAllUsed = [...blames.causes.values()].every(({ cause }) => isUsed(cause));
  return areAllUsed ? blames : findCauses(faults.filter(isUsed), context);
}

/**
 * Sets aside the findings that a diagnosis repeats: the other findings about its subject, and the findings about the
 * machines and paths that directly need its subject. A non-alerting diagnosis never hides an alerting finding, and a
 * machine that still runs, such as an overloaded one, hides no blocked path to its services.
 */
function inhibit(faults: readonly Fault[], graph: Graph): { kept: readonly Fault[]; inhibited: Finding[] } {
  // A subject can have several diagnoses. The last diagnosis that may inhibit a finding does so.
  const diagnoses = groupBy(
    faults.filter((fault) => fault.kind.isDiagnosis === true && !isSuspicion(fault)).reverse(),
    ({ subject }) => subject.id,
  );
  const inhibited: Finding[] = [];
  if (diagnoses.size === 0) return { kept: faults, inhibited };
  const kept = faults.filter(({ kind, subject: { id, type }, finding }) => {
    if (id === '' || kind.isDiagnosis === true) return true;
    const needed = type === 'machine' || type === 'path' ? graph.needsOf(id).map(({ subject }) => subject) : [];
    const diagnosis = [id, ...needed]
      .flatMap((subject) => diagnoses.get(subject) ?? [])
      .filter((other) => other.kind.effect === 'stops' || type !== 'path' || kind.class !== 'service')
      .find((other) => other.finding.isQuiet !== true || finding.isQuiet === true);
    if (diagnosis !== undefined && !finding.suspicion) inhibited.push({ ...finding, causeKey: diagnosis.finding.key });
    return diagnosis === undefined;
  });
  return { kept, inhibited };
}

/**
 * Groups findings into incidents: one cause, and the findings that the cause affects. The function is pure, so every node
 * gets the same incidents from the same records.
 *
 *     db-1: port 6379 (redis) has stopped listening       role: cause
 *     shop: down from 3 of 3 places: HTTP status 502      role: affected, causeKey: the key of the closed port
 */
import type { Finding } from '@starling/contract';
import type { KindOf } from '../../finding-kind.js';
import { checksAtRisk } from './at-risk.js';
import { blame, type BlameOptions, type Blames } from './blame.js';
import { type Blame, certainties, doubts } from './evidence.js';
import type { Graph } from './graph.js';
import {
  harmlessAttemptsIn,
  type HarmOptions,
  isStoppedOnRequest,
  withAnnouncedAbsences,
  withServedClients,
} from './harm.js';
import { parseSubject, type SubjectId } from './subject.js';

/** The first message about an incident with `awaitsCause` waits at most this long for evidence of a deeper cause. */
export const causeWaitMs = 15_000;

export interface Grouping {
  /** The findings with their roles. Suspicions that explain no victim are left out, and so are inhibited findings. */
  readonly findings: readonly Finding[];
  /** The findings that only repeat another finding, such as `missing` in a crash loop. `causeKey` names that finding. */
  readonly inhibited: readonly Finding[];
}

export interface GroupingOptions extends Partial<HarmOptions>, BlameOptions {
  readonly kindOf: KindOf;
  /** The present Unix time. Without it, no fault counts as new. */
  readonly nowMs?: number;
  /** Returns true if any node has notified people of the finding, and not yet of its end. */
  readonly isAnnounced?: (finding: Finding) => boolean;
}

const maxAlsoOpen = 3;

export function groupFindings(all: readonly Finding[], graph: Graph, options: GroupingOptions): Grouping {
  const { kindOf, nowMs = Number.POSITIVE_INFINITY, nameOf = String, wasExpected = (): boolean => false } = options;
  const { previous = (): undefined => undefined } = options;
  const confirmed = withoutConfirmedSuspicions(all, graph);
  const rated = withAnnouncedAbsences(withServedClients(confirmed, graph, { kindOf, nameOf, previous }), graph, kindOf);
  const { kept, inhibited } = inhibit(rated, graph, kindOf);
  const { causes: allCauses, outlived } = blameWithSuspicions(kept, graph, options);
  // A service needs a moment to recover from a planned stop. Meanwhile, neither a guess nor the fault of a server that
  // the service used before the stop may end its mute.
  const mayTakeOver = ({ cause, doubt, isRemote }: Blame): boolean =>
    doubt < doubts.possible && (!isRemote || cause.suspicion === 'planned');
  const causes = new Map([...allCauses].filter(([victim, blamed]) => mayTakeOver(blamed) || !wasExpected(victim)));
  const risks = checksAtRisk(kept, causes, graph, { kindOf, nowMs });
  const isHarmlessAttempt = harmlessAttemptsIn(kept, graph, kindOf);
  const victims = new Map<Finding, Finding>();
  const victimsOf = new Map<Finding, Finding[]>();
  for (const [finding, blamed] of causes) {
    if (finding.suspicion !== undefined) continue;
    const victim = asVictim(finding, blamed, isHarmlessAttempt, wasExpected);
    victims.set(finding, victim);
    if (victimsOf.get(blamed.cause)?.push(victim) === undefined) victimsOf.set(blamed.cause, [victim]);
  }
  const findings = kept.flatMap((finding): Finding | [] => {
    if (causes.has(finding)) return victims.get(finding) ?? [];
    const own = victimsOf.get(finding) ?? [];
    // A stop that people have heard of stays a note, because its end would be announced as a recovery.
    const isKnownStop =
      isStoppedOnRequest(finding) && (previous(finding.key) !== undefined || options.isAnnounced?.(finding));
    if (finding.suspicion !== undefined && own.length === 0 && !isKnownStop) return [];
    const hasAlertingVictim = own.some(({ isQuiet }) => isQuiet !== true);
    const { isHarm, isSymptom, isTransient } = kindOf(finding.cause);
    const hasNeeds = finding.about !== undefined && graph.needsOf(finding.about).length > 0;
    const awaitsCause = (isSymptom === true && hasNeeds) || (isTransient === true && hasAlertingVictim);
    const alsoOpen = isHarm === true ? sentencesOfOpenFaults(outlived.get(finding) ?? [], causes) : [];
    const atRisk = risks.get(finding) ?? [];
    return {
      ...finding,
      ...(own.length > 0 && { role: 'cause' }),
      ...(awaitsCause && { awaitsCause }),
      ...(alsoOpen.length > 0 && { alsoOpen }),
      ...(atRisk.length > 0 && { atRisk }),
      // An unconfirmed fault may be a harmless restart, so it must not make a page out of its victims' warnings.
      ...(finding.suspicion === 'early' &&
        own.every(({ severity, isQuiet }) => severity === 'warning' || isQuiet) && { severity: 'warning' }),
      ...(isPlanned(finding) && !hasAlertingVictim && { isQuiet: true }),
    };
  });
  return { findings, inhibited };
}

function isPlanned(finding: Finding): boolean {
  return finding.suspicion === 'planned' || isStoppedOnRequest(finding);
}

function asVictim(
  finding: Finding,
  blamed: Blame,
  isHarmlessAttempt: (finding: Finding) => boolean,
  wasExpected: (finding: Finding) => boolean,
): Finding {
  const { cause, doubt, isRemote } = blamed;
  // What has been stopped as planned is expected to be down for a while. Its clients are not, unless a client is still
  // recovering from its own reboot when the next machine of a rolling reboot goes down.
  // A port with the number of a stopped port may be on any machine, so a requested stop mutes only its certain victims.
  const isLinked = doubt < (isStoppedOnRequest(cause) ? doubts.probable : doubts.possible);
  const isExpected = cause.suspicion === 'planned' && isLinked && (!isRemote || wasExpected(finding));
  const isQuiet =
    isExpected || isStoppedOnRequest(finding) || (isStoppedOnRequest(cause) && isHarmlessAttempt(finding));
  const certainty = certainties[doubt] ?? 'possible';
  return { ...finding, role: 'affected', causeKey: cause.key, certainty, ...(isQuiet && { isQuiet }) };
}

/** Names each incident once, newest first. A suspicion is not open yet. */
function sentencesOfOpenFaults(faults: readonly Finding[], causes: Blames['causes']): string[] {
  const roots = new Set(faults.map((fault) => causes.get(fault)?.cause ?? fault));
  return [...roots].flatMap(({ suspicion, sentence }) => (suspicion ? [] : sentence)).slice(0, maxAlsoOpen);
}

/**
 * Drops each suspicion that a finding has confirmed, and dates that finding at the suspicion's earlier evidence. That also
 * confirms the suspicions directly above, such as the closed port of a failed unit.
 */
function withoutConfirmedSuspicions(all: readonly Finding[], graph: Graph): readonly Finding[] {
  const suspicions = new Map(all.flatMap((finding) => (finding.suspicion ? [[finding.key, finding] as const] : [])));
  if (suspicions.size === 0) return all;
  const confirmedSubjects = new Set<SubjectId | undefined>();
  const findings = all.flatMap((finding) => {
    if (finding.suspicion !== undefined) return [];
    const since = suspicions.get(finding.key)?.since ?? null;
    if (suspicions.delete(finding.key)) confirmedSubjects.add(finding.about);
    return since !== null && finding.since !== null && since < finding.since ? { ...finding, since } : finding;
  });
  const others = [...suspicions.values()].map((finding): Finding => {
    const { suspicion: _, ...confirmed } = finding;
    const needs = finding.about === undefined ? [] : graph.needsOf(finding.about);
    return needs.some(({ subject, origin }) => !origin && confirmedSubjects.has(subject)) ? confirmed : finding;
  });
  return [...findings, ...others];
}

/** Blames again without the suspicions that explain no alerting finding, so that such a suspicion joins nothing. */
function blameWithSuspicions(findings: readonly Finding[], graph: Graph, options: GroupingOptions): Blames {
  const { kindOf } = options;
  if (findings.every(({ suspicion }) => suspicion !== undefined)) return blame([], graph, kindOf);
  const blames = blame(findings, graph, kindOf, options);
  const needed = new Set<Finding>();
  for (const [victim, { cause }] of blames.causes) if (!victim.suspicion && victim.isQuiet !== true) needed.add(cause);
  const isUsed = (finding: Finding): boolean =>
    finding.suspicion === undefined || needed.has(blames.causes.get(finding)?.cause ?? finding);
  const areAllUsed = [...blames.causes.values()].every(({ cause }) => isUsed(cause));
  return areAllUsed ? blames : blame(findings.filter(isUsed), graph, kindOf, options);
}

/**
 * Sets aside the findings that a diagnosis repeats: the other findings about its subject, and the findings about the
 * machines and paths that directly need its subject. A non-alerting diagnosis never hides an alerting finding.
 */
function inhibit(
  findings: readonly Finding[],
  graph: Graph,
  kindOf: KindOf,
): { kept: readonly Finding[]; inhibited: Finding[] } {
  const isDiagnosis = ({ cause }: Finding): boolean => kindOf(cause).isDiagnosis === true;
  const diagnoses = new Map<SubjectId | undefined, Finding>();
  for (const finding of findings)
    if (isDiagnosis(finding) && !finding.suspicion && (diagnoses.get(finding.about)?.isQuiet ?? true))
      diagnoses.set(finding.about, finding);
  const inhibited: Finding[] = [];
  if (diagnoses.size === 0) return { kept: findings, inhibited };
  const kept = findings.filter((finding) => {
    const { about } = finding;
    if (about === undefined || isDiagnosis(finding)) return true;
    const { type } = parseSubject(about);
    const needed = type === 'machine' || type === 'path' ? graph.needsOf(about).map(({ subject }) => subject) : [];
    const diagnosis = [about, ...needed]
      .flatMap((subject) => diagnoses.get(subject) ?? [])
      .find(({ isQuiet }) => isQuiet !== true || finding.isQuiet === true);
    if (diagnosis !== undefined && !finding.suspicion) inhibited.push({ ...finding, causeKey: diagnosis.key });
    return diagnosis === undefined;
  });
  return { kept, inhibited };
}

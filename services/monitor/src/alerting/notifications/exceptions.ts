/**
 * The exceptions from the notifier's principles: an incident is told as soon as its cause is known, and gets an update when
 * it has become worse, has new harm, or explains an earlier message.
 */
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import { isAbsence, isHarm } from '../../core/findings/finding-kinds.ts';
import type { Exception } from '../../core/findings/exceptions.ts';

/** A check or workload that a message has named as at risk needs no update if it fails within this time. */
const atRiskMs = 60_000;

export const absenceAwaitsLateNodes: Exception<{ readonly cause: Finding; readonly hasLateNodes: boolean }> = {
  name: 'absence-awaits-late-nodes',
  reason: 'web-1 is missing and web-2 is late, so the message waits up to 10 s, to name both machines.',
  mends: 'Story: machines that lose power seconds apart are one message',
  applies: ({ cause, hasLateNodes }) => hasLateNodes && isAbsence(cause),
};

interface WaitingIncident {
  readonly cause: { readonly finding: Finding; readonly severity: string };
  readonly victims: readonly { readonly finding: Finding; readonly isAlerting: boolean; readonly isTold: boolean }[];
}

export const lostPlaceAwaitsItsChecks: Exception<WaitingIncident> = {
  name: 'lost-place-awaits-its-checks',
  reason:
    'A cluster is lost, and its checks move to other probers, so the message waits up to 20 s, to say whether they are down.',
  mends: 'Hidden harm: the shop of a cluster without power was only "at risk" in the chat, for the whole outage.',
  applies: ({ cause: { finding }, victims }) =>
    finding.subject.type === 'zone' &&
    finding.atRisk !== undefined &&
    !victims.some((victim) => victim.isAlerting && isHarm(victim.finding)),
};

export const warningAwaitsConfirmation: Exception<WaitingIncident> = {
  name: 'warning-awaits-confirmation',
  reason:
    'A port has just closed and its clients only warn, or a unit has failed below a check that is now at risk, so the message waits up to a minute, in which it may become critical.',
  mends: 'Story: a unit that fails at a reload, long before the next probe of its entrance',
  applies: ({ cause: { finding, severity }, victims }) =>
    (finding.suspicion === 'early' || finding.atRisk !== undefined) &&
    severity === 'warning' &&
    // The counts of real requests have confirmed their harm for minutes, so their first message does not wait.
    !victims.some((victim) => victim.isAlerting && !victim.isTold && factsOf(victim.finding).counted !== undefined),
};

export const victimEndsWithKnownCause: Exception<{ readonly isRootTold: boolean; readonly isCauseTold: boolean }> = {
  name: 'victim-ends-with-known-cause',
  reason:
    'The shop was told as a victim of a proxy whose own cause is silenced, so the shop ends in the message about the proxy.',
  mends: 'Seeds: the chat never got the end of a check whose root cause was silenced (8646, f99f30ad).',
  applies: ({ isRootTold, isCauseTold }) => !isRootTold && isCauseTold,
};

export const guessedVictimIsNews: Exception<Finding> = {
  name: 'guessed-victim-is-news',
  reason: 'A unit fails on a machine whose full disk is known, which may be a coincidence, so the unit gets an update.',
  mends:
    'Hidden harm: on a real machine, a read-only volume took an unrelated OOM kill as its victim, and nobody was told (87e0af0e).',
  applies: ({ certainty }) => certainty === 'possible',
};

interface NewHarm {
  readonly victim: Finding;
  readonly cause: Finding;
  /** The names that the first message has listed as at risk, and the age of that message. */
  readonly atRisk: readonly string[];
  readonly messageAgeMs: number;
}

export const predictedHarmIsNoNews: Exception<NewHarm> = {
  name: 'predicted-harm-is-no-news',
  reason: 'The message about db-1 said "At risk: shop", and the shop fails 20 s later, so no update is sent.',
  mends: 'Seeds: it saves 47 messages in the 589 seeds from 300001, and keeps a power cut at one message (cb1c5b4c).',
  applies: ({ victim, cause, atRisk, messageAgeMs }) => {
    const { check, workload } = factsOf(victim);
    if (!atRisk.includes(String(check ?? workload))) return false;
    if (check !== undefined) return messageAgeMs < atRiskMs;
    // A workload is reported minutes after its start, so it must instead have begun soon after the cause.
    return startMsOf(victim) - startMsOf(cause) < 2 * atRiskMs;
  },
};

export const movedHarmIsNews: Exception<{ readonly victim: Finding; readonly isListedElsewhere: boolean }> = {
  name: 'moved-harm-is-news',
  reason:
    'The shop was told as a victim of Redis and is now a victim of PostgreSQL, so an update says so before Redis is resolved.',
  mends:
    'Hidden harm: a failed check moved to another incident in silence, so the end of the first read as an all-clear (838ac081).',
  applies: ({ victim, isListedElsewhere }) => isHarm(victim) && isListedElsewhere,
};

export const confirmationIsNotWorse: Exception<{ readonly wasSuspected: boolean }> = {
  name: 'confirmation-is-not-worse',
  reason: 'A suspected unit was told as the critical cause, and its rule fires 30 s later, so no update is sent.',
  mends: 'Story: a closed port that was told as a suspicion sends nothing when its rule fires',
  applies: ({ wasSuspected }) => wasSuspected,
};

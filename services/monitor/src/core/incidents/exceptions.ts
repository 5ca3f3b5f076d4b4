/**
 * The exceptions from the tracker's principles: a victim stays with its cause for two minutes after its link has ended, and
 * a new cause takes the id of the older incident.
 */
import { factsOf, type Finding, incidentLabelOf, isPartOfCause } from '@starling/monitor/api';
import { isLateness, kindOf } from '../findings/finding-kinds.ts';
import type { Exception } from '../findings/exceptions.ts';
import type { Problem } from './problem.ts';

/** People have got the id of an incident that has lasted this long. */
const announcedMs = 30_000;

/** A check that only lacks its result, as after a restart of this node, is quiet without being muted. */
export function isMuted({ isQuiet, quietReasons }: Finding): boolean {
  return isQuiet === true && quietReasons?.every((reason) => reason === 'awaits-result') !== true;
}

/** A victim whose finding no longer names its cause. `before` is the victim's previous finding. */
interface RecoveringVictim {
  readonly before: Finding;
  readonly cause: Finding;
}

export const silenceOutlastsCause: Exception<RecoveringVictim> = {
  name: 'silence-outlasts-cause',
  reason: 'The silenced db-1 is back at 09:10, and the shop needs until 09:11, so the shop stays silenced meanwhile.',
  mends: 'Story: a site that recovers a minute after its silenced database sends nothing',
  applies: ({ before, cause }) => cause.silence !== undefined && before.silence !== undefined,
};

export const muteOutlastsReboot: Exception<RecoveringVictim> = {
  name: 'mute-outlasts-reboot',
  reason: 'web-1 is back from a reboot at 09:01, and its services start until 09:02, so they stay muted meanwhile.',
  mends: 'Seeds: 19 of the 589 seeds from 300001 get a wrong answer without it.',
  applies: ({ before, cause }) => cause.suspicion === 'planned' && isMuted(before),
};

export const latenessExplainsNothing: Exception<Problem> = {
  name: 'lateness-explains-nothing',
  reason: 'db-1 was late for five seconds and is back, so its victims are at once the incidents that they were before.',
  mends:
    'Seeds: the search found a node that was late for a moment, and kept older incidents as its victims (0f5772ea).',
  applies: ({ state, cause, finding, hasVictims }) =>
    state === 'ended' && cause === null && hasVictims && isLateness(finding),
};

export const refutedLinkEndsAtOnce: Exception<{ readonly victim: Problem; readonly causeAgeMs: number }> = {
  name: 'refuted-link-ends-at-once',
  reason:
    'A full disk seemed to explain the shop for some seconds, and is now ruled out, so the first message about the disk does not list the shop.',
  mends: 'Story: a message that stalls have delayed lists no victim whose link was refuted meanwhile',
  applies: ({ victim: { state, finding, cause }, causeAgeMs }) =>
    causeAgeMs < announcedMs &&
    state === 'firing' &&
    finding.isQuiet !== true &&
    finding.notBlamed?.some(({ key }) => key === cause?.finding.key) === true,
};

interface Takeover {
  readonly former: Problem;
  /** How long the new cause has been an incident; null if it does not alert. */
  readonly causeAgeMs: number | null;
}

/** The cases in which a new cause keeps its own id, although it takes over an older incident. */
export const idExceptions: readonly Exception<Takeover>[] = [
  {
    name: 'lateness-passes-no-id',
    reason: 'db-1 was late and is now missing, and not every node has logged the lateness, so "missing" keeps its id.',
    mends: 'Story: of a missing node has the id of that absence, although the node was late first',
    applies: ({ former }) =>
      isLateness(former.finding) && former.incidentId.startsWith(incidentLabelOf(former.finding.key)),
  },
  {
    name: 'announced-cause-keeps-id',
    reason:
      'A failed unit was announced a minute ago and now explains an older outage, so people keep the id of the unit.',
    mends: 'Story: an announced fault keeps its id when a new policy makes it the cause of an older outage',
    applies: ({ causeAgeMs }) => causeAgeMs !== null && causeAgeMs >= announcedMs,
  },
];

export const pausedVictimStaysQuiet: Exception<{ readonly finding: Finding; readonly wasVictim: boolean }> = {
  name: 'paused-victim-stays-quiet',
  reason:
    'A leak made a node stall and has ended, and the overload stays open for 15 minutes without a stall, so the overload has not outlasted its cause.',
  mends: 'Story: a leak that makes its machine thrash is one warning',
  applies: ({ finding, wasVictim }) =>
    wasVictim && finding.causeKey === undefined && factsOf(finding).course === 'paused',
};

export const restartContinuesIncident: Exception<{ readonly former: Finding; readonly next: Finding }> = {
  name: 'restart-continues-incident',
  reason:
    'A killed application runs again at 09:01 and needs 50 s to start, so the errors that its clients log meanwhile are no new incident.',
  mends: 'Story: errors during a slow start of its application are no second incident',
  applies: ({ former, next }) => {
    // A client's error line often does not name the port of its server, so the client itself then seems to be at fault.
    const isErrorOfClient = kindOf(next.cause).isLoggedError === true;
    if (kindOf(former.cause).endsBeforeStartup === true) return isErrorOfClient;
    const hadEnded = kindOf(former.cause).isSeenAtOnce === true && kindOf(former.cause).serviceState !== undefined;
    return hadEnded && factsOf(next).symptom !== undefined && (isPartOfCause(next, former) || isErrorOfClient);
  },
};

/**
 * The reasons for which a fault does not explain a victim, although the graph leads from the victim to the fault. The
 * principles always apply. Each exception can be switched off, so that the search can measure its value.
 */
import { isOutage } from '../findings/finding-kinds.ts';
import { type Exception, findException, holds } from '../findings/exceptions.ts';
import { canDoHarm, isBroad, isWitnessed } from './broad-faults.ts';
import { datingLagOf, datingLags, latestStartOf, letsRequestsThrough, type Link } from './evidence.ts';
import { type Fault, type GroupingContext, isDated, isFullDisk, isPlanned, isStoppedOnRequest } from './fault.ts';

/** A fault that has reached the subject of a victim. */
export interface Candidate extends Link {
  readonly victim: Fault;
  readonly context: GroupingContext;
  /** True if the only evidence for the fault comes from a node that keeps stalling. */
  readonly hasLateEvidence?: boolean;
}

/** A principle or an exception. Only an exception has to name the fault that it mends. */
export interface Objection extends Omit<Exception<Candidate>, 'mends'> {
  /** What the page of an incident says about a fault that this entry has ruled out. */
  readonly verdict: string;
  /** True if the fault may have a part in the harm after all, so that the message mentions it as possibly related. */
  readonly leavesDoubt?: true;
}

/** A series of planned stops takes over one victim for at most this long, so that the series cannot hide an outage. */
const maxPlannedStopsMs = 5 * 60_000;
/** Allow this much more for a cause, because scattered failures just before an outage move the start of that outage. */
const scatteredFailuresMs = 15_000;

/** The cases in which a victim that has worked since a fault began may still be the victim of that fault. */
const harmDespiteWork: readonly Exception<Candidate>[] = [
  {
    name: 'recurring-cause',
    reason:
      'A database has crashed every few minutes since 09:00, so it explains the shop, although the shop answered in between.',
    mends: 'Story: a database that keeps running out of memory explains a site that has worked between the kills',
    // A part of the cluster, such as DNS, fails and works in step with the crashing pods that provide the part.
    applies: ({ cause, victim }) =>
      cause.facts.course === 'recurring' || (isCrashLoop(cause) && victim.subject.type === 'cluster'),
  },
];

const culpritWorkedWithSymptom: Exception<Fault> = {
  name: 'culprit-shares-alibi',
  reason:
    'The shop answered until 09:05, so the service that the examination found below the shop worked until then too, and a fault of 09:00 does not explain that service.',
  mends:
    'Real software: an unused full disk took the blame for a bad release, through the new errors of the application (7ee5c9bd).',
  applies: ({ facts }) => facts.workedAtMs !== undefined,
};

const nextPlannedStop: Exception<Candidate> = {
  name: 'next-planned-stop',
  reason:
    'A check is still recovering from the reboot of web-1 when web-2 reboots, so the second reboot takes the check over.',
  mends: 'Seeds: a machine that rebooted twice in a row sent a message (15693, f1aea528).',
  applies: ({ cause, victim, context }) =>
    cause.finding.suspicion === 'planned' &&
    cause.startMs - victim.startMs < maxPlannedStopsMs &&
    context.history.wasExpected(victim.finding),
};

export const outlived: Objection = {
  name: 'outlived',
  reason: 'Redis died at 09:00, and the shop answered until 09:05, so Redis is not the cause.',
  verdict: 'The harmed service still worked for a while after this fault began.',
  applies: hasWorkedSince,
};

const principles: readonly Objection[] = [
  {
    name: 'outlived-crash-loop',
    reason:
      'A database runs for seconds between its crashes, and a probe of the shop passed at 09:05, perhaps in these seconds.',
    verdict: 'The harmed service still worked after this fault began, but perhaps only between two crashes.',
    leavesDoubt: true,
    applies: (candidate) => isCrashLoop(candidate.cause) && hasWorkedSince(candidate),
  },
  outlived,
  {
    name: 'began-later',
    reason: 'The shop failed at 09:00, and Redis died at 09:02, so Redis is not the cause.',
    verdict: 'This fault began after the harm.',
    applies: beganAfterVictim,
  },
  {
    name: 'lets-requests-through',
    reason: 'One of two servers is dead, or DNS is slow, so only some requests can fail, and not all.',
    verdict: 'This fault can fail only some requests, but all requests fail.',
    applies: (candidate) => letsRequestsThrough(candidate) && candidate.victim.kind.effect === 'stops',
  },
  {
    name: 'other-cluster',
    reason: 'Two Kubernetes clusters each run shop/db, and the dead database of one explains no victim in the other.',
    verdict: 'This fault is in another Kubernetes cluster.',
    applies: ({ cause, victim }) =>
      new Set([cause, victim].flatMap(({ finding }) => finding.owners?.[0]?.cluster ?? [])).size > 1,
  },
  {
    name: 'stopped-on-request',
    reason:
      'Somebody stopped the replica while the primary database was down, and a database stops no service of another machine.',
    verdict: 'The service was stopped on request.',
    applies: ({ victim, cause, isRemote }) =>
      isRemote && isStoppedOnRequest(victim) && cause.subject.node !== victim.subject.node,
  },
  {
    name: 'no-result',
    reason: 'The probers of the shop restart, so nobody knows for some seconds how the shop fails, or since when.',
    verdict: 'The check has no result at the moment.',
    applies: ({ victim, cause, isRemote }) =>
      victim.finding.quietReasons?.includes('awaits-result') === true && (isRemote || !isPlanned(cause)),
  },
  {
    name: 'guess',
    reason: 'An unknown program on the machine of the shop has lost Redis, and nobody knows whether it is the shop.',
    verdict: 'Starling can only guess whether the harmed service needs what has failed.',
    leavesDoubt: true,
    applies: ({ isGuess }) => isGuess === true,
  },
  {
    name: 'witnessed',
    reason:
      'Redis was killed with SIGKILL on an overloaded machine, so the kill is the headline, and not the overload.',
    verdict: 'The service was seen to fail by itself, whereas this fault lies below many services.',
    leavesDoubt: true,
    applies: (candidate) => isBroad(candidate) && isWitnessed(candidate.victim),
  },
  {
    name: 'other-kind-of-harm',
    reason: 'The shop answers with status 500 on an overloaded machine, and an overload causes only timeouts.',
    verdict: 'This fault does another kind of harm.',
    applies: ({ cause, victim }) => !canDoHarm(cause, victim),
  },
  {
    name: 'late-evidence',
    reason: 'The shop is down while the node of its machine keeps stalling, although the CPUs are not busy.',
    verdict: 'The node of this machine has stalled, so it cannot show that this fault did the harm.',
    leavesDoubt: true,
    applies: ({ victim, hasLateEvidence }) =>
      hasLateEvidence === true && (isOutage(victim.finding) || victim.subject.type === 'cluster'),
  },
];

const objections: readonly (Objection & Exception<Candidate>)[] = [
  {
    name: 'server-sends-no-kill',
    reason: 'The application was killed with SIGKILL while its database was down, and a database sends no signal.',
    mends: 'Seeds: 7 of the 589 seeds from 300001 get a wrong answer without it.',
    verdict: 'The service was killed by a signal, which a server cannot send.',
    applies: ({ victim, isRemote }) => wasKilled(victim) && isRemote,
  },
  {
    name: 'unknown-ending-needs-no-cause',
    reason:
      'The port of the application closed while its database was down, and systemd cannot be asked, so the application may as well have been stopped or killed.',
    mends: 'Seeds: without systemctl, a killed service was told as a victim of its database (70240, 9b0d3c44).',
    verdict: 'Starling cannot see whether the service was stopped or killed, which this fault would not explain.',
    leavesDoubt: true,
    applies: (candidate) => candidate.victim.facts.ending === 'unknown' && (candidate.isRemote || isBroad(candidate)),
  },
  {
    name: 'answering-server-explains-no-hang',
    reason: 'The application hangs, but gets its answers from Redis, so no fault below Redis explains the hang.',
    mends: 'Hidden harm: a deadlock disappeared in the incident of an unrelated missing node (1986f498).',
    verdict: 'The service gets its answers from the server above this fault.',
    applies: ({ victim, isBehindWorkingEdge }) => victim.kind.isHang === true && isBehindWorkingEdge === true,
  },
  {
    name: 'network-explains-no-machine-fault',
    reason: 'A machine is cut off and has a full disk, and a broken line fills no disk.',
    mends: 'Hidden harm: no message said that the disk of a machine that was cut off was full (72f7ed51).',
    verdict: 'A fault of the network does not damage a machine.',
    applies: ({ victim, cause }) =>
      cause.kind.class === 'network' && victim.kind.class === 'machine' && victim.kind.isSymptom !== true,
  },
];

export const objectionExceptions = [
  ...harmDespiteWork,
  culpritWorkedWithSymptom,
  nextPlannedStop,
  ...objections,
] as const;

/** Returns the principle or the exception that rules the candidate out, or undefined if the fault explains the victim. */
export function objectionTo(candidate: Candidate): Objection | undefined {
  return (
    principles.find(({ applies }) => applies(candidate)) ??
    findException(objections, candidate, candidate.context.exceptions)
  );
}

/** Returns true if the victim has worked since the fault began. An unobserved victim has worked until its own finding began. */
function hasWorkedSince(candidate: Candidate): boolean {
  const { victim, harmDeadlineMs, context } = candidate;
  if (!isDated(victim)) return false;
  const seenAtMs = holds(culpritWorkedWithSymptom, victim, context.exceptions)
    ? victim.facts.workedAtMs
    : victim.kind.effect === 'stops'
      ? context.graph.workedAtMs(victim.subject.id)
      : undefined;
  const workedAtMs = seenAtMs ?? victim.startMs - noticeTimeOf(candidate);
  return workedAtMs > harmDeadlineMs && findException(harmDespiteWork, candidate, context.exceptions) === undefined;
}

/**
 * Returns how long a victim may have failed unnoticed. That time is short for the faults that harm at once or never: a full
 * disk, and a dead server of a pool that its clients may have left.
 */
function noticeTimeOf({ victim, cause, isAssumed, isPartial }: Candidate): number {
  const noticeMs = victim.kind.noticeMs ?? datingLagOf(victim);
  const harmsAtOnce = isFullDisk(cause) || (cause.kind.effect === 'stops' && isAssumed === true && isPartial === true);
  return harmsAtOnce && victim.kind.isHarm === true ? Math.min(noticeMs, datingLags.outageMs) : noticeMs;
}

/** Returns true if the fault began after the victim, even if the fault was dated late. */
function beganAfterVictim(candidate: Candidate): boolean {
  const { victim, cause, context } = candidate;
  const lagMs = cause.kind.isSeenAtOnce === true ? datingLags.measuredMs + scatteredFailuresMs : datingLagOf(cause);
  return (
    latestStartOf(victim, context) < cause.startMs - lagMs && !holds(nextPlannedStop, candidate, context.exceptions)
  );
}

function isCrashLoop({ finding, facts }: Fault): boolean {
  return finding.cause === 'unit-restarting' || facts.reason === 'crash';
}

function wasKilled({ facts }: Fault): boolean {
  return facts.signal === 'SIGKILL';
}

/**
 * The evidence that links a victim to a cause, and its times. A cause needs evidence: the victim has not been seen to work
 * since the fault began, or since an edge that leads to the fault began to fail.
 */
import type { Finding } from '@starling/monitor/api';
import type { KindOf } from '../findings/finding-kind.ts';
import { type Exception, holds } from '../findings/exceptions.ts';
import { type Fault, faultsOf, type GroupingContext, isDated, isFullDisk, stoppedSubjectsIn } from './fault.ts';
import type { Need, SubjectId } from './subject.ts';

/** How sure a link between a victim and its cause is, from most to least. */
export const certainties = ['certain', 'probable', 'possible'] as const;

/** The indexes of `certainties`. */
export const doubts = { certain: 0, probable: 1, possible: 2 } as const;

/** How long a victim can go on working after the start of its cause. */
export const harmDelays = {
  /** Requests in progress still succeed, and the clocks of machines differ a little. */
  usualMs: 10_000,
  /** An absence is dated at the node's last record or farewell, and the machine's services may run for longer. */
  absenceMs: 30_000,
} as const;

/** How long after its true start a finding can be dated. */
export const datingLags = {
  /** An absence is dated at the node's last record. Disks, ports and units are read twice a minute. */
  measuredMs: 30_000,
  /** Sockets are scanned and checks are probed at least once a minute. */
  outageMs: 90_000,
  /** Other rules average over minutes. */
  degradationMs: 180_000,
} as const;

export interface Blame<Cause = Fault> {
  readonly cause: Cause;
  /** One of `doubts`: the weakest edge or evidence between the victim and the cause. */
  readonly doubt: number;
  /** True if a learned or declared edge lies between the victim and the cause, which are then separate services. */
  readonly isRemote: boolean;
}

/** The way on which a fault has reached a subject above it. */
export interface Link extends Blame {
  /** The Unix time from which a victim of this fault no longer works. */
  readonly harmDeadlineMs: number;
  /** True for a failed probe at its target, where it explains no other probe. */
  readonly isFailedProbe?: boolean;
  /** True if the fault has passed a pool in which another member works. Only a share of the requests can then fail. */
  readonly isPartial?: boolean;
  /** True if the fault has passed an edge that is a guess. */
  readonly isGuess?: boolean;
  /** True if the fault has passed an edge that is not known to be in use, such as the edge to DNS. */
  readonly isAssumed?: boolean;
  /** True if the fault has passed an edge on which the client is seen to get its answers. */
  readonly isBehindWorkingEdge?: boolean;
  /** True if the fault has passed DNS or a part of a cluster, on which nearly everything depends. */
  readonly isBehindSharedService?: boolean;
}

type TimeContext = Pick<GroupingContext, 'graph' | 'exceptions'>;

const outageBeginsAnew: Exception<{ readonly fault: Fault; readonly workedAtMs: number }> = {
  name: 'outage-begins-anew',
  reason:
    'The check of the database failed at 09:00 and passed once at 09:05, so its outage counts from 09:05, and explains a shop that also answered until 09:05.',
  mends: 'Story: an outage that follows the end of another outage at once is told at once',
  applies: ({ fault, workedAtMs }) => Number.isFinite(workedAtMs) && workedAtMs > fault.startMs,
};

const diskHarmsAtOnce: Exception<Fault> = {
  name: 'disk-harms-at-once',
  reason:
    'A disk was found full at 09:00:00, and had filled before that, so a probe that passed at 09:00:03 shows that the disk does no harm.',
  mends: 'Seeds: 8 of the 589 seeds from 300001 get a wrong answer without it.',
  applies: isFullDisk,
};

export const timeExceptions = [outageBeginsAnew, diskHarmsAtOnce] as const;

export function isFailing({ state }: Need): boolean {
  return state === 'failing' || state === 'waiting';
}

export function stoppedSubjectsOf(findings: readonly Finding[], kindOf: KindOf): Set<SubjectId> {
  return stoppedSubjectsIn(faultsOf(findings, kindOf));
}

/** Returns the doubt with which a fault explains the faults above it, or null if the fault is never a cause. */
export function doubtOf({ kind: { effect, isSymptom }, finding }: Fault): number | null {
  if (effect === undefined || (effect === 'impairs-if-critical' && finding.severity !== 'critical')) return null;
  // A slow service is measured as its clients see it, whereas a shortage of a resource may harm nobody.
  return effect === 'stops' ? doubts.certain : isSymptom === true ? doubts.probable : doubts.possible;
}

/** Returns true if the kernel has named a stopped unit as the victim of a kill for lack of memory. */
export function hasKilled({ finding, facts, startMs }: Fault, victim: Fault): boolean {
  // The finding is dated at its first kill, so a much later end of the unit needs a further kill.
  if (finding.evidence['value'] === 1 && victim.startMs - startMs > datingLags.outageMs) return false;
  const isStoppedUnit = victim.kind.effect === 'stops' && victim.facts.unit !== undefined;
  const isOfSameMachine = finding.node === victim.subject.node;
  return finding.cause === 'out-of-memory' && isStoppedUnit && isOfSameMachine && facts.culprit === victim.facts.unit;
}

/** Returns the time from which the victims of a fault no longer work. A fault without a start fits any time. */
export function harmDeadlineOf(fault: Fault, context: TimeContext): number {
  if (!isDated(fault)) return Number.POSITIVE_INFINITY;
  const startMs = latestStartOf(fault, context);
  if (holds(diskHarmsAtOnce, fault, context.exceptions)) return startMs;
  return startMs + (fault.kind.class === 'absence' ? harmDelays.absenceMs : harmDelays.usualMs);
}

/** Returns when the present episode of a fault began. */
export function latestStartOf(fault: Fault, { graph, exceptions }: TimeContext): number {
  const workedAtMs = (fault.kind.effect === 'stops' ? graph.workedAtMs(fault.subject.id) : undefined) ?? 0;
  return holds(outageBeginsAnew, { fault, workedAtMs }, exceptions) ? workedAtMs : fault.startMs;
}

/** Returns how long after its true start a fault can be dated. */
export function datingLagOf(fault: Fault): number {
  if (fault.kind.class === 'absence' || isFullDisk(fault)) return datingLags.measuredMs;
  return fault.kind.effect === 'stops' ? datingLags.outageMs : datingLags.degradationMs;
}

/** Returns true if a fault can fail only a share of the requests of the subject that the fault has reached. */
export function letsRequestsThrough({ cause, isPartial, isAssumed }: Link): boolean {
  return isPartial === true || (isAssumed === true && cause.kind.isPartial === true);
}

/**
 * Decides whether a fault explains a finding above it. A cause needs evidence: the victim has not been seen to work since
 * the fault began, or since an edge that leads to the fault began to fail. A fault that the victim has outlived does no
 * harm, however well it fits the graph.
 */
import type { Finding } from '@starling/contract';
import type { KindOf } from '../../finding-kind.js';
import type { Graph } from './graph.js';
import { anyDiskOf, type Need, type SubjectId } from './subject.js';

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
  /** After one failed probe, all probers of a check raise their rate and find its scattered failures. */
  probedMs: 45_000,
  /** Sockets are scanned and checks are probed at least once a minute. */
  outageMs: 90_000,
  /** Other rules average over minutes. */
  degradationMs: 180_000,
} as const;

export interface Blame {
  readonly cause: Finding;
  /** One of `doubts`: the weakest edge or evidence between the victim and the cause. */
  readonly doubt: number;
  /** True if a learned or declared edge lies between the victim and the cause, which are then separate services. */
  readonly isRemote: boolean;
}

/** A fault on its way upwards. */
export interface Fault extends Blame {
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
  /** True if the latest learned edge that the fault has passed is not seen to fail or to wait. */
  readonly isBehindSilentEdge?: boolean;
}

export function isFailing({ state }: Need): boolean {
  return state === 'failing' || state === 'waiting';
}

export function stoppedSubjectsOf(findings: readonly Finding[], kindOf: KindOf): Set<SubjectId> {
  return new Set(findings.flatMap(({ cause, about }) => (kindOf(cause).effect === 'stops' && about) || []));
}

/** Returns the doubt with which a finding explains the findings above it, or null if the finding is never a cause. */
export function doubtOf({ cause, severity }: Finding, kindOf: KindOf): number | null {
  const { effect, isSymptom } = kindOf(cause);
  if (effect === undefined || (effect === 'impairs-if-critical' && severity !== 'critical')) return null;
  // A slow service is measured as its clients see it, whereas a shortage of a resource may harm nobody.
  return effect === 'stops' ? doubts.certain : isSymptom === true ? doubts.probable : doubts.possible;
}

/** Returns the time from which the victims of a finding no longer work. A finding without a start fits any time. */
export function harmDeadlineOf(finding: Finding, graph: Graph, kindOf: KindOf): number {
  const { class: group, effect } = kindOf(finding.cause);
  const startMs = startOf(finding, graph, kindOf) ?? Number.POSITIVE_INFINITY;
  // A disk fills before its node measures that, so any probe that passes afterwards shows that the disk does no harm.
  if (effect === 'impairs-if-critical') return startMs;
  return startMs + (group === 'absence' ? harmDelays.absenceMs : harmDelays.usualMs);
}

/** Returns when a fault began. An outage began anew if its subject has worked in between, even for a single prober. */
function startOf({ since, cause, about = '' }: Finding, graph: Graph, kindOf: KindOf): number | null {
  if (since === null) return null;
  const workedAtMs = (kindOf(cause).effect === 'stops' ? graph.workedAtMs(about) : undefined) ?? 0;
  return Math.max(Date.parse(since), Number.isFinite(workedAtMs) ? workedAtMs : 0);
}

/** Returns true if a fault that has reached the subject of a finding can explain that finding. */
export function explains(fault: Fault, victim: Finding, graph: Graph, kindOf: KindOf): boolean {
  if (letsRequestsThrough(fault, kindOf) && kindOf(victim.cause).effect === 'stops') return false;
  // Take a server that was stopped on request for drained, unless its client is seen to go on trying that server.
  const isDrained = fault.isPartial === true && fault.isBehindSilentEdge === true;
  if (isDrained && fault.cause.evidence['ended'] === 'on-request') return false;
  if (isRuledOutByEnding(fault, victim, kindOf) || !fitsHang(fault, victim, kindOf)) return false;
  if (isFullDisk(fault.cause, kindOf) && !fitsFullDisk(fault, victim, kindOf)) return false;
  // Prefer the error lines of a service to a guess about a server from which that service gets its answers.
  if (fault.isGuess === true && fault.isBehindWorkingEdge === true && victim.evidence['line'] !== undefined)
    return false;
  const { class: place, isSymptom = false } = kindOf(victim.cause);
  const { class: placeOfCause, effect } = kindOf(fault.cause.cause);
  // A machine that is cut off or overloaded does not fill its disk for that reason.
  if (placeOfCause === 'network' && place === 'machine' && !isSymptom) return false;
  if (effect === 'impairs' && isFullDisk(victim, kindOf) && anyDiskOf(victim.about ?? '') !== undefined) return false;
  // A guess must not bring a fault forward that is still within its delay.
  if (fault.isGuess === true && fault.cause.suspicion !== undefined) return false;
  return !hasOutlived(victim, fault, graph, kindOf);
}

/** Returns true if a fault can fail only a share of the requests of the subject that the fault has reached. */
export function letsRequestsThrough({ cause, isPartial, isAssumed }: Fault, kindOf: KindOf): boolean {
  return isPartial === true || (isAssumed === true && kindOf(cause.cause).isPartial === true);
}

/** A service's sockets show whom it waits for, so neither a guess nor an edge that works explains its hang. */
function fitsHang(
  { isGuess, isBehindWorkingEdge, isBehindSilentEdge }: Fault,
  victim: Finding,
  kindOf: KindOf,
): boolean {
  const { hang } = kindOf(victim.cause);
  if (hang === undefined) return true;
  return isGuess !== true && isBehindWorkingEdge !== true && (hang === 'not-answering' || isBehindSilentEdge !== true);
}

/**
 * Nobody knows which services use a disk, so the harm must fit a full disk: writes fail at once and on every server,
 * and the server itself logs the errors, not only its client.
 */
function fitsFullDisk({ isPartial, isRemote }: Fault, victim: Finding, kindOf: KindOf): boolean {
  const isErrorOfClient = isRemote && victim.evidence['line'] !== undefined;
  const isHang = kindOf(victim.cause).hang !== undefined || victim.evidence['attempts'] === 'unanswered';
  return !isHang && isPartial !== true && !isErrorOfClient;
}

/** Neither a server nor a disk sends SIGKILL. systemd stops a service only with a known server on the same machine. */
function isRuledOutByEnding({ cause, isRemote, isGuess }: Fault, { evidence, node }: Finding, kindOf: KindOf): boolean {
  if (evidence['signal'] === 'SIGKILL') return isRemote || isFullDisk(cause, kindOf);
  const isOtherServer = isRemote && cause.node !== node;
  return evidence['ended'] === 'on-request' && (isGuess === true || isOtherServer || isFullDisk(cause, kindOf));
}

/** Returns true if the victim has worked while the fault lasted. Without an observation, it worked until its finding began. */
export function hasOutlived(victim: Finding, fault: Fault, graph: Graph, kindOf: KindOf): boolean {
  const { cause, harmDeadlineMs } = fault;
  // The victims of a fault that keeps recurring work between its episodes.
  if (victim.since === null || cause.evidence['course'] === 'recurring') return false;
  // Ignore the dates of a port whose own unit has stopped, because a restart of the node can date that port later.
  const isOwnUnit =
    !fault.isRemote && cause.about?.startsWith('unit/') === true && victim.about?.startsWith('port/') === true;
  if (isOwnUnit && kindOf(cause.cause).effect === 'stops') return false;
  const lagMs = toleratedLagOf(fault, victim, kindOf);
  const { effect, noticeMs = lagMs } = kindOf(victim.cause);
  const stated = victim.evidence['workedAtMs'];
  if (typeof stated === 'number') return stated > harmDeadlineMs;
  const seenAtMs = effect === 'stops' ? graph.workedAtMs(victim.about ?? '') : undefined;
  return (seenAtMs ?? Date.parse(victim.since) - noticeMs) > harmDeadlineMs;
}

/** Returns how long after its true start a victim may be dated, if the given fault is to explain that victim. */
function toleratedLagOf({ cause, isGuess }: Fault, victim: Finding, kindOf: KindOf): number {
  const { isHarm, effect } = kindOf(victim.cause);
  // A guess explains harm only if both began together. Which services use a disk is always a guess.
  if (isHarm === true && (isGuess === true || isFullDisk(cause, kindOf))) return datingLags.measuredMs;
  // The checks above a dead server are probed at once, so scattered failures that begin later have another cause.
  const isProbed = isHarm === true && effect === 'impairs' && kindOf(cause.cause).isSeenAtOnce === true;
  return isProbed ? datingLags.probedMs : datingLagOf(victim, kindOf);
}

/** Returns true if a finding began before the other finding can have begun. */
export function isOlder(finding: Finding, other: Finding, graph: Graph, kindOf: KindOf): boolean {
  const startMs = startOf(finding, graph, kindOf);
  if (startMs === null || other.since === null) return false;
  // Packets without an answer make a node scan its sockets at once, so a path that causes a hang is dated in time.
  const isHang = kindOf(finding.cause).hang === 'not-reading';
  const isPrompt = kindOf(other.cause).isSeenAtOnce === true || (other.evidence['attempts'] === 'unanswered' && isHang);
  const lagMs = isPrompt ? datingLags.measuredMs : datingLagOf(other, kindOf);
  return startMs < Date.parse(other.since) - lagMs;
}

function isFullDisk({ cause }: Finding, kindOf: KindOf): boolean {
  return kindOf(cause).effect === 'impairs-if-critical';
}

function datingLagOf({ cause }: Finding, kindOf: KindOf): number {
  const { class: group, effect } = kindOf(cause);
  if (group === 'absence' || effect === 'impairs-if-critical') return datingLags.measuredMs;
  return effect === 'stops' ? datingLags.outageMs : datingLags.degradationMs;
}

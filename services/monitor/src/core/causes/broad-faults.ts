/**
 * An overload, a disk, DNS and the parts of a Kubernetes cluster lie below nearly everything, so the graph always reaches
 * their faults. Reaching such a broad fault is therefore no evidence. The fault explains only harm of its own kind, and
 * never a fault that was seen at its own service.
 */
import type { Link } from './evidence.ts';
import { type Fault, isFrozen, isFullDisk } from './fault.ts';
import { anyDiskOf, type SubjectType } from './subject.ts';

/** The subjects that stand for what a whole network or cluster shares. */
export const sharedServiceTypes: readonly SubjectType[] = ['resolver', 'cluster'];

export function isBroad({ cause, isBehindSharedService }: Link): boolean {
  const isShared = isBehindSharedService === true || sharedServiceTypes.includes(cause.subject.type);
  return isShared || isOverload(cause) || isOfOneDisk(cause);
}

/** Returns true for a fault that was seen at its own service: an exit code, a stop, a failed unit or a new error line. */
export function isWitnessed(fault: Fault): boolean {
  const { kind, facts } = fault;
  const signs = [kind.ended, facts.ended, facts.signal, facts.exitCode, facts.line];
  return kind.class !== 'absence' && (signs.some((sign) => sign !== undefined) || isFrozen(fault));
}

/** An overload makes requests slow, and a full disk makes writes fail at once. Other faults can do any harm. */
export function canDoHarm(cause: Fault, victim: Fault): boolean {
  const isTimeout = victim.facts.attempts === 'unanswered' || victim.facts.failure === 'timeout';
  // One shortage of a machine can cause another, as swapping keeps the disks of that machine busy.
  if (isOverload(cause) && isOverload(victim))
    return cause.subject.node === victim.subject.node && cause.kind.spares !== victim.subject.type;
  // An overloaded machine still accepts and reads requests, so an overload explains neither a blocked path nor a hang.
  const isBlocked = victim.subject.type === 'path' || victim.kind.isHang === true;
  if (isOverload(cause)) return (isTimeout && !isBlocked) || isSlowness(victim);
  return !(isFullDisk(cause) && isOfOneDisk(cause)) || (!isTimeout && victim.kind.isHang !== true);
}

/**
 * Returns the faults whose only evidence comes from a node that keeps stalling. A stall does not show that a service stalls
 * too, unless the CPUs are measured to be busy. A full disk is linked to harm only by its time, which the stalls blur.
 */
export function faultsWithLateEvidence(faults: readonly Fault[]): Set<Fault> {
  const stalls = faults.filter(({ finding }) => finding.cause === 'overloaded');
  const stalled = new Set(stalls.map(({ subject }) => subject.node));
  const busy = new Set(faults.flatMap(({ subject }) => (subject.type === 'cpu' ? subject.node : [])));
  return new Set([
    ...stalls.filter(({ subject }) => !busy.has(subject.node)),
    ...faults.filter((fault) => isFullDisk(fault) && isOfOneDisk(fault) && stalled.has(fault.subject.node)),
  ]);
}

/** Returns true for a shortage of CPU time, memory or disk time on a whole machine. */
function isOverload({ kind, subject, finding }: Fault): boolean {
  const isOfMachine = ['machine', 'cpu', 'memory', 'disk'].includes(subject.type) && subject.name === '';
  // A kill for lack of memory is an event that names its victim, and no shortage.
  const isShortage = kind.class === 'machine' && kind.effect !== 'stops' && finding.cause !== 'out-of-memory';
  return isOfMachine && isShortage;
}

function isSlowness({ kind: { effect, isHarm, isPartial } }: Fault): boolean {
  return isPartial === true || (effect === 'impairs' && isHarm !== true);
}

function isOfOneDisk({ subject }: Fault): boolean {
  return anyDiskOf(subject.id) !== undefined;
}

/**
 * Names the checks that a new fault is about to take down. A lost machine is known within seconds, and a check needs longer
 * to fail. The first message therefore names these checks, and their failure needs no second message.
 */
import { type Exception, type ExceptionSwitch, holds } from '../findings/exceptions.ts';
import type { Blames } from './blame.ts';
import { doubtOf, doubts, letsRequestsThrough, type Link } from './evidence.ts';
import { type Fault, type GroupingContext, isFullDisk, isStoppedOnRequest, isSuspicion } from './fault.ts';
import type { Graph } from './graph.ts';
import { spreadFaults } from './spread.ts';
import { anyDiskOf, parseSubject, type SubjectId } from './subject.ts';

/** After these times, the checks above a fault have been probed, so that a check without a finding is safe. */
const riskTimes = { withoutVictimMs: 45_000, withVictimMs: 120_000 } as const;
/** A check fails within its interval of a minute and one repeated probe, whereas a workload needs longer to show its harm. */
const probedWithinMs = 75_000;
const maxNames = 8;

const assumedMachineIsNoRisk: Exception<Link> = {
  name: 'assumed-machine-is-no-risk',
  reason:
    'A machine with one of several name servers is lost, which puts no check at risk that is only assumed to use it.',
  mends: 'Story: the loss of one of two machines with cluster DNS puts no other workload at risk',
  applies: ({ cause, isAssumed }) => isAssumed === true && cause.kind.class === 'absence',
};

export const riskExceptions = [assumedMachineIsNoRisk] as const;

/** Returns the names of the checks at risk for each cause that is new. */
export function checksAtRisk(
  all: readonly Fault[],
  causes: Blames['causes'],
  nowMs: number,
  context: GroupingContext,
): Map<Fault, string[]> {
  const harmful = new Set([...causes].flatMap(([victim, { cause }]) => (victim.kind.isHarm ? cause : [])));
  const isNew = (fault: Fault): boolean =>
    nowMs - fault.startMs < riskTimes[harmful.has(fault) ? 'withVictimMs' : 'withoutVictimMs'];
  const faults = all.filter(({ kind }) => kind.effect === 'stops');
  const newCauses = faults.filter(
    (fault) => !causes.has(fault) && isNew(fault) && (harmful.has(fault) || !isSuspicion(fault)),
  );
  const names = new Map(newCauses.map((cause): [Fault, string[]] => [cause, []]));
  if (names.size === 0) return names;
  const failed = new Set(faults.flatMap((fault) => (isSuspicion(fault) && causes.has(fault) ? [] : fault.subject.id)));
  const checks = context.graph.watchedSubjects().filter((check) => !failed.has(check));
  // A deployment may have replaced a server that was stopped on request, and its client needs a minute to learn the successor.
  const certain = faults.filter((fault) => harmful.has(fault) || !isStoppedOnRequest(fault));
  // A check that is at risk has not been probed since the fault, so the checks that need that check are at risk too.
  const linksAt = spreadFaults(certain, checks, context, new Set(checks));
  const hasOutlived = (check: SubjectId, { startMs }: Fault): boolean =>
    nowMs - startMs > probedWithinMs && parseSubject(check).type === 'check';
  for (const check of checks.sort()) {
    const reaching = (linksAt.get(check) ?? []).filter((link) => predictsOutage(link, context.exceptions));
    for (const cause of new Set(reaching.map((link) => causes.get(link.cause)?.cause ?? link.cause))) {
      const known = names.get(cause);
      if (known !== undefined && known.length < maxNames && !hasOutlived(check, cause))
        known.push(parseSubject(check).name);
    }
  }
  return names;
}

/**
 * Returns the newly full disks that lie below a check. Such a disk may harm nobody, so no check is named as at risk.
 * Instead, the first message waits briefly for the probes that harm-search.ts has asked for.
 */
export function disksAwaitingProbes(faults: readonly Fault[], nowMs: number, graph: Graph): Set<Fault> {
  const disks = faults.filter(
    (fault) => isFullDisk(fault) && doubtOf(fault) !== null && nowMs - fault.startMs < riskTimes.withoutVictimMs,
  );
  if (disks.length === 0) return new Set();
  const needed = graph.reachableFrom(graph.watchedSubjects());
  return new Set(disks.filter(({ subject }) => needed.has(anyDiskOf(subject.id) ?? subject.id)));
}

function predictsOutage(link: Link, exceptions: ExceptionSwitch): boolean {
  const isTotal = link.doubt < doubts.possible && !letsRequestsThrough(link) && link.isFailedProbe !== true;
  return isTotal && !holds(assumedMachineIsNoRisk, link, exceptions);
}

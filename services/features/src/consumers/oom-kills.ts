/** Decides whom the kernel killed for lack of memory, and whether the machine or a limit ran out. */
import type { GroupUsage, MemoryEvents } from './cgroups.js';

/** A workload between two scans. */
export interface KillEvidence extends MemoryEvents, Pick<GroupUsage, 'memoryBytes' | 'cacheBytes'> {
  readonly name: string;
  readonly limitBytes: number | null;
  /** Its limit is the sum of those of several containers. */
  readonly hasSeveralLimits: boolean;
  /** Its group is gone, and the values are those of the last scan. */
  readonly hasEnded: boolean;
}

export interface Kill<Victim extends KillEvidence = KillEvidence> {
  /** Null if nothing points to a workload. */
  readonly victim: Victim | null;
  readonly count: number;
  readonly isAtLimit: boolean;
  readonly isCertain: boolean;
}

/** The machine between two scans. */
export interface MachineKills {
  readonly count: number;
  /** Every measurement showed plenty of memory left. A burst between two of them is not seen. */
  readonly hadMemoryLeft: boolean;
  /** An allocation had to reclaim memory of the machine, as it must before the machine runs out. A limit does not cause that. */
  readonly hasStalled: boolean;
  /** The memory of the machine, or 0 if it is unknown. */
  readonly totalBytes: number;
}

/** The kernel drops the page cache of a group before it kills, so a group with more than this share of it had room. */
const maxCacheShare = 0.5;
/** A group that ended above this share of its limit has probably reached it. */
const nearLimitShare = 0.5;
/** The kernel kills the largest process, so a group below this share of the machine's memory has ended for another reason. */
const minVictimShare = 0.02;
/** A group that ended below this share of its limit is not suspected of having reached the limit. */
const minLimitShare = 0.1;

/** The counts of `workloads` are the increases between the scans. `isExact` is that of `Cgroups`. */
export function attributeKills<Victim extends KillEvidence>(
  workloads: readonly Victim[],
  { count: total, hadMemoryLeft, hasStalled, totalBytes }: MachineKills,
  isExact: boolean,
): Kill<Victim>[] {
  const wasAtLimit = (victim: Victim): boolean => {
    if (isExact) return victim.limitHits > 0;
    const hasLimit = victim.limitBytes !== null || victim.hasSeveralLimits;
    return !hasStalled || isSqueezed(victim) || (hasLimit && hadMemoryLeft);
  };
  const counted = workloads
    .filter(({ kills }) => kills > 0)
    .map((victim) => ({ victim, count: victim.kills, isAtLimit: wasAtLimit(victim), isCertain: true }));
  const count = total - counted.reduce((sum, kill) => sum + kill.count, 0);
  if (count <= 0) return counted;
  // The kill has removed the group that counted it, or the victim was in no workload.
  const others = workloads.filter(({ kills }) => kills === 0);
  const suspect = closestToLimit(others);
  const hasEvidence =
    suspect !== null && (isSqueezed(suspect) || shareOf(suspect.memoryBytes, suspect) > nearLimitShare);
  const isAtLimit = hasStalled ? hadMemoryLeft && hasEvidence : workloads.length > 0;
  const ended = others.filter(({ hasEnded, memoryBytes }) => hasEnded && memoryBytes >= minVictimShare * totalBytes);
  return [...counted, { victim: isAtLimit ? suspect : largest(ended, sizeOf), count, isAtLimit, isCertain: false }];
}

function closestToLimit<Victim extends KillEvidence>(workloads: readonly Victim[]): Victim | null {
  const ended = workloads.filter((one) => one.hasEnded && shareOf(one.memoryBytes, one) >= minLimitShare);
  return (
    largest(workloads.filter(isSqueezed), (one) => -shareOf(one.cacheBytes, one)) ??
    largest(ended, (one) => shareOf(one.memoryBytes, one))
  );
}

/** Whether it has hit its limit with little page cache to drop. */
function isSqueezed(one: KillEvidence): boolean {
  return one.limitBytes !== null && one.limitHits > 0 && shareOf(one.cacheBytes, one) < maxCacheShare;
}

function shareOf(bytes: number, { limitBytes }: KillEvidence): number {
  return bytes / (limitBytes ?? Infinity);
}

function sizeOf({ memoryBytes }: KillEvidence): number {
  return memoryBytes;
}

function largest<T>(items: readonly T[], measure: (item: T) => number): T | null {
  return [...items].sort((a, b) => measure(b) - measure(a))[0] ?? null;
}

/**
 * Decides which workload an OOM kill hit, and whether the machine ran out of memory or the workload reached its limit.
 */
import type { GroupUsage, MemoryEvents } from './cgroups.js';

/** What happened to one workload between two scans. */
export interface KillEvidence extends MemoryEvents, Pick<GroupUsage, 'memoryBytes' | 'cacheBytes'> {
  readonly name: string;
  readonly limitBytes: number | null;
  /** True if several containers of the workload have their own memory limits. */
  readonly hasSeveralLimits: boolean;
  /** True if the workload's control group is gone. The other values then come from the last scan that saw the group. */
  readonly hasEnded: boolean;
}

export interface Kill<Victim extends KillEvidence = KillEvidence> {
  /** The workload that was killed; null if no evidence points to a workload. */
  readonly victim: Victim | null;
  readonly count: number;
  readonly isAtLimit: boolean;
  readonly isCertain: boolean;
}

/** What happened to the whole machine between two scans. */
export interface MachineKills {
  readonly count: number;
  /** True if every measurement showed plenty of free memory. A burst between two measurements goes unnoticed. */
  readonly hadMemoryLeft: boolean;
  /**
   * True if an allocation had to reclaim memory machine-wide. Such a stall precedes every machine-wide OOM kill, but a
   * workload's limit does not cause it.
   */
  readonly hasStalled: boolean;
  /** The memory of the machine, or 0 if it is unknown. */
  readonly totalBytes: number;
}

/**
 * The kernel drops a group's page cache before it kills, so a group whose cache exceeds this share of its limit had
 * room.
 */
const maxCacheShare = 0.5;
/** A group that ended above this share of its limit has probably reached it. */
const nearLimitShare = 0.5;
/**
 * The kernel kills the largest process, so a group below this share of the machine's memory has ended for another
 * reason.
 */
const minVictimShare = 0.02;
/** A group that ended below this share of its limit is not suspected of having reached the limit. */
const minLimitShare = 0.1;

/**
 * Attributes the machine's OOM kills to workloads. The counters in `workloads` are increases between two scans.
 * `isExact` comes from `Cgroups.isExact`.
 */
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
  // No group has counted the remaining kills: either the victim's group is gone, or the victim was in no workload.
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

/** Returns true if the workload has hit its limit while it had little page cache to drop. */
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

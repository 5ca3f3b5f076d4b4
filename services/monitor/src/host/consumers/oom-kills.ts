/**
 * Decides which workload an OOM kill hit, and whether the machine ran out of memory or the workload reached its limit.
 */
import type { Units } from '../../machine/systemd.ts';
import { publicUnitName, purposeOf } from '../../machine/unit-names.ts';
import { endedAtMs, memoryLimitOf } from '../../machine/unit-results.ts';
import type { GroupUsage, MemoryEvents } from './cgroups.ts';

export interface Victim {
  readonly name: string;
  readonly limitBytes: number | null;
  /** True if the workload, such as a pod, has more than one container with a memory limit. */
  readonly hasSeveralLimits?: boolean;
  /** True for a pod of another Kubernetes node on the same kernel. */
  readonly isForeign?: boolean;
}

/** One workload's memory usage, and how often it had an OOM kill or hit its memory limit since the previous scan. */
export interface KillEvidence extends Victim, MemoryEvents, Pick<GroupUsage, 'memoryBytes' | 'cacheBytes'> {
  /**
   * True if the workload's cgroup no longer exists. The memory figures then come from the last scan that saw the
   * cgroup.
   */
  readonly hasEnded: boolean;
}

export interface Kill {
  /** The workload that was killed; null if no evidence points to a workload. */
  readonly victim: Victim | null;
  readonly count: number;
  readonly isAtLimit: boolean;
  readonly isCertain: boolean;
  /** True if the kill has made a systemd unit fail, so that the finding about that unit tells of the kill. */
  readonly hasFailedUnit?: boolean;
}

/**
 * The OOM kills of the whole machine between two scans, and the evidence of whether the machine itself lacked memory.
 */
export interface MachineKills {
  readonly count: number;
  /**
   * True if the machine had plenty of free memory in every measurement since OOM kills were last counted. Memory may
   * still have run out briefly between two measurements.
   */
  readonly hadMemoryLeft: boolean;
  /**
   * True if the kernel had to reclaim memory machine-wide. That always happens before an OOM kill for lack of machine
   * memory, but not before a kill at a workload's own limit.
   */
  readonly hasStalled: boolean;
  /** The memory of the machine, or 0 if it is unknown. */
  readonly totalBytes: number;
}

/**
 * A cgroup whose page cache exceeds this fraction of its memory limit was not OOM-killed for that limit, because the
 * kernel would have dropped the cache first.
 */
const maxCacheShare = 0.5;
/**
 * A vanished cgroup that last used more than this fraction of its memory limit was probably OOM-killed at that limit.
 */
const nearLimitShare = 0.5;
/**
 * When the machine runs out of memory, the kernel kills the largest process. So a vanished cgroup is suspected as the
 * victim only if it used at least this fraction of the machine's memory.
 */
const minVictimShare = 0.02;
/**
 * A vanished cgroup that last used less than this fraction of its memory limit is not suspected of having hit the
 * limit.
 */
const minLimitShare = 0.1;

/**
 * Determines which workloads were the victims of the machine's OOM kills. The counters in `workloads` must cover only
 * the time since the previous scan. `isExact` is true for cgroup v2, whose counters prove whether a workload's memory
 * limit caused a kill.
 */
export function attributeKills(
  workloads: readonly KillEvidence[],
  { count: total, hadMemoryLeft, hasStalled, totalBytes }: MachineKills,
  isExact: boolean,
): Kill[] {
  const wasAtLimit = (victim: KillEvidence): boolean => {
    if (isExact) return victim.limitHits > 0;
    const hasLimit = victim.limitBytes !== null || victim.hasSeveralLimits === true;
    return !hasStalled || isSqueezed(victim) || (hasLimit && hadMemoryLeft);
  };
  const counted = workloads
    .filter(({ kills }) => kills > 0)
    .map((victim) => ({ victim, count: victim.kills, isAtLimit: wasAtLimit(victim), isCertain: true }));
  const count = total - counted.reduce((sum, kill) => sum + kill.count, 0);
  if (count <= 0) return counted;
  // Some OOM kills appear in no cgroup's counter, so their victims must be guessed. Either the victim's cgroup no
  // longer exists, or the victim was a process outside any container or service.
  const others = workloads.filter(({ kills }) => kills === 0);
  const suspect = closestToLimit(others);
  const hasEvidence =
    suspect !== null && (isSqueezed(suspect) || shareOf(suspect.memoryBytes, suspect) > nearLimitShare);
  const isAtLimit = hasStalled ? hadMemoryLeft && hasEvidence : workloads.length > 0;
  const ended = others.filter(({ hasEnded, memoryBytes }) => hasEnded && memoryBytes >= minVictimShare * totalBytes);
  return [...counted, { victim: isAtLimit ? suspect : largest(ended, sizeOf), count, isAtLimit, isCertain: false }];
}

/**
 * Replaces guesses by systemd's results. A kill that ends a service also removes the cgroup that has counted the kill.
 * @param sinceMs the time of the previous count of kills, on the clock of systemd's timestamps
 */
export function withUnitResults(
  kills: readonly Kill[],
  units: Units,
  sinceMs: number,
  { hadMemoryLeft, hasStalled }: MachineKills,
): Kill[] {
  const counted = kills.filter(({ isCertain }) => isCertain);
  const guess = kills.find(({ isCertain }) => !isCertain);
  let isExplained = false;
  for (const [unit, properties] of units) {
    if (properties.Result !== 'oom-kill' || endedAtMs(properties) < sinceMs || !unit.endsWith('.service')) continue;
    const victim = { name: publicUnitName(unit), limitBytes: memoryLimitOf(properties) };
    // A unit without automatic restarts that is still stopping is about to fail.
    const isFailing = properties.ActiveState === 'failed' || properties.Restart === 'no';
    const hasFailedUnit = isFailing && purposeOf(unit) === undefined;
    const index = counted.findIndex((kill) => kill.victim?.name === victim.name);
    const isAtLimit = !hasStalled || (victim.limitBytes !== null && hadMemoryLeft);
    const known = counted[index];
    if (known !== undefined) counted[index] = { ...known, hasFailedUnit };
    else if (guess !== undefined)
      counted.push({ victim, count: isExplained ? 1 : guess.count, isAtLimit, isCertain: true, hasFailedUnit });
    isExplained ||= known === undefined;
  }
  return guess === undefined || isExplained ? counted : [...counted, guess];
}

function closestToLimit(workloads: readonly KillEvidence[]): KillEvidence | null {
  const ended = workloads.filter((one) => one.hasEnded && shareOf(one.memoryBytes, one) >= minLimitShare);
  return (
    largest(workloads.filter(isSqueezed), (one) => -shareOf(one.cacheBytes, one)) ??
    largest(ended, (one) => shareOf(one.memoryBytes, one))
  );
}

/** Returns true if the workload has hit its memory limit and had little page cache that the kernel could have freed. */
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

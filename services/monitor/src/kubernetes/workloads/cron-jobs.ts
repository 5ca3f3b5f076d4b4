/**
 * Reports a CronJob that used to succeed, and whose next two runs have had their time without a success. The runs have had
 * their time when they have ended, when their pod cannot be created or started, or after some hours.
 */
import type { ClusterCronJob, WorkloadSnapshot } from '../../platform/kubernetes/cluster.ts';
import type { Obstacle, WorkloadPod } from '../../platform/kubernetes/pods.ts';
import { hangOfCronJob } from '../../records/earlier-texts.ts';
import { unendingRun } from '../../records/kubernetes/report-texts.ts';
import type { CronJobFailure } from '../../records/kubernetes/workload-types.ts';

export const maxReportedCronJobs = 10;
/** A pod that lacks its image or its configuration waits for good, so its run counts as failed after this time. */
const maxBlockedMs = 5 * 60_000;
/** A run may take longer than its interval, and Kubernetes does not say how long earlier runs took. */
const maxLateMs = 6 * 3_600_000;
const lastingObstacles: ReadonlySet<Obstacle | undefined> = new Set(['image', 'image-absent', 'configuration']);

/** Returns the pods of Jobs that cannot start. A pod that only waits for a machine may be queued on purpose. */
export function findBlockedPods(pods: readonly WorkloadPod[], nowMs: number): WorkloadPod[] {
  return pods.filter(
    ({ owner, obstacle, createdAtMs }) =>
      owner === null && lastingObstacles.has(obstacle) && nowMs - createdAtMs >= maxBlockedMs,
  );
}

/** Returns the Jobs, as `namespace/name`, that have no pod because the API server rejects their pods, as a quota may. */
export function findRejectedJobs({ warnings, pods }: Pick<WorkloadSnapshot, 'warnings' | 'pods'>): string[] {
  const jobs = new Set(warnings.flatMap(({ kind, object }) => (kind === 'Job' ? object : [])));
  if (jobs.size === 0 || pods === undefined) return [];
  const podsOfJobs = pods.filter(({ owner }) => owner === null);
  return [...jobs].filter((job) => !podsOfJobs.some((pod) => isPodOfJob(pod, job)));
}

/** What this node has seen of a CronJob since its last success. The times are Unix times. */
interface Wait {
  /** The scheduled times of the first two runs. */
  readonly runsMs: readonly number[];
  /** Since when this node has seen the second run be due. A resumed CronJob starts a run that was due long ago. */
  readonly lateSinceMs: number | undefined;
}

export class CronJobReporter {
  #waits = new Map<string, Wait>();

  /** The status names no failed run, so a report about a first failed run, which is not overdue, is the watchers' memory. */
  report(
    cronJobs: readonly ClusterCronJob[],
    earlier: readonly CronJobFailure[],
    nowMs: number,
    blockedPods: readonly WorkloadPod[] = [],
    rejectedJobs: readonly string[] = [],
  ): CronJobFailure[] {
    const known = new Map(earlier.map((failure) => [failure.name, failure]));
    const previous = this.#waits;
    this.#waits = new Map();
    const reports = cronJobs.flatMap((cronJob): CronJobFailure | [] => {
      const { name, succeededAtMs, isSuspended, activeJobs } = cronJob;
      if (succeededAtMs === null || isSuspended) return [];
      const report = known.get(name);
      if (report?.isOverdue === true && report.sinceMs > succeededAtMs)
        return { ...report, reason: hangOfCronJob(report) };
      const wait = nextWait(cronJob, previous.get(name), report?.sinceMs, nowMs);
      this.#waits.set(name, wait);
      const endedRuns = wait.runsMs.filter((runMs) => activeJobs.every((job) => dueAtMsOf(job) > runMs));
      const jobs = activeJobs.map((job) => `${name.split('/')[0]}/${job}`);
      const isBlocked = blockedPods.some(
        (pod) => pod.createdAtMs > succeededAtMs && jobs.some((job) => isPodOfJob(pod, job)),
      );
      // A quota may queue a run on purpose, so a rejected run counts only after the next run is due.
      const isRejected = jobs.length > 0 && jobs.every((job) => rejectedJobs.includes(job));
      const isLate = nowMs - (wait.lateSinceMs ?? nowMs) >= (isRejected ? maxBlockedMs : maxLateMs);
      const isOverdue = endedRuns.length === 2 || isBlocked || isLate;
      const hangs = isLate && activeJobs.length > 0 && !isRejected;
      if (!isOverdue && endedRuns.length === 0) return [];
      const sinceMs = wait.runsMs[0] ?? cronJob.secondDueAtMs ?? nowMs;
      return { type: 'failed-runs', name, isOverdue, sinceMs, reason: hangs ? unendingRun : '' };
    });
    return reports
      .sort((a, b) => Number(b.isOverdue) - Number(a.isOverdue) || (a.name < b.name ? -1 : 1))
      .slice(0, maxReportedCronJobs);
  }
}

function nextWait(
  cronJob: ClusterCronJob,
  wait: Wait | undefined,
  reportedRunMs: number | undefined,
  nowMs: number,
): Wait {
  const { scheduledAtMs, succeededAtMs, secondDueAtMs = Number.POSITIVE_INFINITY } = cronJob;
  const seenMs = new Set([reportedRunMs ?? 0, ...(wait?.runsMs ?? []), scheduledAtMs]);
  const isLate = nowMs >= secondDueAtMs;
  return {
    runsMs: [...seenMs]
      .filter((runMs) => runMs > (succeededAtMs ?? 0))
      .sort((a, b) => a - b)
      .slice(0, 2),
    lateSinceMs: isLate ? (wait?.lateSinceMs ?? nowMs) : undefined,
  };
}

/** The name of a Job ends with its scheduled time, in minutes since 1970. */
function dueAtMsOf(job: string): number {
  return 60_000 * Number(job.slice(job.lastIndexOf('-') + 1));
}

/** Kubernetes names a pod by the first 58 characters of its Job's name with a hyphen, and a random suffix. */
function isPodOfJob(pod: WorkloadPod, job: string): boolean {
  const [namespace, name] = job.split('/');
  const prefix = `${name}-`.slice(0, 58);
  return pod.name.startsWith(`${namespace}/${prefix}`);
}

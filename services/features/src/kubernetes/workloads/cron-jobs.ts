/**
 * Reports a CronJob that used to succeed, and has no success although two runs were due and have had their time. A run has had
 * its time when it has ended, when its pod cannot start, or after some hours.
 */
import type { ClusterCronJob } from '../../platform/kubernetes/cluster.js';
import type { Obstacle, WorkloadPod } from '../../platform/kubernetes/pods.js';
import { fact, type WorkloadReport } from '../../records/kubernetes/workloads-record.js';

export const maxReportedCronJobs = 10;
/** A pod that lacks its image or its configuration waits for good, so its run counts as failed after this time. */
const maxBlockedMs = 5 * 60_000;
/** A run may take longer than its interval, and Kubernetes does not say how long earlier runs took. */
const maxLateMs = 6 * 3_600_000;
/** The reason in the report about a run that hangs. */
export const unendingRun = 'a run does not end';
const lastingObstacles: ReadonlySet<Obstacle | undefined> = new Set(['image', 'image-absent', 'configuration']);

/** Returns the pods of Jobs that cannot start. A pod that only waits for a machine may be queued on purpose. */
export function findBlockedPods(pods: readonly WorkloadPod[], nowMs: number): WorkloadPod[] {
  return pods.filter(
    ({ owner, obstacle, createdAtMs }) =>
      owner === null && lastingObstacles.has(obstacle) && nowMs - createdAtMs >= maxBlockedMs,
  );
}

export class CronJobReporter {
  /** The running Jobs of each CronJob. Each Job has the latest scheduled time of the round that first saw the Job. */
  #activeJobs = new Map<string, ReadonlyMap<string, number>>();
  /** Since when this node has seen each CronJob run without a success, although its second run was due. */
  #lateSinceMs = new Map<string, number>();

  /**
   * The status names no failed run, so the report about a first failed run is the memory of the watchers. That report
   * becomes overdue when a later run has failed too.
   */
  report(
    cronJobs: readonly ClusterCronJob[],
    earlier: readonly WorkloadReport[],
    nowMs: number,
    blockedPods: readonly WorkloadPod[] = [],
  ): WorkloadReport[] {
    const known = new Map(earlier.flatMap((report) => (report.state === 'run-failed' ? [[report.name, report]] : [])));
    const endedRuns = this.#followRuns(cronJobs);
    const hanging = this.#findHanging(cronJobs, known, nowMs);
    const reports = cronJobs.flatMap(({ name, succeededAtMs, isSuspended, activeJobs }) => {
      if (succeededAtMs === null || isSuspended) return [];
      const hang = hanging.get(name);
      if (hang !== undefined) return hang;
      const first = known.get(name);
      const endedRunAtMs = endedRuns.get(name) ?? 0;
      const blocked = blockedPods.find(
        (pod) => pod.createdAtMs > succeededAtMs && activeJobs.some((job) => isPodOfJob(pod, name, job)),
      );
      if (first !== undefined && first.sinceMs > succeededAtMs)
        return {
          ...first,
          isOverdue: first.isOverdue || endedRunAtMs > first.sinceMs || blocked !== undefined,
          reason: '',
        };
      if (blocked !== undefined) return { ...fact(name, 'run-failed', '', blocked.createdAtMs), isOverdue: true };
      return endedRunAtMs > succeededAtMs ? fact(name, 'run-failed', '', endedRunAtMs) : [];
    });
    return reports
      .sort((a, b) => Number(b.isOverdue) - Number(a.isOverdue) || (a.name < b.name ? -1 : 1))
      .slice(0, maxReportedCronJobs);
  }

  /** The time counts from this node's own observation, because a resumed CronJob at once starts a run that was due long ago. */
  #findHanging(
    cronJobs: readonly ClusterCronJob[],
    known: ReadonlyMap<string, WorkloadReport>,
    nowMs: number,
  ): ReadonlyMap<string, WorkloadReport> {
    const previous = this.#lateSinceMs;
    const reports = new Map<string, WorkloadReport>();
    this.#lateSinceMs = new Map();
    for (const { name, secondDueAtMs = Number.POSITIVE_INFINITY, activeJobs, isSuspended } of cronJobs) {
      if (isSuspended || activeJobs.length === 0 || nowMs < secondDueAtMs) continue;
      const lateSinceMs = previous.get(name) ?? nowMs;
      this.#lateSinceMs.set(name, lateSinceMs);
      const report = known.get(name);
      const isKnown = report?.reason.startsWith(unendingRun) === true;
      // The report about runs that end with a failure keeps its words.
      if (isKnown || (nowMs - lateSinceMs >= maxLateMs && report?.isOverdue !== true))
        reports.set(name, { ...fact(name, 'run-failed', unendingRun, secondDueAtMs), isOverdue: true });
    }
    return reports;
  }

  /**
   * Returns for each CronJob when its latest ended run was due. While runs overlap, a run has ended if its Job has left the
   * list since the previous round.
   */
  #followRuns(cronJobs: readonly ClusterCronJob[]): ReadonlyMap<string, number> {
    const previous = this.#activeJobs;
    const endedRuns = new Map<string, number>();
    this.#activeJobs = new Map();
    for (const { name, scheduledAtMs, activeJobs } of cronJobs) {
      const before = previous.get(name) ?? new Map<string, number>();
      const active = new Map(activeJobs.map((job) => [job, before.get(job) ?? scheduledAtMs]));
      const endedAtMs = [...before].flatMap(([job, dueAtMs]) => (active.has(job) ? [] : dueAtMs));
      endedRuns.set(name, active.size === 0 ? scheduledAtMs : Math.max(0, ...endedAtMs));
      if (active.size > 0) this.#activeJobs.set(name, active);
    }
    return endedRuns;
  }
}

/** Kubernetes names a pod by the first 58 characters of its Job's name with a hyphen, and a random suffix. */
function isPodOfJob(pod: WorkloadPod, cronJob: string, job: string): boolean {
  const [namespace] = cronJob.split('/');
  const prefix = `${job}-`.slice(0, 58);
  return pod.name.startsWith(`${namespace}/${prefix}`);
}

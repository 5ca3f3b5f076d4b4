/** A CronJob of a made-up cluster. Its runs may overlap, as by default. */
import type { ClusterCronJob } from '../../../services/monitor/src/platform/kubernetes/cluster.ts';
import { type Duration, toMs } from './time.ts';

export class MadeUpCronJob {
  /** While this is true, each run ends with a failure. */
  isFailing = false;
  status: ClusterCronJob;
  readonly #intervalMs: number;
  readonly #runMs: number;
  /** The scheduled times of the running Jobs. */
  #runs: number[] = [];

  constructor(name: string, interval: Duration, runTime: Duration) {
    this.status = { name, scheduledAtMs: 0, succeededAtMs: null, activeJobs: [], isSuspended: false };
    this.#intervalMs = toMs(interval);
    this.#runMs = toMs(runTime);
  }

  update(wallMs: number): void {
    const running = this.#runs.filter((dueAtMs) => wallMs < dueAtMs + this.#runMs);
    const hasSucceeded = running.length < this.#runs.length && !this.isFailing;
    const scheduledAtMs = wallMs - (wallMs % this.#intervalMs);
    this.#runs = scheduledAtMs > this.status.scheduledAtMs ? [...running, scheduledAtMs] : running;
    const activeJobs = this.#runs.map((dueAtMs) => `${this.status.name.split('/')[1]}-${dueAtMs / 60_000}`);
    this.status = { ...this.status, scheduledAtMs, activeJobs, ...(hasSucceeded && { succeededAtMs: wallMs }) };
  }
}

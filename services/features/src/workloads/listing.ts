/**
 * Lists all workloads for the web UI. Only their problems are gossiped, so the asked node watches the workloads itself while
 * somebody keeps asking. An elected watcher uses one watch for both purposes.
 */
import type { WorkloadsResponse } from '@starling/contract';
import type { Cluster, OpenCluster, WorkloadWatch } from '../shared/kubernetes/cluster.js';
import type { Scheduler, Task } from '../shared/scheduler.js';

/** The watch ends this long after the last request. */
const lingerMs = 120_000;

export class WorkloadListing {
  readonly #cluster: Cluster;
  readonly #scheduler: Scheduler;
  readonly #isSelected: (namespace: string) => boolean;
  #watch: WorkloadWatch | null = null;
  #isUsedByReporter = false;
  #isOpening = false;
  /** Present while requests keep the watch open. */
  #linger: Task | null = null;

  constructor(cluster: Cluster, scheduler: Scheduler, isSelected: (namespace: string) => boolean) {
    this.#cluster = cluster;
    this.#scheduler = scheduler;
    this.#isSelected = isSelected;
  }

  watchForReporter(opened: OpenCluster): WorkloadWatch {
    this.#isUsedByReporter = true;
    this.#watch ??= opened.watchWorkloads();
    const stop = (): void => {
      this.#isUsedByReporter = false;
      this.#stopIfUnused();
    };
    return { ...this.#watch, stop };
  }

  list(): WorkloadsResponse {
    this.#linger?.cancel();
    this.#linger = this.#scheduler.after(lingerMs, () => this.endRequests());
    if (this.#watch === null && !this.#isOpening) void this.#open();
    const snapshot = this.#watch?.snapshot() ?? 'waiting';
    if (typeof snapshot === 'string') return { state: snapshot, workloads: [] };
    const workloads = snapshot.workloads.flatMap(({ name: fullName, kind, ready, desired, isRollingOut }) => {
      const [namespace = '', name = ''] = fullName.split('/');
      return this.#isSelected(namespace) ? { namespace, name, kind, ready, desired, isRollingOut } : [];
    });
    return { state: 'listed', workloads };
  }

  endRequests(): void {
    this.#linger?.cancel();
    this.#linger = null;
    this.#stopIfUnused();
  }

  async #open(): Promise<void> {
    this.#isOpening = true;
    // After a failure, the answer stays `waiting`, and the next request tries again.
    const opened = await this.#cluster.open().catch(() => null);
    this.#isOpening = false;
    if (opened !== null && this.#linger !== null) this.#watch ??= opened.watchWorkloads();
  }

  #stopIfUnused(): void {
    if (this.#isUsedByReporter || this.#linger !== null) return;
    this.#watch?.stop();
    this.#watch = null;
  }
}

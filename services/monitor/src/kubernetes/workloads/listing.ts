/**
 * Lists all workloads for the web UI. Only their problems are gossiped, so the asked node watches the workloads itself while
 * somebody keeps asking. An elected watcher uses one watch for both purposes.
 */
import { ProblemError } from '@starling/contract';
import { ownerOfName, type PodsResponse, type WorkloadsResponse } from '@starling/monitor/api';
import type { Scheduler, Task } from '@starling/runtime';
import type {
  Cluster,
  ClusterWorkload,
  OpenCluster,
  WorkloadSnapshot,
  WorkloadWatch,
} from '../../platform/kubernetes/cluster.ts';
import type { Amounts } from '../../platform/kubernetes/pods.ts';
import { imageNameOf } from '../../records/kubernetes/report-texts.ts';
import { podListOf, totalsByWorkload } from './pod-list.ts';
import { PodOwners } from './pod-owners.ts';

/** The watch ends this long after the last request. */
const lingerMs = 120_000;
/** The metrics server measures each pod about this often. */
const usageMs = 15_000;
/** The usage of the whole cluster is a large answer, so it is read less often. */
const clusterUsageMs = 60_000;
const allNamespaces = '';
const releasedKinds = ['Deployment', 'StatefulSet', 'DaemonSet'] as const;

export function noPods(state: PodsResponse['state']): PodsResponse {
  return { state, usage: 'unavailable', pods: [], omitted: 0 };
}

export class WorkloadListing {
  readonly #cluster: Cluster;
  readonly #scheduler: Scheduler;
  readonly #options: { readonly configMaps: boolean };
  readonly #isSelected: (namespace: string) => boolean;
  /** The usage of the pods of each namespace that somebody has just looked at. Null without a metrics API. */
  readonly #usage = new Map<string, ReadonlyMap<string, Amounts> | null>();
  readonly #freshUsage = new Set<string>();
  #watch: WorkloadWatch | null = null;
  #isUsedByReporter = false;
  #isOpening = false;
  /** Present while requests keep the watch open. */
  #linger: Task | null = null;

  constructor(cluster: Cluster, scheduler: Scheduler, isSelected: (namespace: string) => boolean, configMaps = false) {
    this.#options = { configMaps };
    this.#cluster = cluster;
    this.#scheduler = scheduler;
    this.#isSelected = isSelected;
  }

  watchForReporter(opened: OpenCluster): WorkloadWatch {
    this.#isUsedByReporter = true;
    this.#watch ??= opened.watchWorkloads(this.#options);
    const stop = (): void => {
      this.#isUsedByReporter = false;
      this.#stopIfUnused();
    };
    return { ...this.#watch, stop };
  }

  /**
   * @param hasLabels true to add the labels, which are most of a large answer
   * @param hasUsage true to add the images of each workload, and what its pods use
   */
  list(hasLabels: boolean, hasUsage = false): WorkloadsResponse {
    const snapshot = this.#snapshot();
    if (typeof snapshot === 'string') return { state: snapshot, workloads: [] };
    const { workloads, workloadOf } = new PodOwners().update(snapshot, 0);
    if (hasUsage) this.#refreshUsage(allNamespaces);
    const totals = totalsByWorkload(hasUsage ? (snapshot.pods ?? []) : [], workloadOf, this.#usage.get(allNamespaces));
    const all = workloads.flatMap((workload) => {
      const { kind, ready, desired, isRollingOut, labels = {} } = workload;
      const [namespace = '', name = ''] = workload.name.split('/');
      return this.#isSelected(namespace)
        ? {
            namespace,
            name,
            kind,
            ready,
            desired,
            isRollingOut,
            ...(hasLabels && { labels }),
            ...(hasUsage && { image: imagesOf(workload).join(', ') }),
            ...totals.get(workload.name),
          }
        : [];
    });
    const releasedKindOf = (kind: string): (typeof releasedKinds)[number] | undefined =>
      releasedKinds.find((released) => released === kind);
    return {
      state: 'listed',
      workloads: all.flatMap((workload) => {
        const kind = releasedKindOf(workload.kind);
        return kind === undefined ? [] : { ...workload, kind };
      }),
      otherWorkloads: all.filter(({ kind }) => releasedKindOf(kind) === undefined),
      ...(hasLabels && { namespaces: (snapshot.namespaces ?? []).filter(({ name }) => this.#isSelected(name)) }),
    };
  }

  /** @throws ProblemError */
  listPods(workload: string): PodsResponse {
    const { namespace } = ownerOfName(workload) ?? {};
    if (namespace === undefined)
      throw new ProblemError('malformed-request', 'Name a workload as namespace/name, such as workload=shop/web.');
    const snapshot = this.#snapshot();
    if (typeof snapshot === 'string') return noPods(snapshot);
    if (!this.#isSelected(namespace)) return noPods('off');
    if (snapshot.pods === undefined) return noPods('forbidden');
    const { workloadOf } = new PodOwners().update(snapshot, 0);
    const pods = snapshot.pods.filter((pod) => workloadOf(pod) === workload);
    if (pods.length > 0) this.#refreshUsage(namespace);
    return podListOf(pods, this.#usage.get(namespace));
  }

  endRequests(): void {
    this.#linger?.cancel();
    this.#linger = null;
    this.#usage.clear();
    this.#stopIfUnused();
  }

  #snapshot(): WorkloadSnapshot | 'waiting' | 'forbidden' {
    this.#linger?.cancel();
    this.#linger = this.#scheduler.after(lingerMs, () => this.endRequests());
    if (this.#watch === null && !this.#isOpening) void this.#open();
    return this.#watch?.snapshot() ?? 'waiting';
  }

  #refreshUsage(namespace: string): void {
    if (this.#freshUsage.has(namespace)) return;
    this.#freshUsage.add(namespace);
    const freshMs = namespace === allNamespaces ? clusterUsageMs : usageMs;
    this.#scheduler.after(freshMs, () => void this.#freshUsage.delete(namespace));
    void this.#watch
      ?.readUsage(namespace)
      .catch(() => null)
      .then((usage) => this.#usage.set(namespace, usage));
  }

  async #open(): Promise<void> {
    this.#isOpening = true;
    // After a failure, the answer stays `waiting`, and the next request tries again.
    const opened = await this.#cluster.open().catch(() => null);
    this.#isOpening = false;
    if (opened !== null && this.#linger !== null) this.#watch ??= opened.watchWorkloads(this.#options);
  }

  #stopIfUnused(): void {
    if (this.#isUsedByReporter || this.#linger !== null) return;
    this.#watch?.stop();
    this.#watch = null;
  }
}

function imagesOf({ declaration }: ClusterWorkload): string[] {
  return [...new Set(declaration?.images.map(({ reference }) => imageNameOf(reference)))];
}

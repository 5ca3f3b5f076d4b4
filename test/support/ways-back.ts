/** Takes the changes of one link, container or workload over the wire, and asks for their way back as a finding does. */
import { DeclaredChanges } from '../../services/monitor/src/kubernetes/workloads/declared-changes.ts';
import { RevisionLog } from '../../services/monitor/src/kubernetes/workloads/revisions.ts';
import type { PassSeries } from '../../services/monitor/src/core/causes/subject.ts';
import type { PlacedChange } from '../../services/monitor/src/past/changes/change-types.ts';
import { changesOfObject } from '../../services/monitor/src/past/changes/cluster-changes.ts';
import { GoodProbes } from '../../services/monitor/src/past/changes/good-probes.ts';
import { type JournalEntry, journalKind } from '../../services/monitor/src/past/changes/record.ts';
import type { WayBack } from '../../services/monitor/src/past/changes/way-back-words.ts';
import { wayBackOf } from '../../services/monitor/src/past/changes/way-back.ts';
import type { ClusterWorkload } from '../../services/monitor/src/platform/kubernetes/cluster.ts';
import { type WorkloadReport, workloadsKind } from '../../services/monitor/src/records/kubernetes/workloads-record.ts';

export type { PlacedChange, WayBack };

/** Keeps what a prober publishes about a site: its latest unbroken series of passes. */
export class ProbeLog {
  #series: PassSeries | undefined;
  #hasFailed = false;

  get good(): GoodProbes {
    const series = this.#series;
    return new GoodProbes([series === undefined ? [] : [{ ...series, maxPauseMs: series.maxPauseMs || Infinity }]]);
  }

  note(hasPassed: boolean, startMs: number, endMs: number = startMs): void {
    const series = this.#hasFailed ? undefined : this.#series;
    this.#hasFailed = !hasPassed;
    if (!hasPassed) return;
    const maxPauseMs = series === undefined ? 0 : Math.max(series.maxPauseMs, endMs - series.lastMs);
    this.#series = { firstMs: series?.firstMs ?? endMs, lastMs: startMs, maxPauseMs };
  }
}

export function changesOfJournal(changes: readonly JournalEntry[]): PlacedChange[] {
  const journal = journalKind.decode(journalKind.encode({ isObserving: true, kernel: '', system: '', changes }));
  return (journal?.changes ?? []).map((change) => ({ ...change, node: 'a', signer: 'a' }));
}

/** Returns the way back that each change would have as the first lead of a finding, oldest first. */
export function waysBackOf(changes: readonly PlacedChange[], probes: GoodProbes): (WayBack | undefined)[] {
  return [...changes].sort((a, b) => a.atMs - b.atMs).map((change) => wayBackOf(change, changes, probes));
}

/** Follows one workload as a watcher of a cluster does. */
export class WorkloadWatcher {
  readonly #declared = new DeclaredChanges();
  readonly #revisions = new RevisionLog();
  readonly #reports = new Map<string, WorkloadReport>();
  #previous: { readonly workload: ClusterWorkload; readonly atMs: number } | undefined;

  see(workload: ClusterWorkload, nowMs: number): void {
    const { workload: before = workload, atMs = nowMs } = this.#previous ?? {};
    for (const report of this.#declared.ofWorkload(before, workload, atMs, nowMs))
      this.#reports.set(workloadsKind.keyOf(report), report);
    this.#revisions.update([workload], atMs, nowMs);
    this.#previous = { workload, atMs: nowMs };
  }

  /** @param namedAtMs the time of a change that an open finding names */
  changes(namedAtMs?: number): PlacedChange[] {
    const { workload, atMs: nowMs = 0 } = this.#previous ?? {};
    const named = namedAtMs === undefined ? [] : [{ subject: workload?.name ?? '', atMs: namedAtMs }];
    const latest = [...this.#reports.values()].sort((a, b) => b.sinceMs - a.sinceMs).slice(0, 3);
    const reports = [...latest, ...this.#revisions.report(named, nowMs).routine];
    const record = workloadsKind.decode(workloadsKind.encode({ scope: 'a', isNotifying: true, reports }));
    return changesOfObject(record?.reports ?? [], 'a');
  }
}

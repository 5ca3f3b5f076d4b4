/**
 * Runs on the elected watchers: remembers from when to when all pods of a workload had one template, and how to return to that
 * template. A watcher does not know whether a site has worked. Every node compares these times with the probes instead.
 */
import { groupBy } from '@starling/contract';
import { isNeededForWayBack, type NamedChange } from '../../core/findings/named-changes.ts';
import { type ClusterWorkload, type Declaration, repositoryFieldOf } from '../../platform/kubernetes/cluster.ts';
import {
  type ChangeFacts,
  type FieldChange,
  noDetails,
  withinRecordLimits,
} from '../../records/kubernetes/declared-change.ts';
import { readRevisions, reportOf, type WorkloadReport } from '../../records/kubernetes/workloads-record.ts';
import { differencesOf, originOf, undoOfRollout } from './declared-changes.ts';

export const revisionLimits = {
  /** A former revision is kept for this long, or while a finding names the change of its workload. */
  keptMs: 20 * 60_000,
  /** The latest revisions of a workload that are published, besides as many from before a named change. */
  ofWorkload: 3,
  /** The workloads with a named change, and the other workloads, whose revisions are published. */
  workloads: 8,
  /** The status of a workload may still look complete for this long after a change of its template. */
  statusLagMs: 6_000,
} as const;

/** Stands for the differences between an inherited revision and a template that has changed again since. */
const unknownField: FieldChange = {
  field: 'the template',
  container: '',
  edit: 'hidden',
  from: '',
  to: '',
  isMasked: false,
};

interface Run {
  /** All watchers give a run the same id. */
  readonly id: string;
  readonly template: string;
  /** A declaration has hashes of possible secrets, and is not handed on. So an inherited run has the agreed difference. */
  readonly source: { readonly declaration: Declaration } | { readonly difference: ChangeFacts };
  readonly sinceMs: number;
  readonly untilMs: number;
  /** The number of the revision, or 0 if it is unknown. Kubernetes gives a template that returns a new number. */
  number: number;
}

interface Followed {
  workload: ClusterWorkload;
  readonly followedSinceMs: number;
  /** The Unix time at which the template was last seen to change, or 0. */
  changedAtMs: number;
  /** The author of the present template. */
  manager: string;
  /** Since when all pods have had the present template; null during its rollout. */
  sinceMs: number | null;
  /** The number of the present template. The controller may assign that number only when the old pods have gone. */
  latestNumber: number;
  /** Oldest first. */
  runs: Run[];
}

export class RevisionLog {
  #followed: ReadonlyMap<string, Followed> = new Map();

  /** @param atMs the Unix time of the previous round, at which a change is dated */
  update(workloads: Iterable<ClusterWorkload>, atMs: number, nowMs: number): void {
    const followed = new Map<string, Followed>();
    for (const workload of workloads) {
      const { name, declaration, revision, revisionHistory, isRollingOut, ready } = workload;
      if (declaration === undefined || revision === '') continue;
      const known = this.#followed.get(name) ?? {
        workload,
        followedSinceMs: nowMs,
        changedAtMs: 0,
        manager: '',
        sinceMs: completionOf(workload, nowMs),
        latestNumber: 0,
        runs: [],
      };
      followed.set(name, known);
      noteTemplate(known, workload, atMs, nowMs);
      if (revisionHistory?.isOfTemplate === true) known.latestNumber = revisionHistory.latest;
      else known.latestNumber = Math.max(known.latestNumber, revisionHistory?.latest ?? 0);
      for (const run of known.runs) if (run.template === templateOf(workload)) run.number = numberOf(workload);
      if (!isRollingOut && ready > 0 && nowMs - known.changedAtMs >= revisionLimits.statusLagMs)
        known.sinceMs ??= nowMs;
    }
    this.#followed = followed;
  }

  /** Adds the revisions that ended before this watcher followed their workloads, given the reports of earlier watchers. */
  inherit(reports: readonly WorkloadReport[]): void {
    for (const [name, own] of groupBy(reports, (report) => report.name)) {
      const known = this.#followed.get(name);
      if (known === undefined) continue;
      // Until this watcher sees a change of the template itself, the other watchers know better.
      if (known.changedAtMs === 0) known.runs = [];
      for (const { id, sinceMs, untilMs, difference } of readRevisions(own)) {
        if (untilMs >= known.followedSinceMs || known.runs.some((run) => run.id === id)) continue;
        const [template = '', firstNumber] = id.split(' ');
        const agreedNumber = Number(difference.undo === 'rollout' ? difference.argument : firstNumber) || 0;
        const number = template === templateOf(known.workload) ? numberOf(known.workload) : agreedNumber;
        known.runs.push({ id, template, source: { difference }, sinceMs, untilMs, number });
      }
      known.runs.sort((a, b) => a.untilMs - b.untilMs);
    }
  }

  /** Forgets the old revisions, and returns the reports about the workloads with a named change, and about the others. */
  report(named: readonly NamedChange[], nowMs: number): Record<'urgent' | 'routine', WorkloadReport[]> {
    const { keptMs, ofWorkload, workloads } = revisionLimits;
    const changed = [...this.#followed.values()].filter(({ runs }) => runs.length > 0);
    for (const known of changed) {
      const needed = known.runs.filter(({ untilMs }) => isNeededForWayBack(known.workload.name, untilMs, named));
      const recent = known.runs.filter(({ untilMs }) => nowMs - untilMs < keptMs);
      const kept = new Set([...needed.slice(-ofWorkload), ...recent.slice(-ofWorkload)]);
      known.runs = known.runs.filter((run) => kept.has(run));
    }
    const latestOf = ({ changedAtMs, runs }: Followed): number => Math.max(changedAtMs, runs.at(-1)?.untilMs ?? 0);
    changed.sort((a, b) => latestOf(b) - latestOf(a) || (a.workload.name < b.workload.name ? -1 : 1));
    const isNamed = ({ workload }: Followed): boolean => named.some(({ subject }) => subject === workload.name);
    return {
      urgent: changed.filter(isNamed).slice(0, workloads).flatMap(reportsOf),
      routine: changed.slice(0, workloads).flatMap(reportsOf),
    };
  }
}

function noteTemplate(known: Followed, workload: ClusterWorkload, atMs: number, nowMs: number): void {
  const { workload: earlier, sinceMs } = known;
  known.workload = workload;
  const before = earlier.declaration;
  const after = workload.declaration;
  if (before === undefined || after === undefined) return;
  // The controller of a StatefulSet renews the revision a moment after the template has changed.
  const hasNewFields = before !== after && differencesOf(before, after).length > 0;
  if (!hasNewFields && earlier.revision === workload.revision) return;
  if (hasNewFields) known.manager = originOf(before, after).manager;
  if (sinceMs !== null) {
    const number = numberOf(earlier);
    const template = templateOf(earlier);
    const id = `${template} ${number}`;
    const run = { id, template, source: { declaration: before }, sinceMs, untilMs: atMs, number };
    known.runs = [...known.runs.filter((other) => other.id !== id), run];
  }
  known.changedAtMs = nowMs;
  known.sinceMs = null;
  known.latestNumber += 1;
}

/** Returns since when all pods have had the present template, if Kubernetes tells that time. */
function completionOf({ completedAtMs, isRollingOut }: ClusterWorkload, nowMs: number): number | null {
  return completedAtMs === undefined || isRollingOut ? null : Math.min(completedAtMs, nowMs);
}

function templateOf({ revision }: ClusterWorkload): string {
  return revision.slice(-12);
}

function numberOf({ revisionHistory }: ClusterWorkload): number {
  return revisionHistory?.isOfTemplate === true ? revisionHistory.latest : 0;
}

function reportsOf(known: Followed): WorkloadReport[] {
  const { name, declaration } = known.workload;
  if (declaration === undefined) return [];
  return known.runs.flatMap((run) =>
    reportOf.revision(name, { ...run, difference: differenceOf(run, declaration, known) }),
  );
}

function differenceOf(run: Run, present: Declaration, known: Followed): ChangeFacts {
  const { workload, latestNumber, changedAtMs, runs } = known;
  const { source } = run;
  const hasReturned = run.template === templateOf(workload);
  const agreed = 'difference' in source && changedAtMs === 0 ? source.difference : undefined;
  // A further rollout may have come while no watcher ran, and the agreed difference is then out of date.
  const mayBeOutdated = hasReturned || runs.every(({ number }) => latestNumber > number + 1);
  if (agreed !== undefined && !mayBeOutdated) return agreed;
  const { manager } = agreed ?? known;
  const unknownFields = hasReturned ? [] : [unknownField];
  const fields = 'declaration' in source ? differencesOf(source.declaration, present) : unknownFields;
  const common = { ...noDetails, type: 'rollout', kind: workload.kind, manager } as const;
  const change = { ...common, ...undoOfRollout(manager, present, fields) };
  if (change.undo !== 'rollout') return change;
  // The number of newer revisions is at most the difference of the numbers.
  const newer = latestNumber - run.number;
  // After `kubectl replace --force`, the numbers begin anew, and an old number will come to mean another template.
  const isKept = run.number > 0 && newer > 0 && newer <= (workload.revisionHistory?.limit ?? 0);
  if (isKept) return { ...change, argument: String(run.number) };
  const images = fields.filter(({ container }) => container !== '');
  const isOfImage = ({ field }: (typeof fields)[number]): boolean =>
    images.some((image) => field === image.field || field === repositoryFieldOf(image.container));
  const withImages = withinRecordLimits({ ...change, fields: images });
  return fields.every(isOfImage) && withImages.others === 0 ? withImages : change;
}

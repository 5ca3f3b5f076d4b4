/**
 * Keeps the rollouts, stops and scalings of the last day, and chooses which of them an elected watcher
 * publishes. A large cluster has more changes than fit into a record, so the changes that can explain a fault come first.
 */
import { groupBy } from '@starling/contract';
import type { ApplicationMap } from '../../records/kubernetes/pod-edges.ts';
import {
  isChangeDetail,
  isEvent,
  isOfRevision,
  isScaling,
  type WorkloadReport,
  workloadsKind,
} from '../../records/kubernetes/workloads-record.ts';

export const changeLimits = {
  kept: 5_000,
  keptMs: 86_400_000,
  /** The changes of workloads with a fault, and of what these workloads need. */
  suspected: 25,
  /** The latest changes, whatever their age. */
  latest: 25,
  /** An autoscaler must not displace the rollouts. */
  scalings: 8,
  /** The changes that a finding of the next minutes could still name as preceding. */
  recent: 100,
  recentMs: 20 * 60_000,
  /** The reports of changed fields are long, so only this many suspected and this many latest objects have priority. */
  detailed: 8,
  /** A rollout that is being repaired has a few reports of changed fields. */
  detailsOfObject: 3,
  /** The reports about former revisions, of which two describe one revision. */
  revisions: 400,
} as const;

const { keyOf } = workloadsKind;

/** A report that is dated further ahead would never be replaced. */
const clockToleranceMs = 60_000;

export interface ChangeRound {
  /** The workloads that are dead or stuck, whose calls fail, or whose Service has a fault. */
  readonly troubled: readonly string[];
  /** The workloads behind checks. A watcher does not know whether a check fails. */
  readonly checked: readonly string[];
  readonly map: ApplicationMap;
  /** Returns the workloads behind a Service. */
  readonly backersOf: (service: string) => readonly string[];
  readonly nowMs: number;
}

export class ChangeLog {
  /** Newest first. A workload has at most one change of each type. */
  #changes: readonly WorkloadReport[] = [];
  /** The reports of changed fields, and of the ends of rollouts. Newest first. */
  #details: readonly WorkloadReport[] = [];

  /** The agreed reports about former revisions, by their keys. The latest addition comes last. */
  readonly #revisions = new Map<string, WorkloadReport>();

  get revisions(): WorkloadReport[] {
    return [...this.#revisions.values()];
  }

  /** The revisions, and then the changes, newest first. */
  get all(): WorkloadReport[] {
    return [...this.revisions, ...[...this.#changes, ...this.#details].sort((a, b) => b.sinceMs - a.sinceMs)];
  }

  /** Adds the changes and revisions among the reports of other nodes. An older change does not replace a newer change. */
  inherit(reports: readonly WorkloadReport[], nowMs: number): void {
    const past = reports.filter(({ sinceMs }) => sinceMs <= nowMs + clockToleranceMs);
    for (const report of past.filter(isOfRevision)) this.#revisions.set(keyOf(report), report);
    for (const key of [...this.#revisions.keys()].slice(0, -changeLimits.revisions)) this.#revisions.delete(key);
    const changes = past.filter((report) => isEvent(report) || isChangeDetail(report));
    const names = new Set(changes.map(({ name }) => name));
    const known = [...this.#changes, ...this.#details].filter(({ name }) => names.has(name));
    const timesMs = new Map(known.map((report) => [keyOf(report), report.sinceMs]));
    const news = changes.filter((change) => change.sinceMs > (timesMs.get(keyOf(change)) ?? -1));
    if (news.length > 0) this.add(news, nowMs);
  }

  /** Forgets the changes of the objects that are no longer watched. */
  retain(isWatched: (name: string) => boolean): void {
    this.#changes = this.#changes.filter(({ name }) => isWatched(name));
    this.#details = this.#details.filter(({ name }) => isWatched(name));
  }

  add(changes: readonly WorkloadReport[], nowMs: number): void {
    this.#changes = merge(changes.filter(isEvent), this.#changes, nowMs);
    this.#details = merge(changes.filter(isChangeDetail), this.#details, nowMs);
  }

  /** A full record may omit `furtherDetails`, then `routine`, and then `details`. A change can be in two lists. */
  report(round: ChangeRound): Record<'urgent' | 'details' | 'routine' | 'furtherDetails', WorkloadReport[]> {
    const byObject = [...groupBy(this.#details, ({ name }) => name).values()];
    const recentObjects = byObject.filter(([latest]) => round.nowMs - latest.sinceMs < changeLimits.recentMs);
    const distances =
      this.#changes.length + this.#details.length > changeLimits.scalings
        ? distancesFromFaults(round)
        : new Map<string, number>();
    const distanceOf = ({ name }: WorkloadReport): number => distances.get(name) ?? 0;
    const near = this.#changes.filter(({ name }) => distances.has(name)).sort((a, b) => distanceOf(a) - distanceOf(b));
    const all = withFewScalings(this.#changes);
    const recent = all.filter(({ sinceMs }) => round.nowMs - sinceMs < changeLimits.recentMs);
    const distanceOfObject = ({ name }: WorkloadReport): number =>
      Math.min(...[name, ...round.backersOf(name)].map((workload) => distances.get(workload) ?? Infinity));
    const nearObjects = recentObjects
      .filter(([latest]) => distanceOfObject(latest) < Infinity)
      .sort(([a], [b]) => distanceOfObject(a) - distanceOfObject(b));
    const latestOf = (reports: readonly WorkloadReport[]): WorkloadReport[] =>
      reports.slice(0, changeLimits.detailsOfObject);
    const objects = [...nearObjects.slice(0, changeLimits.detailed), ...byObject.slice(0, changeLimits.detailed)];
    return {
      details: objects.flatMap(latestOf),
      furtherDetails: [...nearObjects, ...recentObjects].slice(0, changeLimits.recent).flatMap(latestOf),
      urgent: [...withFewScalings(near).slice(0, changeLimits.suspected), ...all.slice(0, changeLimits.latest)],
      routine: recent.slice(0, changeLimits.recent),
    };
  }
}

/** Returns the reports of the last day, newest first. A new report replaces the known report with the same key. */
function merge(news: readonly WorkloadReport[], known: readonly WorkloadReport[], nowMs: number): WorkloadReport[] {
  const replaced = new Set(news.map(keyOf));
  const earlier = news.length === 0 ? known : known.filter((old) => !replaced.has(keyOf(old)));
  return [...news, ...earlier]
    .filter(({ sinceMs }) => nowMs - sinceMs < changeLimits.keptMs)
    .sort((a, b) => b.sinceMs - a.sinceMs || (a.name < b.name ? -1 : 1))
    .slice(0, changeLimits.kept);
}

function withFewScalings(changes: readonly WorkloadReport[]): WorkloadReport[] {
  let scalings = 0;
  return changes.filter((change) => !isScaling(change) || ++scalings <= changeLimits.scalings);
}

/** Returns for each workload that may cause a fault how many calls lie between the fault and that workload. */
function distancesFromFaults({ troubled, checked, map, backersOf }: ChangeRound): Map<string, number> {
  const distances = new Map(troubled.map((workload) => [workload, 0]));
  for (const workload of checked) if (!distances.has(workload)) distances.set(workload, 1);
  // The iterator of a Map also visits the entries that the loop adds, so this is a breadth-first search.
  for (const [caller, distance] of distances)
    for (const { target, state } of map.byCaller.get(caller) ?? [])
      for (const workload of state === 'idle' && distance > 0 ? [] : backersOf(target))
        if (!distances.has(workload)) distances.set(workload, distance + 1);
  return distances;
}

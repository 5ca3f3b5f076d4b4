/** Tells whether the watchers of a cluster would still report a fault of a workload or a Service. */
import type { Finding } from '@starling/monitor/api';
import { parseSubject } from '../../core/causes/subject.ts';
import { workloadOf } from '../../core/incidents/outcome.ts';
import type { Verdict } from '../../core/incidents/problem.ts';
import type { FinderView } from '../../records/finder-view.ts';
import { namespaceFilter } from '../../platform/kubernetes/selection.ts';
import { type ReportedCluster, reportedClusters } from '../../records/kubernetes/reported-clusters.ts';
import {
  readNamespaceLists,
  reportOf,
  type WorkloadReport,
  workloadsKind,
} from '../../records/kubernetes/workloads-record.ts';

type View = Pick<FinderView, 'nodes' | 'record' | 'asOf' | 'isReached'>;

/**
 * - `unwatched`: the watch is switched off, has lost its rights, or leaves out the namespace.
 * - `unknown`: the watchers have no answer from the API server, are starting, or have more dead workloads than they can name.
 */
type WorkloadWatch = 'watched' | 'unwatched' | 'unknown';

/** The limit of a report's name. A list that was cut would leave out namespaces that are watched. */
const maxListBytes = 253;

/** Returns the report by which a watcher tells the other nodes which namespaces it leaves out. */
export function selectionReports(namespaces: string): WorkloadReport[] {
  return namespaces === '*' || namespaces.length > maxListBytes ? [] : [reportOf.namespaceList(namespaces)];
}

/** A finding about a workload is not resolved unless the watchers of its cluster would still report the fault. */
export function endOfWorkload(vanished: Finding, view: FinderView): Verdict | undefined {
  const workload = workloadOf(vanished);
  const watch = workload === undefined ? 'watched' : watchOfWorkload(workload, scopeOf(vanished, workload), view);
  if (watch === 'unknown') return { state: 'unknown' };
  return watch === 'unwatched' ? { state: 'ended', outcome: 'withdrawn', withdrawal: 'unwatched' } : undefined;
}

/** The id of a finding about a workload ends with the scope of its cluster. The ids of findings about Services do not. */
function scopeOf({ id, cause, about = '' }: Finding, workload: string): string | undefined {
  const prefix = `${cause}:${workload}:`;
  return parseSubject(about).type === 'workload' && id.startsWith(prefix) ? id.slice(prefix.length) : undefined;
}

/**
 * @param name a workload or a Service, as `namespace/name`
 * @param scope the cluster of the workload. Without it, any cluster counts.
 */
function watchOfWorkload(name: string, scope: string | undefined, view: View): WorkloadWatch {
  const clusters = reportedClusters(view).filter((cluster) => cluster.scope === (scope ?? cluster.scope));
  const watches = clusters.map((cluster) => watchIn(cluster, name, view));
  return (['watched', 'unknown'] as const).find((watch) => watches.includes(watch)) ?? 'unwatched';
}

function watchIn({ problems, access, scope }: ReportedCluster, name: string, view: View): WorkloadWatch {
  // During a rollout, the reports lose their quorum before the new list of namespaces has one, so one watcher is enough.
  const lists = view.nodes
    .flatMap(({ id, state }) => (state === 'alive' ? (view.record(workloadsKind, id) ?? []) : []))
    .flatMap((record) => (record.scope === scope ? readNamespaceLists(record.reports) : []));
  const [namespace = '', ownName] = name.split('/');
  if (ownName !== undefined && lists.some((list) => !namespaceFilter(list)(namespace))) return 'unwatched';
  // The report that counts the dead workloads beyond the limit of a record names no namespace.
  if (problems.some((problem) => problem.type === 'outage' && !problem.name.includes('/')))
    return ownName === undefined ? 'watched' : 'unknown';
  if (access === 'listed') return 'watched';
  return access === 'no-right' ? 'unwatched' : 'unknown';
}

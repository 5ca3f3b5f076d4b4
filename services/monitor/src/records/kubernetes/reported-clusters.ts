/** The workloads, Services and machines of each Kubernetes cluster, as far as the watchers of the cluster agree. */
import { derived } from '../../platform/derived.ts';
import type { FinderView } from '../finder-view.ts';
import { agreeOnReports, membersByScope } from './agreement.ts';
import { machinesKind } from './machines-record.ts';
import type { ClusterState, ReportedService, ReportedWorkload, WorkloadAccess } from './workload-types.ts';
import { readClusterState, type WorkloadReport, workloadsKind } from './workloads-record.ts';

export interface ReportedCluster extends ClusterState {
  readonly scope: string;
  /** True if most nodes of the cluster are set to notify about workloads. */
  readonly isNotifying: boolean;
  /** The reports on which the watchers agree, for storing them and for `readHistory`. */
  readonly reports: readonly WorkloadReport[];
  /** The ids of the nodes of the cluster, including the absent nodes. */
  readonly members: readonly string[];
}

type View = Pick<FinderView, 'nodes' | 'record' | 'asOf' | 'isReached'>;

/** Returns the Kubernetes clusters whose nodes are set to watch workloads. */
export const reportedClusters = derived((view: View): readonly ReportedCluster[] => {
  return [...membersByScope(workloadsKind, view.nodes, view)].map(([scope, members]): ReportedCluster => {
    const { reports, isConfirmed } = agreeOnReports(workloadsKind, members, view.isReached);
    // A lying node could claim to be the only node of another cluster, so a lone watcher counts only in its own cluster.
    const isTrusted = isConfirmed || view.record(workloadsKind, view.asOf.node)?.scope === scope;
    const alive = members.filter(({ node }) => node.state === 'alive');
    const notifying = alive.filter(({ node }) => view.record(workloadsKind, node.id)?.isNotifying === true);
    const trusted = isTrusted ? reports : [];
    return {
      ...readClusterState(trusted),
      scope,
      isNotifying: notifying.length > alive.length / 2,
      reports: trusted,
      members: members.map(({ node }) => node.id),
    };
  });
});

/**
 * Returns the view without the nodes of other Kubernetes clusters, whose workloads and Services may have the same names.
 * The default is the cluster of this node.
 */
export function clusterViewOf(view: FinderView, scope = view.record(workloadsKind, view.asOf.node)?.scope): FinderView {
  const nodes = view.nodes.filter(({ id }) => (view.record(workloadsKind, id)?.scope ?? scope) === scope);
  return scope === undefined || nodes.length === view.nodes.length ? view : { ...view, nodes };
}

/** Returns the state of all clusters of a view together. `clusterViewOf` keeps namesakes in other clusters out. */
export const reportedState = derived((view: View): ClusterState => {
  const [first, ...others] = reportedClusters(view);
  if (first !== undefined && others.length === 0) return first;
  return readClusterState(reportedClusters(view).flatMap(({ reports }) => reports));
});

const unreportedWorkload: ReportedWorkload = {
  problems: [],
  isFinishing: false,
  checks: [],
  machines: [],
  podDetails: {},
  rolledOutAtMs: undefined,
  stoppedAtMs: undefined,
};
const unreportedService: ReportedService = { faults: [], workloads: [] };

export function reportedWorkload(view: View, name: string): ReportedWorkload {
  return reportedState(view).workloads.get(name) ?? unreportedWorkload;
}

export function reportedService(view: View, name: string): ReportedService {
  return reportedState(view).services.get(name) ?? unreportedService;
}

export type WorkloadCoverage = 'watched' | 'switched off' | 'no right to list them' | 'no answer from the API server';

const coverages: Readonly<Record<WorkloadAccess, WorkloadCoverage>> = {
  listed: 'watched',
  'no-right': 'no right to list them',
  'no-answer': 'no answer from the API server',
};

/** Tells for each Kubernetes cluster whether its workloads are watched, or why they are not. */
export function workloadCoverage(view: View): WorkloadCoverage[] {
  return [...membersByScope(machinesKind, view.nodes, view).keys()].map((scope) => {
    const cluster = reportedClusters(view).find((reported) => reported.scope === scope);
    return cluster === undefined ? 'switched off' : coverages[cluster.access];
  });
}

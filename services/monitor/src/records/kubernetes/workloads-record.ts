/** Workloads records (kind 34): what the watchers of a Kubernetes cluster know about its workloads (PROTOCOL 4.17). */
import { groupBy } from '@starling/contract';
import type { FinderView } from '../finder-view.js';
import { codecOf, field } from '@starling/telemetry/records/fields';
import { agreeOnReports, membersByScope } from './agreement.js';
import { machinesKind } from './machines-record.js';
import { reportFactsField } from './report-facts.js';
import {
  maxRecordBytes,
  maxReports,
  type Report,
  reportField,
  scopeField,
  type WatcherKind,
  type WatcherRecord,
} from './reports.js';
import { firstItemsOf } from '@starling/telemetry/records/shrinking';
import { derived } from '@starling/telemetry/records/derived';

/**
 * What a report says about the workload in its `name`:
 * - `died`: the workload was available, and has no ready pod. `down`: the workload has not been available so far.
 * - `stuck`: the rollout has passed its deadline, and pods are still ready.
 * - `finishes`: the containers are restarted because they exit with 0, which is no fault.
 * - `serves`: the workload is behind the Service of the check that `reason` names.
 * - `placed`: the workload needs the machine that `reason` names.
 * - `detail`: `reason` is a fact about a pod of the workload, such as `restarts=3`.
 * - `run-failed`: the runs of this CronJob have failed since `sinceMs`. The report is overdue from the second run on,
 *   or once the pod of a run has been unable to start for five minutes.
 * - `rollout`, `stopped`: the workload was rolled out, or was scaled to zero or deleted, at `sinceMs`.
 * - `scaled`: the workload was scaled at `sinceMs`, as `reason` says.
 * - `changed`: fields of the workload, Service or Ingress changed at `sinceMs`, as `facts.change` says.
 * - `settled`: the latest rollout of the workload was complete at `sinceMs`.
 * - `ran`, `replaced`: all pods had the revision in `reason` from `sinceMs` on, or until `sinceMs` (former-revisions.ts).
 * - `labelled`: the workload, or the namespace in `name`, has the label in `reason`, such as `team=pay`.
 *
 * These states name a Service:
 * - `leads`: the Service leads to the workload in `reason`. The default is the workload of the same name.
 * - `unready`: its workloads have no ready pod. `unserved`: the Service has no server for the reason in `reason`.
 * - `checked`: the check in `reason` probes the Service, which is `unserved`.
 * - `awaited`: the workload in `reason` was using this headless Service when the Service lost its pods by a scale to zero.
 *
 * These states name neither:
 * - `blocked`: pods cannot start on the machine in `name`, or on any machine if `name` is empty.
 * - `watched`, `forbidden`: the watcher has listed the workloads, or lacks the right to do so.
 * - `notifies`: the findings about Services and CronJobs cause notifications.
 * - `selects`: the watcher looks only at the namespaces of the list in `name`, such as `shop,team-*`.
 */
const workloadStates = [
  'died',
  'down',
  'stuck',
  'finishes',
  'serves',
  'placed',
  'rollout',
  'stopped',
  'blocked',
  'watched',
  'forbidden',
  'leads',
  'unready',
  'unserved',
  'checked',
  'detail',
  'run-failed',
  'notifies',
  'scaled',
  'selects',
  'labelled',
  'awaited',
  'changed',
  'settled',
  'ran',
  'replaced',
] as const;

export type WorkloadState = (typeof workloadStates)[number];
export type WorkloadReport = Report<WorkloadState>;

export function fact(name: string, state: WorkloadState, reason = '', sinceMs = 0): WorkloadReport {
  return { name, state, isOverdue: false, sinceMs, reason };
}

export interface WorkloadsRecord extends WatcherRecord {
  /** Whether dead workloads and pods that cannot start cause notifications. */
  readonly isNotifying: boolean;
  /** Empty unless this node is among the few that watch the Kubernetes API. */
  readonly reports: readonly WorkloadReport[];
}

const recordField = field.mapped(
  field.object({
    scope: scopeField,
    isStarting: field.boolean,
    isNotifying: field.boolean,
    reports: field.extendedList<WorkloadReport, 'facts'>(reportField(workloadStates), maxReports, {
      facts: [reportFactsField, {}],
    }),
  }),
  (record: WorkloadsRecord) => ({ ...record, isStarting: record.isStarting === true }),
  ({ isStarting, ...record }): WorkloadsRecord => (isStarting ? { ...record, isStarting } : record),
);

export const workloadsKind: WatcherKind<WorkloadsRecord, WorkloadState> = {
  name: 'workloads',
  number: 34,
  priority: 'essential',
  isPublishedAtStart: true,
  shrinks: firstItemsOf<WorkloadsRecord>('some workloads and Services', 'reports'),
  summary: 'From a few nodes of a Kubernetes cluster: dead workloads, pods that cannot start, and rollouts.',
  examples: [
    { scope: '5f1c0a9e3b7d2c48', isNotifying: false, reports: [], isStarting: true },
    {
      scope: '5f1c0a9e3b7d2c48',
      isNotifying: true,
      reports: [
        {
          name: 'shop/pay',
          state: 'died',
          isOverdue: true,
          sinceMs: 1_795_521_600_000,
          reason: '0 of 2 pods are ready',
        },
        { name: 'shop/pay', state: 'rollout', isOverdue: false, sinceMs: 1_795_521_590_000, reason: '' },
      ],
    },
    {
      scope: '5f1c0a9e3b7d2c48',
      isNotifying: true,
      reports: [
        {
          ...fact('shop/pay', 'died', 'its pods keep failing: the containers crash', 1_795_521_600_000),
          facts: { obstacle: 'crash', desiredPods: 2, isRecurring: true },
        },
        { ...fact('shop/db', 'unserved', 'was scaled to zero'), facts: { isScaledToZero: true } },
        {
          ...fact('shop/pay', 'changed', '0|Deployment|1|shop|helm|the image of app went from pay:1 to pay:2'),
          facts: {
            change: {
              type: 'rollout',
              kind: 'Deployment',
              undo: 'helm',
              argument: 'shop',
              manager: 'helm',
              deleted: '',
              fields: [
                {
                  field: 'the image of app',
                  container: 'app',
                  edit: 'replaced',
                  from: 'ghcr.io/example/pay:1',
                  to: 'ghcr.io/example/pay:2',
                  isMasked: false,
                },
              ],
              reads: [],
              others: 0,
            },
          },
        },
      ],
    },
  ],
  ...codecOf(recordField),
  maxBytes: maxRecordBytes,
  showsFault: ({ reports }) =>
    reports.some(({ state }) => state === 'died' || state === 'blocked' || state === 'unserved'),
  reportsOf: ({ reports }) => reports,
};

export interface ReportedCluster {
  readonly scope: string;
  /** True if most nodes of the cluster are set to notify about workloads. */
  readonly isNotifying: boolean;
  /** The reports on which the watchers agree. */
  readonly reports: readonly WorkloadReport[];
  /** The ids of the nodes of the cluster, including the absent nodes. */
  readonly members: readonly string[];
}

type View = Pick<FinderView, 'nodes' | 'record' | 'asOf' | 'isReached'>;

/** Returns the Kubernetes clusters whose nodes are set to watch workloads. */
export const reportedClusters = derived((view: View): readonly ReportedCluster[] => {
  return [...membersByScope(workloadsKind, view.nodes, view)].map(([scope, members]): ReportedCluster => {
    const { reports, isConfirmed } = agreeOnReports(members, view.isReached);
    // A lying node could claim to be the only node of another cluster, so a lone watcher counts only in its own cluster.
    const isTrusted = isConfirmed || view.record(workloadsKind, view.asOf.node)?.scope === scope;
    const alive = members.filter(({ node }) => node.state === 'alive');
    const notifying = alive.filter(({ node }) => view.record(workloadsKind, node.id)?.isNotifying === true);
    return {
      scope,
      isNotifying: notifying.length > alive.length / 2,
      reports: isTrusted ? reports : [],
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

const reportsByName = derived((view: View): ReadonlyMap<string, readonly WorkloadReport[]> =>
  groupBy(
    reportedClusters(view).flatMap((cluster) => cluster.reports),
    (report) => report.name,
  ),
);

/** Returns the agreed reports about the workload and the Service of one name. */
export function reportsAbout(view: View, name: string): readonly WorkloadReport[] {
  return reportsByName(view).get(name) ?? [];
}

export type WorkloadCoverage = 'watched' | 'switched off' | 'no right to list them' | 'no answer from the API server';

/** Tells for each Kubernetes cluster whether its workloads are watched, or why they are not. */
export function workloadCoverage(view: View): WorkloadCoverage[] {
  return [...membersByScope(machinesKind, view.nodes, view).keys()].map((scope) => {
    const states = reportedClusters(view)
      .find((cluster) => cluster.scope === scope)
      ?.reports.map(({ state }) => state);
    if (states === undefined) return 'switched off';
    if (states.includes('watched')) return 'watched';
    return states.includes('forbidden') ? 'no right to list them' : 'no answer from the API server';
  });
}

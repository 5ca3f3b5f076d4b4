/**
 * Finds dead workloads and pods that cannot start in a Kubernetes cluster (docs/detect/kubernetes.md).
 *
 * Three elected nodes watch the Deployments, StatefulSets and DaemonSets. The status of a workload decides whether the
 * workload is dead. Warning events only give the reason, because a healthy cluster has hundreds of them. Comparing the
 * machines and the workloads that meet the same obstacle shows where the fault lies:
 *
 *     shop/pay: 0 of 2 pods are ready: the image cannot be pulled
 *     node-2: pods cannot start: no pod address is left; they start on the other machines
 *     Kubernetes cannot start pods: an admission webhook does not answer
 */
import { readDuration, readOneOf, readText, setting } from '@starling/runtime';
import type { Feature, RunningFeature } from '../feature.js';
import { countFitting, maxRecordBytes } from '../shared/kubernetes/reports.js';
import { daemonSetSettings } from '../shared/kubernetes/settings.js';
import { ClusterWatcher } from '../shared/kubernetes/watcher.js';
import { workloadsKind } from '../shared/kubernetes/workloads-record.js';
import { roomForYieldingRecords } from '../shared/record-room.js';
import { dnsCheck, workloadFindings, workloadGraph } from './findings.js';
import { WorkloadListing } from './listing.js';
import { WorkloadReporter } from './reporter.js';
import { namespaceFilter, serviceOfHost } from './selection.js';

const settings = {
  ...daemonSetSettings,
  workloads: setting(
    'WORKLOADS',
    'off',
    readOneOf('off', 'show', 'notify'),
    'With `DAEMON_SET`: reports Kubernetes workloads without a ready pod, and pods that cannot start; every member can read their names. `show` sends no notification about them, and `notify` does.',
  ),
  workloadNamespaces: setting(
    'WORKLOAD_NAMESPACES',
    '*',
    readText(
      /^!?(?:[a-z0-9-]{1,63}\*?|\*)(?:,!?(?:[a-z0-9-]{1,63}\*?|\*)){0,255}$/,
      'a list such as shop,team-*,!team-test',
    ),
    'With `WORKLOADS`: the watched namespaces, separated by commas. A name may end in `*`, and a leading `!` excludes it.',
  ),
  workloadGrace: setting(
    'WORKLOAD_GRACE',
    '150s',
    readDuration(10_000, 86_400_000),
    'With `WORKLOADS`: how long a workload may be without a ready pod. Two fifths of this time apply if an event shows a lasting obstacle.',
  ),
} as const;

/** How often a watcher computes the room that its other records leave for the reports. */
const roomIntervalMs = 60_000;

export const workloadsFeature: Feature<typeof settings> = {
  settings,
  start: (context): RunningFeature => {
    const { daemonSet, workloads, workloadNamespaces, workloadGrace } = context.settings;
    const presenting = { findings: workloadFindings, graph: workloadGraph };
    const cluster = daemonSet === null || workloads === 'off' ? null : context.machine.cluster(daemonSet);
    if (cluster === null)
      return { ...presenting, handlers: { listWorkloads: () => ({ state: 'off', workloads: [] }) } };
    const checkedServices = (): ReadonlyMap<string, string> =>
      new Map([
        [dnsCheck, 'kube-system/kube-dns'],
        ...(context.policy()?.checks ?? []).flatMap(({ name, target }): [string, string][] => {
          const service = serviceOfHost(target.host);
          return service === null ? [] : [[name, service]];
        }),
      ]);
    const options = {
      clock: context.clock,
      graceMs: workloadGrace,
      isSelected: namespaceFilter(workloadNamespaces),
      checkedServices,
    };
    const listing = new WorkloadListing(cluster, context.scheduler, options.isSelected);
    let roomBytes = maxRecordBytes;
    context.scheduler.every(roomIntervalMs, () => {
      const own = context.network.record(workloadsKind, context.self.id);
      if (own !== undefined && own.reports.length > 0)
        roomBytes = roomForYieldingRecords(context) + workloadsKind.encode(own).length;
      else roomBytes = maxRecordBytes;
    });
    const watcher = new ClusterWatcher(context, cluster, {
      subject: 'workloads',
      kind: workloadsKind,
      idleIntervalMs: 5_000,
      startReporter: (opened) => new WorkloadReporter(listing.watchForReporter(opened), options),
      recordOf: (common, reports) => ({
        ...common,
        isNotifying: workloads === 'notify',
        reports: reports.slice(0, countFitting(reports, roomBytes)),
      }),
    });
    return {
      ...presenting,
      handlers: { listWorkloads: () => listing.list() },
      onEvent: ({ type }) => {
        if (type === 'member-changed') watcher.hurry();
      },
      stop: () => {
        watcher.stop();
        listing.endRequests();
      },
    };
  },
};

/**
 * Finds dead workloads and pods that cannot start in a Kubernetes cluster (docs/monitor/kubernetes.md).
 *
 * Three elected nodes watch the Deployments and all other owners of pods. The status of a workload decides whether the
 * workload is dead. Warning events only give the reason, because a healthy cluster has hundreds of them. Comparing the
 * machines and the workloads that meet the same obstacle shows where the fault lies:
 *
 *     shop/pay: 0 of 2 pods are ready: the image cannot be pulled
 *     node-2: pods cannot start: no pod address is left; they start on the other machines
 *     Kubernetes cannot start pods: an admission webhook does not answer
 *
 * Each machine publishes which Services its workloads call. The watchers add what is behind each Service (services.ts), and
 * every node joins both into the map of the application, so that the deepest failing workload is the cause (calls.ts).
 */
import { readBoolean, readDuration, readOneOf, readText, setting } from '@starling/runtime';
import { settingNames } from '../../manifest.ts';
import { labelKeysOf } from '../../core/policy/owner-selector.ts';
import type { Feature, RunningFeature } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { currentViewOf } from '../../core/findings/finder.ts';
import { namedChangesOf } from '../../core/findings/named-changes.ts';
import { servicesOfFailingEntrances } from '../../records/entrances/agreed.ts';
import { applicationMapOf } from '../../records/kubernetes/pod-edges.ts';
import { daemonSetSettings, workloadSettings } from '../../platform/kubernetes/settings.ts';
import { ClusterWatcher } from '../common/cluster-watcher.ts';
import { clusterViewOf } from '../../records/kubernetes/reported-clusters.ts';
import type { WorkloadAccess } from '../../records/kubernetes/workload-types.ts';
import { readAccess, readCronJobFailures, workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { selectionReports } from './watched-workloads.ts';
import { noteBlindSpot, noteRead } from '@starling/telemetry/records';
import { maxReportedCronJobs } from './cron-jobs.ts';
import { workloadFindings, workloadGraph } from './findings.ts';
import { openChangeLog } from './lasting-changes.ts';
import { noPods, WorkloadListing } from './listing.ts';
import { WorkloadReporter } from './reporter.ts';
import { dnsCheck } from './services.ts';
import { namespaceFilter, serviceOfHost } from '../../platform/kubernetes/selection.ts';
import { derived } from '../../platform/derived.ts';

const settings = {
  ...daemonSetSettings,
  ...workloadSettings,
  applications: setting(
    settingNames.applications,
    'notify',
    readOneOf('show', 'notify'),
    'With `WORKLOADS=notify`: whether callers that cannot reach a Service, and failing CronJobs, cause notifications.',
  ),
  configMapChanges: setting(
    settingNames.configMapChanges,
    'false',
    readBoolean,
    'With `WORKLOADS`: watches the ConfigMaps, so that a message can name the key that changed before a fault. No value is published. Needs the right to list and watch ConfigMaps.',
  ),
  dnsService: setting(
    settingNames.dnsService,
    'kube-system/kube-dns',
    readText(/^[a-z0-9-]{1,63}\/[a-z0-9-]{1,63}$/, 'of the form namespace/name'),
    'With `WORKLOADS`: the Service of cluster DNS, whose dead workload is then the cause of failing DNS.',
  ),
  workloadGrace: setting(
    settingNames.workloadGrace,
    '150s',
    readDuration(10_000, 86_400_000),
    'With `WORKLOADS`: how long a workload may be without a ready pod. Two fifths of this time apply if an event shows a lasting obstacle.',
  ),
} as const;

/** @param silencedLabelKeys returns the keys of the labels by which silences select namespaces and workloads */
interface OwnNeeds extends Needs<'policy' | 'handOver' | 'findings' | 'lastFindings'> {
  readonly silencedLabelKeys: (context: Needs<'network'>) => string[];
}

export const workloadsFeature: Feature<typeof settings, OwnNeeds> = {
  settings,
  start: async (context): Promise<RunningFeature> => {
    const { daemonSet, workloads, workloadNamespaces, workloadGrace, applications, dnsService } = context.settings;
    const presenting = { findings: derived(workloadFindings), graph: workloadGraph };
    const cluster = daemonSet === null || workloads === 'off' ? null : context.machine.cluster(daemonSet);
    if (cluster === null)
      return {
        ...presenting,
        handlers: { listWorkloads: () => ({ state: 'off', workloads: [] }), listPods: () => noPods('off') },
      };
    const checkedServices = (): ReadonlyMap<string, string> =>
      new Map([
        [dnsCheck, dnsService],
        ...(context.policy()?.checks ?? []).flatMap(({ name, target }): [string, string][] => {
          const service = serviceOfHost(target.host);
          return service === null ? [] : [[name, service]];
        }),
        ...servicesOfFailingEntrances(currentViewOf(context.network), cluster.scope),
      ]);
    const options = {
      clock: context.clock,
      graceMs: workloadGrace,
      isSelected: namespaceFilter(workloadNamespaces),
      checkedServices,
      applicationMap: () => applicationMapOf(clusterViewOf(currentViewOf(context.network))),
      notifiesAboutApplications: applications === 'notify',
      labelKeys: () => {
        const { routes = [], windows = [], mutes = [] } = context.policy() ?? {};
        const selectors = [...routes, ...windows, ...mutes].map(({ on = {} }) => on);
        return [...new Set([...labelKeysOf(selectors), ...context.silencedLabelKeys(context)])].sort();
      },
      namedChanges: () => namedChangesOf(context.lastFindings(), ''),
      workloadsWithFindings: () =>
        context
          .findings()
          .flatMap(({ owners = [] }) => owners.map(({ namespace, workload = '' }) => `${namespace}/${workload}`)),
    };
    const changes = await openChangeLog(context, cluster.scope);
    let reporter: WorkloadReporter | undefined;
    const listing = new WorkloadListing(
      cluster,
      context.scheduler,
      options.isSelected,
      context.settings.configMapChanges,
    );
    const watcher = new ClusterWatcher(context, cluster, {
      subject: 'workloads',
      kind: workloadsKind,
      idleIntervalMs: 5_000,
      startReporter: (opened) => (reporter = new WorkloadReporter(listing.watchForReporter(opened), options, changes)),
      recordOf: (common, found) => {
        const forbidden = found.length === 0 ? [] : (reporter?.forbiddenNamespaces ?? []);
        const selection = [workloadNamespaces, ...forbidden.map((namespace) => `!${namespace}`)].join();
        const reports = found.length === 0 ? found : [...selectionReports(selection), ...found];
        noteRights(context, readAccess(found), forbidden);
        const { lacksPods = false, lacksLabels = false } = found.length > 1 ? (reporter?.gaps ?? {}) : {};
        noteBlindSpot(context, 'the pods of operators', lacksPods ? 'the pods cannot be listed' : null);
        noteBlindSpot(context, 'the labels of some workloads', lacksLabels ? 'too many have a fault' : null, 'limit');
        const lacksPolicies = found.length > 0 && reporter?.gaps.lacksPolicies === true;
        noteBlindSpot(
          context,
          'changes of NetworkPolicies',
          lacksPolicies ? 'no right to list them' : null,
          'no-right',
        );
        const hasRoomForJobs = readCronJobFailures(found).length < maxReportedCronJobs;
        noteBlindSpot(
          context,
          'further failing CronJobs',
          hasRoomForJobs ? null : `the limit is ${maxReportedCronJobs}`,
          'limit',
        );
        return { ...common, isNotifying: workloads === 'notify', reports };
      },
    });
    return {
      ...presenting,
      handlers: {
        listWorkloads: ({ query }) => listing.list(query.labels === 'true', query.usage === 'true'),
        listPods: ({ query }) => listing.listPods(query.workload ?? ''),
      },
      lookForCause: (subjects) => {
        if (reporter !== undefined && subjects.some(({ type }) => type === 'service' || type === 'check'))
          watcher.hurry();
      },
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

/** A node without reports is no watcher, or has no answer of the API server, and so knows nothing about the rights. */
function noteRights(
  context: Parameters<typeof noteRead>[0],
  access: WorkloadAccess,
  forbiddenNamespaces: readonly string[],
): void {
  const isWatched = access === 'listed';
  if (access !== 'no-answer')
    noteRead(context, 'Kubernetes workloads', isWatched ? null : 'no right to list them', 'no-right');
  else noteBlindSpot(context, 'Kubernetes workloads', null);
  const error = forbiddenNamespaces.length === 0 ? null : `no role in ${forbiddenNamespaces.join(', ')}`;
  if (isWatched) noteRead(context, 'some namespaces', error, 'no-right');
  else noteBlindSpot(context, 'some namespaces', null);
}

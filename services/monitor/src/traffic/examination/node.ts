/**
 * Finds the leads of a symptom when all services still run (docs/monitor/incidents.md).
 *
 * Every node has the graph and all findings, so each node can tell by itself whether one of its services lies below a
 * symptom (examiner.ts). The node then samples the connections of these units, containers and pods (sampler.ts), their processes and, if the
 * operator allows it, their logs (log-judge.ts), and publishes one report for each service. Every node follows the reports
 * from the symptom down to the deepest service with a sign, which joins the sites above it into one incident (culprits.ts).
 * The signs of all services become leads (observations.ts):
 *
 *     shop is down; postgresql on db-1 keeps its clients waiting
 *     1. postgresql on db-1 keeps its clients waiting (up to 77 s)
 *     2. app on web-1 logs new errors, 30 a minute: "the query has timed out"
 *
 * When a site fails, the other services of its machines are examined too (other-services.ts). One sample a minute supplies
 * the baseline, which takes no wait from below a symptom (usual-waits.ts). That sample also finds a stuck or frozen client
 * that no check covers.
 */
import { noteBlindSpot } from '@starling/telemetry/records';
import type { Feature, FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { logSettings } from '../../platform/foreign-text/settings.ts';
import { daemonSetSettings, workloadSettings } from '../../platform/kubernetes/settings.ts';
import { consumerSettings } from '@starling/telemetry/machine';
import { publishesNames } from '../../machine/settings.ts';
import { tagOf } from '../../records/served-ports.ts';
import { serviceReportsKind } from '../common/service-reports.ts';
import { dependenciesKind } from '../../records/used-ports.ts';
import { Examiner } from './examiner.ts';
import { withCulprits } from './findings.ts';
import { startLogJudge } from './log-access.ts';
import { withObservations } from './observations.ts';
import { examinePods, withPodErrors } from './pods.ts';
import { Baselines, usualWaitsFile } from './saved-waits.ts';
import { withTrails } from './trail.ts';
import { openWorkloadWaits, publishWorkloadWaits } from './workload-waits.ts';

const settings = {
  ...logSettings,
  ...consumerSettings,
  ...daemonSetSettings,
} as const;

export const examinationFeature: Feature<typeof settings, Needs<'handOver' | 'findings' | 'graph'>> = {
  settings,
  start: async (context) => {
    const { machine, self } = context;
    const { logs, consumers, daemonSet } = context.settings;
    if (machine.host.system.type !== 'Linux') return { review: withCulprits };
    const showsNames = publishesNames(consumers, machine);
    const saved = await context.state(usualWaitsFile);
    const scope = daemonSet === null ? undefined : machine.cluster(daemonSet)?.scope;
    const baselines = new Baselines(
      saved.loaded,
      scope === undefined ? undefined : await openWorkloadWaits(context, scope),
    );
    if (scope !== undefined) publishWorkloadWaits(context, baselines);
    saved.track(() => baselines.toSaved(context.clock.now().wallMs));
    const examiner = new Examiner(context, logs ? startLogJudge(context, showsNames) : null, showsNames, baselines);
    wakeForLateEdges(context, examiner);
    return {
      review: withCulprits,
      lookForCause: (subjects) => {
        const isConcerned = subjects.some(({ type, node }) => node === self.id || type === 'workload');
        if (isConcerned || examiner.isStarting) examiner.wake();
      },
      // A service that has ended is no symptom, but its last lines may say why it ended.
      ...(logs && { lookForHarm: () => examiner.wake() }),
    };
  },
};

/** A new node learns an edge to this machine only while its service waits, after the search for a cause has passed. */
function wakeForLateEdges({ network, self }: FeatureContext, examiner: Examiner): void {
  network.onRecord(dependenciesKind, (client, { uses }) => {
    const waits = network.record(serviceReportsKind, client)?.flatMap((report) => report.waits) ?? [];
    const isOwnPort = (port: number): boolean => uses.some((use) => use.port === port && use.server === tagOf(self.id));
    if (waits.some(({ port }) => isOwnPort(port))) examiner.wake();
  });
}

const podSettings = { logs: settings.logs, ...daemonSetSettings, ...workloadSettings } as const;

export const podExaminationFeature: Feature<typeof podSettings, Needs<'findings' | 'graph'>> = {
  settings: podSettings,
  start: (context) => {
    const { logs, workloads, daemonSet } = context.settings;
    // The chart mounts the logs only into a pod that sees its machine.
    const seesMachine = context.machine.root !== '' || context.machine.host.system.container !== 'pod';
    if (!logs && workloads !== 'off' && daemonSet !== null && seesMachine)
      noteBlindSpot(context, 'error lines of workloads', 'chart: node.logs=false', 'pod-logs-off');
    return { review: withPodErrors, ...(logs && workloads !== 'off' && { lookForHarm: examinePods(context) }) };
  },
};

/** The trail and the leads of an incident are known only after the grouping, which is a later stage of the review. */
export const trailFeature: Feature = {
  start: () => ({
    review: (findings, view, graph) => withObservations(withTrails(findings, view, graph), view, graph),
    reviewStage: 'annotate',
  }),
};

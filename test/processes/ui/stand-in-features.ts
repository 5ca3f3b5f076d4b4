/** The features of a made-up node: the real finders and handlers, over the records that the made-up nodes publish. */
import type {
  CheckInfo,
  CheckResult,
  ChecksResponse,
  ListedWorkload,
  MonitorRouteHandlers,
  PodsResponse,
} from '@starling/monitor/api';
import { type FinderView, finderViewOf } from '../../../services/monitor/src/core/findings/finder.ts';
import type { Findings } from '../../../services/monitor/src/core/findings/findings.ts';
import { fromHex } from '@starling/gossip';
import { changeHandlers } from '../../../services/monitor/src/past/changes/handlers.ts';
import { withPrecedingChanges } from '../../../services/monitor/src/past/changes/preceding.ts';
import { checkFindings } from '../../../services/monitor/src/traffic/checks/findings.ts';
import { VerdictMemory } from '../../../services/monitor/src/traffic/checks/verdict-memory.ts';
import { reportCheck } from '../../../services/monitor/src/traffic/checks/report.ts';
import { slotMs } from '../../../services/monitor/src/platform/probes/strip.ts';
import { type CheckVerdict, verdictsOf } from '../../../services/monitor/src/traffic/checks/verdicts.ts';
import { clusterHealthFindings } from '../../../services/monitor/src/kubernetes/cluster-health/findings.ts';
import { clusterCheckRows } from '../../../services/monitor/src/kubernetes/cluster-health/rows.ts';
import { expectationHandlers } from '../../../services/monitor/src/host/expectations/handlers.ts';
import { countExpected } from '../../../services/monitor/src/host/expectations/scope.ts';
import { coverageHandlers } from '../../../services/monitor/src/alerting/gaps/coverage.ts';
import type { RetireRequests } from '../../../services/monitor/src/host/expectations/retire-requests.ts';
import type { PolicyInForce } from '../../../services/monitor/src/core/policy/policy.ts';
import { contextOf } from '../../../services/monitor/src/core/feature/context.fixture.ts';
import { Deliveries } from '../../../services/monitor/src/alerting/notifications/deliveries.ts';
import { keyOf } from '../../../services/monitor/src/alerting/notifications/told-counts.ts';
import { listGraph } from '../../../services/monitor/src/core/causes/listing.ts';
import { checkGraph } from '../../../services/monitor/src/traffic/checks/graph.ts';
import { dependencyFindings } from '../../../services/monitor/src/traffic/dependencies/findings.ts';
import { dependencyGraph } from '../../../services/monitor/src/traffic/dependencies/graph.ts';
import { portUnitGraph, suspicionFindings } from '../../../services/monitor/src/host/expectations/evidence.ts';
import { withServiceFacts } from '../../../services/monitor/src/host/expectations/service-facts.ts';
import { workloadFindings, workloadGraph } from '../../../services/monitor/src/kubernetes/workloads/findings.ts';
import { findingsOfView } from '../../support/monitor-view.ts';
import type { MadeUpNetwork } from './made-up-network.ts';
import { shopReceivers } from './made-up-shop.ts';
import { madeUpTrace } from './made-up-trace.ts';
import type { MadeUpView } from './made-up-view.ts';
import { reportHandlersOf } from './stand-in-reports.ts';
import { seriesHandlersOf } from './stand-in-series.ts';

/** Makes up the pods of a workload. A pod that is not ready has run out of memory before. */
function podsOf({ name = '', ready = 0, desired = 0 }: Partial<ListedWorkload> = {}): PodsResponse {
  const created = new Date(Date.now() - 3_600_000).toISOString();
  const pods = Array.from({ length: desired }, (_, index) => ({
    name: `${name}-7c9f8d6b5-x${index}k2p`,
    machine: `app-${1 + (index % 2)}`,
    isReady: index < ready,
    created,
    limits: { cpuCores: 0.5, memoryBytes: 2 ** 28 },
    ...(index < ready
      ? { state: 'Running', restarts: 0, usage: { cpuCores: 0.12, memoryBytes: 2 ** 27 * (1 + 0.45 * index) } }
      : {
          state: 'ImagePullBackOff',
          restarts: 2,
          lastExit: { container: 'main', code: 137, reason: 'OOMKilled', time: created },
        }),
  }));
  return { state: 'listed', usage: 'read', pods, omitted: 0 };
}

/** Adds made-up totals, in which a check that is down has had no other outage. */
function withHistory(check: CheckInfo): CheckInfo {
  const downSeconds = check.state === 'down' ? (Date.now() - Date.parse(check.since ?? '')) / 1_000 : 0;
  const totalsOf = (days: number): NonNullable<CheckInfo['history']>['day'] => ({
    availability: 1 - downSeconds / (days * 86_400),
    durationSeconds: check.durationSeconds,
    observedSeconds: days * 86_400,
  });
  return { ...check, history: { day: totalsOf(1), month: totalsOf(30), year: totalsOf(364) } };
}

/** Makes up a result for each minute of the last half hour. */
function recentResultsOf({ state, since, durationSeconds }: CheckInfo): CheckResult[] {
  return Array.from({ length: 30 }, (_, i) => {
    const time = new Date(Date.now() - (29 - i) * 60_000).toISOString();
    const isDown = state === 'down' && time >= (since ?? '');
    return { time, failingShare: Number(isDown), durationSeconds: (durationSeconds ?? 0.02) * (1 + (i % 3) / 10) };
  });
}

export function featuresOf(
  network: MadeUpNetwork,
  ownView: MadeUpView,
): { readonly findings: Findings; readonly handlers: Partial<MonitorRouteHandlers> } {
  const { self, state } = ownView;
  const { shop } = network;
  const workloads = shop?.workloads ?? [];
  const findings = findingsOfView(state);
  const verdicts = (view: FinderView): CheckVerdict[] => (shop === null ? [] : verdictsOf(shop.assignment, view));
  findings.add({ findings: (view) => suspicionFindings(view, 0), graph: portUnitGraph });
  findings.add({ review: withServiceFacts, reviewStage: 'filter' });
  findings.add({ findings: dependencyFindings, graph: dependencyGraph });
  if (shop !== null) {
    findings.log.restore(shop.pastIncidents);
    findings.add({
      findings: (view) => [...checkFindings(verdicts(view), view, new VerdictMemory()), ...clusterHealthFindings(view)],
      graph: (view) => checkGraph(() => verdicts(view), view),
    });
    findings.add({ findings: workloadFindings, graph: workloadGraph });
    findings.add({ review: withPrecedingChanges, reviewStage: 'annotate' });
    const deliveries = new Deliveries(() => shopReceivers);
    const keys = findings.current().map((finding) => fromHex(keyOf(finding)) ?? new Uint8Array());
    deliveries.onRecord(
      network.views[0]?.self.id ?? '',
      keys.map((key) => ({ key, count: 1 })),
    );
    findings.add({ review: (present, view) => deliveries.annotate(present, view), reviewStage: 'annotate' });
  }
  // The list of gaps reads only the checks of the policy.
  const policy = (): PolicyInForce => ({ checks: [...(shop?.assignment.keys() ?? [])] }) as unknown as PolicyInForce;
  const context = {
    ...contextOf({ self: { id: self.id, name: self.name } }),
    network: state,
    clock: state,
    policy,
    graph: () => findings.graph(),
  };
  const { listExpectations } = expectationHandlers(context, {} as RetireRequests);
  const listChecks = (): ChecksResponse => {
    const view = finderViewOf({ asOf: state.asOf(), nodes: state.statuses(), record: state.record.bind(state) });
    const own = verdicts(view).map((verdict) => withHistory(reportCheck(verdict, view)));
    return { asOf: view.asOf, slotSeconds: slotMs / 1_000, checks: [...own, ...clusterCheckRows(view)] };
  };
  const handlers: Partial<MonitorRouteHandlers> = {
    ...(listExpectations && { listExpectations }),
    ...coverageHandlers({ ...context, findings: () => findings.current(), countExpected }),
    ...changeHandlers(context, () => Promise.resolve()),
    ...seriesHandlersOf(shop, ownView),
    listChecks,
    getCheck: ({ params }) => {
      const { checks, ...rest } = listChecks();
      const check = checks.find(({ name }) => name === params.id) as CheckInfo;
      const month = new Date(Date.now() - 31 * 86_400_000).toISOString().slice(0, 7);
      const totals = { availability: 1 - 677 / 2_592_000, durationSeconds: 0.084, observedSeconds: 2_592_000 };
      return { ...rest, check, recent: recentResultsOf(check), months: [{ month, ...totals }] };
    },
    getGraph: ({ query }) => {
      const view = finderViewOf({ asOf: state.asOf(), nodes: state.statuses() });
      const graph = listGraph(findings.graph(), findings.current(), view, query.node);
      return { ...graph, edges: [...graph.edges, ...(query.node === undefined ? (shop?.edges ?? []) : [])] };
    },
    getTrace: ({ query }) => madeUpTrace(ownView, network.overlay, query.origin),
    listHostServices: () => ({ asOf: state.asOf(), machines: shop?.hostServices() ?? [], omittedMachines: 0 }),
    listSilences: () => ({ asOf: state.asOf(), silences: [] }),
    testNotifications: () => ({ asOf: state.asOf(), sinks: shopReceivers.map((name) => ({ name, error: null })) }),
    tryCheck: ({ query }) => {
      const reason = query.url?.endsWith('/health') ? null : 'HTTP status 404';
      return {
        asOf: state.asOf(),
        hasPassed: reason === null,
        reason,
        status: reason === null ? 200 : 404,
        durationSeconds: 0.042,
      };
    },
    listWorkloads: () => ({ state: workloads.length > 0 ? 'listed' : 'off', workloads }),
    listPods: ({ query }) => podsOf(workloads.find(({ namespace, name }) => `${namespace}/${name}` === query.workload)),
    getScheduling: () =>
      workloads.length > 0
        ? { state: 'read', isCordoned: true, taints: ['node.kubernetes.io/unschedulable:NoSchedule'] }
        : { state: 'elsewhere', isCordoned: false, taints: [] },
    getNetwork: () => ({
      asOf: state.asOf(),
      ...network.overlay.published(self),
      badLinks: network.badLinks(),
      findings: [],
    }),
  };
  const checkResults = (name: string): CheckResult[] =>
    listChecks().checks.flatMap((check) => (check.name === name ? recentResultsOf(check) : []));
  return { findings, handlers: { ...handlers, ...reportHandlersOf({ self, state }, findings, checkResults) } };
}

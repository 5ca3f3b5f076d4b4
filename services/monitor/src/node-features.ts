/**
 * The diagram of the monitor: its features, and what each feature gets besides the context. A feature can use only what the
 * node gives, and what an earlier line has returned, so a wrong order does not compile. Telemetry gives its own features
 * what they need, so their lines only fix the time of the start, and add what the monitor knows.
 */
import { coverageFeature } from './alerting/gaps/node.ts';
import { notificationsFeature } from './alerting/notifications/node.ts';
import { watchSentMessages } from './alerting/notifications/sent-messages.ts';
import { silencedLabelKeys } from './alerting/silences/label-keys.ts';
import { silencesFeature } from './alerting/silences/node.ts';
import { graphFeature } from './core/causes/node.ts';
import { type AddedStarters, listFeatures, type ListOffers } from '@starling/telemetry/feature';
import { allFeatures } from '@starling/telemetry/past';
import type { Findings } from './core/findings/findings.ts';
import type { NodeServices } from './core/feature/needs.ts';
import { policyFeature } from './core/policy/node.ts';
import { conditionsFeature } from './core/rules/node.ts';
import { consumersFeature } from './host/consumers/node.ts';
import { dockerFeature } from './host/docker/node.ts';
import { findExpectedPort } from './host/expectations/expected-ports.ts';
import { expectationsFeature } from './host/expectations/node.ts';
import { countExpected } from './host/expectations/scope.ts';
import { resourcesFeature } from './host/forecasts/node.ts';
import { jobsFeature } from './host/jobs/node.ts';
import { appMetricsFeature } from './host/applications/node.ts';
import { chartGapsFeature } from './kubernetes/chart-gaps.ts';
import { clusterHealthFeature } from './kubernetes/cluster-health/node.ts';
import { clusterCheckRows } from './kubernetes/cluster-health/rows.ts';
import { machinesFeature } from './kubernetes/machines/node.ts';
import { containersFeature } from './kubernetes/pods/node.ts';
import { workloadsFeature } from './kubernetes/workloads/node.ts';
import { meshFeature } from './members/links/node.ts';
import { catchingUpFindings } from './members/presence/catching-up.ts';
import { membershipFeature } from './members/presence/node.ts';
import { restartsFeature } from './members/restarts/node.ts';
import { reportedRevocationsFeature } from './members/revocations/node.ts';
import { changesDuring } from './past/changes/during.ts';
import { changesFeature } from './past/changes/node.ts';
import { reportsFeature } from './past/reports/node.ts';
import { returnsFeature } from './past/returns/node.ts';
import { recordAdvisers } from './record-advisers.ts';
import { checksFeature } from './traffic/checks/node.ts';
import { containerLinksFeature } from './traffic/dependencies/containers/node.ts';
import { dependenciesFeature } from './traffic/dependencies/node.ts';
import { examinationFeature, podExaminationFeature, trailFeature } from './traffic/examination/node.ts';
import { requestsFeature } from './traffic/requests/node.ts';

const features = {
  policy: policyFeature,
  appMetrics: appMetricsFeature,
  changes: changesFeature,
  chartGaps: chartGapsFeature,
  checks: checksFeature,
  clusterHealth: clusterHealthFeature,
  conditions: conditionsFeature,
  consumers: consumersFeature,
  containerLinks: containerLinksFeature,
  containers: containersFeature,
  coverage: coverageFeature,
  dependencies: dependenciesFeature,
  docker: dockerFeature,
  examination: examinationFeature,
  expectations: expectationsFeature,
  graph: graphFeature,
  jobs: jobsFeature,
  machines: machinesFeature,
  membership: membershipFeature,
  mesh: meshFeature,
  notifications: notificationsFeature,
  podExamination: podExaminationFeature,
  reports: reportsFeature,
  requests: requestsFeature,
  resources: resourcesFeature,
  restarts: restartsFeature,
  returns: returnsFeature,
  revocations: reportedRevocationsFeature,
  silences: silencesFeature,
  trail: trailFeature,
  workloads: workloadsFeature,
};

export const nodeFeatures = listFeatures(allFeatures, { features, firstHooks: ['handover', 'policy'], connect });

// Timers that are due together run in the order of the starts, so a moved line can shift the times in the fleet's stories.
async function connect(
  start: AddedStarters<typeof allFeatures, typeof features>,
  node: NodeServices,
  evaluator: Findings,
): Promise<ListOffers> {
  const { nodesWithout, isRevoked, isWatched, probes, links, storage, registry, history } = node;
  const { explanations, lookForCause, retire } = node;
  const {
    findings,
    graph,
    problems,
    lastFindings,
    lastGraph,
    loggedIncidents,
    adoptIncidents,
    holdFindings,
    exceptions,
  } = evaluator.results;

  evaluator.consult({ ...recordAdvisers, findWhileHeld: catchingUpFindings });
  const { handOver, askPeersAgain } = await start.handover();
  // The peers are asked in the order of the starts, and the evaluation waits for the answers to this feature.
  const { lastHeardMs } = await start.returns({
    networkPast: node.networkPast,
    handOver,
    askPeersAgain,
    loggedIncidents,
    adoptIncidents,
    holdFindings,
    onStall: (stall) => evaluator.log.onStall(stall),
  });
  const { policy, noteLapse } = await start.policy();
  evaluator.consult({ policy, removalOf: node.removalOf });
  const { storedSeries } = await start.series({ customMetrics: () => policy()?.history });
  const { rule, adoptedPrograms } = await start.conditions({ policy, storedSeries, explanations, nodesWithout });
  evaluator.consult({ rule });

  await start.appMetrics({ probes, adoptedPrograms });
  await start.changes({ policy, rule, graph, lastFindings });
  await start.chartGaps();
  const { checks, checkResults, siteTimeline, provideSuccesses } = await start.checks({
    policy,
    handOver,
    findings,
    graph,
    lastFindings,
    lastGraph,
    lookForCause,
    probes,
    registry,
    findExpectedPort,
    builtInChecks: clusterCheckRows,
  });
  await start.clusterHealth({ probes });
  await start.consumers({ rule, isWatched, registry });
  await start.containerLinks();
  await start.containers();
  const { gapCount } = await start.coverage({
    policy,
    findings,
    registry,
    countExpected,
    startBlindSpots: node.startBlindSpots,
  });
  await start.dependencies({ lookForCause, probes, dial: node.dial });
  await start.docker();
  await start.examination({ handOver, findings, graph });
  await start.expectations({ policy, rule, graph, probes });
  await start.graph({ policy, findings, graph });
  await start.history({ lastHeardMs });
  await start.jobs();
  await start.machines({ retire });
  await start.ephemeral();
  await start.membership({ policy, lastFindings, problems, links, retire, removalOf: node.removalOf });
  await start.mesh({ rule, findings, nodesWithout, links, connections: node.connections });
  const { explainEnd } = await start.restarts();
  const { isAnnounced } = await start.notifications({
    policy,
    noteLapse,
    gapCount,
    explainEnd,
    withSilences: evaluator.results.withSilences,
    findings,
    problems,
    loggedIncidents,
    handOver,
    exceptions,
    storage,
    registry,
    questions: node.questions,
    openReceiverTransport: node.openReceiverTransport,
  });
  evaluator.consult({ isAnnounced });
  await start.podExamination({ findings, graph });
  await start.reports({
    noteLapse,
    checkResults,
    siteTimeline,
    findings,
    lastGraph,
    loggedIncidents,
    history,
    isRevoked,
    allIncidents: () => node.withSignedIncidents(evaluator.incidents()),
    changesOf: changesDuring,
    watchMessages: watchSentMessages,
  });
  await start.requests({
    policy,
    handOver,
    provideSuccesses,
    lastFindings,
    loggedIncidents,
    isWatched,
    probes,
    registry,
  });
  await start.resources();
  await start.revocations({ noteLapse, isRevoked, setRevoked: node.setRevoked });
  await start.seeds({ noteLapse });
  evaluator.consult(await start.silences({ policy, noteLapse, findings, problems, exceptions, isRevoked, handOver }));
  await start.traces();
  await start.trail();
  await start.workloads({ policy, handOver, findings, lastFindings, silencedLabelKeys });
  return { checks, noteLapse };
}

/** The list of the kinds of records that the monitor publishes, one line each. */
export { clusterHealthKind } from './kubernetes/cluster-health/record.ts';
export { rulesKind } from './core/rules/rules-record.ts';
export { programConditionsKind } from './core/rules/programs/record.ts';
export { withdrawalsKind } from './core/rules/withdrawals.ts';
export { consumersKind } from './host/consumers/record.ts';
export { containersKind } from './kubernetes/pods/record.ts';
export { dependenciesKind } from './records/used-ports.ts';
export { clientTraitsKind } from './traffic/dependencies/traits.ts';
export { localServicesKind } from './traffic/common/local-services-record.ts';
export { servedPortsKind } from './records/served-ports.ts';
export { resolverHealthKind } from './host/expectations/resolver-health.ts';
export { expectationsKind, retireRequestsKind } from './host/expectations/record.ts';
export { machinesKind } from './records/kubernetes/machines-record.ts';
export { linksKind } from './members/links/record.ts';
export { notificationsKind, receiversKind, senderKind } from './records/notification-records.ts';
export { receiptsKind } from './alerting/common/receipts-record.ts';
export { silencesKind } from './alerting/silences/record.ts';
export { incidentNotesKind } from './past/reports/record.ts';
export { lostSendersKind } from './alerting/notifications/lost-senders-record.ts';
export { pageKind } from './alerting/notifications/page-record.ts';
export { outagesKind } from './members/presence/flapping.ts';
export {
  checkQualityKind,
  errorPagesKind,
  hostedChecksKind,
  lastPassesKind,
  steadyVotesKind,
  votesKind,
} from './traffic/checks/record.ts';
export { entrancesKind } from './records/entrances/record.ts';
export { reachedPortsKind } from './traffic/entrances/reached-ports.ts';
export { usualWaitsKind } from './traffic/examination/record.ts';
export { requestCountsKind } from './records/request-counts.ts';
export { listeningPeersKind, stallsKind } from './records/stalls.ts';
export { policyKind, policyStatusKind } from './core/policy/record.ts';
export { journalKind } from './past/changes/record.ts';
export { workloadsKind } from './records/kubernetes/workloads-record.ts';
export { portUnitsKind, suspicionsKind } from './host/expectations/evidence.ts';
export { clusterDetailsKind } from './kubernetes/cluster-health/details-record.ts';
export { endingsKind } from './host/expectations/endings.ts';
export { conditionFactsKind } from './core/rules/facts.ts';
export { podReportsKind, serviceReportsKind } from './traffic/common/service-reports.ts';
export { podEdgesKind } from './records/kubernetes/pod-edges.ts';
export { servicesKind } from './host/consumers/services-record.ts';
export { containerStatesKind } from './records/container-states.ts';
export { containerLinksKind } from './traffic/dependencies/containers/links.ts';
export { cutKind } from './records/cut-record.ts';

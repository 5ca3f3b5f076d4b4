/** The list of the kinds of records that the monitor publishes, one line each. */
export { clusterHealthKind } from './kubernetes/cluster-health/record.js';
export { rulesKind } from './core/rules/rules-record.js';
export { programConditionsKind } from './core/rules/programs/record.js';
export { withdrawalsKind } from './core/rules/withdrawals.js';
export { consumersKind } from './host/consumers/record.js';
export { containersKind } from './kubernetes/pods/record.js';
export { dependenciesKind } from './records/used-ports.js';
export { clientTraitsKind } from './traffic/dependencies/traits.js';
export { localServicesKind } from './traffic/common/local-services-record.js';
export { servedPortsKind } from './records/served-ports.js';
export { resolverHealthKind } from './host/expectations/resolver-health.js';
export { expectationsKind, retireRequestsKind } from './host/expectations/record.js';
export { machinesKind } from './records/kubernetes/machines-record.js';
export { linksKind } from './members/links/record.js';
export { notificationsKind, receiversKind, senderKind } from './records/notification-records.js';
export { receiptsKind } from './alerting/common/receipts-record.js';
export { silencesKind } from './alerting/silences/record.js';
export { incidentNotesKind } from './past/reports/record.js';
export { lostSendersKind } from './alerting/notifications/lost-senders-record.js';
export { pageKind } from './alerting/notifications/page-record.js';
export { outagesKind } from './members/presence/flapping.js';
export {
  checkQualityKind,
  errorPagesKind,
  hostedChecksKind,
  lastPassesKind,
  steadyVotesKind,
  votesKind,
} from './traffic/checks/record.js';
export { entrancesKind } from './records/entrances/record.js';
export { reachedPortsKind } from './traffic/entrances/reached-ports.js';
export { usualWaitsKind } from './traffic/examination/record.js';
export { requestCountsKind } from './records/request-counts.js';
export { listeningPeersKind, stallsKind } from './records/stalls.js';
export { policyKind, policyStatusKind } from './core/policy/record.js';
export { journalKind } from './past/changes/record.js';
export { workloadsKind } from './records/kubernetes/workloads-record.js';
export { portUnitsKind, suspicionsKind } from './host/expectations/evidence.js';
export { clusterDetailsKind } from './kubernetes/cluster-health/details-record.js';
export { endingsKind } from './host/expectations/endings.js';
export { conditionFactsKind } from './core/rules/facts.js';
export { podReportsKind, serviceReportsKind } from './traffic/common/service-reports.js';
export { podEdgesKind } from './records/kubernetes/pod-edges.js';
export { servicesKind } from './host/consumers/services-record.js';
export { containerStatesKind } from './records/container-states.js';
export { containerLinksKind } from './traffic/dependencies/containers/links.js';
export { cutKind } from './records/cut-record.js';

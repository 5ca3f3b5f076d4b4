/** The list of all types of records that features publish, one line each. */
export { clusterHealthKind } from './cluster-health/record.js';
export { conditionsKind } from './base/conditions/record.js';
export { rulesKind } from './base/conditions/rules-record.js';
export { withdrawalsKind } from './base/conditions/withdrawals.js';
export { consumersKind } from './consumers/record.js';
export { containersKind } from './containers/record.js';
export { dependenciesKind } from './shared/used-ports.js';
export { clientTraitsKind } from './dependencies/traits.js';
export { blindSpotsKind } from './shared/blind-spots.js';
export { localServicesKind } from './shared/local-services.js';
export { servedPortsKind } from './shared/served-ports.js';
export { resolverHealthKind } from './expectations/resolver-health.js';
export { expectationsKind, retireRequestsKind } from './expectations/record.js';
export { incrementKind } from './history/increment.js';
export { recapKind } from './history/record.js';
export { machinesKind } from './shared/kubernetes/machines-record.js';
export { linksKind } from './mesh/record.js';
export { notificationsKind, receiversKind, senderKind } from './shared/notification-records.js';
export { restartsKind } from './shared/restarts-record.js';
export { silencesKind } from './silences/record.js';
export { revocationsAppliedKind, revocationsKind } from './revocations/record.js';
export { incidentNotesKind } from './reports/record.js';
export { pageKind } from './notifications/page-record.js';
export { seedsKind } from './seeds/record.js';
export { outagesKind } from './membership/flapping.js';
export {
  checkQualityKind,
  checkTotalsKind,
  errorPagesKind,
  hostedChecksKind,
  lastPassesKind,
  steadyVotesKind,
  votesKind,
} from './checks/record.js';
export { entrancesKind } from './shared/entrances/record.js';
export { stallsKind } from './membership/overload.js';
export { policyKind, policyStatusKind } from './base/policy/record.js';
export { journalKind } from './changes/record.js';
export { recapDetailKind } from './history/recap-detail.js';
export { monthKind, yearKind } from './history/long/record.js';
export { workloadsKind } from './shared/kubernetes/workloads-record.js';
export { portUnitsKind, suspicionsKind } from './expectations/evidence.js';
export { clusterDetailsKind } from './cluster-health/details-record.js';
export { endingsKind } from './expectations/endings.js';
export { ephemeralKind } from './shared/ephemeral.js';
export { conditionFactsKind } from './base/conditions/facts.js';
export { podReportsKind, serviceReportsKind } from './shared/service-reports.js';
export { podEdgesKind } from './shared/kubernetes/pod-edges.js';
export { servicesKind } from './consumers/services-record.js';
export { containerStatesKind } from './shared/container-states.js';
export { containerLinksKind } from './dependencies/containers/links.js';

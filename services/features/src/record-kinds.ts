/** The list of record kinds, one line each. */
export { clusterHealthKind } from './cluster-health/record.js';
export { conditionsKind } from './conditions/record.js';
export { rulesKind } from './conditions/rules-record.js';
export { consumersKind } from './consumers/record.js';
export { containersKind } from './containers/record.js';
export { incrementKind } from './history/increment.js';
export { recapKind } from './history/record.js';
export { machinesKind } from './machines/record.js';
export { linksKind } from './mesh/record.js';
export { notificationsKind, senderKind } from './notifications/record.js';
export { restartsKind } from './restarts/record.js';
export { silencesKind } from './silences/record.js';
export { revocationsAppliedKind, revocationsKind } from './revocations/record.js';
export { outagesKind } from './membership/flapping.js';
export { hostedChecksKind, votesKind } from './checks/record.js';
export { policyKind, policyStatusKind } from './policy/record.js';

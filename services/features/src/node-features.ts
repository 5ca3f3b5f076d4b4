/** The list of the features that a node runs, one line each. They must not depend on the order in which they start. */
export { clusterHealthFeature } from './cluster-health/node.js';
export { conditionsFeature } from './conditions/node.js';
export { consumersFeature } from './consumers/node.js';
export { containersFeature } from './containers/node.js';
export { historyFeature } from './history/node.js';
export { machinesFeature } from './machines/node.js';
export { membershipFeature } from './membership/node.js';
export { meshFeature } from './mesh/node.js';
export { notificationsFeature } from './notifications/node.js';
export { restartsFeature } from './restarts/node.js';
export { silencesFeature } from './silences/node.js';
export { revocationsFeature } from './revocations/node.js';
export { changesFeature } from './changes/node.js';
export { longHistoryFeature } from './long-history/node.js';
export { checksFeature } from './checks/node.js';
export { policyFeature } from './policy/node.js';

/** The causes of all features, one line for each file that declares some. */
export { clusterHealthCauses } from './cluster-health/causes.js';
export { conditionCauses } from './conditions/causes.js';
export { machineRuleCauses } from './conditions/machine-rules.js';
export { consumerCauses } from './consumers/causes.js';
export { containerCauses } from './containers/causes.js';
export { expectationCauses } from './expectations/causes.js';
export { kubernetesMachineCauses } from './machines/causes.js';
export { membershipCauses } from './membership/causes.js';
export { meshCauses } from './mesh/causes.js';
export { nodeCauses } from './node-causes.js';
export { notificationCauses } from './notifications/causes.js';
export { resourceCauses } from './resources/causes.js';
export { restartCauses } from './restarts/causes.js';
export { revocationCauses } from './revocations/causes.js';
export { checkCauses } from './checks/causes.js';
export { jobCauses } from './jobs/causes.js';
export { policyCauses } from './policy/causes.js';

/** What the command line needs to validate, sign and print a policy. */
export { packSuccessor } from './ancestry.js';
export { maxPolicyBytes, packPolicy, unpackPolicy } from './packing.js';
export { type Policy, readPolicy } from './policy.js';
export { maxPackedPolicyBytes, policyEntryKey, policyKind, type PolicyStatus } from './record.js';
export { zoneRulesDigestOf } from '../../platform/time-zones.js';
export { findItemsAfterRelease } from './released-items.js';
export { policySchema } from './schema.js';
export { addCheck, addMute, removeCheck, removeMute } from './editing.js';
export { findDoubts } from './doubts.js';

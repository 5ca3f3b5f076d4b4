/** What the command line needs to validate, sign and print a policy. */
export { additionsAfterEdit, additionsIn, includesItem, itemsOfPolicy, packAdditions } from './additions.js';
export { packSuccessor } from './ancestry.js';
export { maxPolicyBytes, packPolicy, unpackPolicy } from './packing.js';
export { hasContent, type Policy, readPolicy } from './policy.js';
export { maxPackedPolicyBytes, policyEntryKey, policyKind, type PolicyStatus } from './record.js';
export { zoneRulesDigestOf } from '../../platform/time-zones.js';
export { policySchema } from './schema.js';
export { addCheck, addMute, copyItem, type Item, removeCheck, removeMute, removeRule, setRule } from './editing.js';
export { findDoubts } from './doubts.js';
export { ruleSettingsOf } from './rule-settings.js';
export { conflictOf } from './edit-conflicts.js';
export { referencesIn } from './references.js';

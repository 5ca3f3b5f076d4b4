/** What the command line needs to validate, sign and print a policy. */
export { additionsAfterEdit, additionsIn, includesItem, itemsOfPolicy, packAdditions } from './additions.ts';
export { packSuccessor } from './ancestry.ts';
export { maxPolicyBytes, packPolicy, unpackPolicy } from './packing.ts';
export { hasContent, type Policy, readPolicy } from './policy.ts';
export { maxPackedPolicyBytes, policyEntryKey, policyKind, type PolicyStatus } from './record.ts';
export { zoneRulesDigestOf } from '../../platform/time-zones.ts';
export { policySchema } from './schema.ts';
export { addCheck, addMute, copyItem, type Item, removeCheck, removeMute, removeRule, setRule } from './editing.ts';
export { findDoubts } from './doubts.ts';
export { ruleSettingsOf } from './rule-settings.ts';
export { conflictOf } from './edit-conflicts.ts';
export { referencesIn } from './references.ts';

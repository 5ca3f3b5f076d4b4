/** Compares the entry that the author of an edit saw with the present entry. Edits of different fields do not conflict. */
import { printable } from '@starling/contract';
import { describeMute, type PolicyEdit, type RuleFields, type RuleSetting } from '@starling/monitor/api';
import type { Policy } from './policy.ts';
import { ruleSettingsOf } from './rule-settings.ts';

type Field = keyof RuleSetting;

const thresholds = ['above', 'below', 'critical'] as const;
/** A threshold means something else once one of these fields has changed. */
const meaning: readonly Field[] = ['metric', 'quantile', 'share', 'sum', 'measure', 'scope'];
const figures: readonly Field[] = [...meaning, ...thresholds, 'overSeconds'];

/** Returns a sentence with the present value and the value that was seen, or null if the edit loses no other edit. */
export function conflictOf(policy: Policy, edit: PolicyEdit): string | null {
  if (edit.action === 'mute' || edit.action === 'add-check' || edit.seen === undefined) return null;
  const { name, seen } = edit;
  if (typeof seen === 'string') {
    const mute = policy.mutes.find((known) => known.name === name);
    const check = policy.checks.find((known) => known.name === name);
    const present = edit.action === 'unmute' ? mute && describeMute(mute) : check && printable(check.url);
    return present === undefined || present === seen ? null : `${name} is now ${present}, and you saw ${seen}`;
  }
  const present = ruleSettingsOf(policy.rules).find((known) => known.name === name);
  if (seen === null) {
    const given = figures.filter((field) => (present?.[field] ?? '') !== '');
    return present === undefined ? null : `there is now a rule ${name} with ${describeFields(present, given)}`;
  }
  if (present === undefined) return `the rule ${name} has been removed`;
  const compared =
    edit.action === 'set-rule' ? fieldsAtStake(edit.fields, present, seen) : [...figures, 'state' as const];
  const changed = compared.filter((field) => present[field] !== seen[field]);
  if (changed.length === 0) return null;
  return `the rule ${name} now has ${describeFields(present, changed)}, and you saw ${describeFields(seen, changed)}`;
}

function fieldsAtStake(fields: RuleFields, present: RuleSetting, seen: RuleSetting): Field[] {
  const isReversed = (present.above === undefined) !== (seen.above === undefined);
  const isReplaced = (field: (typeof thresholds)[number]): boolean =>
    fields[field] !== undefined && fields[field] !== (present[field] ?? false);
  return [
    ...meaning,
    ...thresholds.filter((field) => isReversed || isReplaced(field)),
    ...(fields.over === undefined ? [] : (['overSeconds'] as const)),
  ];
}

function describeFields(rule: RuleSetting, fields: readonly Field[]): string {
  return fields.map((field) => `${field} ${String(rule[field] ?? '') || 'none'}`).join(', ');
}

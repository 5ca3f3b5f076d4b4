/** Edits the checks, mutes and rules in the text of a policy. All other characters stay as they are, and so do the comments. */
import { isDeepStrictEqual } from 'node:util';
import type { Result } from '@starling/gossip/format';
import {
  describeMute,
  isAboutPolicyItem,
  type Mute,
  muteSectionOf,
  policyFieldsOf,
  type RuleFields,
  withoutLineNumber,
} from '@starling/monitor/api';
import { suggestName } from '@starling/runtime';
import { getNodeValue } from 'jsonc-parser';
import { findingKinds } from '../findings/finding-kinds.ts';
import { rangeOf } from '../rules/rule-doubts.ts';
import { defaultRules, type Rule } from '../rules/rules.ts';
import { type DocumentNode, fieldsOf, itemsOf, parseDocument, textOf } from './document.ts';
import { describeLostItems } from './lost-items.ts';
import { type DeclaredNeed, readNeeds } from './needs.ts';
import { type Policy, readPolicy } from './policy.ts';
import { ruleSettingsOf } from './rule-settings.ts';
import {
  appendProperty,
  endOf,
  endOfLine,
  formatterOf,
  indentAt,
  isInBraces,
  lineEndOf,
  removeProperty,
  replaceValue,
  splice,
} from './text-edits.ts';

export type CheckFields = Readonly<Record<string, string>> & { readonly url: string };

/** An item of a section whose items have names. */
export interface Item {
  readonly noun: 'check' | 'mute' | 'rule';
  readonly name: string;
}

export async function addCheck(policy: Policy, name: string, fields: CheckFields): Promise<Result<Policy>> {
  return addItem(policy, { noun: 'check', name }, Object.keys(fields).length === 1 ? fields.url : fields, 'checks');
}

/** Also removes the check from the `needs` of the other checks and of the jobs. */
export async function removeCheck(policy: Policy, name: string): Promise<Result<Policy>> {
  const removed = await removeItem(policy, { noun: 'check', name });
  return removed.ok ? removeNeeds(removed.value, name) : removed;
}

/** `newSection` is the name of the section to create if the policy has none for mutes. */
export async function addMute(policy: Policy, mute: Mute, newSection: 'mutes' | 'x-mutes'): Promise<Result<Policy>> {
  const twin = policy.mutes.find((known) => describeMute(known) === describeMute(mute));
  if (twin !== undefined) return { ok: false, reason: `the mute ${twin.name} covers this already` };
  return addItem(policy, { noun: 'mute', name: mute.name }, policyFieldsOf(mute), newSection);
}

export async function removeMute(policy: Policy, name: string): Promise<Result<Policy>> {
  return removeItem(policy, { noun: 'mute', name });
}

/**
 * Adds an entry for a rule, or replaces the given fields of its entry. An edit that would raise `rule-doubtful`, or
 * make a rule fire always, fails.
 */
export async function setRule(policy: Policy, name: string, fields: RuleFields): Promise<Result<Policy>> {
  const item: Item = { noun: 'rule', name };
  const isKnown = policy.rules.some((known) => known.name === name);
  if (!isKnown && !/^[\p{L}\p{N}][\p{L}\p{N}._-]{0,62}$/u.test(name))
    return { ok: false, reason: 'the name of a rule has 1 to 63 letters, digits, dots, hyphens and underscores' };
  if (fields.metric !== undefined && findingKinds.has(name))
    return { ok: false, reason: `${name} is the name of a built-in finding. Give the new rule its own name` };
  // Only a critical threshold that the entry inherits needs `false`. Any other threshold ends with its field.
  const { critical, ...others } = fields;
  const dropsCritical = critical === false && defaultRules[name]?.critical === undefined;
  const edited = isKnown
    ? await changeFields(policy, item, dropsCritical ? { ...others, critical: null } : fields)
    : await addItem(policy, item, dropsCritical ? others : fields, 'rules');
  if (!edited.ok) return edited;
  const newDoubt = edited.value.hints.find(
    (hint) => !policy.hints.includes(hint) && isAboutPolicyItem(hint, `rule ${name}`),
  );
  const reason = newDoubt ?? (fields.above === undefined ? null : describeEndlessFiring(edited.value, name));
  return reason === null ? edited : { ok: false, reason };
}

function describeEndlessFiring({ rules }: Policy, name: string): string | null {
  const { metric, measure, above } = ruleSettingsOf(rules).find((rule) => rule.name === name) ?? {};
  if (metric === undefined || above === undefined) return null;
  const { min } = rangeOf({ metric, measure, above } as Rule);
  return above < min ? `rule ${name}: "above": ${above} is always crossed, since no value is below ${min}` : null;
}

/** A default rule gets its default fields back. */
export async function removeRule(policy: Policy, name: string): Promise<Result<Policy>> {
  return removeItem(policy, { noun: 'rule', name });
}

/** Adds an item of another policy, without the comments of that item. */
export async function copyItem(policy: Policy, item: Item, source: Policy): Promise<Result<Policy>> {
  const { entry } = await parseEntry(source.text, item);
  if (entry === undefined) throw new Error(`The source has no ${item.noun} ${item.name}.`);
  const section = item.noun === 'mute' ? muteSectionOf(source.text) : `${item.noun}s`;
  return addItem(policy, item, getNodeValue(entry) as string | object, section);
}

/** A field with the value null is removed. */
async function changeFields(
  policy: Policy,
  item: Item,
  fields: Readonly<Record<string, unknown>>,
): Promise<Result<Policy>> {
  const { name } = item;
  let { text } = policy;
  for (const [field, value] of Object.entries(fields)) {
    const { root, entry } = await parseEntry(text, item);
    if (entry?.type !== 'object' || fieldsOf(entry).get('enabled')?.value === false)
      return { ok: false, reason: `the rule ${name} is switched off, or is a list. Edit the file by hand` };
    const old = fieldsOf(entry).get(field);
    if (value === null && old !== undefined && entry.children?.length === 1) return removeItem(policy, item);
    if (value === null) text = removeProperty(text, entry, field);
    else if (old === undefined) text = appendProperty(text, entry, await formatterOf(text, root)(field, value));
    else text = splice(text, old.offset, endOf(text, old), JSON.stringify(value));
    if (!(await parseDocument(text)).ok) break;
  }
  const after = await readPolicy(text);
  const error = after.ok ? after.value.errors[0] : after.reason;
  if (error !== undefined) return { ok: false, reason: withoutLineNumber(error) };
  const difference = await describeLostItems(policy.text, text);
  return difference === null || difference === `differs in rules.${name}`
    ? after
    : { ok: false, reason: `the rule ${name} is part of a YAML anchor. Edit the file by hand` };
}

async function removeNeeds(policy: Policy, checkName: string): Promise<Result<Policy>> {
  const isKept = ({ type, name }: DeclaredNeed): boolean => type !== 'check' || name !== checkName;
  const withoutNeed = ({ checks, jobs }: Policy): object[] =>
    [...checks, ...jobs].map((item) => ({ ...item, needs: item.needs.filter(isKept) }));
  let edited = policy;
  for (const section of ['checks', 'jobs'] as const)
    for (const { name } of policy[section].filter(({ needs }) => !needs.every(isKept))) {
      const { text } = edited;
      const document = await parseDocument(text);
      const entry = valueAt(document.ok ? document.value : undefined, section, name);
      const needs = valueAt(entry, 'needs');
      // Entries that share a YAML anchor lose the need together.
      if (entry === undefined || needs === undefined) continue;
      const kept = itemsOf(needs).filter((item) => readNeeds(item).every(isKept));
      const after = await readPolicy(
        kept.length === 0 && entry.children?.length !== 1
          ? removeProperty(text, entry, 'needs')
          : replaceValue(text, entry, 'needs', kept.map(textOf)),
      );
      if (
        !after.ok ||
        after.value.errors.length > 0 ||
        !isDeepStrictEqual(withoutNeed(after.value), withoutNeed(policy))
      )
        return { ok: false, reason: `${name} needs the check ${checkName}. Edit the file by hand` };
      edited = after.value;
    }
  return { ok: true, value: edited };
}

function valueAt(root: DocumentNode | undefined, ...path: readonly string[]): DocumentNode | undefined {
  return path.reduce((node, name) => (node?.type === 'object' ? fieldsOf(node).get(name) : undefined), root);
}

async function parseEntry(text: string, item: Item): Promise<{ root: DocumentNode; entry: DocumentNode | undefined }> {
  const { root, section } = await parseSection(text, item);
  return { root, entry: section?.children?.find(({ children }) => children?.[0]?.value === item.name)?.children?.[1] };
}

function itemsIn(policy: Policy, { noun }: Item): readonly { readonly name: string }[] {
  // The nodes of a rule's change have offsets, which an edit of another item moves.
  if (noun === 'rule') return policy.rules.map((rule) => ({ ...rule, change: getNodeValue(rule.change) as unknown }));
  return noun === 'check' ? policy.checks : policy.mutes;
}

async function addItem(
  policy: Policy,
  added: Item,
  definition: string | object,
  newSection: string,
): Promise<Result<Policy>> {
  const { noun, name } = added;
  if (itemsIn(policy, added).some((known) => known.name === name))
    return { ok: false, reason: `the policy has a ${noun} ${name} already` };
  const { text } = policy;
  const { root, section } = await parseSection(text, added);
  const item = await formatterOf(text, root)(name, definition);
  const isBlock = !isInBraces(text, root);
  const sectionValue = isBlock ? `${lineEndOf(text)}${indentAt(text, root.offset)}  ${item}` : ` { ${item} }`;
  if (section === undefined)
    return readEdited(
      policy,
      added,
      appendProperty(text, root, `${isBlock ? newSection : `"${newSection}"`}:${sectionValue}`),
    );
  if (section.type === 'object') return readEdited(policy, added, appendProperty(text, section, item));
  // The section is null, as it is in YAML after its last item was removed.
  const withoutNull = splice(text, section.offset, section.offset + section.length, '');
  const offset = isBlock ? endOfLine(withoutNull, section.offset) : section.offset;
  return readEdited(policy, added, splice(withoutNull, offset, offset, sectionValue));
}

async function removeItem(policy: Policy, removed: Item): Promise<Result<Policy>> {
  const { noun, name } = removed;
  const { text } = policy;
  const { section } = await parseSection(text, removed);
  const edited = section === undefined ? text : removeProperty(text, section, name);
  if (edited === text) {
    const names = itemsIn(policy, removed).map((known) => known.name);
    return { ok: false, reason: `the policy has no ${noun} ${name}${suggestName(name, names)}` };
  }
  return readEdited(policy, removed, edited);
}

async function parseSection(
  text: string,
  { noun }: Item,
): Promise<{ root: DocumentNode; section: DocumentNode | undefined }> {
  const document = await parseDocument(text);
  if (!document.ok || document.value === undefined) throw new Error('Only a valid policy can be edited.');
  const sections = fieldsOf(document.value);
  const section = sections.get(`${noun}s`) ?? (noun === 'mute' ? sections.get('x-mutes') : undefined);
  return { root: document.value, section };
}

/** Accepts the edited text only if it is valid, and exactly the named item has appeared or disappeared. */
async function readEdited(before: Policy, item: Item, text: string): Promise<Result<Policy>> {
  const { noun, name } = item;
  const after = await readPolicy(text);
  const ownError = (after.ok ? after.value.errors : []).find((error) => isAboutPolicyItem(error, `${noun} ${name}`));
  if (ownError !== undefined) return { ok: false, reason: withoutLineNumber(ownError) };
  const othersOf = (policy: Policy): object[] => itemsIn(policy, item).filter((other) => other.name !== name);
  const isExact =
    after.ok &&
    after.value.errors.length === 0 &&
    itemsIn(after.value, item).length !== itemsIn(before, item).length &&
    isDeepStrictEqual(othersOf(after.value), othersOf(before));
  if (isExact) return after;
  const cause = (after.ok ? after.value.errors[0] : after.reason) ?? `the ${noun} is part of a YAML anchor`;
  return { ok: false, reason: `the edit would break the policy (${cause}). Edit the file by hand` };
}

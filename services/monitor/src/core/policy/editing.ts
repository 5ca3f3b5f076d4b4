/** Edits the checks, mutes and rules in the text of a policy. All other characters stay as they are, and so do the comments. */
import { isDeepStrictEqual } from 'node:util';
import {
  describeMute,
  isAboutPolicyItem,
  type Mute,
  muteSectionOf,
  policyFieldsOf,
  type RuleFields,
  withoutLineNumber,
} from '@starling/contract';
import type { Result } from '@starling/gossip/format';
import { suggestName } from '@starling/runtime';
import { getNodeValue } from 'jsonc-parser';
import { findingKinds } from '../findings/finding-kinds.js';
import { type DocumentNode, fieldsOf, parseDocument } from './document.js';
import { describeLostItems } from './lost-items.js';
import { type Policy, readPolicy } from './policy.js';
import {
  appendProperty,
  endOf,
  endOfLine,
  formatterOf,
  indentAt,
  isInBraces,
  lineEndOf,
  removeProperty,
  splice,
} from './text-edits.js';

export type CheckFields = Readonly<Record<string, string>> & { readonly url: string };

/** An item of a section whose items have names. */
export interface Item {
  readonly noun: 'check' | 'mute' | 'rule';
  readonly name: string;
}

export async function addCheck(policy: Policy, name: string, fields: CheckFields): Promise<Result<Policy>> {
  return addItem(policy, { noun: 'check', name }, Object.keys(fields).length === 1 ? fields.url : fields, 'checks');
}

export async function removeCheck(policy: Policy, name: string): Promise<Result<Policy>> {
  return removeItem(policy, { noun: 'check', name });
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

/** Adds an entry for a rule, or replaces the given fields of its entry. An edit that would raise `rule-doubtful` fails. */
export async function setRule(policy: Policy, name: string, fields: RuleFields): Promise<Result<Policy>> {
  const item: Item = { noun: 'rule', name };
  const isKnown = policy.rules.some((known) => known.name === name);
  if (!isKnown && !/^[\p{L}\p{N}][\p{L}\p{N}._-]{0,62}$/u.test(name))
    return { ok: false, reason: 'the name of a rule has 1 to 63 letters, digits, dots, hyphens and underscores' };
  if (fields.metric !== undefined && findingKinds.has(name))
    return { ok: false, reason: `${name} is the name of a built-in finding. Give the new rule its own name` };
  const edited = isKnown ? await changeFields(policy, item, fields) : await addItem(policy, item, fields, 'rules');
  const doubt = edited.ok ? edited.value.hints.find((hint) => !policy.hints.includes(hint)) : undefined;
  return doubt !== undefined && isAboutPolicyItem(doubt, `rule ${name}`) ? { ok: false, reason: doubt } : edited;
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

async function changeFields(policy: Policy, item: Item, fields: RuleFields): Promise<Result<Policy>> {
  const { name } = item;
  let { text } = policy;
  for (const [field, value] of Object.entries(fields)) {
    const { root, entry } = await parseEntry(text, item);
    if (entry?.type !== 'object' || fieldsOf(entry).get('enabled')?.value === false)
      return { ok: false, reason: `the rule ${name} is switched off, or is a list. Edit the file by hand` };
    const old = fieldsOf(entry).get(field);
    text =
      old === undefined
        ? appendProperty(text, entry, await formatterOf(text, root)(field, value))
        : splice(text, old.offset, endOf(text, old), JSON.stringify(value));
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

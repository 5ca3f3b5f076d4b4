/**
 * A signed policy marks its additions: the checks, mutes and rules that a button or a command has added, and that no applied
 * file has had since (PROTOCOL 4.21). `starling apply` keeps the additions, because the author of a file may never have seen them.
 */
import type { ReplicatedEntry } from '@starling/gossip/format';
import { readTrailer } from './ancestry.ts';
import type { Item } from './editing.ts';
import type { Policy } from './policy.ts';

/** A command signs with the time as its version. Only the web UI has ever edited a policy with a lower version. */
const minVersionOfCommand = 1e9;

/** Returns the checks, then the mutes, then the rules, each in the order of the text. */
export function itemsOfPolicy({ checks, mutes, rules }: Policy): Item[] {
  const itemsOf = (noun: Item['noun'], list: readonly { readonly name: string }[]): Item[] =>
    [...new Set(list.map(({ name }) => name))].map((name) => ({ noun, name }));
  return [...itemsOf('check', checks), ...itemsOf('mute', mutes), ...itemsOf('rule', rules)];
}

export function includesItem(items: readonly Item[], { noun, name }: Item): boolean {
  return items.some((item) => item.noun === noun && item.name === name);
}

/** Returns one bit for each item of the policy, without the zeros at the end. */
export function packAdditions(policy: Policy, additions: readonly Item[]): Uint8Array {
  const indexes = itemsOfPolicy(policy).flatMap((item, index) => (includesItem(additions, item) ? index : []));
  const bits = new Uint8Array(Math.ceil(((indexes.at(-1) ?? -1) + 1) / 8));
  for (const index of indexes) bits[index >> 3] = (bits[index >> 3] ?? 0) | (1 << (index & 7));
  return bits;
}

/** @param policy the policy that the entry holds */
export function additionsIn(policy: Policy, entry: ReplicatedEntry | undefined): Item[] {
  if (entry === undefined) return [];
  if (entry.version < minVersionOfCommand) return itemsOfPolicy(policy);
  const { additions } = readTrailer(entry);
  return itemsOfPolicy(policy).filter((_, index) => ((additions[index >> 3] ?? 0) & (1 << (index & 7))) !== 0);
}

/** Returns the additions after an edit of the policy in force, which `entry` holds. */
export function additionsAfterEdit(before: Policy, entry: ReplicatedEntry | undefined, after: Policy): Item[] {
  const earlier = additionsIn(before, entry);
  const known = itemsOfPolicy(before);
  return itemsOfPolicy(after).filter((item) => includesItem(earlier, item) || !includesItem(known, item));
}

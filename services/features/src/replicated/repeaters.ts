/** Decides which few nodes publish the entries that every node stores (PROTOCOL 4.15). */
import type { NodeId } from '@starling/gossip/format';
import type { ReplicatedEntry } from './entries.js';
import { compareEntries } from './entry-set.js';

/** How many nodes should publish each entry. */
const copies = 3;
/**
 * How often a node decides whether to publish. In each round, twice as many nodes step in for an entry that lacks
 * copies.
 */
export const repeatRoundMs = 5_000;

export interface AliveNode {
  readonly id: NodeId;
  /** The entries that the node publishes; undefined if the node has no record of this kind. */
  readonly published: readonly ReplicatedEntry[] | undefined;
}

/**
 * Returns how many rounds this node waits before it publishes its entries, or null if each entry has enough publishers.
 * Only nodes with lower ids count, so two nodes never rely on each other.
 */
export function roundsBeforeRepeating(
  self: NodeId,
  entries: readonly ReplicatedEntry[],
  alive: readonly AliveNode[],
): number | null {
  const lower = alive.filter(({ id }) => id < self);
  const records = lower.map(({ published }) => published).filter((published) => published !== undefined);
  const lacksCopies = (entry: ReplicatedEntry): boolean =>
    records.filter((record) => record.some((one) => one.key === entry.key && compareEntries(one, entry) === 0)).length <
    copies;
  if (!entries.some(lacksCopies)) return null;
  return lower.length < copies ? 0 : 1 + Math.ceil(Math.log2((lower.length + 1) / copies));
}

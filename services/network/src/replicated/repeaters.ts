/**
 * Every node stores all replicated entries, such as silences, but only a few publish them. This file picks these few
 * (PROTOCOL 4.15).
 */
import type { NodeId, ReplicatedEntry } from '@starling/gossip/format';
import { compareEntries } from './entry-set.ts';

/** How many nodes should publish each replicated entry, such as a silence. */
const copies = 3;
/**
 * How often a node checks whether enough nodes publish the replicated entries, such as silences. While there are too
 * few publishers, each check makes more nodes start publishing.
 */
export const repeatRoundMs = 5_000;

export interface AliveNode {
  readonly id: NodeId;
  /** The replicated entries that this node publishes; undefined if it has never published any. */
  readonly published: readonly ReplicatedEntry[] | undefined;
}

/**
 * Decides whether this node should publish the replicated entries, such as silences. Returns null if enough other nodes
 * publish them, and otherwise the number of periodic checks to wait before starting. Only publishers with a lower id
 * count, so that two nodes cannot each leave the job to the other.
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

/** Decides which entries of the peers' copies a node believes (handover.ts). */
import { groupBy } from '@starling/contract';

/**
 * Returns one entry for each key that two copies have, so that one member cannot invent a past. A single copy is believed,
 * since a network of two nodes has no second copy.
 * @param rankOf orders the entries of one key. The median is returned, or the lower of two entries.
 */
export function confirmedEntries<Entry>(
  copies: readonly (readonly Entry[])[],
  keyOf: (entry: Entry) => string,
  rankOf: (entry: Entry) => number,
): Entry[] {
  const quorum = Math.min(2, copies.length);
  const votes = copies.flatMap((copy) => [...new Map(copy.map((entry) => [keyOf(entry), entry]))]);
  return [...groupBy(votes, ([key]) => key).values()].flatMap((alike) => {
    const ranked = alike.map(([, entry]) => entry).sort((a, b) => rankOf(a) - rankOf(b));
    const middle = (ranked.length - 1) >> 1;
    return ranked.length < quorum ? [] : ranked.slice(middle, middle + 1);
  });
}

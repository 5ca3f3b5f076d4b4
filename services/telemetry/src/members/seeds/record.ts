/** The record of the seeds that an operator has signed (PROTOCOL 6.12). */
import { decodeSeedList, encodeSeedList, seedEntries } from '@starling/gossip/format';
import { type ReplicatedKind, replicatedKind } from '../../replicated/entries.ts';
import { firstItems } from '../../records/shrinking.ts';

export { type SeedList, seedListLimits, seedsEntryKey } from '@starling/gossip/format';

/**
 * A node whose records are full does not repeat the seeds, and another node then does.
 *
 * @clause 6.12
 * This clause of the protocol defines the payload.
 */
export const seedsKind: ReplicatedKind = replicatedKind({
  ...seedEntries,
  priority: 'normal',
  shrinks: firstItems('the signed seeds'),
  summary: 'The seeds that an operator has signed. A few nodes repeat them.',
});

export const seedListCodec = { encode: encodeSeedList, decode: decodeSeedList } as const;

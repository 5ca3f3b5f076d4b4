/** The wire format of the seeds that an operator has signed (PROTOCOL 6.12). */
import { type ReplicatedKind, replicatedKind } from './replicated/entries.js';
import { codecOf, field } from '../records/fields.js';
import { firstItems } from '../records/shrinking.js';

export interface SeedList {
  /** The seeds that every node uses, each as in `STARLING_SEEDS`. */
  readonly seeds: readonly string[];
  /** Earlier seeds, which a node no longer uses even if its settings name them. */
  readonly retired: readonly string[];
}

export const seedListLimits = { seeds: 8, retired: 24, textBytes: 260 } as const;
export const seedsEntryKey = 'seeds';

/** A node whose records are full does not repeat the seeds, and another node then does. */
export const seedsKind: ReplicatedKind = replicatedKind({
  name: 'seeds',
  number: 86,
  priority: 'normal',
  shrinks: firstItems('the signed seeds'),
  summary: 'The seeds that an operator has signed. A few nodes repeat them.',
  maxLifetimeMs: null,
  maxBytes: 9_000,
});

const seedText = field.text(seedListLimits.textBytes);

export const seedListCodec = codecOf<SeedList>(
  field.object({
    seeds: field.list(seedText, seedListLimits.seeds),
    retired: field.list(seedText, seedListLimits.retired),
  }),
);

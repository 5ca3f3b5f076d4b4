/** Declares a record that holds replicated entries, such as silences or the policy (PROTOCOL 4.15). */
import {
  decodeEntries,
  encodeEntries,
  type EntryKind,
  entrySignatureBytes,
  maxEntryListBytes,
  nodeIdBytes,
  type ReplicatedEntry,
  toHex,
} from '@starling/gossip/format';
import type { RecordKind } from '../records/record-kind.ts';
import { isEmptyList } from '../records/shrinking.ts';

export type ReplicatedKind = RecordKind<readonly ReplicatedEntry[]> & EntryKind;

/**
 * Defines a record type that holds replicated entries. All its entries together may take `maxBytes`, by default 14,000.
 */
export function replicatedKind(
  definition: Pick<
    ReplicatedKind,
    'name' | 'number' | 'priority' | 'shrinks' | 'summary' | 'maxLifetimeMs' | 'isSharedFairly' | 'isCancellation'
  > & {
    readonly maxBytes?: number;
  },
): ReplicatedKind {
  const example = { key: 'key', version: 1, expiresAtMs: 2, value: Uint8Array.of(3), signer: '0e'.repeat(nodeIdBytes) };
  return {
    ...definition,
    maxBytes: Math.min(definition.maxBytes ?? maxEntryListBytes, maxEntryListBytes),
    isEmpty: isEmptyList,
    examples: [[], [{ ...example, signature: new Uint8Array(entrySignatureBytes) }]],
    encode: encodeEntries,
    decode: decodeEntries,
    toJson: (entries) => entries.map((one) => ({ ...one, value: toHex(one.value), signature: toHex(one.signature) })),
  };
}

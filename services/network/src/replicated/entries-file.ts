/** The file of one type of replicated entries: the entries that count, and the entries that are only kept. */
import {
  decodeEntries,
  encodeEntries,
  type EntryKind,
  fittingEntries,
  fromHex,
  type ReplicatedEntry,
  toHex,
} from '@starling/gossip/format';
import { type StateDeclaration, stored } from '@starling/runtime';

const keptReasons = ['expired', 'lapsed', 'crossed', 'displaced'] as const;

/** An entry that has stopped counting. A node keeps such an entry on its disk, and does not publish it. */
export interface KeptEntry {
  /**
   * - `expired`: the entry has ended by the wall clock, which may be wrong.
   * - `lapsed`: the signer is no longer an operator key of this node.
   * - `crossed`: the entry was replaced by an entry whose author did not know of it.
   * - `displaced`: the list was full, and other entries have taken the place of the entry.
   */
  readonly reason: (typeof keptReasons)[number];
  /** When the entry stopped counting, Unix time. */
  readonly sinceMs: number;
  readonly entry: ReplicatedEntry;
}

export interface SavedEntries {
  readonly entries: readonly ReplicatedEntry[];
  /** The newest come first. */
  readonly kept: readonly KeptEntry[];
}

interface StoredEntries {
  readonly entries: string;
  readonly kept?: readonly { readonly reason: string; readonly sinceMs: number; readonly entry: string }[];
}

/** Declares the file of one type of entries, which are stored in their wire format. */
export function entriesFileOf(kind: EntryKind): StateDeclaration<SavedEntries, StoredEntries> {
  return {
    name: `${kind.name}.json`,
    maxBytes: 131_072,
    content: kind.name,
    reservedBytes: 2 * kind.maxBytes + 32,
    schema: stored.object(
      { entries: stored.text },
      { kept: stored.list(stored.object({ reason: stored.text, sinceMs: stored.time, entry: stored.text })) },
    ),
    fromStored: (file) => {
      const entries = entriesFromHex(file.entries);
      const kept = (file.kept ?? []).flatMap((item): KeptEntry[] => {
        const reason = keptReasons.find((known) => known === item.reason);
        const [entry] = entriesFromHex(item.entry) ?? [];
        return reason === undefined || entry === undefined ? [] : [{ reason, sinceMs: item.sinceMs, entry }];
      });
      return entries && { entries, kept };
    },
    toStored: ({ entries, kept }) => ({
      entries: toHex(encodeEntries(entries)),
      ...(kept.length > 0 && { kept: kept.map((item) => ({ ...item, entry: toHex(encodeEntries([item.entry])) })) }),
    }),
  };
}

function entriesFromHex(hex: string): ReplicatedEntry[] | null {
  const payload = fromHex(hex);
  return payload && decodeEntries(payload);
}

/** Limits the kept entries of each reason to the size of one record. The entries at the end are dropped first. */
export function fittingKept(kind: EntryKind, kept: readonly KeptEntry[]): KeptEntry[] {
  const entriesOf = (reason: KeptEntry['reason']): ReplicatedEntry[] =>
    kept.flatMap((item) => (item.reason === reason ? item.entry : []));
  const fitting = new Set(keptReasons.flatMap((reason) => fittingEntries(kind, entriesOf(reason))));
  return kept.filter(({ entry }) => fitting.has(entry));
}

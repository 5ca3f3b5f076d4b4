/** The seeds that an operator has signed as a replicated entry (PROTOCOL 6.12). */
import type { EntryKind, ReplicatedEntry } from './entries.ts';
import { Reader } from './reader.ts';
import { truncateText } from './utf8.ts';
import { Writer } from './writer.ts';

export interface SeedList {
  /** The seeds that every node uses, each as in `STARLING_SEEDS`. */
  readonly seeds: readonly string[];
  /** Earlier seeds, which a node no longer uses even if its settings name them. */
  readonly retired: readonly string[];
}

export const seedListLimits = { seeds: 8, retired: 24, textBytes: 260 } as const;
export const seedsEntryKey = 'seeds';
export const seedEntries: EntryKind = { name: 'seeds', number: 86, maxBytes: 9_000, maxLifetimeMs: null };

/** Omits the seeds beyond the limits. */
export function encodeSeedList(list: SeedList): Uint8Array {
  const writer = new Writer();
  for (const part of ['seeds', 'retired'] as const) {
    const texts = list[part].slice(0, seedListLimits[part]);
    writer.varint(texts.length);
    for (const text of texts) writer.text(truncateText(text, seedListLimits.textBytes));
  }
  return writer.finish();
}

/** Returns null for invalid bytes. */
export function decodeSeedList(value: Uint8Array): SeedList | null {
  const reader = new Reader(value);
  const readTexts = (maxCount: number): string[] =>
    Array.from({ length: reader.varintUpTo(maxCount) }, () => reader.text(seedListLimits.textBytes));
  const list = { seeds: readTexts(seedListLimits.seeds), retired: readTexts(seedListLimits.retired) };
  return reader.failed ? null : list;
}

export function seedListIn(entries: readonly ReplicatedEntry[]): SeedList | null {
  const entry = entries.find(({ key }) => key === seedsEntryKey);
  return entry === undefined ? null : decodeSeedList(entry.value);
}

/**
 * The file `changes.json`, which holds the change journal and the state needed to detect changes made while the node
 * was down.
 */
import { fromHex, toHex } from '@starling/gossip/format';
import type { ObserverState } from './observer.js';
import { journalKind } from './record.js';

export const journalFile = { name: 'changes.json', maxBytes: 131_072, content: 'journal of changes' } as const;

/**
 * Encodes the journal file. The changes are stored in their wire format, so the file stays compatible across releases.
 */
export function serializeState({ changes, occurrences, facts, packages }: ObserverState): string {
  const journal = toHex(journalKind.encode({ isObserving: true, kernel: '', system: '', changes }));
  return `${JSON.stringify({ journal, occurrences, facts, packages })}\n`;
}

/** @throws Error if the file is damaged */
export function parseJournalFile(text: string): ObserverState {
  const { journal, occurrences, facts, packages } = JSON.parse(text) as Omit<ObserverState, 'changes'> & {
    journal: unknown;
  };
  const payload = typeof journal === 'string' ? fromHex(journal) : null;
  const changes = payload === null ? undefined : journalKind.decode(payload)?.changes;
  const isText = (value: unknown): boolean => typeof value === 'string';
  const isValid =
    Object.values(occurrences).every((timesMs) => timesMs.every(Number.isFinite)) &&
    (facts === null || [facts.bootId, facts.kernel, facts.name, facts.version, facts.policy].every(isText)) &&
    (packages === null || (isText(packages.path) && Number.isSafeInteger(packages.size) && packages.size >= 0));
  if (changes === undefined || !isValid) throw new Error('The file is damaged');
  return { changes, occurrences, facts, packages };
}

/**
 * The file `changes.json`, which holds the change journal and the state needed to detect changes made while the node
 * was down.
 */
import { toHex } from '@starling/gossip/format';
import { decodeStored, type StateDeclaration, stored } from '@starling/telemetry/records';
import type { ObserverState } from './observer.ts';
import { journalKind } from './record.ts';

type StoredJournal = Omit<ObserverState, 'changes' | 'ledger'> & { readonly journal: string };

const { text, number, integer, list, map, object, orNull } = stored;

export const journalFile: StateDeclaration<ObserverState, StoredJournal> = {
  name: 'changes.json',
  maxBytes: 131_072,
  content: 'journal of changes',
  schema: object({
    journal: text,
    occurrences: map(list(number)),
    facts: orNull(object({ bootId: text, kernel: text, name: text, version: text, policy: text })),
    packages: orNull(object({ path: text, size: { ...integer, minimum: 0 } })),
  }),
  // The changes are stored in their wire format, so the file stays compatible across releases.
  toStored: ({ changes, ledger, occurrences, facts, packages }) => {
    const journal = toHex(journalKind.encode({ isObserving: true, kernel: '', system: '', changes, ...ledger }));
    return { journal, occurrences, facts, packages };
  },
  fromStored: ({ journal, occurrences, facts, packages }) => {
    const decoded = decodeStored(journalKind, journal);
    if (decoded === null) return null;
    const { changes, dropped = [], markIds = [] } = decoded;
    const hasLedger = dropped.length + markIds.length > 0;
    return { changes, ...(hasLedger && { ledger: { dropped, markIds } }), occurrences, facts, packages };
  },
};

/** The file that preserves the list of expected ports, mounts and other items across a reboot. */
import type { StoredFileOptions } from '../feature.js';
import type { Entry, SavedLedger } from './ledger.js';
import { expectationKinds, expectationStates } from './record.js';
import type { RestartLoop } from './unit-watcher.js';

export interface StoredExpectations extends SavedLedger {
  readonly loops: readonly RestartLoop[];
  /**
   * Identifies the `starling retire` requests that this node has already carried out, so that it does not repeat them.
   */
  readonly retirements: readonly string[];
}

export const expectationsFile: StoredFileOptions = {
  name: 'expectations.json',
  maxBytes: 4 * 1_024 * 1_024,
  content: 'expectations of this machine',
};

/**
 * Parses the saved list of expected ports and mounts. Entries with a kind or state from a later release are skipped.
 * @throws Error if the file is damaged
 */
export function parseStoredExpectations(text: string): StoredExpectations {
  const stored = JSON.parse(text) as StoredExpectations;
  const isValid =
    [stored.kinds, stored.entries, stored.loops, stored.retirements].every((list) => Array.isArray(list)) &&
    stored.entries.every(isEntry) &&
    stored.loops.every(({ unit, count }) => typeof unit === 'string' && Number.isFinite(count));
  if (!isValid) throw new Error('The file has no readable expectations.');
  const entries = stored.entries.filter(
    ({ kind, state }) => expectationKinds.includes(kind) && expectationStates.includes(state),
  );
  return { ...stored, entries };
}

function isEntry({ name, fault, bootId, traits, presentMs, bestLevel }: Entry): boolean {
  const texts = [name, fault, bootId, traits.owner ?? '', traits.unit ?? ''];
  return texts.every((text) => typeof text === 'string') && [presentMs, bestLevel].every(Number.isFinite);
}

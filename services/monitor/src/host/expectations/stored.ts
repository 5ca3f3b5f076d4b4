/** The file that preserves the list of expected ports, mounts and other items across a reboot. */
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import type { PortEnding } from './endings.ts';
import type { SavedLedger } from './ledger.ts';
import { expectationKinds, expectationStates } from './record.ts';
import type { RestartLoop } from './unit-watcher.ts';

export interface StoredExpectations extends SavedLedger {
  readonly loops: readonly RestartLoop[];
  /** Absent in the files of releases before 0.4.0. */
  readonly endings?: readonly PortEnding[];
  /**
   * Identifies the `starling retire` requests that this node has already carried out, so that it does not repeat them.
   */
  readonly retirements: readonly string[];
}

const { text, number, list, object } = stored;
const entrySchema = object({
  name: text,
  fault: text,
  bootId: text,
  traits: object({}, { owner: text, unit: text, container: text }),
  presentMs: number,
  bestLevel: number,
});

export const expectationsFile: StateDeclaration<StoredExpectations> = {
  name: 'expectations.json',
  maxBytes: 4 * 1_024 * 1_024,
  content: 'expectations of this machine',
  schema: object(
    {
      kinds: list(text),
      entries: list(entrySchema),
      loops: list(object({ unit: text, count: number })),
      retirements: list(text),
    },
    { endings: list(object({ type: text, name: text, owner: text, unit: text, ended: text, sinceMs: number })) },
  ),
  // Entries with a kind or state from a later release are skipped.
  fromStored: (saved) => ({
    ...saved,
    entries: saved.entries.filter(
      ({ kind, state }) => expectationKinds.includes(kind) && expectationStates.includes(state),
    ),
  }),
};

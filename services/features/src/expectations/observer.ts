import type { Entry, Sighting, AbsenceVerdict } from './ledger.js';
import type { ExpectationKind } from './record.js';

/** Finds the subjects of one kind on the machine. */
export interface Observer {
  readonly kind: ExpectationKind;
  /**
   * Returns null if the machine does not tell at this moment; the ledger then stays as it is.
   * @param known the entries of this kind
   * @param nowMs monotonic
   */
  observe(known: readonly Readonly<Entry>[], nowMs: number): Promise<readonly Sighting[] | null>;
  /** Returns a verdict by name. An absence without a verdict is unexplained. */
  explain?(absent: readonly Readonly<Entry>[]): Promise<ReadonlyMap<string, AbsenceVerdict>>;
  /** Returns words for the finding about an absent subject. */
  describeAbsence?(): string;
  /** Whether the next scan should come early, to confirm a suspicion. */
  isSuspicious?(): boolean;
}

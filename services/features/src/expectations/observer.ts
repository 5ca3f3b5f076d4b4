import type { Entry, Sighting, AbsenceVerdict } from './ledger.js';
import type { ExpectationKind } from './record.js';

/** Finds the subjects of one kind on the machine. */
export interface Observer {
  readonly kind: ExpectationKind;
  /**
   * Returns the present subjects, or null if they are unknown at the moment, which leaves the ledger unchanged.
   * @param known the ledger's entries of this kind
   * @param nowMs the time on the monotonic clock
   */
  observe(known: readonly Readonly<Entry>[], nowMs: number): Promise<readonly Sighting[] | null>;
  /** Returns a verdict for each absent entry, by name. An absence without a verdict is unexplained. */
  explain?(absent: readonly Readonly<Entry>[]): Promise<ReadonlyMap<string, AbsenceVerdict>>;
  /** Returns words for the finding about an absent subject. */
  describeAbsence?(): string;
  /** Whether the next scan should come early, to confirm a suspicion. */
  isSuspicious?(): boolean;
}

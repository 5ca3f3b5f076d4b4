import type { Inventory } from '../../machine/machine.ts';
import type { Entry, Sighting, AbsenceVerdict } from './ledger.ts';
import type { ExpectationKind } from './record.ts';

/** Lists one kind of watched item on the machine, such as its listening ports or its mounts. */
export interface Observer {
  readonly kind: ExpectationKind;
  /**
   * Returns the items that exist now. Returns null if that is unknown at the moment, so that nothing counts as gone.
   * @param known the items of this kind that earlier scans have found
   * @param nowMs the time on the monotonic clock
   */
  observe(known: readonly Readonly<Entry>[], nowMs: number, inventory: Inventory): Promise<readonly Sighting[] | null>;
  /**
   * Returns why each missing port, mount or other item is gone, for example because it was stopped on purpose. An item
   * that is not in the returned map counts as a fault.
   */
  explain?(absent: readonly Readonly<Entry>[]): Promise<ReadonlyMap<string, AbsenceVerdict>>;
  /** Returns the phrase for a finding about a missing item, such as "has stopped listening". */
  describeAbsence?(name: string): string;
  /** Returns true if nobody can say whether an absent thing was stopped on request. */
  isEndingUnknown?(name: string): boolean;
  /** Returns true if the observer suspects a fault that it has not yet confirmed. The next scan then runs sooner. */
  isSuspicious?(): boolean;
  /** Returns since when clients have been waiting for the item, on the monotonic clock, or undefined. */
  waitingSinceMs?(name: string): number | undefined;
  /** Makes the next scan probe, for an observer that otherwise probes less often than the machine is scanned. */
  hurry?(): void;
}

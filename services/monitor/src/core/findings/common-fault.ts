/**
 * Decides whether a fault that machines report one by one, such as failing DNS, is one fault of most machines.
 *
 * Machines notice a common fault at different moments, and recover at different moments. So a machine that has only just
 * failed or recovered counts too. Otherwise the fault would begin as a fault of the first machine and end as a fault of
 * the last machine.
 */

export interface MachineFault {
  /** A `suspected` fault has not lasted long enough to be reported, and a `recovering` fault has only just ended. */
  readonly phase: 'suspected' | 'confirmed' | 'recovering';
  /** When the fault began, as Unix time by this node's clock. */
  readonly sinceMs: number;
}

export interface CommonFault {
  /** False while most machines only suspect the fault. The findings of single machines should wait in that time. */
  readonly isConfirmed: boolean;
  /** The median of the machines' start times, so that one wrong clock has no effect. */
  readonly sinceMs: number;
  readonly affected: number;
  readonly total: number;
  /** Such as `all machines` or `4 of 5 machines`. */
  readonly machines: string;
}

/**
 * Returns the common fault, or null if each machine needs a finding of its own.
 * @param faults one fault for each affected machine
 * @param total the number of machines that can have the fault
 * @param enough this many machines always count as most, for faults of which only a limited number can be reported
 * @param noun what the reporters are, such as `machine` or `pod`
 */
export function findCommonFault(
  faults: readonly MachineFault[],
  total: number,
  enough = Number.POSITIVE_INFINITY,
  noun = 'machine',
): CommonFault | null {
  const isMost = (count: number): boolean => count >= enough || (count >= 2 && count > total / 2);
  const affected = faults.length;
  if (!isMost(affected) || faults.every(({ phase }) => phase === 'recovering')) return null;
  const startsMs = faults.map(({ sinceMs }) => sinceMs).sort((a, b) => a - b);
  const share = `${affected >= enough ? 'at least ' : ''}${affected} of ${total}`;
  return {
    isConfirmed: isMost(faults.filter(({ phase }) => phase !== 'suspected').length),
    sinceMs: startsMs[affected >> 1] ?? 0,
    affected,
    total,
    machines: `${affected >= total ? 'all' : share} ${noun}s`,
  };
}

import type { NodeId } from '@starling/gossip';

export const clockLimits = {
  /** A clock offset of at least this size is reported, and is reported again when it has changed by this much. */
  reportedOffsetMs: 5_000,
  /** A clock that was reported as wrong counts as correct again once its offset is below this. */
  rightOffsetMs: 3_000,
  /**
   * A clock is reported as wrong only after this many consistent comparisons, because a delayed record looks like a
   * slow clock.
   */
  comparisons: 3,
  /**
   * An overloaded machine can delay its messages by up to this time, which looks like a slow clock. A clock error
   * smaller than this is therefore reported only if it persists for a while.
   */
  maxDelayMs: 60_000,
  steadyMs: 60_000,
  /**
   * A clock counts as wrong only if repeated measurements show nearly the same offset; a varying offset is caused by
   * network delays. "Nearly the same" means within this many milliseconds, plus `driftShare` of the offset.
   */
  jitterMs: 500,
  driftShare: 0.05,
  /** Minimum time between two reports about one node, so that nobody can flood the log by changing timestamps. */
  reportIntervalMs: 60_000,
  /** To save CPU, the nodes' clocks are compared again only after about a tenth of them have been measured anew. */
  clocksPerMeasurement: 10,
} as const;

interface Clock {
  readonly id: NodeId;
  /** How far the measured node's clock is ahead of the local clock, according to the latest measurement. */
  measuredMs: number;
  /**
   * The clock error that was last reported for the node: how far its clock is ahead of the median of the other nodes'
   * clocks. The value is 0 for a correct clock.
   */
  reportedMs: number;
  reportedAtMs: number;
  /**
   * The sequence number of the latest measurement of this clock. Used to tell whether there is a new measurement since
   * the clocks were last compared.
   */
  measurement: number;
  doubt: Doubt | null;
}

/** An unconfirmed change in how far a node's clock is off. The change is reported once enough measurements agree. */
interface Doubt {
  /**
   * The clock that the suspect clock is compared with. This reference is not changed while the suspicion lasts. A real
   * clock error then gives a constant offset, whereas network delays give a varying offset.
   */
  readonly reference: Clock;
  /** How far the possibly wrong clock was ahead of the reference clock at their first comparison. */
  readonly offsetMs: number;
  readonly sinceMs: number;
  comparisons: number;
  /**
   * The sequence number of the newest clock measurement that was counted as evidence. Prevents counting a measurement
   * twice.
   */
  measurement: number;
}

export interface ClockChange {
  readonly id: NodeId;
  /** How far the node's clock is ahead of the others (negative if behind); 0 when it is correct again. */
  readonly offsetMs: number;
}

/**
 * Finds wrong wall clocks from the timestamps and measured ages of records. The gossip protocol does not depend on the
 * result.
 */
export class ClockOffsets {
  readonly #clocks = new Map<NodeId, Clock>();
  #measurements = 0;
  #comparedMeasurements = 0;

  /** Records a measurement. `offsetMs` is how far the node's clock is ahead of the local clock. */
  measure(id: NodeId, offsetMs: number): void {
    const measurement = ++this.#measurements;
    const clock = this.#clocks.get(id);
    if (clock !== undefined) {
      clock.measuredMs = offsetMs;
      clock.measurement = measurement;
    } else
      this.#clocks.set(id, {
        id,
        measuredMs: offsetMs,
        reportedMs: 0,
        reportedAtMs: Number.NEGATIVE_INFINITY,
        measurement,
        doubt: null,
      });
  }

  forget(id: NodeId): void {
    this.#clocks.delete(id);
  }

  /** Returns how far a node's clock is ahead of the others, as last reported; 0 for a correct clock. */
  reportedMs(id: NodeId): number {
    return this.#clocks.get(id)?.reportedMs ?? 0;
  }

  /** Compares the clocks of all live nodes. Returns the clocks whose reported offset has changed. */
  compare(isAlive: (id: NodeId) => boolean, nowMs: number): ClockChange[] {
    const newMeasurements = this.#measurements - this.#comparedMeasurements;
    if (newMeasurements < Math.floor(this.#clocks.size / clockLimits.clocksPerMeasurement)) return [];
    this.#comparedMeasurements = this.#measurements;
    const sorted = [...this.#clocks.values()].filter(({ id }) => isAlive(id));
    for (const clock of sorted) if (clock.doubt !== null && !isAlive(clock.doubt.reference.id)) clock.doubt = null;
    sorted.sort((a, b) => a.measuredMs - b.measuredMs);
    return sorted
      .filter((clock, i) => update(clock, medianOfOthers(sorted, i), nowMs))
      .map(({ id, reportedMs }) => ({ id, offsetMs: reportedMs }));
  }
}

/**
 * Returns the median of all clocks except `sorted[self]`, as the reference to compare that clock with. If there are two
 * middle clocks and `sorted[self]` lies between them, returns `sorted[self]`, whose offset is then zero.
 */
function medianOfOthers(sorted: readonly Clock[], self: number): Clock {
  const own = sorted[self] as Clock;
  const other = (i: number): Clock => sorted[i < self ? i : i + 1] ?? own;
  const count = sorted.length - 1;
  const lower = other(Math.floor((count - 1) / 2));
  const upper = other(Math.floor(count / 2));
  if (own.measuredMs < lower.measuredMs) return lower;
  return own.measuredMs > upper.measuredMs ? upper : own;
}

/**
 * Compares one node's clock with the median of all clocks. Returns true if the offset that is reported for it has
 * changed.
 */
function update(clock: Clock, median: Clock, nowMs: number): boolean {
  const offsetMs = clock.measuredMs - median.measuredMs;
  const changeMs = Math.abs(offsetMs - clock.reportedMs);
  const isRight = Math.abs(offsetMs) < clockLimits.rightOffsetMs;
  const isContradicted = changeMs >= clockLimits.reportedOffsetMs || (isRight && clock.reportedMs !== 0);
  const doubt = (clock.doubt = isContradicted ? continuedDoubt(clock, median, changeMs, nowMs) : null);
  if (doubt === null) return false;
  // Count this comparison as evidence only if both clocks have been measured again since the last counted comparison.
  // Otherwise one delayed message would be counted several times.
  if (Math.min(clock.measurement, doubt.reference.measurement) <= doubt.measurement) return false;
  doubt.measurement = Math.max(clock.measurement, doubt.reference.measurement);
  doubt.comparisons += 1;
  if (doubt.comparisons < clockLimits.comparisons) return false;
  if (changeMs < clockLimits.maxDelayMs && nowMs - doubt.sinceMs < clockLimits.steadyMs) return false;
  if (nowMs - clock.reportedAtMs < clockLimits.reportIntervalMs) return false;
  clock.reportedMs = isRight ? 0 : offsetMs;
  clock.reportedAtMs = nowMs;
  clock.doubt = null;
  return true;
}

/**
 * Returns the existing record of a suspected clock error if the new measurement shows about the same offset. Otherwise
 * returns a new record, so that counting the confirmations starts again.
 */
function continuedDoubt({ doubt, measuredMs }: Clock, median: Clock, changeMs: number, nowMs: number): Doubt {
  const toleranceMs = clockLimits.jitterMs + clockLimits.driftShare * changeMs;
  if (doubt !== null && Math.abs(measuredMs - doubt.reference.measuredMs - doubt.offsetMs) <= toleranceMs) return doubt;
  return {
    reference: median,
    offsetMs: measuredMs - median.measuredMs,
    sinceMs: nowMs,
    comparisons: 0,
    measurement: 0,
  };
}

import type { NodeId } from '@starling/gossip';

export const clockLimits = {
  /** A clock offset of at least this size is reported, and is reported again when it has changed by this much. */
  reportedOffsetMs: 5_000,
  /** Below this, a reported clock is correct again. */
  rightOffsetMs: 3_000,
  /**
   * How many comparisons in a row, each with new records, must agree. A delayed record looks like a clock that is
   * behind.
   */
  comparisons: 3,
  /**
   * An overloaded machine can delay records by up to this time, so a smaller change of an offset must last `steadyMs`.
   */
  maxDelayMs: 60_000,
  steadyMs: 60_000,
  /**
   * Delays vary and the offset of a clock does not. Comparisons agree if they differ by at most this time plus
   * `driftShare`.
   */
  jitterMs: 500,
  driftShare: 0.05,
  /** Minimum time between two reports about one node, so that nobody can flood the log by changing timestamps. */
  reportIntervalMs: 60_000,
  /** A comparison sorts all clocks, so it runs only after one new measurement for every this many clocks. */
  clocksPerMeasurement: 10,
} as const;

interface Clock {
  readonly id: NodeId;
  /** How far this clock is ahead of the local clock. */
  measuredMs: number;
  /** How far this clock is ahead of the median of the other clocks, as last reported; 0 for a correct clock. */
  reportedMs: number;
  reportedAtMs: number;
  /** The number of the last measurement of this clock, among the measurements of all clocks. */
  measurement: number;
  doubt: Doubt | null;
}

/** Comparisons in a row that contradict the reported offset and agree with each other. */
interface Doubt {
  /**
   * The clock that was the median when the doubt began. The moving median would smooth out the jitter that reveals
   * delays.
   */
  readonly reference: Clock;
  /** How far the clock was ahead of the reference at the start. */
  readonly offsetMs: number;
  readonly sinceMs: number;
  comparisons: number;
  /** The newest measurement that the last counted comparison used. */
  measurement: number;
}

export interface ClockChange {
  readonly id: NodeId;
  /** Positive for a clock that is ahead; 0 when it is correct again. */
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
    if (clock !== undefined) Object.assign(clock, { measuredMs: offsetMs, measurement });
    else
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

  /** How far the clock is ahead of the others, as last reported; 0 for a right clock. */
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
 * Returns the median of the other clocks. With an even count, any value between the two middle clocks is a median, and
 * the value closest to this clock is chosen.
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

/** Compares a clock with the median clock. Returns whether the reported offset changed. */
function update(clock: Clock, median: Clock, nowMs: number): boolean {
  const offsetMs = clock.measuredMs - median.measuredMs;
  const changeMs = Math.abs(offsetMs - clock.reportedMs);
  const isRight = Math.abs(offsetMs) < clockLimits.rightOffsetMs;
  const isContradicted = changeMs >= clockLimits.reportedOffsetMs || (isRight && clock.reportedMs !== 0);
  const doubt = (clock.doubt = isContradicted ? continuedDoubt(clock, median, changeMs, nowMs) : null);
  if (doubt === null) return false;
  // One late record must not count several times, whether it is a record of this clock or of the reference.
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

/** Returns the doubt of the clock if the offset agrees with it, and otherwise a new doubt. */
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

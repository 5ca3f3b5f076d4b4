/** Lets charts and rules count the first events of a counter that appears in a text file, an exporter or a program. */
import { BoundedMap, metricId } from '@starling/gossip';
import { isBucket } from '../past/series.ts';
import type { Measurement } from './reading.ts';
import { WholeReadings } from './whole-readings.ts';

const maxRememberedSeries = 40_000;

/** The first read of a new counter. The times are monotonic. */
interface FirstRead {
  readonly total: number;
  readonly atMs: number;
  /** The time of the last whole reading, in which the counter did not exist yet. */
  readonly zeroAtMs: number;
}

export class NewCounters {
  readonly #wholeReadings = new WholeReadings();
  /** The time of the last round that has had each series. A gauge counts too, since a line TYPE may turn it into a counter. */
  readonly #seenAtMs = new BoundedMap<string, number>(maxRememberedSeries);
  /** The counters that were new in the previous round, by id. */
  #firstReads = new Map<string, FirstRead>();

  /** True if the last round has given a counter the value 0 in the place of its first total. */
  get holdsFirstTotals(): boolean {
    return this.#firstReads.size > 0;
  }

  /**
   * Returns the measurements of one round, with the time of each counter. A new counter has the value 0 at the time of the
   * last whole reading, so that the next round shows its increase without a spike.
   * @param sources the time at which each existing source was read whole in this round, or null if it was not
   */
  beginAtZero<One extends Measurement>(
    measurements: readonly One[],
    sources: ReadonlyMap<string, number | null>,
    nowMs: number,
  ): One[] {
    const firstReads = this.#firstReads;
    this.#firstReads = new Map();
    const dated = measurements.map((one) =>
      one.rank === 'user' || isBucket(one.metric) ? this.#date(one, firstReads, nowMs) : one,
    );
    this.#wholeReadings.endRound(sources);
    return dated;
  }

  #date<One extends Measurement>(measurement: One, firstReads: ReadonlyMap<string, FirstRead>, nowMs: number): One {
    const { metric, value, readAtMs = nowMs, sources: [source = ''] = [] } = measurement;
    const id = metricId(metric);
    const seenAtMs = this.#seenAtMs.get(id);
    this.#seenAtMs.set(id, nowMs);
    if (metric.type !== 'counter' || typeof value !== 'number') return measurement;
    const zeroAtMs = this.#wholeReadings.zeroAtMs(source);
    if (zeroAtMs !== undefined && seenAtMs === undefined && value > 0) {
      this.#firstReads.set(id, { total: value, atMs: readAtMs, zeroAtMs });
      return { ...measurement, value: 0, readAtMs: zeroAtMs };
    }
    // A counter that returns keeps its total, which the rules compare with its earlier total.
    if (zeroAtMs !== undefined && seenAtMs !== undefined && seenAtMs < zeroAtMs)
      return { ...measurement, readAtMs, beganAtMs: zeroAtMs };
    const first = firstReads.get(id);
    return { ...measurement, readAtMs, ...(first && { beganAtMs: beginningOf(first, value, readAtMs) }) };
  }
}

/** Extends the line through the first two totals back to zero, as `rate()` does in Prometheus. */
function beginningOf(first: FirstRead, total: number, nowMs: number): number {
  const leadMs = total > first.total ? (first.total * (nowMs - first.atMs)) / (total - first.total) : Infinity;
  return Math.max(first.zeroAtMs, first.atMs - leadMs);
}

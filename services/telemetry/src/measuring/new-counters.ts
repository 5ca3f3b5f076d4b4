/** Lets charts and rules count the first events of a counter that appears in a text file or on the page of an exporter. */
import { BoundedMap, metricId } from '@starling/gossip';
import { isFirstEvents } from './increase.ts';
import type { Measurement } from './reading.ts';
import { sourceId } from './source-states.ts';
import type { SourceReport } from './source.ts';

const maxRememberedCounters = 40_000;

/** The first read of a new counter. The times are monotonic. */
interface FirstRead {
  readonly total: number;
  readonly atMs: number;
  /** The time of the previous round, in which the counter did not exist yet. */
  readonly absentAtMs: number;
}

export class NewCounters {
  /** The time of the last round that has had each counter. */
  readonly #seenAtMs = new BoundedMap<string, number>(maxRememberedCounters);
  /** The sources that the previous round could not read whole; null before the first round. */
  #troubledSources: ReadonlySet<string> | null = null;
  #roundMs = 0;
  /** The counters that were new in the previous round, by id. */
  #firstReads = new Map<string, FirstRead>();

  /**
   * Returns the measurements of one round, with the time of each counter. A new counter has the value 0 at the time of the
   * previous round, so that the next round shows its increase without a spike.
   */
  beginAtZero(measurements: readonly Measurement[], reports: readonly SourceReport[], nowMs: number): Measurement[] {
    const previousMs = this.#roundMs;
    this.#roundMs = nowMs;
    const firstReads = this.#firstReads;
    this.#firstReads = new Map();
    const troubled = this.#troubledSources;
    this.#troubledSources = new Set(
      reports.filter(({ state }) => state === 'failed' || state === 'pending').map(sourceId),
    );
    return measurements.map((measurement) => {
      const { metric, value, rank, sources = [] } = measurement;
      if (metric.type !== 'counter' || rank !== 'user' || typeof value !== 'number') return measurement;
      const wasAbsent = troubled !== null && !sources.some((source) => troubled.has(source));
      const id = metricId(metric);
      const seenAtMs = this.#seenAtMs.get(id);
      const isNew = wasAbsent && seenAtMs === undefined;
      this.#seenAtMs.set(id, nowMs);
      // A counter that returns keeps its total, which the rules compare with its earlier total.
      if (wasAbsent && seenAtMs !== undefined && seenAtMs < previousMs)
        return { ...measurement, readAtMs: nowMs, beganAtMs: previousMs };
      if (isNew && isFirstEvents(value)) {
        this.#firstReads.set(id, { total: value, atMs: nowMs, absentAtMs: previousMs });
        return { ...measurement, value: 0, readAtMs: previousMs };
      }
      const first = firstReads.get(id);
      return { ...measurement, readAtMs: nowMs, ...(first && { beganAtMs: beginningOf(first, value, nowMs) }) };
    });
  }
}

/** Extends the line through the first two totals back to zero, as `rate()` does in Prometheus. */
function beginningOf(first: FirstRead, total: number, nowMs: number): number {
  const leadMs = total > first.total ? (first.total * (nowMs - first.atMs)) / (total - first.total) : Infinity;
  return Math.max(first.absentAtMs, first.atMs - leadMs);
}

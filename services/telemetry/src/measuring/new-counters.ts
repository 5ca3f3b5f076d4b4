/** Lets charts and rules count the first events of a counter that appears in a text file or on the page of an exporter. */
import { BoundedMap, metricId } from '@starling/gossip';
import { isFirstEvents } from './increase.js';
import type { Measurement } from './reading.js';
import { sourceId } from './source-states.js';
import type { SourceReport } from './source.js';

const maxRememberedCounters = 40_000;

export class NewCounters {
  readonly #seen = new BoundedMap<string, true>(maxRememberedCounters);
  /** The sources that the previous round could not read whole; null before the first round. */
  #troubledSources: ReadonlySet<string> | null = null;
  #roundMs = 0;

  /**
   * Returns the measurements of one round, with the time of each counter. A new counter has the value 0 at the time of the
   * previous round, so that the next round shows its increase without a spike.
   */
  beginAtZero(measurements: readonly Measurement[], reports: readonly SourceReport[], nowMs: number): Measurement[] {
    const previousMs = this.#roundMs;
    this.#roundMs = nowMs;
    const troubled = this.#troubledSources;
    this.#troubledSources = new Set(
      reports.filter(({ state }) => state === 'failed' || state === 'pending').map(sourceId),
    );
    return measurements.map((measurement) => {
      const { metric, value, rank, sources = [] } = measurement;
      if (metric.type !== 'counter' || rank !== 'user' || typeof value !== 'number') return measurement;
      const wasAbsent = troubled !== null && !sources.some((source) => troubled.has(source));
      const isNew = wasAbsent && !this.#seen.has(metricId(metric));
      this.#seen.set(metricId(metric), true);
      return isNew && isFirstEvents(value)
        ? { ...measurement, value: 0, readAtMs: previousMs }
        : { ...measurement, readAtMs: nowMs };
    });
  }
}

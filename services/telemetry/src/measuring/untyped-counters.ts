/**
 * Offers the rate of an untyped series that behaves like a counter, as the series of MySQL's exporter do. The stored values
 * have four digits, so a chart could not derive 50 queries a second from a total of a billion. The rate is a metric of its
 * own, such as `mysql_global_status_queries:rate`, and the reader chooses between the two.
 */
import { BoundedMap, metricId, type MetricDefinition } from '@starling/gossip';
import { Increase } from './increase.ts';

interface Watched {
  readonly increase: Increase;
  readonly rateMetric: MetricDefinition;
  /** How often the value has risen since it last fell. */
  rises: number;
}

const minRises = 4;
const maxWatched = 4_000;

export class UntypedCounters {
  readonly #watched = new BoundedMap<string, Watched>(maxWatched);

  /** Returns the counter whose total the value is, or null while the series does not behave like a counter. */
  counterOf(metric: MetricDefinition, value: number): MetricDefinition | null {
    const watched = this.#watched.get(metricId(metric)) ?? {
      increase: new Increase('program'),
      rateMetric: { ...metric, name: `${metric.name}:rate`, type: 'counter' },
      rises: 0,
    };
    this.#watched.set(metricId(metric), watched);
    const hasRisen = watched.increase.next(value) > 0;
    watched.rises = watched.increase.change === 'rise' ? watched.rises + Number(hasRisen) : 0;
    return watched.rises >= minRises ? watched.rateMetric : null;
  }
}

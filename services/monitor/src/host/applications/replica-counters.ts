/** Follows the counters of one container or pod from page to page, also while a page lacks some of them. */
import type { MetricDefinition } from '@starling/gossip';
import { Increase, isFirstEvents } from '@starling/telemetry/machine';
import { heldMs, type Sample } from './combined-series.ts';

export interface PageTotal {
  readonly metric: MetricDefinition;
  readonly total: number;
  /** True if the series was on earlier pages, where it did not count as a counter. */
  readonly hasPast?: boolean;
}

/** The counters of a page, by their names and labels as the application wrote them. */
type PageTotals = ReadonlyMap<string, PageTotal>;

interface Counter {
  readonly metric: MetricDefinition;
  readonly increase: Increase;
  /** The monotonic time of the last total. */
  readAtMs: number;
  /** How often the total has fallen since it last rose for a while, and for how many pages it has not fallen. */
  falls: number;
  calmPages: number;
}

/** A total that falls this often, without that many calm pages in between, is not the total of one process. */
const erratic = { falls: 4, calmPages: 10 } as const;
/** Beyond this number of counters, the totals of absent counters are forgotten. */
const maxCounters = 4_000;

export class ReplicaCounters {
  /** The name of a counter that keeps falling, whose rate is therefore unknown. */
  erraticName: string | undefined;
  /** True if a counter of the last page has begun again at zero, or has appeared with a total that is not counted. */
  lacksEvents = false;
  readonly #counters = new Map<string, Counter>();

  /**
   * Returns the increases of one page. A counter that has just vanished gets an unknown increase, unless the program has
   * restarted, and so has not created that counter yet.
   * @param previous how the page before this page was read: whole and with the same selection, otherwise, or not at all
   */
  read(totals: PageTotals, previous: 'whole' | 'other' | 'failed', nowMs: number): Sample[] {
    const samples: Sample[] = [];
    let hasReset = false;
    this.lacksEvents = false;
    this.erraticName = undefined;
    for (const [key, { metric, total }] of totals) {
      const counter = this.#counters.get(key) ?? this.#add(key, metric, this.#countsFromZero(key, totals, previous));
      const increase = counter.increase.next(total);
      const isErratic = countFalls(counter, previous === 'failed') >= erratic.falls;
      if (isErratic) this.erraticName ??= metric.name;
      hasReset ||= counter.increase.change === 'reset';
      const spanMs = Number.isNaN(counter.readAtMs) ? 0 : nowMs - counter.readAtMs;
      samples.push({ metric, value: isErratic ? Number.NaN : increase, spanMs });
      counter.readAtMs = nowMs;
    }
    this.lacksEvents ||= hasReset;
    return [...samples, ...this.#sweepAbsent(totals, hasReset || previous === 'failed', nowMs)];
  }

  /** The sum of a histogram follows its count, because one upload may have millions of bytes. */
  #countsFromZero(key: string, totals: PageTotals, previous: 'whole' | 'other' | 'failed'): boolean {
    const { metric, total, hasPast = previous === 'other' } = totals.get(key) as PageTotal;
    if (hasPast) return false;
    const countKey = key.replace(metric.name, metric.name.replace(/_sum$/, '_count'));
    const isNew = isFirstEvents(totals.get(countKey)?.total ?? total);
    this.lacksEvents ||= !isNew && total > 0;
    return isNew;
  }

  #add(key: string, metric: MetricDefinition, countsFromZero: boolean): Counter {
    const counter = { metric, increase: new Increase('program'), readAtMs: Number.NaN, falls: 0, calmPages: 0 };
    if (countsFromZero) counter.increase.next(0);
    this.#counters.set(key, counter);
    return counter;
  }

  #sweepAbsent(totals: PageTotals, mayHaveRestarted: boolean, nowMs: number): Sample[] {
    const unknown: Sample[] = [];
    for (const [key, { metric, readAtMs }] of this.#counters) {
      if (totals.has(key)) continue;
      if (mayHaveRestarted || this.#counters.size > maxCounters) this.#counters.delete(key);
      else if (nowMs - readAtMs < heldMs) unknown.push({ metric, value: Number.NaN, hasVanished: true });
    }
    return unknown;
  }
}

/** A fall after a failed request is a restart, and does not count. */
function countFalls(counter: Counter, followsFailure: boolean): number {
  const hasFallen = counter.increase.change !== 'rise' && !followsFailure;
  counter.calmPages = hasFallen ? 0 : counter.calmPages + 1;
  counter.falls = counter.calmPages >= erratic.calmPages ? 0 : counter.falls + Number(hasFallen);
  return counter.falls;
}

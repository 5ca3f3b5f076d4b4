/** Follows the counters of one container or pod from page to page, also while a page lacks some of them. */
import type { MetricDefinition } from '@starling/gossip';
import { Increase, WholeReadings } from '@starling/telemetry/machine';
import { heldMs, type Sample } from './combined-series.ts';

export interface PageTotal {
  readonly metric: MetricDefinition;
  readonly total: number;
  /** True if the series was on earlier pages, where it did not count as a counter. */
  readonly hasPast?: boolean;
}

/** The counters of a page, by their names and labels as the application wrote them. */
type PageTotals = ReadonlyMap<string, PageTotal>;

/** How a page was read. */
export interface PageReading {
  /** The place and the selection. A page with another scope is a new source. */
  readonly scope: string;
  readonly isWhole: boolean;
  /** True if the request before this page has failed. */
  readonly followsFailure: boolean;
  /** The monotonic time of the totals. */
  readonly atMs: number;
}

interface Counter {
  readonly metric: MetricDefinition;
  readonly increase: Increase;
  /** The monotonic time of the last total. */
  readAtMs: number;
  /** How often the total has fallen since it last rose for a while, and for how many pages it has not fallen. */
  falls: number;
  calmPages: number;
  /** True while a program that may have restarted has not created the counter again. */
  isAwaited: boolean;
}

/** A total that falls this often, without that many calm pages in between, is not the total of one process. */
const erratic = { falls: 4, calmPages: 10 } as const;
/** Beyond this number of counters, the totals of absent counters are forgotten. */
const maxCounters = 4_000;

export class ReplicaCounters {
  /** The name of a counter that keeps falling, whose rate is therefore unknown. */
  erraticName: string | undefined;
  /** True if a counter of the last page has begun again at zero. */
  lacksEvents = false;
  readonly #counters = new Map<string, Counter>();
  readonly #wholeReadings = new WholeReadings();

  /**
   * Returns the increases of one page. A counter that has just vanished gets an unknown increase, unless the program has
   * restarted, and so has not created that counter yet.
   */
  read(totals: PageTotals, { scope, isWhole, followsFailure, atMs }: PageReading): Sample[] {
    const samples: Sample[] = [];
    const countsFromZero = this.#wholeReadings.zeroAtMs(scope) !== undefined;
    this.#wholeReadings.endRound(new Map([[scope, isWhole ? atMs : null]]));
    this.lacksEvents = false;
    this.erraticName = undefined;
    for (const [key, { metric, total, hasPast = false }] of totals) {
      const counter = this.#counters.getOrInsertComputed(key, () => newCounter(metric, countsFromZero && !hasPast));
      const increase = counter.increase.next(total);
      const isErratic = countFalls(counter, followsFailure) >= erratic.falls;
      if (isErratic) this.erraticName ??= metric.name;
      this.lacksEvents ||= counter.increase.change === 'reset';
      const spanMs = Number.isNaN(counter.readAtMs) || counter.isAwaited ? 0 : atMs - counter.readAtMs;
      samples.push({ metric, value: isErratic ? Number.NaN : increase, spanMs });
      counter.readAtMs = atMs;
      counter.isAwaited = false;
    }
    return [...samples, ...this.#sweepAbsent(totals, this.lacksEvents || followsFailure, atMs)];
  }

  #sweepAbsent(totals: PageTotals, mayHaveRestarted: boolean, nowMs: number): Sample[] {
    const unknown: Sample[] = [];
    for (const [key, counter] of this.#counters) {
      if (totals.has(key)) continue;
      if (this.#counters.size > maxCounters) this.#counters.delete(key);
      else if (counter.isAwaited) continue;
      else if (mayHaveRestarted) {
        // An exporter may return with the old total of its database. `Increase` then continues from that total.
        counter.increase.next(0);
        counter.isAwaited = true;
      } else if (nowMs - counter.readAtMs < heldMs)
        unknown.push({ metric: counter.metric, value: Number.NaN, hasVanished: true });
    }
    return unknown;
  }
}

function newCounter(metric: MetricDefinition, countsFromZero: boolean): Counter {
  const increase = new Increase('program');
  if (countsFromZero) increase.next(0);
  return { metric, increase, readAtMs: Number.NaN, falls: 0, calmPages: 0, isAwaited: false };
}

/** A fall after a failed request is a restart, and does not count. */
function countFalls(counter: Counter, followsFailure: boolean): number {
  const hasFallen = counter.increase.change !== 'rise' && !followsFailure;
  counter.calmPages = hasFallen ? 0 : counter.calmPages + 1;
  counter.falls = counter.calmPages >= erratic.calmPages ? 0 : counter.falls + Number(hasFallen);
  return counter.falls;
}

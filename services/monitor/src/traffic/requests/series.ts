/** Offers the requests of each site to Prometheus and to the recorder of series. */
import { groupBy } from '@starling/contract';
import { addScrapedMetric, type Registry } from '@starling/http';
import type { SeriesMetric, SeriesReading } from '@starling/telemetry/records';
import { sumOf } from '../../records/request-counts.ts';
import type { CounterJudge } from './counter-judge.ts';
import { badAnswersOf, type Counts, stepMs } from './counts.ts';
import type { OwnCounter } from './own-counters.ts';

const unknownMs = 3 * 60_000;

/** The name and the labels of a series have at most 400 bytes. */
const maxSitesLength = 200;

const measures = [
  {
    count: 'requests',
    name: 'requests',
    help: 'Requests to a site that the reverse proxies of this machine have counted',
  },
  {
    count: 'failed',
    name: 'failed_requests',
    help: 'Requests to a site that got a status from 500 on, or whose visitor stopped waiting',
  },
  {
    count: 'slow',
    name: 'slow_requests',
    help: 'Requests to a site that took over a second, where the reverse proxy tells that',
  },
] as const;

type Measure = (typeof measures)[number];
type Totals = Record<Measure['count'], number>;

const noTotals = (): Totals => ({ requests: 0, failed: 0, slow: 0 });

function countOf(counts: Counts, { count }: Measure): number {
  return count === 'failed' ? badAnswersOf(counts) : counts[count];
}

function knows({ slowAfterMs, isOfRouter }: OwnCounter, { count }: Pick<Measure, 'count'>): boolean {
  return isOfRouter === true ? count === 'failed' : count !== 'slow' || slowAfterMs > 0;
}

/** Returns the counters that know a measure, by the name of their site. */
function bySite(counters: readonly OwnCounter[], measure: Pick<Measure, 'count'>): [string, readonly OwnCounter[]][] {
  const knowing = counters.filter((counter) => knows(counter, measure));
  return [...groupBy(knowing, ({ name }) => name)];
}

/** Returns the label `sites` (services/telemetry/src/past/series.ts), or an empty text unless the counters have several sites. */
function sharingSitesOf(counters: readonly OwnCounter[]): string {
  const sites = [...new Set(counters.flatMap((counter) => counter.sites))].sort();
  const list = sites.length > 1 ? sites.join() : '';
  return list.length <= maxSitesLength ? list : list.slice(0, list.lastIndexOf(',', maxSitesLength));
}

export function addRequestMetrics(registry: Registry, series: () => RequestSeries | undefined): void {
  for (const measure of measures)
    addScrapedMetric(registry, {
      name: `starling_site_${measure.name}_total`,
      help: measure.help,
      type: 'counter',
      label: 'site',
      read: () => series()?.totalsOf(measure.count) ?? {},
    });
}

export class RequestSeries {
  readings: readonly SeriesReading[] = [];
  #metrics = new Map<string, SeriesMetric>();
  #counters: readonly OwnCounter[] = [];
  #totalsBySite = new Map<string, Totals>();
  /** The totals of each counter at the previous step. */
  readonly #previousTotals = new WeakMap<CounterJudge, Totals>();

  /** Returns the requests since the start of the node, by the name of their site. */
  totalsOf(count: Measure['count']): Record<string, number> {
    return Object.fromEntries(
      bySite(this.#counters, { count }).map(([site]) => [site, this.#totalsBySite.get(site)?.[count] ?? 0]),
    );
  }

  /** Call this method after each step. The totals change only then, so the recorder gets the rates. */
  update(counters: readonly OwnCounter[], nowMs: number): void {
    this.#addIncreases(counters);
    const isFresh = ({ judge }: OwnCounter): boolean => nowMs - judge.countedAtMs < stepMs;
    // A site that has had no count for minutes has left this machine, and its rate is no longer unknown.
    const recent = counters.filter(({ judge }) => nowMs - judge.countedAtMs < unknownMs);
    const known = this.#metrics;
    this.#metrics = new Map();
    this.readings = measures.flatMap((measure) =>
      bySite(recent, measure).map(([site, own]) => {
        const sites = sharingSitesOf(own);
        const key = `${measure.name} ${site} ${sites}`;
        const metric = known.get(key) ?? {
          name: `starling.site.${measure.name}`,
          attributes: { site, ...(sites !== '' && { sites }) },
          unit: '{request}/s',
          type: 'gauge',
        };
        this.#metrics.set(key, metric);
        const fresh = own.filter(isFresh);
        const rate = sumOf(fresh, ({ judge: { latest } }) =>
          latest ? countOf(latest.counts, measure) / latest.seconds : 0,
        );
        return { metric, value: fresh.length === 0 ? undefined : rate, source: 'requests' };
      }),
    );
  }

  /**
   * Adds the new requests of each counter to its present site. A sum of the counters' totals would fall when a counter is
   * forgotten or moves to another site, and Prometheus would take the remaining sum for an increase.
   */
  #addIncreases(counters: readonly OwnCounter[]): void {
    const known = this.#totalsBySite;
    this.#counters = counters;
    this.#totalsBySite = new Map(counters.map(({ name }) => [name, known.get(name) ?? noTotals()]));
    for (const counter of counters) {
      const { name, judge } = counter;
      const ofSite = this.#totalsBySite.get(name) as Totals;
      const previous = this.#previousTotals.get(judge) ?? noTotals();
      this.#previousTotals.set(judge, previous);
      for (const measure of measures) {
        const total = countOf(judge.totals, measure);
        if (knows(counter, measure)) ofSite[measure.count] += total - previous[measure.count];
        previous[measure.count] = total;
      }
    }
  }
}

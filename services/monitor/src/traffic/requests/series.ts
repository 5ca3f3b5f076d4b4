/** Offers the requests of each site to Prometheus and to the recorder of series. */
import { groupBy } from '@starling/contract';
import { addScrapedMetric, type Registry } from '@starling/http';
import type { SeriesMetric, SeriesReading } from '@starling/telemetry/series/series';
import { sumOf } from '../../records/request-counts.js';
import { badAnswersOf, type Counts, stepMs } from './counts.js';
import type { OwnCounter } from './own-counters.js';

const unknownMs = 3 * 60_000;

/** The name and the labels of a series have at most 400 bytes. */
const maxSitesLength = 200;

const measures = [
  { count: 'requests', name: 'requests', help: 'Requests to a site that the routers of this machine have counted' },
  {
    count: 'failed',
    name: 'failed_requests',
    help: 'Requests to a site that got a status from 500 on, or whose visitor stopped waiting',
  },
  {
    count: 'slow',
    name: 'slow_requests',
    help: 'Requests to a site that took over a second, where the router tells that',
  },
] as const;

type Measure = (typeof measures)[number];

function countOf(counts: Counts, { count }: Measure): number {
  return count === 'failed' ? badAnswersOf(counts) : counts[count];
}

/** Returns the counters that know a measure, by the name of their site. */
function bySite(counters: readonly OwnCounter[], { count }: Measure): [string, readonly OwnCounter[]][] {
  const knowing = counters.filter(({ slowAfterMs, isOfRouter }) =>
    isOfRouter === true ? count === 'failed' : count !== 'slow' || slowAfterMs > 0,
  );
  return [...groupBy(knowing, ({ name }) => name)];
}

/** Returns the label `sites` (services/telemetry/src/series/series.ts), or an empty text unless the counters have several sites. */
function sharingSitesOf(counters: readonly OwnCounter[]): string {
  const sites = [...new Set(counters.flatMap((counter) => counter.sites))].sort();
  const list = sites.length > 1 ? sites.join() : '';
  return list.length <= maxSitesLength ? list : list.slice(0, list.lastIndexOf(',', maxSitesLength));
}

export function addRequestMetrics(registry: Registry, counters: () => readonly OwnCounter[]): void {
  for (const measure of measures)
    addScrapedMetric(registry, {
      name: `starling_site_${measure.name}_total`,
      help: measure.help,
      type: 'counter',
      label: 'site',
      read: () =>
        Object.fromEntries(
          bySite(counters(), measure).map(([site, own]) => [
            site,
            sumOf(own, ({ judge }) => countOf(judge.totals, measure)),
          ]),
        ),
    });
}

export class RequestSeries {
  readings: readonly SeriesReading[] = [];
  #metrics = new Map<string, SeriesMetric>();

  /** Call this method after each step. The totals change only then, so the recorder gets the rates. */
  update(counters: readonly OwnCounter[], nowMs: number): void {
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
}

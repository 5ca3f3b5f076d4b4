/** Follows the histograms of one container or pod from page to page. */
import { bucketSuffix } from '@starling/contract';
import { metricsOfSeries, unitOfName } from '@starling/gossip';
import { type SingleBuckets, singleBucketsOf, type TextLimits, TextReader } from '@starling/telemetry/machine';
import { type BucketIncrease, increasesBetween, readingOf } from './bucket-increases.ts';
import type { Sample } from './combined-series.ts';
import type { PageReading } from './replica-counters.ts';
import { scrapeIntervalMs } from './rising-total.ts';
import { isSelected, type Page } from './target.ts';

/** Most buckets never count, so a page may have many more of them than the store. */
const bucketLimits = { series: 10_000, seriesCharacters: 2_000_000, keepsDetails: true } as const;
/** Beyond this number of label sets, the totals of absent histograms are forgotten. */
const maxRemembered = 2_000;

export interface PageIncreases {
  readonly increases: readonly BucketIncrease[];
  /** The names of the buckets of histograms that could not be read whole. */
  readonly unread: readonly string[];
}

/** The buckets have a reader of their own, so that they take no room from the other series of a page. */
export function bucketReaderOf(page: Page, limits: TextLimits): TextReader {
  const isBucket = (name: string): boolean =>
    name.endsWith(bucketSuffix) && (isSelected(page, name) || isSelected(page, name.slice(0, -bucketSuffix.length)));
  return new TextReader(isBucket, { ...limits, ...bucketLimits });
}

export class PageBuckets {
  #known = new Map<string, SingleBuckets>();
  #previous: Pick<PageReading, 'scope' | 'isWhole' | 'atMs'> | undefined;

  /** @param samples the other series of the page, which tell whether a histogram's count keeps falling */
  read(reader: TextReader, { scope, isWhole, atMs }: PageReading, samples: readonly Sample[]): PageIncreases {
    const erraticNames = new Set(
      samples.flatMap(({ metric, value, hasVanished }) => (Number.isNaN(value) && !hasVanished ? metric.name : [])),
    );
    const { series, error, omitted, cut } = reader.result();
    const histograms = metricsOfSeries(series, unitOfName).filter(({ type }) => type === 'histogram');
    const partial = histograms.flatMap(({ name }) => (cut.has(name) || erraticNames.has(`${name}_count`) ? name : []));
    const unread = [...omitted, ...partial].map((name) => name + bucketSuffix);
    const current = readingOf(singleBucketsOf(histograms));
    const previous = this.#previous?.scope === scope ? this.#previous : undefined;
    if (previous === undefined) this.#known.clear();
    const increases = increasesBetween(this.#known, current, () => previous?.isWhole === true);
    // A histogram that returns to the page continues its earlier totals.
    this.#known = this.#known.size > maxRemembered ? current : new Map([...this.#known, ...current]);
    this.#previous = { scope, isWhole: isWhole && error === undefined, atMs };
    // After failed requests, most of the events belong to earlier steps.
    const share = Math.min(1, (1.5 * scrapeIntervalMs) / (atMs - (previous?.atMs ?? atMs)));
    return { increases: increases.map((one) => ({ ...one, count: one.count * share })), unread };
  }
}

/** Reads the page of one container or pod, and turns its lines into samples. */
import { metricIdOf, type MetricDefinition } from '@starling/gossip';
import { withoutAddresses } from '@starling/runtime/masking';
import type { Probes } from '../../platform/probes/probes.ts';
import { type PrometheusSeries, type TextLimits, TextReader, UntypedCounters } from '@starling/telemetry/machine';
import type { Sample } from './combined-series.ts';
import { matchesName } from './declaration.ts';
import { bucketReaderOf, PageBuckets, type PageIncreases } from './page-buckets.ts';
import { type PageReading, type PageTotal, ReplicaCounters } from './replica-counters.ts';
import type { SeriesNames } from './series-names.ts';
import { isSelected, type Obstacle, type Page, unreadable } from './target.ts';

/** `samples` is null if the page could not be read. An obstacle beside samples says why some series are left out. */
export interface Scrape {
  readonly samples: readonly Sample[] | null;
  readonly obstacle: Obstacle | null;
  /** The names of the metrics of which some or all series are left out. */
  readonly cutMetrics?: readonly string[];
  /** True if the counters of the page do not continue the counters of the previous page. */
  readonly lacksEvents?: boolean;
  /** True if the second reader has got the page to its end, or to that reader's limit. */
  readonly isCopied?: boolean;
  readonly buckets?: PageIncreases;
}

interface PageValues {
  readonly gauges: Sample[];
  readonly totals: Map<string, PageTotal>;
}

interface TakenPage {
  readonly samples: readonly Sample[];
  readonly cutMetrics: readonly string[];
  /** Why the first series that is left out or unknown is so. */
  readonly flaw: string | undefined;
}

export const pageLimits: TextLimits = { bytes: 4 * 2 ** 20, series: 2_000, seriesCharacters: 500_000, errors: 100 };
const timeoutMs = 10_000;

export class Replica {
  failingSinceMs: number | null = null;
  hasMissedRound = false;
  readonly #names: SeriesNames;
  readonly #counters = new ReplicaCounters();
  readonly #buckets = new PageBuckets();
  readonly #untyped = new UntypedCounters();
  /**
   * The series of the last good page, by their names and labels as the application wrote them. A text is the reason why
   * the series is left out.
   */
  #known: ReadonlyMap<string, MetricDefinition | string> | null = null;

  constructor(names: SeriesNames) {
    this.#names = names;
  }

  get hasAnswered(): boolean {
    return this.#known !== null;
  }

  /**
   * @param roundMs the monotonic time at which the round began
   * @param copy a second reader of the page, which has limits of its own
   */
  async scrape(
    page: Page,
    readPage: NonNullable<Probes['readPage']>,
    roundMs: number,
    copy: TextReader | null,
  ): Promise<Scrape> {
    const { address, port, path, selection } = page;
    const unmatched = new Set(selection);
    const reader = new TextReader((name) => {
      for (const pattern of unmatched) if (matchesName(pattern, name)) unmatched.delete(pattern);
      return isSelected(page, name);
    }, pageLimits);
    const bucketReader = bucketReaderOf(page, pageLimits);
    const readers = copy === null ? [reader, bucketReader] : [reader, bucketReader, copy];
    const onText = (text: string): boolean =>
      readers.map((one) => one.write(Buffer.from(text, 'latin1'))).includes(true);
    const failure = await readPage({ address, port, path, timeoutMs, onText });
    if (!page.isStillOwn()) return { samples: null, obstacle: null };
    if (failure !== null && !reader.isFull) return { samples: null, obstacle: describeFailure(page, failure) };
    for (const one of failure === null ? readers : []) if (!one.isFull) one.end(true);
    const { series, error, omitted, cut } = reader.result();
    const limit = describeLimit(reader.reachedLimit);
    if (series.length === 0 && error !== undefined)
      return { samples: null, obstacle: limit ?? unreadable(`port ${port}: the page is not in the Prometheus format`) };
    const reading = {
      scope: JSON.stringify([port, path, selection]),
      isWhole: error === undefined,
      followsFailure: this.hasMissedRound,
      atMs: roundMs,
    };
    const { samples, cutMetrics, flaw } = this.#take(series, reading);
    const buckets = this.#buckets.read(bucketReader, reading, samples);
    const partialNames = new Set(series.filter(({ family }) => cut.has(family.name)).map(({ name }) => name));
    const omittedNames = omitted.flatMap((name) => [name, `${name}_sum`, `${name}_count`]);
    const obstacle = limit ?? describeFlaw(error ?? flaw, unmatched);
    const { lacksEvents } = this.#counters;
    const isCopied = failure === null || copy?.isFull === true;
    return {
      samples,
      obstacle,
      cutMetrics: [...cutMetrics, ...partialNames, ...omittedNames],
      lacksEvents,
      isCopied,
      buckets,
    };
  }

  #take(series: readonly PrometheusSeries[], reading: PageReading): TakenPage {
    const known = new Map<string, MetricDefinition | string>();
    const values: PageValues = { gauges: [], totals: new Map() };
    const cutMetrics = new Set<string>();
    let flaw: string | undefined;
    for (const line of series) {
      const key = `${line.type} ${metricIdOf(line.name, line.labels)}`;
      const metric = known.has(key) ? 'the series appears twice' : (this.#known?.get(key) ?? this.#names.define(line));
      if (!known.has(key)) known.set(key, metric);
      if (typeof metric === 'string') {
        flaw ??= `line ${line.line}: ${metric}`;
        cutMetrics.add(line.name);
      } else if (Number.isFinite(line.value)) this.#addValue(values, key, metric, line);
    }
    const { gauges, totals } = values;
    const increases = this.#counters.read(totals, reading);
    this.#known = known;
    return { samples: [...gauges, ...increases], cutMetrics: [...cutMetrics], flaw: flaw ?? this.#describeErratic() };
  }

  #addValue({ gauges, totals }: PageValues, key: string, metric: MetricDefinition, line: PrometheusSeries): void {
    const { value, type, isUntyped } = line;
    // The previous page may have had the series without a number, or without its line TYPE.
    const hasPast = [key, key.replace('counter', 'gauge')].some((one) => this.#known?.has(one));
    if (type === 'counter') return void totals.set(key, { metric, total: value, hasPast });
    gauges.push({ metric, value });
    const counter = isUntyped === true ? this.#untyped.counterOf(metric, value) : null;
    if (counter !== null) totals.set(key, { metric: counter, total: value, hasPast: true });
  }

  #describeErratic(): string | undefined {
    const name = this.#counters.erraticName;
    return name && `the counter ${name} keeps falling, as when several workers answer in turn with their own totals`;
  }
}

/** A framework that mounts the page as an application of its own redirects to the path with a final slash. */
function describeFailure({ port, path }: Page, failure: string): Obstacle {
  const mayLackSlash = /^HTTP status 30[178]$/.test(failure) && !/\/$|\?/.test(path);
  return unreadable(
    `port ${port}: ${failure}${mayLackSlash ? '; try the path with a final slash, as in /metrics/' : ''}`,
  );
}

function describeLimit(text: string | undefined): Obstacle | null {
  return text === undefined ? null : { reason: 'app-metrics-limit', text: withoutAddresses(text) };
}

function describeFlaw(error: string | undefined, unmatched: ReadonlySet<string>): Obstacle | null {
  if (error !== undefined) return { reason: 'app-metrics-invalid', text: error };
  const [name] = unmatched;
  return name === undefined ? null : { reason: 'app-metrics-absent', text: `its page lacks ${withoutAddresses(name)}` };
}

/**
 * The buckets of the services' histograms, for the recorder and the rules. Each bucket is the sum of all replicas of its
 * service, since a histogram has hundreds of buckets, and a series for each replica would fill the store.
 */
import { bucketLabel, bucketSuffix } from '@starling/contract';
import { BoundedMap, type MetricDefinition } from '@starling/gossip';
import { applicationSource, type RankedReading } from '@starling/telemetry/machine';
import type { SeriesReading } from '@starling/telemetry/records';
import type { BucketIncrease } from './bucket-increases.ts';
import { counterHeldMs, type Reader } from './combined-series.ts';
import { cutMarkOf, isStorableName } from './series-names.ts';
import type { Obstacle } from './target.ts';

/** No store has room for more buckets of one histogram. The buckets of all services bound the memory. */
const limits = { bucketsOfOne: 2_000, bucketsOfAll: 4_000, refusedHistograms: 64 } as const;
const refusedMs = 10 * 60_000;

/** What the replicas of a service have counted since the previous round. */
export interface BucketRound {
  readonly increases: readonly BucketIncrease[];
  /** The names of the buckets of histograms that could not be read whole. */
  readonly unread: readonly string[];
  /** True if the round lacks events, because a replica has started, has crashed or cannot be read. */
  readonly isInterrupted: boolean;
  /** True if no replica has given values for longer than any deployment. */
  readonly isLost?: boolean;
  /** The monotonic time for which the totals hold. */
  readonly atMs: number;
}

/** Returns the series under which a counter of a service is stored, or the reason why it is left out. */
export type DefineCounter = (
  service: string,
  counter: Pick<BucketIncrease, 'name' | 'labels'>,
) => MetricDefinition | string;

interface Bucket {
  readonly metric: MetricDefinition;
  total: number;
  seenAtMs: number;
  /** The time at which the total was zero. */
  readonly beganAtMs: number;
  /** The readers that must still see the bucket at zero, or they would miss its first events. */
  readonly awaitingZero: Set<Reader>;
}

interface Service {
  /** The buckets have a source of their own, so that ended replicas do not displace them in the store. */
  readonly source: string;
  /** By the name of the buckets, and then by their keys. */
  readonly histograms: Map<string, Map<string, Bucket>>;
  readonly refused: BoundedMap<string, { readonly reason: string; readonly untilMs: number }>;
  lastRound: Omit<BucketRound, 'increases'>;
}

export class Histograms {
  readonly #define: DefineCounter;
  readonly #services = new Map<string, Service>();

  constructor(define: DefineCounter) {
    this.#define = define;
  }

  /** The first refused histogram of each service that has one. */
  get obstacles(): ReadonlyMap<string, Obstacle> {
    const obstacles = new Map<string, Obstacle>();
    for (const [service, { refused, lastRound }] of this.#services) {
      const unread = lastRound.unread
        .filter(isStorableName)
        .map((name) => `too many or bad lines in ${histogramOf(name)}`);
      const [text] = [...refused.values().map(({ reason }) => reason), ...unread];
      if (text !== undefined) obstacles.set(service, { reason: 'app-metrics-limit', text });
    }
    return obstacles;
  }

  take(serviceName: string, { increases, ...round }: BucketRound): void {
    const { atMs, unread } = round;
    const service = this.#services.getOrInsertComputed(serviceName, () => ({
      source: applicationSource(`buckets of ${serviceName}`),
      histograms: new Map(),
      refused: new BoundedMap(limits.refusedHistograms),
      lastRound: round,
    }));
    forgetOld(service, atMs);
    for (const [name, ofHistogram] of Map.groupBy(increases, (increase) => increase.name)) {
      if (service.refused.has(name) || unread.includes(name)) continue;
      const reason = this.#add(serviceName, service, name, ofHistogram, atMs);
      if (reason === undefined) continue;
      service.histograms.delete(name);
      service.refused.set(name, { reason, untilMs: atMs + refusedMs });
    }
    service.lastRound = round;
  }

  keepOnly(services: ReadonlySet<string>): void {
    for (const service of this.#services.keys()) if (!services.has(service)) this.#services.delete(service);
  }

  /** Returns the series for the recorder. */
  series(): SeriesReading[] {
    return [...this.#services.values()].flatMap((service) => {
      const { source, refused, lastRound } = service;
      const { isInterrupted, unread } = lastRound;
      const marks = [...refused.keys(), ...unread].filter(isStorableName).map((name) => cutMarkOf(name, source));
      return [...totalsOf(service, 'recorder').map((total) => ({ ...total, source, isInterrupted })), ...marks];
    });
  }

  /** Returns the series for the rules. A bucket that cannot be read is left out, or its rule would see an idle service. */
  readings(): RankedReading[] {
    return [...this.#services].flatMap(([name, service]) => {
      const { isLost = false, unread } = service.lastRound;
      const sources = [applicationSource(name)];
      return totalsOf(service, 'rules')
        .filter(({ metric }) => !isLost && !unread.includes(metric.name))
        .map((total): RankedReading => ({ ...total, sources, rank: 'application' }));
    });
  }

  /** Adds the increases of one histogram. Returns the reason if the histogram must be refused. */
  #add(
    serviceName: string,
    service: Service,
    name: string,
    increases: readonly BucketIncrease[],
    atMs: number,
  ): string | undefined {
    const buckets = service.histograms.getOrInsertComputed(name, () => new Map());
    const room = Math.min(limits.bucketsOfOne, limits.bucketsOfAll - this.#bucketCount + buckets.size);
    for (const increase of increases) {
      const bucket = buckets.get(increase.key) ?? this.#newBucket(serviceName, increase, service.lastRound.atMs);
      if (typeof bucket === 'string') return bucket;
      buckets.set(increase.key, bucket);
      if (buckets.size > room) return `STARLING_SERIES_LIMIT refuses ${histogramOf(name)}`;
      bucket.total += increase.count;
      bucket.seenAtMs = atMs;
    }
    return undefined;
  }

  #newBucket(service: string, increase: BucketIncrease, beganAtMs: number): Bucket | string {
    const counter = this.#define(service, increase);
    if (typeof counter === 'string') return counter;
    const metric = { ...counter, attributes: { ...counter.attributes, [bucketLabel]: increase.bucket } };
    return { metric, total: 0, seenAtMs: beganAtMs, beganAtMs, awaitingZero: new Set(['rules', 'recorder']) };
  }

  get #bucketCount(): number {
    const histograms = this.#services.values().flatMap((service) => service.histograms.values());
    return histograms.reduce((sum, { size }) => sum + size, 0);
  }
}

function histogramOf(nameOfBuckets: string): string {
  return nameOfBuckets.slice(0, -bucketSuffix.length);
}

function forgetOld({ histograms, refused }: Service, nowMs: number): void {
  for (const [name, { untilMs }] of [...refused]) if (untilMs <= nowMs) refused.delete(name);
  for (const [name, buckets] of histograms) {
    for (const [key, { seenAtMs }] of buckets) if (nowMs - seenAtMs > counterHeldMs) buckets.delete(key);
    if (buckets.size === 0) histograms.delete(name);
  }
}

function totalsOf(
  { histograms, lastRound }: Service,
  reader: Reader,
): { metric: MetricDefinition; value: number; readAtMs: number }[] {
  const buckets = histograms.values().flatMap((ofHistogram) => ofHistogram.values());
  return Array.from(buckets, ({ metric, total, beganAtMs, awaitingZero }) =>
    awaitingZero.delete(reader)
      ? { metric, value: 0, readAtMs: beganAtMs }
      : { metric, value: total, readAtMs: lastRound.atMs },
  );
}

/** Scrapes the replicas of each application, and says what is missing. */
import { groupBy, inTurns } from '@starling/contract';
import type { Now } from '@starling/gossip';
import type { OriginalSeries, RankedReading } from '@starling/telemetry/machine';
import type { SeriesReading } from '@starling/telemetry/records';
import type { Probes } from '../../platform/probes/probes.ts';
import { type Result, Services } from './application.ts';
import { ExportedPages } from './exported-pages.ts';
import { Histograms } from './histograms.ts';
import { Replica } from './replica.ts';
import { SeriesNames } from './series-names.ts';
import type { Obstacle, Target } from './target.ts';

const maxReplicas = 128;

interface Tools {
  readonly readPage: NonNullable<Probes['readPage']>;
  readonly clock: { now(): Now };
  /** The key for the tags of masked labels. */
  readonly labelSecret: Uint8Array;
  /** True if the node's own `/metrics` serves the pages. */
  readonly exportsPages?: boolean;
}

export class Applications {
  readonly #tools: Tools;
  readonly #services = new Services();
  readonly #histograms: Histograms;
  readonly #exported: ExportedPages | null;
  /** The replicas by their services and ids, oldest first. */
  readonly #replicas = new Map<string, Replica>();

  constructor(tools: Tools) {
    this.#tools = tools;
    this.#histograms = new Histograms((service, { name, labels }) =>
      new SeriesNames(service, tools.labelSecret).define({ name, labels, type: 'counter' }),
    );
    this.#exported = tools.exportsPages === true ? new ExportedPages(tools.labelSecret) : null;
  }

  /** The obstacle of each application that has one, by service. */
  get obstacles(): ReadonlyMap<string, Obstacle> {
    return new Map([...this.#histograms.obstacles, ...this.#services.obstacles]);
  }

  /** Runs one round. Each application gets its values as soon as its own replicas have answered. */
  async scrape(targets: readonly Target[]): Promise<void> {
    const roundMs = this.#nowMs;
    const tooMany: Obstacle = { reason: 'limit', text: `a node reads ${maxReplicas} containers or pods` };
    const admitted = inTurns(targets, ({ service }) => service).map((target, index) =>
      index < maxReplicas ? target : { ...target, page: tooMany },
    );
    this.#exported?.beginRound(admitted, roundMs);
    const byService = groupBy(this.#pair(admitted), ([{ service }]) => service);
    const services = [...new Set(admitted.map(({ service }) => service))];
    const round = this.#services.beginRound(services, roundMs);
    this.#histograms.keepOnly(new Set(round.map(({ application }) => application.service)));
    await Promise.all(
      round.map(async ({ application, share }) => {
        const pairs = byService.get(application.service) ?? [];
        const results = await Promise.all(pairs.map(([target, replica]) => this.#scrapeOne(target, replica, roundMs)));
        application.take(results, share, this.#nowMs);
        this.#histograms.take(application.service, {
          increases: results.flatMap(({ buckets }) => buckets?.increases ?? []),
          unread: results.flatMap(({ buckets }) => buckets?.unread ?? []),
          isInterrupted:
            this.#nowMs < application.interruptedUntilMs ||
            results.some(({ replica }) => replica.failingSinceMs !== null),
          isLost: application.state === 'lost',
          atMs: roundMs,
        });
      }),
    );
  }

  /** Returns the series for the recorder. */
  series(): SeriesReading[] {
    return [...this.#services.series(this.#nowMs), ...this.#histograms.series()];
  }

  /** Returns the series for the rules. */
  readings(): RankedReading[] {
    return [...this.#services.readings(this.#nowMs), ...this.#histograms.readings()];
  }

  /** Returns the series for Prometheus. */
  exportedSeries(): OriginalSeries[] {
    return this.#exported?.series(this.#nowMs) ?? [];
  }

  get #nowMs(): number {
    return this.#tools.clock.now().monotonicMs;
  }

  #pair(targets: readonly Target[]): [Target, Replica][] {
    const byKey = new Map(targets.map((target) => [`${target.service} ${target.id}`, target]));
    for (const key of this.#replicas.keys()) if (!byKey.has(key)) this.#replicas.delete(key);
    for (const [key, { service }] of byKey)
      this.#replicas.getOrInsertComputed(key, () => new Replica(new SeriesNames(service, this.#tools.labelSecret)));
    return Array.from(this.#replicas, ([key, replica]) => [byKey.get(key) as Target, replica]);
  }

  async #scrapeOne(target: Target, replica: Replica, roundMs: number): Promise<Result> {
    const { page } = target;
    const about = { target: { ...target, isRunning: page !== null }, replica };
    if (page === null || 'reason' in page) return { ...about, samples: null, obstacle: page };
    const copy = this.#exported?.readerFor(target) ?? null;
    const scrape = await replica.scrape(page, this.#tools.readPage, roundMs, copy);
    const cut = copy !== null && scrape.isCopied === true ? this.#exported?.take(target, copy, roundMs) : null;
    return { ...about, ...scrape, obstacle: cut ?? scrape.obstacle };
  }
}

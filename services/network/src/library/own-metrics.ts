/**
 * The numbers that this program publishes. A snapshot has all series, and a sample has an excerpt (sample-excerpt.ts). Each
 * sample calls the readers of `metric`, but a registry is read only about as often as Prometheus would scrape it. A fault of
 * one metric goes to `onError` once, and affects no other metric.
 */
import {
  type GivenSeries,
  metricId,
  metricsOfSeries,
  sizeOfMetrics,
  snapshotLimits,
  type SnapshotMetric,
  unitOfName,
} from '@starling/gossip';
import { type Scheduler, type Task, withDeadline } from '@starling/runtime';
import type { Clock } from '../clock.ts';
import { snapshotPace } from '../snapshots/pace.ts';
import type { SnapshotContent, SnapshotSource } from '../snapshots/snapshot-publisher.ts';
import type { MetricOptions, MetricReader, MetricRegistry } from './api.ts';
import type { LabelMask } from './label-mask.ts';
import { type MetricSource, type SourceList, sourceOfReader, sourcesOfRegistry } from './metric-sources.ts';
import { type Measurement, type MemberIdentity, SampleExcerpt } from './sample-excerpt.ts';
import { deadlineMs, describeThrown, SourcePoller } from './source-poller.ts';

export interface OwnMetricsOptions {
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly mask: LabelMask;
  readonly onError: (error: Error) => void;
  /** Called when the program has added or removed a metric or a registry. */
  readonly onChanged: () => void;
}

/** Errors by a key that stays the same while the fault lasts. */
type Faults = Map<string, Error>;
type FaultKind = 'readers' | 'duplicates' | 'room';

/** A sample is this member's heartbeat, so it waits only this long. The value of a slower reader joins the next sample. */
const sampleWaitMs = 50;
/** The value of a slower reader joins the next snapshot. */
const snapshotWaitMs = 1_000;
/** A little longer than the shortest pace of snapshots, whose readings then suffice for the samples too. */
const registryIntervalMs = snapshotPace.shortestMs + 1_000;

export class OwnMetrics implements SnapshotSource {
  readonly #options: OwnMetricsOptions;
  readonly #lists = new Set<SourceList>();
  readonly #excerpt = new SampleExcerpt();
  #pollers = new Map<MetricSource, SourcePoller>();
  /** True if the program has added or removed a metric or a registry since `#pollers` was updated. */
  #arePollersOutdated = false;
  #nextReading: Task | undefined;
  readonly #reported = new Map<FaultKind, Faults>();

  constructor(options: OwnMetricsOptions) {
    this.#options = options;
  }

  get hasSources(): boolean {
    return this.#lists.size > 0;
  }

  /** True if a sample must wait for `readLive`. */
  get hasLiveSources(): boolean {
    return this.#knownPollers().some(({ source }) => source.isLive);
  }

  /** Returns the function that removes the metric. */
  add(name: string, options: MetricOptions, read: MetricReader): () => void {
    return this.#register(`The metric "${String(name)}"`, () => {
      const sources = [sourceOfReader(name, options, read, this.#options.mask)];
      return () => sources;
    });
  }

  /** Returns the function that removes the metrics of the registry. */
  addRegistry(registry: MetricRegistry): () => void {
    const { scheduler, mask } = this.#options;
    return this.#register('The argument of metricsFrom', () => {
      const list = sourcesOfRegistry(registry, mask);
      this.#nextReading ??= scheduler.after(sampleWaitMs, () => this.#readRegistries());
      return list;
    });
  }

  /** Calls the readers of `metric`, and resolves when they have answered, or after a short wait. */
  readLive(): Promise<void> {
    return this.#poll(({ isLive }) => isLive, sampleWaitMs);
  }

  /** Calls all readers for a snapshot. */
  async read(): Promise<SnapshotContent | null> {
    if (!this.hasSources) return null;
    await Promise.all([this.#readRegistries(), this.#poll(({ isLive }) => isLive, snapshotWaitMs)]);
    const unread = this.#pollers.values().filter(({ isWhole }) => !isWhole);
    return {
      metrics: metricsOfSeries(this.#wholeSeries().values(), unitOfName),
      unread: [...new Set(unread.map(({ source }) => source.name))],
    };
  }

  /** Waits for slow readers too, as a unit test needs. Returns the values by the ids of their series. */
  async readAfresh(): Promise<Record<string, number>> {
    const { clock, scheduler } = this.#options;
    const nowMs = clock.now().monotonicMs;
    const polls = this.#updatePollers().flatMap((poller) => poller.pollAfresh(nowMs) ?? []);
    await withDeadline(scheduler, deadlineMs, Promise.all(polls));
    this.#reportReaders();
    return Object.fromEntries(Array.from(this.#wholeSeries(), ([id, { value }]) => [id, value]));
  }

  /** Returns the excerpt for a sample. */
  measure(identity: MemberIdentity): Measurement {
    const sources = this.#knownPollers().map(({ series }) => series);
    this.#reportReaders();
    return this.#excerpt.measure(identity, sources, this.#options.clock.now().monotonicMs);
  }

  onOmitted(metrics: readonly SnapshotMetric[], roomBytes: number): void {
    const limit = `all metrics together must fit into ${snapshotLimits.series} series and ${roomBytes} compressed bytes`;
    const errorOf = (metric: SnapshotMetric): Error => {
      const { series } = sizeOfMetrics([metric]);
      const count = series > snapshotLimits.series ? `more than ${snapshotLimits.series}` : series;
      return new Error(`The metric "${metric.name}" is left out with its ${count} series, because ${limit}.`);
    };
    this.#report('room', new Map(metrics.map((metric) => [metric.name, errorOf(metric)])));
  }

  #register(subject: string, open: () => SourceList): () => void {
    const { onError, onChanged } = this.#options;
    const noteChange = (): void => {
      this.#arePollersOutdated = true;
      this.#excerpt.allowSelection();
      onChanged();
    };
    try {
      const list = open();
      this.#lists.add(list);
      noteChange();
      return () => void (this.#lists.delete(list) && noteChange());
    } catch (cause) {
      onError(new Error(`${subject} cannot be published: ${describeThrown(cause)}.`));
      return () => undefined;
    }
  }

  #readRegistries(): Promise<void> {
    const hasRegistry = this.#updatePollers().some(({ source }) => !source.isLive);
    this.#nextReading?.cancel();
    this.#nextReading = hasRegistry
      ? this.#options.scheduler.after(registryIntervalMs, () => this.#readRegistries())
      : undefined;
    return this.#poll(({ isLive }) => !isLive, snapshotWaitMs);
  }

  async #poll(isWanted: (source: MetricSource) => boolean, waitMs: number): Promise<void> {
    const { clock, scheduler } = this.#options;
    const nowMs = clock.now().monotonicMs;
    const wanted = this.#knownPollers().filter(({ source }) => isWanted(source));
    const polls = wanted.map((poller) => poller.poll(nowMs)).filter((poll) => poll !== null);
    if (polls.length > 0) await withDeadline(scheduler, waitMs, Promise.all(polls));
  }

  /** Returns the pollers without listing the metrics of the registries again, which only a reading of the registries does. */
  #knownPollers(): SourcePoller[] {
    return this.#arePollersOutdated ? this.#updatePollers() : [...this.#pollers.values()];
  }

  #updatePollers(): SourcePoller[] {
    this.#arePollersOutdated = false;
    const sources = [...this.#lists].flatMap((list) => list());
    this.#pollers = new Map(sources.map((source) => [source, this.#pollers.get(source) ?? new SourcePoller(source)]));
    return [...this.#pollers.values()];
  }

  /** Returns each series that has a value, by its id. */
  #wholeSeries(): Map<string, GivenSeries> {
    const whole = new Map<string, GivenSeries>();
    const faults: Faults = new Map();
    for (const { source, series } of this.#updatePollers())
      for (const { definition, family, value } of series) {
        const id = metricId(definition);
        if (whole.has(id))
          faults.set(source.name, new Error(`The series ${id} cannot be published: it was added twice.`));
        else if (value !== undefined)
          whole.set(id, { name: definition.name, labels: definition.attributes, value, family });
      }
    this.#report('duplicates', faults);
    return whole;
  }

  #reportReaders(): void {
    const faults: Faults = new Map();
    for (const { source, error } of this.#pollers.values()) if (error !== null) faults.set(source.name, error);
    this.#report('readers', faults);
  }

  #report(kind: FaultKind, faults: Faults): void {
    for (const [key, error] of faults) if (this.#reported.get(kind)?.has(key) !== true) this.#options.onError(error);
    this.#reported.set(kind, faults);
  }
}

/**
 * The numbers that this program publishes. Each sample calls the program's readers (source-poller.ts), and carries their
 * values like the values of a machine. A fault of one metric goes to `onError` once, and affects no other metric.
 */
import {
  chooseExponent,
  countFitting,
  type Descriptor,
  fitsSample,
  limits,
  type MetricDefinition,
  metricId,
  sampleValuesOf,
} from '@starling/gossip';
import { type Scheduler, withDeadline } from '@starling/runtime';
import type { Clock } from '../clock.ts';
import type { MetricOptions, MetricReader, MetricRegistry } from './api.ts';
import {
  type MetricSource,
  seriesError,
  type SourceList,
  sourceOfReader,
  sourcesOfRegistry,
} from './metric-sources.ts';
import { deadlineMs, describeThrown, SourcePoller } from './source-poller.ts';

export interface OwnMetricsOptions {
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly onError: (error: Error) => void;
  /** Called when the program has added or removed a metric or a registry. */
  readonly onChanged: () => void;
}

export interface Measurement {
  readonly metrics: readonly MetricDefinition[];
  readonly values: readonly (number | undefined)[];
}

interface Reading {
  readonly metric: MetricDefinition;
  readonly value: number | undefined;
  readonly source: MetricSource;
  /** The position among the series of its source. */
  readonly position: number;
}

/** The errors of one measurement, each under a key that stays the same while its fault lasts. */
type Faults = Map<string, Error>;

/** A sample is this member's heartbeat, so it waits only this long. The value of a slower reader joins the next sample. */
const readWaitMs = 50;
/** A new descriptor has up to 8 kB and goes to every member, so series that come and go change it at most this often. */
const selectionIntervalMs = 10_000;

export class OwnMetrics {
  readonly #options: OwnMetricsOptions;
  readonly #lists = new Set<SourceList>();
  #pollers = new Map<MetricSource, SourcePoller>();
  #published: readonly MetricDefinition[] = [];
  /** What the last selection was made from, and which series it has left out. */
  #selection = { seriesKey: '', identityKey: '', atMs: Number.NEGATIVE_INFINITY, faults: new Map() as Faults };
  #reportedFaults: Faults = new Map();

  constructor(options: OwnMetricsOptions) {
    this.#options = options;
  }

  get hasSources(): boolean {
    return this.#lists.size > 0;
  }

  /** Returns the function that removes the metric. */
  add(name: string, options: MetricOptions, read: MetricReader): () => void {
    return this.#register(`The metric "${String(name)}"`, () => {
      const sources = [sourceOfReader(name, options, read)];
      return () => sources;
    });
  }

  /** Returns the function that removes the metrics of the registry. */
  addRegistry(registry: MetricRegistry): () => void {
    return this.#register('The argument of metricsFrom', () => sourcesOfRegistry(registry));
  }

  /** Calls the readers, and resolves when they have answered, or after a short wait. */
  async read(): Promise<void> {
    const { clock, scheduler } = this.#options;
    const nowMs = clock.now().monotonicMs;
    const polls = [...this.#updatePollers()].map((poller) => poller.poll(nowMs));
    await withDeadline(scheduler, readWaitMs, Promise.all(polls));
  }

  /** Like `read`, but for a unit test: waits for slow readers, and lets the next measurement have every new series. */
  async readAfresh(): Promise<void> {
    const { clock, scheduler } = this.#options;
    const nowMs = clock.now().monotonicMs;
    const polls = [...this.#updatePollers()].map((poller) => poller.pollAfresh(nowMs));
    await withDeadline(scheduler, deadlineMs, Promise.all(polls));
    this.#selection.atMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns the newest values, with as many series as fit into a descriptor beside the name and the labels. */
  measure(identity: Pick<Descriptor, 'name' | 'version' | 'labels'>): Measurement {
    const faults: Faults = new Map();
    const readings = this.#readings(faults);
    this.#select(identity, [...readings.values()]);
    // A new exponent cannot wait for the next selection, and takes no more room than the previous exponent.
    const metrics = this.#published.map((metric) => {
      const { exponent } = readings.get(metricId(metric))?.metric ?? metric;
      return exponent === metric.exponent ? metric : { ...metric, exponent };
    });
    this.#published = metrics;
    this.#report(new Map([...faults, ...this.#selection.faults]));
    return { metrics, values: sampleValuesOf(metrics, [...readings.values()]) };
  }

  #register(subject: string, open: () => SourceList): () => void {
    const { onError, onChanged } = this.#options;
    const noteChange = (): void => {
      this.#selection.atMs = Number.NEGATIVE_INFINITY;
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

  #updatePollers(): Iterable<SourcePoller> {
    const sources = [...this.#lists].flatMap((list) => list());
    this.#pollers = new Map(sources.map((source) => [source, this.#pollers.get(source) ?? new SourcePoller(source)]));
    return this.#pollers.values();
  }

  /** Returns the valid series by their ids. */
  #readings(faults: Faults): Map<string, Reading> {
    const previous = new Map(this.#published.map((metric) => [metricId(metric), metric]));
    const readings = new Map<string, Reading>();
    for (const { source, series, error } of this.#updatePollers()) {
      if (error !== null) faults.set(`reader ${source.name}`, error);
      for (const [position, { definition, value }] of series.entries()) {
        const id = metricId(definition);
        const obstacle = readings.has(id) ? 'it was added twice' : seriesError(definition);
        if (obstacle !== null) {
          faults.set(`series ${source.name}`, new Error(`The series ${id} cannot be published: ${obstacle}.`));
          continue;
        }
        const exponent = chooseExponent(value ?? Number.NaN, previous.get(id)?.exponent);
        const fits = value === undefined || fitsSample(value, exponent);
        if (!fits) {
          const message = `The series ${id} has no value, because ${value} is too large or too close to zero.`;
          faults.set(`value ${source.name}`, new Error(message));
        }
        readings.set(id, { metric: { ...definition, exponent }, value: fits ? value : undefined, source, position });
      }
    }
    return readings;
  }

  /** Chooses the published series. The sources take turns, so only the metrics with the most series lose series. */
  #select(identity: Pick<Descriptor, 'name' | 'version' | 'labels'>, readings: readonly Reading[]): void {
    const nowMs = this.#options.clock.now().monotonicMs;
    const last = this.#selection;
    const identityKey = JSON.stringify(identity.labels);
    const keyOf = ({ metric }: Reading): string => `${metricId(metric)} ${metric.type} ${metric.unit}`;
    const seriesKey = readings.map(keyOf).join('\n');
    const isDue = seriesKey !== last.seriesKey && nowMs - last.atMs >= selectionIntervalMs;
    if (!isDue && identityKey === last.identityKey) return;
    const inTurns = [...readings].sort((a, b) => a.position - b.position);
    const candidates = inTurns.slice(0, limits.maxMetrics).map(({ metric }) => metric);
    const { count, error } = countFitting(candidates, (metrics) => ({ ...identity, metrics, slowMetrics: [] }));
    const kept = new Set(candidates.slice(0, count));
    this.#published = readings.map(({ metric }) => metric).filter((metric) => kept.has(metric));
    const limit =
      error === null
        ? `a member publishes at most ${limits.maxMetrics} series`
        : `the names and labels of a member and its series must fit into ${limits.maxDescriptorBytes} bytes`;
    const faults: Faults = new Map();
    for (const { metric, source } of inTurns.slice(count).reverse()) {
      const message = `The series ${metricId(metric)} and any later series of that metric are left out, because ${limit}.`;
      faults.set(`room ${source.name}`, new Error(message));
    }
    this.#selection = { seriesKey, identityKey, atMs: nowMs, faults };
  }

  #report(faults: Faults): void {
    for (const [key, error] of faults) if (!this.#reportedFaults.has(key)) this.#options.onError(error);
    this.#reportedFaults = faults;
  }
}

/** Returns the values by the ids of their series. A series without a value is left out. */
export function valuesBySeries({ metrics, values }: Measurement): Record<string, number> {
  return Object.fromEntries(
    metrics.flatMap((metric, index) => (values[index] === undefined ? [] : [[metricId(metric), values[index]]])),
  );
}

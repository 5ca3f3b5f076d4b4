/**
 * Turns readings of the machine into inputs of the engine: samples, and a new descriptor when the metrics changed.
 * To publish a new metric, see collector.ts.
 */
import type { RankedReading as Reading } from './reading.ts';
import { selectionKeyOf, selectSeries } from './selection.ts';
import { isDeepStrictEqual } from 'node:util';
import { type Descriptor, type Input, limits, sampleValuesOf } from '@starling/gossip';
import type { Scheduler, Task } from '@starling/runtime';

export interface SamplerOptions {
  /** Metrics that change each second. */
  readonly read: () => readonly Reading[];
  /** The other metrics. Must not reject. */
  readonly readSlow: () => readonly Reading[] | Promise<readonly Reading[]>;
  /** Receives all readings, including unpublished readings. `isComplete`: they include the slow metrics. */
  readonly judge: (readings: readonly Reading[], isComplete: boolean) => void;
  /** The `metricId` of each published condition. These series are published before all others. */
  readonly idsWithCondition?: () => readonly string[];
  /** The time between two samples of a node that is awake in a small network. */
  readonly intervalMs: number;
  /** A monotonic clock. */
  readonly nowMs: () => number;
  readonly scheduler: Scheduler;
  /** The own name, version and labels. */
  readonly identity: Pick<Descriptor, 'name' | 'version' | 'labels'>;
  /** Called when the set of metrics that cannot be published changes, with their ids and reasons. */
  readonly onOmitted: (metrics: Readonly<Record<string, string>>) => void;
}

/**
 * The slow metrics are read after so many intervals, and earlier when somebody has changed one. A measurement counts as at
 * least one interval, and the engine measures every 10 s even if it publishes less. So readings are at most 100 s apart, on
 * which the time windows of rules depend.
 */
const slowReadingInterval = 10;
export const minSlowReadingInterval = 2;
/** Where samples are rare, the slow metrics are read this long before the next one: longer than any source is awaited. */
export const slowReadingLeadMs = limits.tickMs;

export class Sampler {
  readonly #options: SamplerOptions;
  /** Null before the first sample. */
  #descriptor: Descriptor | null = null;
  /** The newest slow readings, until they are published. */
  #slow: readonly Reading[] | null = null;
  /** The slow readings from between two samples. They are published only if the samples leave no time for newer readings. */
  #unpublished: readonly Reading[] | null = null;
  #lastFast: readonly Reading[] = [];
  #lastSlow: readonly Reading[] = [];
  #intervalsSinceSlowReading = 0;
  #isSlowReadingRequested = false;
  #isReadingSlow = false;
  #isClosed = false;
  #slowSampledAtMs = Number.NEGATIVE_INFINITY;
  #slowReadAtMs = Number.NEGATIVE_INFINITY;
  #plannedSlowReading: Task | undefined;
  #selection: ReturnType<typeof selectSeries> | null = null;
  #selectionKey: readonly unknown[] = [];

  constructor(options: SamplerOptions) {
    this.#options = options;
  }

  /** Call it when a slow metric changed: the change is published about two samples later. */
  requestSlowReading(): void {
    this.#isSlowReadingRequested = true;
  }

  /** The readings of the last measurement, whether or not the engine has published that measurement. */
  get lastReadings(): readonly Reading[] {
    return [...this.#lastFast, ...this.#lastSlow];
  }

  /** Resolves when the next sample can contain the slow metrics. */
  async readSlow(): Promise<void> {
    this.#plannedSlowReading?.cancel();
    if (this.#isReadingSlow) return;
    this.#intervalsSinceSlowReading = 0;
    this.#isSlowReadingRequested = false;
    this.#isReadingSlow = true;
    this.#slowReadAtMs = this.#options.nowMs();
    this.#slow = await this.#options.readSlow();
    this.#isReadingSlow = false;
  }

  /**
   * The inputs for one sample. The descriptor changes only together with a slow sample, so that both groups of values
   * refer to the newest descriptor. A new device may therefore be published some samples late. Empty until the slow
   * metrics were read for the first time. `nextInMs`: when the next call is planned.
   */
  sample(nextInMs: number = this.#options.intervalMs): Input[] {
    const { read, judge } = this.#options;
    const readings = read();
    this.#lastFast = readings;
    const slow = this.#slow;
    this.#slow = null;
    this.#planSlowReading(nextInMs);
    if (slow !== null) {
      const inputs = this.#sampleAll(readings, slow);
      judge([...readings, ...this.#lastSlow], true);
      return inputs;
    }
    judge(readings, false);
    // Stalling peers ask for early samples without end.
    const isOverdue = this.#options.nowMs() - this.#slowSampledAtMs >= 2 * nextInMs;
    if (this.#unpublished !== null && isOverdue) return this.#sampleAll(readings, this.#unpublished);
    return this.#descriptor === null
      ? []
      : [{ type: 'sampled', values: sampleValuesOf(this.#descriptor.metrics, readings) }];
  }

  /** Stops the planned reading. */
  close(): void {
    this.#isClosed = true;
    this.#plannedSlowReading?.cancel();
  }

  #planSlowReading(nextInMs: number): void {
    // The next sample may be a tenth early.
    const intervals = Math.max(1, Math.floor((nextInMs / this.#options.intervalMs) * 1.2));
    // Frequent samples leave time for a newer reading.
    if (intervals < slowReadingInterval) this.#unpublished = null;
    this.#intervalsSinceSlowReading += intervals;
    this.#plannedSlowReading?.cancel();
    const interval = this.#isSlowReadingRequested ? minSlowReadingInterval : slowReadingInterval;
    if (this.#intervalsSinceSlowReading < interval) return;
    if (intervals === 1) return void this.readSlow();
    const atMs = this.#options.nowMs() + nextInMs - slowReadingLeadMs;
    // Where each sample has the slow metrics, an early sample or the start of idle mode must not postpone their reading.
    const dueAtMs = this.#slowReadAtMs + nextInMs;
    const isPostponed = intervals >= slowReadingInterval && atMs - dueAtMs > slowReadingLeadMs;
    if (isPostponed) this.#plan(dueAtMs, () => this.#measureBetweenSamples(atMs));
    else this.#plan(atMs, () => this.readSlow());
  }

  #plan(atMs: number, read: () => Promise<void>): void {
    const { scheduler, nowMs } = this.#options;
    this.#plannedSlowReading = scheduler.after(Math.max(0, atMs - nowMs()), read);
  }

  /** Gives the rules and the charts a complete measurement, and publishes nothing. */
  async #measureBetweenSamples(nextReadingAtMs: number): Promise<void> {
    const planned = this.#plannedSlowReading;
    await this.readSlow();
    const slow = this.#slow;
    if (slow === null || this.#isClosed) return;
    this.#slow = null;
    this.#unpublished = slow;
    this.#lastFast = this.#options.read();
    this.#lastSlow = this.#selection?.withCounts(slow) ?? slow;
    // A sample that has come during the reading has made a newer plan.
    if (this.#plannedSlowReading === planned) this.#plan(nextReadingAtMs, () => this.readSlow());
    this.#options.judge(this.lastReadings, true);
  }

  #sampleAll(fast: readonly Reading[], given: readonly Reading[]): Input[] {
    const { identity, onOmitted, idsWithCondition } = this.#options;
    const urgentIds = idsWithCondition?.() ?? [];
    const key = selectionKeyOf(identity, fast, given, urgentIds);
    const isSameSelection =
      key.length === this.#selectionKey.length && key.every((part, i) => part === this.#selectionKey[i]);
    const previous = this.#selection;
    this.#selection = isSameSelection && previous !== null ? previous : selectSeries(identity, fast, given, urgentIds);
    const { descriptor, omitted, withCounts } = this.#selection;
    const slow = withCounts(given);
    this.#lastSlow = slow;
    if (!isSameSelection && !isDeepStrictEqual(Object.keys(omitted), Object.keys(previous?.omitted ?? {})))
      onOmitted(omitted);
    this.#selectionKey = key;
    const isChanged = !isDeepStrictEqual(descriptor, this.#descriptor);
    this.#descriptor = descriptor;
    this.#unpublished = null;
    this.#slowSampledAtMs = this.#options.nowMs();
    return [
      ...(isChanged ? [{ type: 'descriptor-changed', descriptor } as const] : []),
      {
        type: 'sampled',
        values: sampleValuesOf(descriptor.metrics, fast),
        slowValues: sampleValuesOf(descriptor.slowMetrics, slow),
      },
    ];
  }
}

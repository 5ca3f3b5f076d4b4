/**
 * Decides whether a measurement differs enough from the published measurement to be worth a broadcast (PROTOCOL 8.18).
 * A gauge is compared by its value, and a counter by its rate since the previous measurement.
 */
import { equalBytes } from '../format/bytes.ts';
import type { Descriptor, MetricDefinition } from '../format/descriptor.ts';
import { isNotable } from '../format/sample.ts';

export type MeasuredValues = readonly (number | undefined)[];

interface Measurement {
  readonly viewDigest: Uint8Array;
  readonly values: MeasuredValues;
  readonly slowValues: MeasuredValues | undefined;
}

export class SampleChanges {
  readonly #fast: Levels;
  readonly #slow: Levels;
  #viewDigest: Uint8Array = new Uint8Array();
  #publishedViewDigest: Uint8Array = new Uint8Array();

  constructor({ metrics, slowMetrics }: Descriptor) {
    this.#fast = new Levels(metrics);
    this.#slow = new Levels(slowMetrics);
  }

  onMeasured({ viewDigest, values, slowValues }: Measurement, nowMs: number): void {
    this.#viewDigest = viewDigest;
    this.#fast.onMeasured(values, nowMs);
    if (slowValues !== undefined) this.#slow.onMeasured(slowValues, nowMs);
  }

  onPublished(): void {
    this.#publishedViewDigest = this.#viewDigest;
    this.#fast.onPublished();
    this.#slow.onPublished();
  }

  get isNotable(): boolean {
    return !equalBytes(this.#viewDigest, this.#publishedViewDigest) || this.#fast.hasMoved || this.#slow.hasMoved;
  }
}

/** The measured and the published level of each metric in one list. */
class Levels {
  readonly #metrics: readonly MetricDefinition[];
  #previous: { readonly values: MeasuredValues; readonly atMs: number } | null = null;
  #levels: MeasuredValues = [];
  #publishedLevels: MeasuredValues = [];

  constructor(metrics: readonly MetricDefinition[]) {
    this.#metrics = metrics;
  }

  onMeasured(values: MeasuredValues, nowMs: number): void {
    const previous = this.#previous;
    const elapsedSeconds = (nowMs - (previous?.atMs ?? Number.NaN)) / 1_000;
    this.#previous = { values, atMs: nowMs };
    this.#levels = this.#metrics.map(({ type }, i) => {
      const value = values[i] ?? Number.NaN;
      const level = type === 'gauge' ? value : (value - (previous?.values[i] ?? Number.NaN)) / elapsedSeconds;
      return Number.isFinite(level) ? level : undefined;
    });
  }

  onPublished(): void {
    this.#publishedLevels = this.#levels;
  }

  get hasMoved(): boolean {
    return this.#metrics.some((metric, i) => isNotable(metric, this.#publishedLevels[i], this.#levels[i]));
  }
}

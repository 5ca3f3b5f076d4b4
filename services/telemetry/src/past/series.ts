/** What a feature hands to the recorder through its hook `series`. The node keeps a year of each series (store/). */
import { bucketLabel } from '@starling/contract';
import type { MetricDefinition } from '@starling/gossip';

export type SeriesMetric = Pick<MetricDefinition, 'name' | 'attributes' | 'unit' | 'type'>;

/** Marks the stored series of programs on the library, and has their service. Readers see `service` (query/programs.ts). */
export const programLabel = 'starling.program';

/** Returns true for the series of one bucket. The store keeps all buckets of a histogram and a source, or none of them. */
export function isBucket({ attributes }: Pick<SeriesMetric, 'attributes'>): boolean {
  return Object.hasOwn(attributes, bucketLabel);
}

export interface SeriesReading {
  /**
   * The attributes are the labels, such as `service`, `site` or `job`. Every member can read them. Name what lasts: a
   * workload, and not its pod. Reuse this object between calls, since the recorder caches its id.
   */
  readonly metric: SeriesMetric;
  /**
   * The present value of a gauge, or the total of a counter, whose rate is recorded. Undefined while it is unknown, which
   * a chart marks. A series without a reading does not exist at that moment, and adds nothing to a sum.
   */
  readonly value: number | undefined;
  /** The monotonic time for which the total of a counter holds, if that time precedes the measurement. */
  readonly readAtMs?: number;
  /** Sources share the room of the store evenly when it is full. Examples are `services`, `sites` and `app shop/api`. */
  readonly source: string;
  /** The name of the container or pod that has this series at present. */
  readonly replica?: string;
  /** True if the source has left out other series of this metric, as beyond a limit. */
  readonly isCut?: boolean;
  /** True if the counters of the source lack events at present, because a program has started or ended between two reads. */
  readonly isInterrupted?: boolean;
  /** True if the series existed when the node started, although its source was first read a little later. */
  readonly isOlderThanNode?: boolean;
}

/** The source of the metrics of the collectors. */
export const machineSource = 'machine';
/** The source of the probes of discovered sites. The replicated history has no room for these series. */
export const sitesSource = 'sites';

/** One measured value, as the histories need it. */
export interface MeasuredValue {
  readonly metric: SeriesMetric;
  /** The value of a gauge, or the rate of a counter per second. */
  readonly value: number;
  /** The time since the previous value of the series; 1 for the first value. */
  readonly seconds: number;
}

/** The recorder keeps one such object for each series, and changes it with each measurement. */
export interface RecordedValue extends MeasuredValue {
  readonly id: string;
  /** The unit of `value`, which is per second for a counter. */
  readonly unit: string;
  readonly source: string;
  /** True for a series that only the rules of this node may see. */
  readonly isPrivate: boolean;
  readonly isOlderThanNode?: boolean;
  /** True if a counter has no new rate only because its program has not stated a newer total yet. */
  readonly awaitsTotal?: boolean;
  /** A stored series of the same source with one of these sets of attributes continues as this series. */
  readonly formerAttributes?: readonly SeriesMetric['attributes'][] | undefined;
}

/** What one measurement lacks. */
export interface MeasurementGaps {
  /** The series that exist, but have no value. Their `value` is outdated. */
  readonly unknown: readonly RecordedValue[];
  /** The names of the metrics of which a source has left out series. */
  readonly cutMetrics: ReadonlySet<string>;
  /** The sources whose counters lack events. */
  readonly interruptedSources: ReadonlySet<string>;
}

export const noGaps: MeasurementGaps = { unknown: [], cutMetrics: new Set(), interruptedSources: new Set() };

/**
 * Returns the values by which a filter finds a label. A series that counts several sites together lists them in the label
 * `sites`, and each of these sites finds the series too. The series exists only once, so no sum counts its requests twice.
 */
export function selectingValuesOf(labels: SeriesMetric['attributes'], label: string, value: string): string[] {
  return label === 'site' ? [value, ...(labels['sites']?.split(',') ?? [])] : [value];
}

export interface StoredSeries {
  /** Returns the series of a metric of which this node keeps a past, including the series that have ended. */
  readonly storedSeries: (metric: string) => readonly SeriesMetric[];
}

export function gauge(name: string, attributes: MetricDefinition['attributes']): MetricDefinition {
  return { name, attributes, unit: '', type: 'gauge', exponent: 0 };
}

/** A node that has stopped on purpose keeps the buckets of its programs for this time, so that a restart moves none. */
export const keeperRestartMs = 2 * 60_000;

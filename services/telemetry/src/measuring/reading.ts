/** What a collector returns: definition and value together, so that devices may come and go. */
import type { Reading } from '../feature/feature.ts';
import type { MetricDefinition } from '@starling/gossip';
import type { PrometheusSeries } from './prometheus-text.ts';

/**
 * A reading before it is known whether this machine has the metric. `value` is null if there is none yet, and undefined
 * if it cannot be read.
 */
export interface Measurement extends Omit<RankedReading, 'value'> {
  readonly value: number | null | undefined;
  /** True if the source declares the gauge as `untyped`. */
  readonly isUntyped?: true | undefined;
}

/**
 * The order in which series get the room in a descriptor: `machine`, `user`, `detail`, `job`. Rules see all series, and one with a
 * condition comes first; otherwise a `local` one is not published. Neither is the series of an `application`, which the recorder
 * gets through the hook `series` instead. A series that is `derived` from a user's series is recorded, but not published.
 */
export type Rank = 'machine' | 'user' | 'detail' | 'job' | 'local' | 'application' | 'derived';

export interface RankedReading extends Reading {
  /** By default `machine`. */
  readonly rank?: Rank;
  /** The series of a text file or exporter as it was read, for Prometheus. A series of a cut metric has none. */
  readonly original?: OriginalSeries | undefined;
  /** True if the source may have further series of this metric, which could not be read. */
  readonly isCut?: boolean;
  /** True if a sample cannot hold the value, such as an infinity. Only the snapshot then has the series. */
  readonly exceedsSample?: boolean;
}

export interface OriginalSeries extends Pick<PrometheusSeries, 'name' | 'labels' | 'type' | 'family' | 'value'> {
  readonly timestampMs?: number;
}

/** For a mount or sensor that exists but cannot be measured. Without its series, a condition would end as if it were gone. */
export function unmeasurable(metric: MetricDefinition, reason?: string): Measurement {
  return { metric, value: null, reason, rank: 'local', isUnmeasurable: true };
}

type Attributes = MetricDefinition['attributes'];

export function gauge(name: string, unit: string, exponent: number, attributes: Attributes = {}): MetricDefinition {
  return { name, attributes, unit, type: 'gauge', exponent };
}

export function counter(name: string, unit: string, exponent: number, attributes: Attributes = {}): MetricDefinition {
  return { name, attributes, unit, type: 'counter', exponent };
}

/** Decimal exponents to which values are rounded: enough digits for a person, and few bytes in each sample. */
export const rounding = { thousandth: -3, hundredth: -2, whole: 0, kilobyte: 3, tenthOfMegabyte: 5 } as const;

/** Reads a node's values from before the last day, out of its published month and year of history (PROTOCOL 4.20). */
import { dayMs } from '@starling/contract';
import { type LongRecap, type LongSpan, longSpans } from '../format/long-recap.ts';
import type { Recap } from '../format/recap.ts';
import type { TimeRange } from '../../view/network-reader.ts';
import { measuredPeriods } from './node-past.ts';
import type { PastValues } from './resample.ts';

/** Returns a node's month or year of history, converted to this node's clock, or null if there is none. */
export type LongRecapReader = (span: LongSpan) => LongRecap | null;

/**
 * Returns true if a requested time range begins more than a day ago. A range of exactly one day must not count, so
 * there is a small margin for the client's clock error and rounding.
 */
export function isLongRange({ fromMs, stepMs }: TimeRange, nowMs: number): boolean {
  return nowMs - fromMs > dayMs + stepMs + 60_000;
}

/**
 * Returns each given metric's long-term history: first the month, which is finer, and then the year.
 * @param day the node's 24-hour history
 */
export function longValuesOf(
  read: LongRecapReader,
  metrics: ReadonlySet<string>,
  day: Recap | null,
): Map<string, PastValues[]> {
  const values = new Map<string, PastValues[]>();
  const mayHaveRunAt = runningTimesOf(day);
  // A node has a fine history of about 30 days and a coarse history of a year. Use the coarse history only for older
  // times, because its daily means would hide short outages.
  const monthStartsMs = new Map<string, number>();
  for (const span of ['month', 'year'] as const) {
    const { endMs = 0, stepMs = 0, series = [] } = read(span) ?? {};
    for (const { metric, means, maxima } of series.filter((candidate) => metrics.has(candidate.metric))) {
      const knownUntilMs = monthStartsMs.get(metric) ?? Number.POSITIVE_INFINITY;
      const isKnownAt = (atMs: number): boolean => atMs < knownUntilMs && mayHaveRunAt(atMs);
      const source = { endMs, stepMs, means, maxima, isKnownAt };
      values.set(metric, [...(values.get(metric) ?? []), source]);
      monthStartsMs.set(metric, endMs - (longSpans.month.count - 1) * longSpans.month.stepMs);
    }
  }
  return values;
}

/** A mean of two hours must not stand for a time at which the 24-hour history shows an outage, or no node yet. */
function runningTimesOf(day: Recap | null): (atMs: number) => boolean {
  if (day === null) return () => true;
  const periods = measuredPeriods(day);
  return (atMs) =>
    atMs < day.endMs - dayMs || atMs >= day.endMs || periods.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);
}

export function longMetricsOf(read: LongRecapReader): string[] {
  return (['month', 'year'] as const).flatMap((span) => read(span)?.series.map(({ metric }) => metric) ?? []);
}

/** The past of a node beyond the last day, from its month and year records (PROTOCOL 4.20). */
import { type LongRecap, type LongSpan, longSpans } from '@starling/features/node';
import type { TimeRange } from '../../network-reader.js';
import type { PastValues } from './resample.js';

/** Returns a record whose time is by the clock of this node, or null if there is none. */
export type LongRecapReader = (span: LongSpan) => LongRecap | null;

const dayMs = 86_400_000;

/**
 * Whether a range begins before the last day. A range begins up to one step early, and the client's clock may be ahead.
 */
export function isLongRange({ fromMs, stepMs }: TimeRange, nowMs: number): boolean {
  return nowMs - fromMs > dayMs + stepMs + 60_000;
}

/** Returns the values of these metrics by metric, finest first. */
export function longValuesOf(read: LongRecapReader, metrics: ReadonlySet<string>): Map<string, PastValues[]> {
  const values = new Map<string, PastValues[]>();
  // Use the year only before the month begins, because a daily mean would hide an outage that the month shows as a gap.
  const monthStartsMs = new Map<string, number>();
  for (const span of ['month', 'year'] as const) {
    const { endMs = 0, stepMs = 0, series = [] } = read(span) ?? {};
    for (const { metric, means, maxima } of series.filter((candidate) => metrics.has(candidate.metric))) {
      const knownUntilMs = monthStartsMs.get(metric) ?? Number.POSITIVE_INFINITY;
      const source = { endMs, stepMs, means, maxima, isKnownAt: (atMs: number) => atMs < knownUntilMs };
      values.set(metric, [...(values.get(metric) ?? []), source]);
      monthStartsMs.set(metric, endMs - (longSpans.month.count - 1) * longSpans.month.stepMs);
    }
  }
  return values;
}

export function longMetricsOf(read: LongRecapReader): string[] {
  return (['month', 'year'] as const).flatMap((span) => read(span)?.series.map(({ metric }) => metric) ?? []);
}

/**
 * Month and year records (kinds 66 and 67): means and maxima of the last 30 and 366 days of a machine (PROTOCOL 4.20).
 */
import { encodeUtf8, Reader, Writer } from '@starling/gossip/format';
import { packedOverheadBytes, readValues, type PackedValues, writeValues } from './packed-values.ts';
import { maxMetricBytes } from './recap.ts';
import type { RecordKind } from '../../records/record-kind.ts';

/**
 * The length and number of the intervals in the month-long and the year-long history. Intervals start at multiples of
 * their length in Unix time.
 */
export const longSpans = {
  month: { stepMs: 2 * 3_600_000, count: 360 },
  year: { stepMs: 24 * 3_600_000, count: 366 },
} as const;
export type LongSpan = keyof typeof longSpans;

export interface LongSeries {
  /** The series' name and attributes, as formatted by `metricId`. A counter's values are stored as rates per second. */
  readonly metric: string;
  /** The mean and the maximum of each interval, oldest first. Both lists have the same length. */
  readonly means: PackedValues;
  readonly maxima: PackedValues;
}

export interface LongRecap {
  /** The end of the newest interval, as Unix time by the recording node's clock. */
  readonly endMs: number;
  /** The length of the interval that each history value covers. */
  readonly stepMs: number;
  readonly series: readonly LongSeries[];
}

export const maxLongSeries = 64;
const maxLongRecapBytes = 13_500;
const headerBytes = 16;
const maxValues = longSpans.year.count;
/** The downsampling factors that are tried, in this order, until all series fit in the published record. */
const mergeFactors = [1, 2, 3, 4, 6];
const maxTimeMs = 8e15;

/**
 * Downsamples a month or year of history just enough to fit in `maxBytes`. If that is not enough, the last series are
 * dropped.
 */
export function fitLongRecap(recap: LongRecap, maxBytes = maxLongRecapBytes): LongRecap {
  const fittingSeries = (factor: number): LongSeries[] => {
    let bytes = headerBytes;
    return recap.series.slice(0, maxLongSeries).filter(({ metric, means }) => {
      bytes += 2 + encodeUtf8(metric).length + 2 * (packedOverheadBytes + Math.ceil(means.length / factor));
      return bytes <= maxBytes;
    });
  };
  const factor = mergeFactors.find((candidate) => fittingSeries(candidate).length === recap.series.length) ?? 6;
  const series = fittingSeries(factor).map(({ metric, means, maxima }) => ({
    metric,
    means: mergeIntervals(means, factor, (values) => values.reduce((sum, value) => sum + value) / values.length),
    maxima: mergeIntervals(maxima, factor, (values) => Math.max(...values)),
  }));
  return { endMs: recap.endMs, stepMs: recap.stepMs * factor, series };
}

function mergeIntervals(
  values: PackedValues,
  factor: number,
  combine: (known: readonly number[]) => number,
): PackedValues {
  const merged: (number | undefined)[] = [];
  for (let end = values.length; end > 0; end -= factor) {
    const known = values.slice(Math.max(0, end - factor), end).filter((value) => value !== undefined);
    merged.push(known.length === 0 ? undefined : combine(known));
  }
  return merged.reverse();
}

function encodeLongRecap({ endMs, stepMs, series }: LongRecap): Uint8Array {
  const writer = new Writer()
    .varint(endMs)
    .varint(stepMs / 1_000)
    .u8(series.length);
  for (const { metric, means, maxima } of series) writeValues(writeValues(writer.text(metric), means), maxima);
  return writer.finish();
}

function decodeLongRecap(payload: Uint8Array): LongRecap | null {
  const reader = new Reader(payload);
  const endMs = reader.varintUpTo(maxTimeMs);
  const stepMs = 1_000 * reader.varintUpTo((7 * longSpans.year.stepMs) / 1_000);
  const count = reader.u8();
  if (stepMs === 0 || count > maxLongSeries) return null;
  const series: LongSeries[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const metric = reader.text(maxMetricBytes);
    const means = readValues(reader, maxValues);
    const maxima = readValues(reader, maxValues);
    if (metric === '' || means.length !== maxima.length) return null;
    // Decode on every read instead of caching, so that a stored record takes no more memory than its bytes.
    series.push({
      metric,
      get means(): PackedValues {
        return means.decode();
      },
      get maxima(): PackedValues {
        return maxima.decode();
      },
    });
  }
  return reader.failed ? null : { endMs, stepMs, series };
}

function longRecapKind(name: LongSpan, number: number, summary: string): RecordKind<LongRecap> {
  const { stepMs } = longSpans[name];
  const series = [{ metric: 'system.cpu.utilization', means: [0.25, undefined, 0], maxima: [1, undefined, 0.5] }];
  return {
    name,
    number,
    role: 'archive',
    priority: 'history',
    shrinks: {
      what: `the ${name} of some metrics`,
      count: (recap) => recap.series.length,
      keep: (recap, count, maxBytes) => fitLongRecap({ ...recap, series: recap.series.slice(0, count) }, maxBytes),
    },
    isEmpty: (recap) => recap.series.length === 0,
    summary,
    maxBytes: maxLongRecapBytes,
    examples: [
      { endMs: stepMs, stepMs, series: [] },
      { endMs: 1_795_478_400_000, stepMs, series },
    ],
    encode: encodeLongRecap,
    decode: decodeLongRecap,
  };
}

/**
 * @clause 4.20
 *     month, year = varint end | varint step (1 to 604,800) | u8 count (0 to 64) | count x series
 *     series      = text metric | packed means (up to 366) | packed maxima (as many)
 *
 * Each value covers `step` seconds, and the last one ends at `end`, in milliseconds since 1970. An origin publishes its
 * month every 4 hours, its year every week, and both after a start. It begins at up to 200 members, and publishes
 * records without series when there are more than 220.
 *
 * Month, year and detail shrink first when the origin's reports would exceed 98,304 bytes (8.8).
 */
export const monthKind = longRecapKind('month', 66, 'Means and maxima of the last 30 days of the machine.');
/**
 * @clause 4.20
 * The record has the format of kind 66.
 */
export const yearKind = longRecapKind('year', 67, 'Means and maxima of the last 366 days of the machine.');
export const longKinds: Readonly<Record<LongSpan, RecordKind<LongRecap>>> = { month: monthKind, year: yearKind };

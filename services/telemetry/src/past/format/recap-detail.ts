/**
 * High-precision copies of history series (record kind 64, PROTOCOL 4.20).
 *
 * The 24-hour history stores each value in one byte on a linear scale, so one peak of 125 MB/s rounds all values below
 * 250 kB/s to the same number. Release 0.10.0 and the file `history` need that format. Nodes therefore also publish such
 * flattened series on a logarithmic scale, and prefer these copies.
 */
import { limits, Reader, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../../records/record-kind.ts';
import { packedOverheadBytes, readValues, type PackedValues, writeValues } from './packed-values.ts';
import { type Recap, type RecapSeries, recapSteps } from './recap.ts';
import { firstItemsOf } from '../../records/shrinking.ts';

type SeriesValues = Omit<RecapSeries, 'metric'>;

export interface SeriesDetail extends SeriesValues {
  /** The index of the original, low-precision series in the history snapshot or incremental update. */
  readonly index: number;
}

export interface RecapDetail {
  /** Identifies the history snapshot to which these high-precision copies belong, by the snapshot's end time. */
  readonly recapEndMs: number;
  readonly series: readonly SeriesDetail[];
}

export const maxDetailedSeries = 4;
/** A history series gets a high-precision copy if its rounding error can exceed this fraction of its typical value. */
const maxRelativeError = 0.05;
/**
 * A rounding error below this value is too small to see in a chart. A history series with such a small error gets no
 * high-precision copy.
 */
const minAbsoluteError = 0.000_5;

/**
 * Returns the history series that should be sent a second time with more precision. These are the series that lose the
 * most when their range is divided into only `steps` equal levels.
 */
export function detailsOf(series: readonly SeriesValues[], steps: number): SeriesDetail[] {
  return series
    .flatMap(({ hour, day, dayMaxima }, index) => {
      const means = [...hour, ...day].filter((value) => value !== undefined);
      const all = [...means, ...dayMaxima.filter((value) => value !== undefined)];
      const error = (Math.max(...all) - Math.min(...all)) / steps / 2;
      // Use the lower quartile as the series' typical value, because the relative rounding error is largest for small
      // values.
      const sizes = Float64Array.from(means.filter((value) => value > 0)).sort();
      const typical = sizes[sizes.length >> 2] ?? Number.POSITIVE_INFINITY;
      // A value below the rounding error would read as a multiple of itself, however rare that value is.
      const allowedError = Math.min(maxRelativeError * typical, sizes[0] ?? typical);
      const isFlattened = error > Math.max(allowedError, minAbsoluteError) && Math.min(...all) >= 0;
      return isFlattened ? { error, detail: { index, hour, day, dayMaxima } } : [];
    })
    .sort((a, b) => b.error - a.error)
    .slice(0, maxDetailedSeries)
    .map(({ detail }) => detail);
}

/**
 * A history snapshot stores each value in one byte, which is too coarse for a series with a high peak. Returns
 * high-precision copies of such series.
 */
export function recapDetailOf({ endMs, series }: Recap): RecapDetail {
  return { recapEndMs: endMs, series: detailsOf(series.slice(0, limits.maxRecapSeries), 254) };
}

/**
 * Replaces the coarsely rounded series of a history snapshot by their high-precision copies. Copies that belong to
 * another snapshot are ignored.
 */
export function withDetail(recap: Recap, detail: RecapDetail | null): Recap {
  if (detail?.recapEndMs !== recap.endMs) return recap;
  const series = recap.series.map((original, index) => {
    const copy = detail.series.find((candidate) => candidate.index === index);
    if (copy === undefined || !hasSameLengths(copy, original)) return original;
    return { metric: original.metric, hour: copy.hour, day: copy.day, dayMaxima: copy.dayMaxima };
  });
  return { ...recap, series };
}

export function hasSameLengths(a: SeriesValues, b: SeriesValues): boolean {
  return a.hour.length === b.hour.length && a.day.length === b.day.length && a.dayMaxima.length === b.dayMaxima.length;
}

export function writeDetails(writer: Writer, details: readonly SeriesDetail[]): Writer {
  writer.u8(details.length);
  for (const { index, hour, day, dayMaxima } of details) {
    writer.u8(index);
    for (const values of [hour, day, dayMaxima]) writeValues(writer, values);
  }
  return writer;
}

export function readDetails(reader: Reader): SeriesDetail[] {
  const count = reader.u8();
  if (count > limits.maxRecapSeries) reader.fail();
  const read = (maxCount: number): PackedValues => readValues(reader, maxCount).decode();
  const { hour, day } = recapSteps;
  const details: SeriesDetail[] = [];
  for (let i = 0; i < count && !reader.failed; i++)
    details.push({ index: reader.u8(), hour: read(hour.max), day: read(day.max), dayMaxima: read(day.max) });
  return details;
}

/**
 * A history series with a large peak is published a second time, at higher precision. Returns the maximum encoded size
 * of these copies, if each series has `valueCount` values.
 */
export function maxDetailsBytes(valueCount: number): number {
  return 1 + maxDetailedSeries * (1 + 3 * packedOverheadBytes + valueCount);
}

/**
 * @clause 4.20
 *     detail = varint end of the recap | copies
 *     copies = u8 count (0 to 16) | count x ( u8 index | packed hour | packed day | packed maxima of the day )
 *
 * With a recap (4.11), an origin publishes copies of up to 4 series that the linear scale of the recap has flattened. A
 * reader replaces the series at `index` by its copy, if the detail names that recap and the numbers of values agree. An
 * increment may end with `copies` of its own series; a reader ignores them if they are malformed.
 */
export const recapDetailKind: RecordKind<RecapDetail> = {
  name: 'recap-detail',
  number: 64,
  role: 'archive',
  priority: 'history',
  shrinks: firstItemsOf<RecapDetail>('the precise history of some metrics', 'series'),
  isEmpty: ({ series }) => series.length === 0,
  summary: 'The series of the recap that a peak has flattened, on a logarithmic scale.',
  maxBytes: 8 + maxDetailsBytes(recapSteps.hour.max + 2 * recapSteps.day.max),
  examples: [
    { recapEndMs: 1, series: [] },
    {
      recapEndMs: 1_795_521_600_000,
      series: [{ index: 2, hour: [128, undefined, 0], day: [256], dayMaxima: [2 ** 27] }],
    },
  ],
  encode: ({ recapEndMs, series }) => writeDetails(new Writer().varint(recapEndMs), series).finish(),
  decode: (payload) => {
    const reader = new Reader(payload);
    const detail = { recapEndMs: reader.varint(), series: readDetails(reader) };
    return reader.failed ? null : detail;
  },
};

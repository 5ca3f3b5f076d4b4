/**
 * Detail records (kind 64): exact copies of the series that a peak has flattened in a recap (PROTOCOL 4.20).
 *
 * A recap scales each series linearly, so one maximum of 125 MB/s rounds all values below 250 kB/s to one number.
 * Released nodes read that format, so the recap stays as it is, and newer nodes replace its flattened series by these
 * copies.
 */
import { kinds, limits, Reader, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';
import { packedOverheadBytes, readValues, type PackedValues, writeValues } from './packed-values.js';
import { type Recap, type RecapSeries, recapSteps } from './record.js';

type SeriesValues = Omit<RecapSeries, 'metric'>;

export interface SeriesDetail extends SeriesValues {
  /** The position of the series in the recap or increment. */
  readonly index: number;
}

export interface RecapDetail {
  /** The `endMs` of the recap that the detail belongs to. */
  readonly recapEndMs: number;
  readonly series: readonly SeriesDetail[];
}

export const maxDetailedSeries = 4;
/** A series needs a copy if the linear scale can err by more than this share of the series' typical value. */
const maxRelativeError = 0.05;
/** An error below this size is invisible in the chart of a share or of seconds, however small the typical value is. */
const minAbsoluteError = 0.000_5;

/** Returns copies of the flattened series, largest error first. `steps` is the number of steps of the linear scale. */
export function detailsOf(series: readonly SeriesValues[], steps: number): SeriesDetail[] {
  return series
    .flatMap(({ hour, day, dayMaxima }, index) => {
      const means = [...hour, ...day].filter((value) => value !== undefined);
      const all = [...means, ...dayMaxima.filter((value) => value !== undefined)];
      const error = (Math.max(...all) - Math.min(...all)) / steps / 2;
      // The lower quartile stands for the calm hours, which a peak flattens first.
      const sizes = Float64Array.from(means.filter((value) => value > 0)).sort();
      const typical = sizes[sizes.length >> 2] ?? Number.POSITIVE_INFINITY;
      const isFlattened = error > Math.max(maxRelativeError * typical, minAbsoluteError) && Math.min(...all) >= 0;
      return isFlattened ? { error, detail: { index, hour, day, dayMaxima } } : [];
    })
    .sort((a, b) => b.error - a.error)
    .slice(0, maxDetailedSeries)
    .map(({ detail }) => detail);
}

/** Returns the detail of a recap that is about to be encoded. */
export function recapDetailOf({ endMs, series }: Recap): RecapDetail {
  return { recapEndMs: endMs, series: detailsOf(series.slice(0, limits.maxRecapSeries), 254) };
}

/** Returns the recap with the copies in place of its flattened series. A detail of another recap changes nothing. */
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

/** The size of the copies if each of their series has `valueCount` values in all. */
export function maxDetailsBytes(valueCount: number): number {
  return 1 + maxDetailedSeries * (1 + 3 * packedOverheadBytes + valueCount);
}

export const recapDetailKind: RecordKind<RecapDetail> = {
  name: 'recap-detail',
  number: kinds.recapDetail,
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

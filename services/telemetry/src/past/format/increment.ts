/**
 * The wire format of an incremental history update (record kind 1036): a node's values since its last full history
 * snapshot (PROTOCOL 4.11).
 */
import { maxTimeMs } from '@starling/contract';
import { limits, Reader, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../../records/record-kind.ts';
import { detailsOf, hasSameLengths, maxDetailsBytes, readDetails, writeDetails } from './recap-detail.ts';
import { maxOwnSteps, type Recap, type RecapSeries, recapSteps, type RecapValues, roundKeepingSign } from './recap.ts';

/** The new values of one series in an incremental history update. To save space, the values may be downsampled. */
export type IncrementSeries = Omit<RecapSeries, 'metric'>;

export interface Increment {
  /** Identifies the full history snapshot that this update continues, by the snapshot's end time. */
  readonly recapEndMs: number;
  /** The time up to which this history update has values, in Unix milliseconds by its node's clock. */
  readonly endMs: number;
  /** The number of 30-second intervals between the end of the full history snapshot and the end of this update. */
  readonly steps: number;
  /** The new values of each series, in the same order as in the full history snapshot. */
  readonly series: readonly IncrementSeries[];
}

/** The fields of a full history snapshot that a node must remember in order to build incremental updates later. */
export interface IncrementBase {
  readonly endMs: number;
  readonly lag: number;
  readonly metrics: readonly string[];
}

const ratio = recapSteps.day.seconds / recapSteps.hour.seconds;
export const maxIncrementSteps = recapSteps.day.max * ratio;
/**
 * Maximum number of values for one series in an incremental history update. `hour` limits the values at 30-second
 * resolution, and `day` limits the values at 5-minute resolution.
 */
const maxValuesOf = { hour: 90, day: 30 } as const;
const maxByte = 254;
const missingByte = 255;
/**
 * An incremental history update that is downsampled to fewer values than this, as in a large network, has no bytes to
 * spare for high-precision copies of its series.
 */
const minValuesForDetails = 8;

export function baseOf({ endMs, lag, series }: Recap): IncrementBase {
  return { endMs, lag, metrics: series.map(({ metric }) => metric) };
}

/**
 * Returns how many new values a series has gained in the `steps` × 30 seconds since a history snapshot. `hour` counts
 * values at 30-second resolution, up to an hour's worth. `day` counts values at 5-minute resolution.
 */
function intervalsSince(lag: number, steps: number): { readonly hour: number; readonly day: number } {
  return { hour: Math.min(steps, recapSteps.hour.max), day: Math.floor((lag + steps) / ratio) };
}

/**
 * Splits the last `intervals` time intervals into `groups` buckets for downsampling. Older buckets are wider. Returns
 * the bucket boundaries, oldest first, each as a number of intervals before now. The last boundary is 0.
 */
function groupEnds(intervals: number, groups: number): number[] {
  const ends: number[] = [];
  for (let i = groups; i > 0; i--) ends.push(Math.max(i, Math.ceil((intervals * i * i) / (groups * groups))));
  ends.push(0);
  return ends;
}

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;
const maximum = (values: readonly number[]): number => Math.max(...values);

/**
 * Takes the newest values of a series, as many as `intervals` says, and downsamples them to at most `maxValues` values.
 * `combine` merges the values of one bucket.
 */
function downsample(values: RecapValues, intervals: number, maxValues: number, combine: typeof mean): RecapValues {
  const ends = groupEnds(intervals, Math.min(intervals, maxValues)).map((ago) => Math.max(0, values.length - ago));
  return ends.slice(1).map((end, i) => {
    const known = values.slice(ends[i], end).filter((value) => value !== undefined);
    return known.length === 0 ? undefined : combine(known);
  });
}

/** Reverses `downsample`: repeats each downsampled value once for every time interval that the value covers. */
function expand(values: RecapValues, intervals: number): RecapValues {
  const ends = groupEnds(intervals, values.length);
  const expanded: (number | undefined)[] = [];
  values.forEach((value, i) => {
    for (let ago = ends[i] ?? 0; ago > (ends[i + 1] ?? 0); ago--) expanded.push(value);
  });
  return expanded;
}

/**
 * Builds an incremental history update, which has the values recorded since the last full snapshot (`base`). `steps` is
 * the age of that snapshot in units of 30 seconds. Each list of values is downsampled to at most `maxValues` entries.
 */
export function makeIncrement(base: IncrementBase, present: Recap, steps: number, maxValues: number): Increment {
  const intervals = intervalsSince(base.lag, steps);
  const [hours, days] = [Math.min(maxValues, maxValuesOf.hour), Math.min(maxValues, maxValuesOf.day)];
  const series = base.metrics.map((metric) => {
    const { hour = [], day = [], dayMaxima = [] } = present.series.find((one) => one.metric === metric) ?? {};
    return {
      hour: downsample(hour, intervals.hour, hours, mean),
      day: downsample(day, intervals.day, days, mean),
      dayMaxima: downsample(dayMaxima, intervals.day, days, maximum),
    };
  });
  return { recapEndMs: base.endMs, endMs: present.endMs, steps, series };
}

/**
 * A history series made of the values of a full snapshot, followed by the values of an incremental update. The two
 * lists are concatenated only when they are first read.
 */
class ContinuedSeries implements RecapSeries {
  readonly metric: string;
  readonly #older: RecapSeries;
  readonly #newer: IncrementSeries;
  readonly #intervals: ReturnType<typeof intervalsSince>;
  readonly #joined: Partial<Record<keyof IncrementSeries, RecapValues>> = {};

  constructor(older: RecapSeries, newer: IncrementSeries, intervals: ReturnType<typeof intervalsSince>) {
    this.metric = older.metric;
    this.#older = older;
    this.#newer = newer;
    this.#intervals = intervals;
  }

  get hour(): RecapValues {
    return this.#join('hour', 'hour');
  }

  get day(): RecapValues {
    return this.#join('day', 'day');
  }

  get dayMaxima(): RecapValues {
    return this.#join('dayMaxima', 'day');
  }

  #join(field: keyof IncrementSeries, resolution: keyof typeof recapSteps): RecapValues {
    return (this.#joined[field] ??= this.#older[field]
      .concat(expand(this.#newer[field], this.#intervals[resolution]))
      .slice(-recapSteps[resolution].max));
  }
}

/** Applies an incremental update to a full history snapshot. Returns null if the update belongs to another snapshot. */
export function continueRecap(recap: Recap, increment: Increment | null): Recap | null {
  if (increment?.recapEndMs !== recap.endMs || increment.series.length !== recap.series.length) return null;
  const { endMs, steps } = increment;
  const intervals = intervalsSince(recap.lag, steps);
  const fits = ({ length }: RecapValues, count: number): boolean => length <= count && (length > 0 || count === 0);
  if (!increment.series.every(({ hour, day }) => fits(hour, intervals.hour) && fits(day, intervals.day))) return null;
  const { predecessor, incidents } = recap;
  const ownSteps = (predecessor?.ownSteps ?? 0) + steps;
  return {
    endMs,
    lag: (recap.lag + steps) % ratio,
    ...(predecessor && ownSteps <= maxOwnSteps && { predecessor: { nodeId: predecessor.nodeId, ownSteps } }),
    series: recap.series.map((one, i) => new ContinuedSeries(one, increment.series[i] as IncrementSeries, intervals)),
    ...(incidents && { incidents }),
  };
}

/**
 * Encodes a history update, with one byte for each value. If one byte is too coarse for a series, because the series
 * has a high peak, the series is appended again with more precision.
 */
function encodeIncrement({ recapEndMs, endMs, steps, series }: Increment): Uint8Array {
  const writer = new Writer().varint(recapEndMs).varint(endMs).varint(steps);
  writer.u8(series[0]?.hour.length ?? 0).u8(series[0]?.day.length ?? 0);
  writer.u8(series.length);
  for (const { hour, day, dayMaxima } of series) {
    const values = [...hour, ...day, ...dayMaxima];
    const known = values.filter((value) => value !== undefined);
    const [low, high] = known.length === 0 ? [0, 0] : [Math.min(...known), Math.max(...known)];
    // Choose the smallest quantization step with which the series' range fits in one byte. The step need not be finer
    // than 1/2^31 of the lowest value, which keeps a Unix time exact to the second. Divide before subtracting to avoid
    // an overflow.
    const smallestUnit = Math.max(high / (maxByte - 1) - low / (maxByte - 1), Math.abs(low) / 2 ** 31);
    const exponent = smallestUnit === 0 ? 0 : Math.ceil(Math.log2(smallestUnit));
    const multipleOf = (value: number): number => roundKeepingSign(value / 2 ** exponent);
    writer.svarint(exponent).svarint(multipleOf(low));
    for (const value of values) writer.u8(value === undefined ? missingByte : multipleOf(value) - multipleOf(low));
  }
  const details = (series[0]?.hour.length ?? 0) < Math.min(minValuesForDetails, steps) ? [] : detailsOf(series, 126);
  return (details.length === 0 ? writer : writeDetails(writer, details)).finish();
}

function decodeIncrement(payload: Uint8Array): Increment | null {
  const reader = new Reader(payload);
  const [recapEndMs, endMs] = [reader.varintUpTo(maxTimeMs), reader.varintUpTo(maxTimeMs)];
  const steps = reader.varintUpTo(maxIncrementSteps);
  const [hours, days, count] = [reader.u8(), reader.u8(), reader.u8()];
  if (steps === 0 || hours > maxValuesOf.hour || days > maxValuesOf.day || count > limits.maxRecapSeries) return null;
  const series: IncrementSeries[] = [];
  for (let i = 0; i < count && !reader.failed; i++) {
    const unit = 2 ** reader.svarint();
    const low = reader.svarint();
    if (!Number.isFinite(low * unit) || !Number.isFinite((low + maxByte) * unit)) return null;
    const read = (length: number): RecapValues =>
      [...reader.bytes(length)].map((byte) => (byte === missingByte ? undefined : (low + byte) * unit));
    series.push({ hour: read(hours), day: read(days), dayMaxima: read(days) });
  }
  if (reader.failed) return null;
  // An update may end with high-precision copies of some series. These copies are optional, so ignore the remaining
  // bytes if they do not parse (PROTOCOL 4.13).
  const details = reader.remaining === 0 ? [] : readDetails(reader);
  for (const { index, ...copy } of reader.failed ? [] : details) {
    const original = series[index];
    if (original !== undefined && hasSameLengths(copy, original)) series[index] = copy;
  }
  return { recapEndMs, endMs, steps, series };
}

/**
 * @clause 4.11
 * An increment has all values since a recap, for the series of that recap and in its order:
 *
 *     increment = varint end of the recap | varint end | varint steps (1 to 2,880)
 *               | u8 h (0 to 90) | u8 d (0 to 30) | u8 count (0 to 16) | count x series
 *     series    = svarint exponent | svarint low | h x u8 hour | d x u8 day | d x u8 maxima of the day
 *
 * A value b stands for `(low + b) * 2^exponent`, which must be finite for b from 0 to 254, and 255 for no value.
 * `steps` counts the intervals of 30 seconds since the recap. `hour` covers the last min(`steps`, 120) of them, and the
 * other two fields the floor((`lag` + `steps`) / 10) intervals of 5 minutes that have ended since. If n values cover t
 * intervals, the newest i of them together cover the newest max(i, ceil(t * i^2 / n^2)); so older values may stand for
 * several intervals. The oldest comes first. Readers append the values to the recap, whose `end`, `lag` and `own`
 * advance. They ignore an increment that names another recap, has another number of series, or where n exceeds t or is
 * 0 while t is not.
 */
export const incrementKind: RecordKind<Increment> = {
  name: 'increment',
  number: 1_036,
  role: 'steady',
  priority: 'normal',
  summary: 'The values of the series in the recap of the node since that recap.',
  maxBytes:
    21 +
    limits.maxRecapSeries * (7 + maxValuesOf.hour + 2 * maxValuesOf.day) +
    maxDetailsBytes(maxValuesOf.hour + 2 * maxValuesOf.day),
  examples: [
    { recapEndMs: 1, endMs: 30_001, steps: 1, series: [] },
    {
      recapEndMs: 1_795_521_600_000,
      endMs: 1_795_521_840_000,
      steps: 8,
      series: [{ hour: [0.25, undefined, 0.5], day: [0.5], dayMaxima: [1] }],
    },
  ],
  encode: encodeIncrement,
  decode: decodeIncrement,
};

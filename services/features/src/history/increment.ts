/**
 * The wire format of an incremental history update (record kind 1036): a node's values since its last full history
 * snapshot (PROTOCOL 4.11).
 */
import { kinds, limits, Reader, Writer } from '@starling/gossip/format';
import type { RecordKind } from '../record-kind.js';
import { detailsOf, hasSameLengths, maxDetailsBytes, readDetails, writeDetails } from './recap-detail.js';
import { maxOwnSteps, type Recap, type RecapSeries, recapSteps, type RecapValues } from './record.js';

/** The new values of one series in a history update. To save space, one value may summarize several intervals. */
export type IncrementSeries = Omit<RecapSeries, 'metric'>;

export interface Increment {
  /** Identifies the full history snapshot that this update continues, by the snapshot's end time. */
  readonly recapEndMs: number;
  /** The time up to which this history update has values, in Unix milliseconds by its node's clock. */
  readonly endMs: number;
  /** How many 30-second intervals have passed since the end of the full history snapshot. */
  readonly steps: number;
  /** The new values of each series, in the same order as in the full history snapshot. */
  readonly series: readonly IncrementSeries[];
}

/** The facts about a full history snapshot that are needed to build incremental updates to it. */
export interface IncrementBase {
  readonly endMs: number;
  readonly lag: number;
  readonly metrics: readonly string[];
}

const ratio = recapSteps.day.seconds / recapSteps.hour.seconds;
export const maxIncrementSteps = recapSteps.day.max * ratio;
/**
 * Maximum number of values for one series in a history update. A series has a value every 30 seconds for the last hour,
 * and a value every 5 minutes for the last day.
 */
const maxValuesOf = { hour: 90, day: 30 } as const;
const maxTimeMs = 8.64e15;
const maxByte = 254;
const missingByte = 255;
/**
 * A history update is sent with extra precision only if it has at least this many values. A shorter update covers too
 * little time to be worth the bytes.
 */
const minValuesForDetails = 8;

export function baseOf({ endMs, lag, series }: Recap): IncrementBase {
  return { endMs, lag, metrics: series.map(({ metric }) => metric) };
}

/**
 * Returns how many 30-second intervals (at most an hour's worth) and 5-minute intervals have ended since a history
 * snapshot.
 */
function intervalsSince(lag: number, steps: number): { readonly hour: number; readonly day: number } {
  return { hour: Math.min(steps, recapSteps.hour.max), day: Math.floor((lag + steps) / ratio) };
}

/**
 * Splits a time range into buckets for downsampling, with wider buckets for older values. Returns how many intervals
 * ago each bucket begins, oldest first, followed by 0.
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
 * Downsamples the newest `intervals` values to at most `maxValues` values. `combine` merges the values of one bucket.
 */
function downsample(values: RecapValues, intervals: number, maxValues: number, combine: typeof mean): RecapValues {
  const ends = groupEnds(intervals, Math.min(intervals, maxValues)).map((ago) => Math.max(0, values.length - ago));
  return ends.slice(1).map((end, i) => {
    const known = values.slice(ends[i], end).filter((value) => value !== undefined);
    return known.length === 0 ? undefined : combine(known);
  });
}

/** Undoes downsampling by repeating each bucket's value, so that there is one value for each interval again. */
function expand(values: RecapValues, intervals: number): RecapValues {
  const ends = groupEnds(intervals, values.length);
  const expanded: (number | undefined)[] = [];
  values.forEach((value, i) => {
    for (let ago = ends[i] ?? 0; ago > (ends[i + 1] ?? 0); ago--) expanded.push(value);
  });
  return expanded;
}

/**
 * Builds an update with the history values that were recorded since the last full snapshot (`base`). That snapshot is
 * `steps` × 30 seconds old. Each list of values is downsampled to at most `maxValues` entries.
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
 * A series that joins the values of a full history snapshot and of a later update. The join happens at the first read.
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
    // Choose the quantization step. 31 bits are enough for a Unix time in seconds, and dividing first avoids an
    // overflow.
    const smallestUnit = Math.max(high / (maxByte - 1) - low / (maxByte - 1), Math.abs(low) / 2 ** 31);
    const exponent = smallestUnit === 0 ? 0 : Math.ceil(Math.log2(smallestUnit));
    const multipleOf = (value: number): number => Math.round(value / 2 ** exponent);
    writer.svarint(exponent).svarint(multipleOf(low));
    for (const value of values) writer.u8(value === undefined ? missingByte : multipleOf(value) - multipleOf(low));
  }
  const details = (series[0]?.hour.length ?? 0) < minValuesForDetails ? [] : detailsOf(series, 126);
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
  // The high-precision copies at the end are optional, so ignore trailing bytes that do not parse (PROTOCOL 4.13).
  const details = reader.remaining === 0 ? [] : readDetails(reader);
  for (const { index, ...copy } of reader.failed ? [] : details) {
    const original = series[index];
    if (original !== undefined && hasSameLengths(copy, original)) series[index] = copy;
  }
  return { recapEndMs, endMs, steps, series };
}

export const incrementKind: RecordKind<Increment> = {
  name: 'increment',
  number: kinds.increment,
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

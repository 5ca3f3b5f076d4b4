/**
 * The format of the file `history-long`, which has the signed month and year. Release 0.10.0 records into this file, and so
 * the format has ring buffers. The slot of a step is the step's number since 1970 modulo the number of slots.
 *
 *     file   = u8 is published | u8 version | varint count | count × series
 *     series = text metric | varint time of the last value | ring of the month | ring of the year
 *     ring   = varint open step | 3 × f64 totals of that step | runs of (varint slots | varint lap) | packed means | packed maxima
 */
import { Reader, Writer } from '@starling/gossip/format';
import { type LongRecap, type LongSeries, type LongSpan, longSpans } from '../../format/long-recap.ts';
import { readValues, writeValues } from '../../format/packed-values.ts';
import { maxMetricBytes } from '../../format/recap.ts';
import { parseFile, serializeHistory } from '../history-store.ts';
import { recapOfSteps, type Step, stepReaderOf } from './excerpt.ts';

export const longHistoryFile = {
  name: 'history-long',
  maxBytes: 524_288,
  content: 'long history of this machine',
  hasMeasurements: true,
} as const;

export interface SavedHistory extends Readonly<Record<LongSpan, LongRecap>> {
  /** True if the network was small enough for the node to publish its month and its year. */
  readonly isShared: boolean;
}

const formatVersion = 1;

export function formatLongHistory(saved: SavedHistory): string {
  const metrics = new Set([...saved.month.series, ...saved.year.series].map(({ metric }) => metric));
  const writer = new Writer().u8(Number(saved.isShared)).u8(formatVersion).varint(metrics.size);
  for (const metric of metrics) {
    writer.text(metric).varint(saved.month.endMs);
    for (const span of ['month', 'year'] as const) {
      const series = saved[span].series.find((one) => one.metric === metric);
      writeRing(writer, span, saved[span], series ?? { metric, means: [], maxima: [] });
    }
  }
  return serializeHistory(writer.finish());
}

function writeRing(writer: Writer, span: LongSpan, recap: LongRecap, series: LongSeries): void {
  const { stepMs, count } = longSpans[span];
  const end = Math.max(count, recap.endMs / stepMs);
  const lap = Math.floor(end / count);
  const newerSlots = end % count;
  writer.varint(0).float64(0).float64(0).float64(0);
  if (newerSlots > 0) writer.varint(newerSlots).varint(lap);
  writer.varint(count - newerSlots).varint(lap - 1);
  const stepAt = stepReaderOf(recap, series);
  const slots = Array.from({ length: count }, (_, slot) =>
    stepAt(((slot < newerSlots ? lap : lap - 1) * count + slot) * stepMs),
  );
  for (const statistic of ['mean', 'max'] as const)
    writeValues(
      writer,
      slots.map((step) => step?.[statistic]),
    );
}

/** @throws Error if the file is damaged */
export function parseLongHistory(text: string): SavedHistory {
  return parseFile(text, (payload) => {
    const reader = new Reader(payload);
    const isShared = reader.u8() === 1;
    if (reader.u8() !== formatVersion) return null;
    const rings = { month: new Map<string, Map<number, Step>>(), year: new Map<string, Map<number, Step>>() };
    for (let left = reader.varint(); left > 0 && !reader.failed; left--) {
      const metric = reader.text(maxMetricBytes);
      reader.varint();
      for (const span of ['month', 'year'] as const) rings[span].set(metric, readRing(reader, span));
    }
    return reader.failed ? null : { isShared, month: recapOf('month', rings.month), year: recapOf('year', rings.year) };
  });
}

/** Returns the steps of a ring by the Unix times at which they begin. The slots also have the open step. */
function readRing(reader: Reader, span: LongSpan): Map<number, Step> {
  const { stepMs, count } = longSpans[span];
  reader.varint();
  reader.bytes(3 * Float64Array.BYTES_PER_ELEMENT);
  const laps = new Uint16Array(count);
  for (let start = 0; start < count && !reader.failed;) {
    const end = start + Math.max(1, reader.varintUpTo(count));
    laps.fill(reader.varint(), start, end);
    start = end;
  }
  const means = readValues(reader, count).decode();
  const maxima = readValues(reader, count).decode();
  const steps = new Map<number, Step>();
  for (const [slot, mean] of means.entries())
    if (mean !== undefined) steps.set(((laps[slot] ?? 0) * count + slot) * stepMs, { mean, max: maxima[slot] ?? mean });
  return steps;
}

function recapOf(span: LongSpan, rings: ReadonlyMap<string, ReadonlyMap<number, Step>>): LongRecap {
  const { stepMs, count } = longSpans[span];
  const startsMs = Float64Array.from(rings.values().flatMap((steps) => steps.keys())).sort();
  // A wrong clock may have written steps far in the future, which must not push the other steps out of the span.
  const limitMs = (startsMs[startsMs.length >> 1] ?? 0) + count * stepMs;
  const endMs = stepMs + (startsMs.findLast((startMs) => startMs < limitMs) ?? -stepMs);
  return recapOfSteps(span, endMs, [...rings.keys()], (metric) => (startMs) => rings.get(metric)?.get(startMs));
}

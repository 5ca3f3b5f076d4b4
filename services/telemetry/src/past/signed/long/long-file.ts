/**
 * The format of the file `history-long`, which has the signed month and year, also for a rollback to release 0.10.0.
 *
 *     file   = u8 is published | u8 version | varint count | count × series
 *     series = text metric | varint time of the last value | ring of the month | ring of the year (step-ring.ts)
 */
import { Reader, Writer } from '@starling/gossip/format';
import { maxMetricBytes } from '../../format/recap.ts';
import { parseFile, serializeHistory } from '../history-store.ts';
import { emptyRings, type SeriesRings } from './step-ring.ts';

export const longHistoryFile = {
  name: 'history-long',
  maxBytes: 524_288,
  content: 'long history of this machine',
  hasMeasurements: true,
} as const;

export interface SavedHistory {
  /** True if the network was small enough for the node to publish its month and its year. */
  readonly isShared: boolean;
  /** By the id of the series. */
  readonly series: Map<string, SeriesRings>;
}

const formatVersion = 1;

export function formatLongHistory({ isShared, series }: SavedHistory): string {
  const writer = new Writer().u8(Number(isShared)).u8(formatVersion).varint(series.size);
  for (const [metric, { month, year }] of series) {
    writer.text(metric).varint(month.newestStartMs);
    month.write(writer);
    year.write(writer);
  }
  return serializeHistory(writer.finish());
}

/** @throws Error if the file is damaged */
export function parseLongHistory(text: string): SavedHistory {
  return parseFile(text, (payload) => {
    const reader = new Reader(payload);
    const isShared = reader.u8() === 1;
    if (reader.u8() !== formatVersion) return null;
    const series = new Map<string, SeriesRings>();
    for (let left = reader.varint(); left > 0 && !reader.failed; left--) {
      const { month, year } = series.getOrInsertComputed(reader.text(maxMetricBytes), emptyRings);
      reader.varint();
      month.read(reader);
      year.read(reader);
    }
    return reader.failed ? null : { isShared, series };
  });
}

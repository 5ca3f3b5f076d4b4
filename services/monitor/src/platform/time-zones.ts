/** The rules of time zones, as the Node.js of this machine knows them. Another release of Node.js may know other rules. */
import { createHash } from 'node:crypto';
import { dayMs } from '@starling/contract';

/** A digest covers a year, with one offset for every third day. Changes of daylight saving time move by whole weeks. */
const digestDays = Array.from({ length: 122 }, (_, i) => 3 * i);

/** Returns how far the local time of a zone is ahead of UTC at this moment. */
export function zoneOffsetMs(timeZone: string, atMs: number): number {
  return Temporal.Instant.fromEpochMilliseconds(Math.floor(atMs)).toZonedDateTimeISO(timeZone).offsetNanoseconds / 1e6;
}

/** Returns 32 bits that are equal on two machines if their rules for the zone agree in the year after `fromMs`. */
export function zoneRulesDigestOf(timeZone: string, fromMs: number): number {
  const offsets = digestDays.map((days) => zoneOffsetMs(timeZone, fromMs + days * dayMs));
  return createHash('sha256').update(offsets.join()).digest().readUInt32BE();
}

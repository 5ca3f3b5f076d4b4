/** The rules of time zones, as the Node.js of this machine knows them. Another release of Node.js may know other rules. */
import { createHash } from 'node:crypto';
import { dayMs, minuteMs } from '@starling/contract';

/** A digest covers a year, with one offset for every third day. Changes of daylight saving time move by whole weeks. */
const digestDays = Array.from({ length: 122 }, (_, i) => 3 * i);
const formats = new Map<string, Intl.DateTimeFormat>();

/**
 * Returns how far the local time of a zone is ahead of UTC at this moment. `Temporal` is not used, because a Node.js 26
 * that is built with the system's ICU, as Homebrew's is, lacks it.
 */
export function zoneOffsetMs(timeZone: string, atMs: number): number {
  const format = formats.get(timeZone) ?? new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' });
  formats.set(timeZone, format);
  const [, sign, hours = 0, minutes = 0] = /GMT([+\u2212-])(\d\d):(\d\d)/.exec(format.format(atMs)) ?? [];
  return (sign === '+' ? 1 : -1) * (60 * Number(hours) + Number(minutes)) * minuteMs;
}

/** Returns 32 bits that are equal on two machines if their rules for the zone agree in the year after `fromMs`. */
export function zoneRulesDigestOf(timeZone: string, fromMs: number): number {
  const offsets = digestDays.map((days) => zoneOffsetMs(timeZone, fromMs + days * dayMs));
  return createHash('sha256').update(offsets.join()).digest().readUInt32BE();
}

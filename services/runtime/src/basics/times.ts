/** The only readers of durations and times, for flags, settings, queries, files and the web UI. */
import { printable } from './printable.ts';

/** A value, or the reason why a text has no value. */
export type Parsed<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly reason: string };

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;
/** The latest timestamp that a JavaScript `Date` can represent. */
export const maxTimeMs = 8.64e15;

/** From the largest unit to the smallest. A capital M is no unit, because it stands for months in some tools. */
const durationUnits: readonly (readonly [spellings: RegExp, ms: number])[] = [
  [/^(?:y|yrs?|years?)$/i, 365 * dayMs],
  [/^(?:w|wks?|weeks?)$/i, 7 * dayMs],
  [/^(?:d|days?)$/i, dayMs],
  [/^(?:h|hrs?|hours?)$/i, hourMs],
  [/^(?:mins?|minutes?)$/i, minuteMs],
  [/^m$/, minuteMs],
  [/^(?:s|secs?|seconds?)$/i, 1_000],
  [/^(?:ms|msecs?|millis|milliseconds?)$/i, 1],
];

/** Returns the milliseconds of `500ms`, `1h30m`, `90min`, `2 h 05 min` or `1.5 days`, and null for any other text. */
export function parseDuration(text: string): number | null {
  const trimmed = text.trim();
  if (trimmed === '0') return 0;
  const parts = [...trimmed.matchAll(/(\d+(?:\.\d+)?|\.\d+)\s*([a-z]+)\s*/giy)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join('') !== trimmed) return null;
  let totalMs = 0;
  for (const [, number = '', unit = ''] of parts) {
    const unitMs = durationUnits.find(([spellings]) => spellings.test(unit))?.[1];
    if (unitMs === undefined) return null;
    totalMs += Number(number) * unitMs;
  }
  return totalMs;
}

/** Returns the milliseconds of `2h`, `2 hours ago`, `-2h`, `now-2h` or `now`, and null for any other text. */
export function parseTimeAgo(text: string): number | null {
  const trimmed = text.trim();
  return /^now$/i.test(trimmed) ? 0 : parseDuration(trimmed.replace(/^(?:now\s*)?-|(?<!\s)\s+ago$/i, ''));
}

const clockTime =
  /^(?:(?<date>\d{4}-\d\d-\d\d)(?:T|\s+))?(?<hour>\d\d?):(?<minute>\d\d)(?::(?<second>\d\d(?:[.,]\d+)?))?\s*(?<zone>.*)$/i;
const timeZone = /^(?:Z|UTC|GMT|(?:UTC|GMT)?(?<sign>[+-])(?<hours>\d\d?)(?::?(?<minutes>[0-5]\d))?(?: UTC)?)$/i;
/** The output of `date -u` and `date -R`, and the dates of HTTP and mail. */
const timeWithMonthName = /^[a-z]{3},? .*\b\d\d:\d\d:\d\d (?:(?:UTC|GMT) \d{4}|UTC|GMT|[+-]\d{4})$/i;

/**
 * Reads `2026-12-22T14:00:00Z`, `2026-12-22 14:00 +01:00`, `14:00 UTC`, a Unix time, or a distance from `nowMs` such as `2h`.
 * Returns Unix milliseconds. `direction` says whether a distance, and a time without a date, lie before or after `nowMs`.
 * A time without a time zone is rejected, since the machines and the user may be in different zones.
 */
// oxlint-disable-next-line complexity
export function readTime(text: string, nowMs: number, direction: 'past' | 'future' = 'past'): Parsed<number> {
  const trimmed = text.trim();
  const distanceMs = direction === 'past' ? parseTimeAgo(trimmed) : parseDuration(trimmed);
  if (distanceMs !== null) return { ok: true, value: direction === 'past' ? nowMs - distanceMs : nowMs + distanceMs };
  if (/^@?\d{10}(?:\.\d+)?$/.test(trimmed)) return { ok: true, value: 1_000 * Number(trimmed.replace('@', '')) };
  if (/^\d{13}$/.test(trimmed)) return { ok: true, value: Number(trimmed) };
  if (timeWithMonthName.test(trimmed) && /\s\d{4}\b/.test(trimmed) && !Number.isNaN(Date.parse(trimmed)))
    return { ok: true, value: Date.parse(trimmed) };
  if (/^\d{4}-\d\d-\d\d$/.test(trimmed))
    return { ok: false, reason: `"${text}" lacks a time and a time zone. Write "${trimmed} 00:00 UTC", for example` };
  const fields = clockTime.exec(trimmed)?.groups;
  if (fields === undefined)
    return {
      ok: false,
      reason: `"${text}" is neither a time, such as 14:00 UTC or 2026-12-22T14:00:00Z, nor a duration, such as 2h`,
    };
  const offsetMs = zoneOffsetMs(fields['zone'] ?? '');
  if (offsetMs === null)
    return { ok: false, reason: `"${text}" must end with a time zone: UTC, or an offset such as +01:00` };
  const hour = Number(fields['hour']);
  const minute = Number(fields['minute']);
  const second = Number(fields['second']?.replace(',', '.') ?? 0);
  const sinceMidnightMs = hour * hourMs + minute * minuteMs + Math.round(second * 1_000);
  const date = fields['date'] ?? new Date(nowMs + offsetMs).toISOString().slice(0, 10);
  const midnight = new Date(`${date}T00:00:00Z`);
  // Date reads February 30 as a day in March, so the date is compared with its printed form.
  const isRealDate = !Number.isNaN(midnight.getTime()) && midnight.toISOString().startsWith(date);
  if (!isRealDate || sinceMidnightMs > dayMs || minute > 59 || second >= 60)
    return { ok: false, reason: `"${text}" does not exist in the calendar` };
  const atMs = midnight.getTime() + sinceMidnightMs - offsetMs;
  if (fields['date'] !== undefined) return { ok: true, value: atMs };
  if (direction === 'future') return { ok: true, value: atMs > nowMs ? atMs : atMs + dayMs };
  // The clock that showed this time to the user may be up to a minute ahead.
  return { ok: true, value: atMs <= nowMs + minuteMs ? atMs : atMs - dayMs };
}

function zoneOffsetMs(zone: string): number | null {
  const match = timeZone.exec(zone);
  if (match === null) return null;
  const { sign, hours = '0', minutes = '0' } = match.groups ?? {};
  const offsetMs = Number(hours) * hourMs + Number(minutes) * minuteMs;
  if (offsetMs > 14 * hourMs) return null;
  return sign === '-' ? -offsetMs : offsetMs;
}

/** `14:22 UTC`, or with its date if that is not the date of `now`. Both are ISO 8601. */
export function timeOf(iso: string, now: string): string {
  const [date = '', time = ''] = printable(iso).split('T');
  return `${now.startsWith(date) ? '' : `${date} `}${time.slice(0, 5)} UTC`;
}

/** Works out when a weekly maintenance window is open, by the local time of its time zone. */
import { dayMs, minuteMs } from '@starling/contract';
import type { MaintenanceWindow } from '../../core/policy/sections/windows.ts';
import { zoneOffsetMs } from '../../platform/time-zones.ts';

/**
 * Returns the Unix times at which the window opened and closes, or null if the window is closed now. When the clocks go back, the window
 * covers both passes of a repeated hour. A window that would begin in a skipped hour begins that much later, and keeps its
 * length.
 */
export function openSpanOf(
  { days, fromMinute, toMinute, timeZone }: MaintenanceWindow,
  nowMs: number,
): { readonly startMs: number; readonly endMs: number } | null {
  const todayMs = Math.floor((nowMs + zoneOffsetMs(timeZone, nowMs)) / dayMs) * dayMs;
  // The day before the earliest possible start counts too, because a skipped hour can move a window past midnight.
  for (let midnightMs = todayMs; midnightMs > todayMs - toMinute * minuteMs - dayMs; midnightMs -= dayMs) {
    if (!days.includes(new Date(midnightMs).getUTCDay())) continue;
    const start = instantsOf(timeZone, midnightMs + fromMinute * minuteMs);
    const end = instantsOf(timeZone, midnightMs + toMinute * minuteMs);
    const endMs = start.isSkipped ? start.firstMs + (toMinute - fromMinute) * minuteMs : end.lastMs;
    if (start.firstMs <= nowMs && nowMs < endMs) return { startMs: start.firstMs, endMs };
  }
  return null;
}

/** Converts a local time, which is written as if it were UTC, to the first and the last moment that has this time. */
function instantsOf(timeZone: string, localMs: number): { firstMs: number; lastMs: number; isSkipped: boolean } {
  const beforeMs = localMs - zoneOffsetMs(timeZone, localMs - dayMs);
  const afterMs = localMs - zoneOffsetMs(timeZone, localMs + dayMs);
  const valid = [beforeMs, afterMs].filter((atMs) => atMs + zoneOffsetMs(timeZone, atMs) === localMs);
  return { firstMs: valid[0] ?? beforeMs, lastMs: valid.at(-1) ?? beforeMs, isSkipped: valid.length === 0 };
}

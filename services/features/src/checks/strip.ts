/**
 * The last day of one check from one place, as one digit for each half hour: 0 without a probe, 1 if all probes passed,
 * 2 if all probes failed, and 3 if some passed and some failed.
 */
import { stripSlots } from './record.js';

export const slotMs = 1_800_000;
export const emptyStrip = '0'.repeat(stripSlots);

/** Takes a strip whose last slot includes `fromMs`, and returns the strip whose last slot includes `toMs`. */
export function shiftStrip(strip: string, fromMs: number, toMs: number): string {
  const slots = Math.floor(toMs / slotMs) - Math.floor(fromMs / slotMs);
  return slots >= 0
    ? strip.slice(slots).padEnd(stripSlots, '0')
    : strip.slice(0, Math.max(0, stripSlots + slots)).padStart(stripSlots, '0');
}

/** Adds a result to the last slot. */
export function markStrip(strip: string, hasFailed: boolean): string {
  return `${strip.slice(0, -1)}${Number(strip.at(-1)) | (hasFailed ? 2 : 1)}`;
}

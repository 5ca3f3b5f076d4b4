/**
 * A "strip" is the 24-hour history of one check as seen from one node, with one digit for each half hour: 0 without a
 * probe, 1 if all probes passed, 2 if all probes failed, and 3 if some passed and some failed.
 */

export const stripSlots = 48;
export const slotMs = 1_800_000;
export const emptyStrip = '0'.repeat(stripSlots);

/**
 * Shifts a check's 24-hour pass/fail history, which ends at `fromMs`, so that it ends at `toMs`. The added half-hour
 * slots are marked as "no probe".
 */
export function shiftStrip(strip: string, fromMs: number, toMs: number): string {
  const slots = Math.floor(toMs / slotMs) - Math.floor(fromMs / slotMs);
  return slots >= 0
    ? strip.slice(slots).padEnd(stripSlots, '0')
    : strip.slice(0, Math.max(0, stripSlots + slots)).padStart(stripSlots, '0');
}

/** Records a passed or failed probe in the newest half hour of a check's 24-hour history. */
export function markStrip(strip: string, hasFailed: boolean): string {
  return `${strip.slice(0, -1)}${Number(strip.at(-1)) | (hasFailed ? 2 : 1)}`;
}

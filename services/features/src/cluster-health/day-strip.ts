/**
 * The last day of one part, in the form of a check's strip. A node publishes only changes, so readers extend the strip.
 */
import { stripSlots } from '../checks/record.js';
import { markStrip, shiftStrip, slotMs } from '../checks/strip.js';
import type { PartHealth } from './record.js';

/** Takes a strip that ends at `fromMs`, and returns the strip that ends at `toMs` if the part has kept its state. */
export function extendStrip(strip: string, { state }: Pick<PartHealth, 'state'>, fromMs: number, toMs: number): string {
  const hasFailed = state === 'failed';
  const newSlots = Math.max(0, Math.min(stripSlots, Math.floor(toMs / slotMs) - Math.floor(fromMs / slotMs)));
  const shifted = shiftStrip(markStrip(strip, hasFailed), fromMs, toMs);
  return shifted.slice(0, stripSlots - newSlots).padEnd(stripSlots, hasFailed ? '2' : '1');
}

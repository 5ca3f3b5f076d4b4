/**
 * Maintains the 24-hour pass/fail history of cluster DNS, Services or the API server. A node publishes only when a
 * state changes, so readers extend the history up to the present.
 */
import { markStrip, shiftStrip, slotMs, stripSlots } from '../../platform/probes/strip.ts';
import type { PartHealth } from './record.ts';

/** Extends a 24-hour pass/fail history from `fromMs` to `toMs`, assuming that the state has not changed in between. */
export function extendStrip(strip: string, { state }: Pick<PartHealth, 'state'>, fromMs: number, toMs: number): string {
  const hasFailed = state === 'failed';
  const newSlots = Math.max(0, Math.min(stripSlots, Math.floor(toMs / slotMs) - Math.floor(fromMs / slotMs)));
  const shifted = shiftStrip(markStrip(strip, hasFailed), fromMs, toMs);
  return shifted.slice(0, stripSlots - newSlots).padEnd(stripSlots, hasFailed ? '2' : '1');
}

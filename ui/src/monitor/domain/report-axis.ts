/** Places the spans and the events of a report on one time axis. Positions are shares of the axis, from 0 to 1. */
import { dayMs } from '@starling/contract';
import { formatDateTime, formatTimeOfDay } from '../../domain/format.ts';
import { ticksBetween } from '../../domain/time-axis.ts';
import type { Period } from '../../domain/view-history.ts';

const minMarginMs = 60_000;
/** The axis reaches this far for an event, or for the duration of the incident. More would squeeze the incident. */
const minLeadMs = 5 * 60_000;
/** The mean width of a character, and the room around a label. */
const characterPx = 7;
const paddingPx = 28;
const minTickDistancePx = 90;

/** Returns the time that the axis shows: the incident, a margin, and the events nearby. The axis never passes the present. */
export function axisPeriodOf(incident: Period, eventsMs: readonly number[], nowMs: number): Period {
  const durationMs = incident.toMs - incident.fromMs;
  const marginMs = Math.max(minMarginMs, durationMs / 4);
  const reachMs = Math.max(minLeadMs, durationMs);
  const near = eventsMs.filter((atMs) => atMs >= incident.fromMs - reachMs && atMs <= incident.toMs + reachMs);
  return {
    fromMs: Math.min(incident.fromMs - marginMs, ...near.map((atMs) => atMs - marginMs / 4)),
    toMs: Math.min(nowMs, Math.max(incident.toMs + marginMs, ...near.map((atMs) => atMs + marginMs / 4))),
  };
}

export function shareOf(atMs: number, { fromMs, toMs }: Period): number {
  return Math.min(1, Math.max(0, (atMs - fromMs) / (toMs - fromMs)));
}

export function fitsText(text: string, widthPx: number): boolean {
  return characterPx * text.length + paddingPx <= widthPx;
}

/** Returns the time of day, with the date if the axis is longer than a day or the time lies outside the axis by a day. */
export function clockOf(atMs: number, { fromMs, toMs }: Period): string {
  const needsDate = Math.max(toMs, atMs) - Math.min(fromMs, atMs) > dayMs;
  return needsDate ? formatDateTime(new Date(atMs).toISOString()).slice('2027-'.length) : formatTimeOfDay(atMs);
}

export function ticksOf(period: Period, widthPx: number): { readonly share: number; readonly text: string }[] {
  const all = ticksBetween(period.fromMs, period.toMs, 60_000 * new Date(period.fromMs).getTimezoneOffset());
  const stride = Math.ceil(all.length / Math.max(1, Math.floor(widthPx / minTickDistancePx)));
  return all
    .filter((_, i) => i % stride === 0)
    .map((atMs) => ({ share: shareOf(atMs, period), text: clockOf(atMs, period).replace(/^(\d\d:\d\d):00$/, '$1') }))
    .filter(({ share }) => Math.min(share, 1 - share) * widthPx > paddingPx);
}

export interface PlacedLabel {
  readonly line: number;
  /** The side of its dot on which the label stands. */
  readonly side: 'left' | 'right';
}

/** Gives each label the first line on which it covers no other label. A label that fits on neither side wraps on the wider side. */
export function placeLabels(
  labels: readonly { readonly share: number; readonly text: string }[],
  widthPx: number,
): PlacedLabel[] {
  const lines: (readonly [leftPx: number, rightPx: number])[][] = [];
  return labels.map(({ share, text }) => {
    const atPx = share * widthPx;
    const lengthPx = characterPx * text.length + paddingPx;
    const side = atPx + lengthPx <= widthPx || share <= 0.5 ? 'right' : 'left';
    const [leftPx, rightPx] =
      side === 'right' ? [atPx - paddingPx / 2, atPx + lengthPx] : [atPx - lengthPx, atPx + paddingPx / 2];
    const free = lines.findIndex((taken) => taken.every(([left, right]) => right <= leftPx || left >= rightPx));
    const line = free < 0 ? lines.length : free;
    (lines[line] ??= []).push([leftPx, rightPx]);
    return { line, side };
  });
}

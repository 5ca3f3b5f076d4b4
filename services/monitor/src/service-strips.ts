/** The strip of a service has one digit for each of the last 30 minutes: 0 unknown, 1 well, 2 not well, 3 both. */
import { minuteMs } from '@starling/contract';
import type { SiteSpan } from '@starling/monitor/api';
import { endOf, type LoggedIncident } from './core/incidents/incident.ts';

export const stripMinutes = 30;

/** The digit of a minute is the digit of its worst state. */
const digitsWorstFirst: readonly (readonly [SiteSpan['state'], string])[] = [
  ['down', '2'],
  ['partly-failing', '3'],
  ['good', '1'],
  ['unknown', '0'],
];

export function stripSince(observedMs: number): string {
  return '1'.repeat(Math.min(stripMinutes, Math.ceil(observedMs / minuteMs))).padStart(stripMinutes, '0');
}

/** Replaces the digits of the minutes that a site's timeline covers. */
export function withSpans(strip: string, timeline: readonly SiteSpan[], nowMs: number): string {
  return Array.from(strip, (digit, index) => {
    const startMs = startOfMinute(index, nowMs);
    const during = timeline.filter(
      ({ start, end }) => Date.parse(start) < startMs + minuteMs && Date.parse(end) > startMs,
    );
    return digitsWorstFirst.find(([state]) => during.some((span) => span.state === state))?.[1] ?? digit;
  }).join('');
}

/** A minute with an outage is red. A minute with only a warning, such as slow answers, has the digit for both. */
export function withIncidents(strip: string, incidents: readonly LoggedIncident[], nowMs: number): string {
  if (incidents.length === 0) return strip;
  return Array.from(strip, (digit, index) => {
    const startMs = startOfMinute(index, nowMs);
    const during = incidents.filter((incident) => incident.startMs < startMs + minuteMs && endOf(incident) > startMs);
    if (during.some(({ finding }) => finding.severity === 'critical')) return '2';
    return during.length > 0 && digit !== '2' ? '3' : digit;
  }).join('');
}

function startOfMinute(index: number, nowMs: number): number {
  return (Math.floor(nowMs / minuteMs) - (stripMinutes - 1 - index)) * minuteMs;
}

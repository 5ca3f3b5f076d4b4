/** The span of time that the timeline shows, the times on its axis, and where data is missing. */
import { maxGapMs, type Period } from './view-history.ts';

const minute = 60_000;
const hour = 60 * minute;

export const timeSpans = {
  '5m': { text: '5 minutes', ms: 5 * minute },
  '1h': { text: 'hour', ms: hour },
  '6h': { text: '6 hours', ms: 6 * hour },
  '24h': { text: '24 hours', ms: 24 * hour },
} as const;
export type TimeSpan = keyof typeof timeSpans;
export const timeSpanNames = Object.keys(timeSpans) as TimeSpan[];

/** The oldest time shown has at least this distance from the edge, as a part of the span. */
const margin = 0.04;

/** The shortest span that shows the oldest of these times (page clock). Times that no span reaches do not count. */
export function fittingSpan(timesMs: readonly number[], nowMs: number): TimeSpan {
  const reach = (span: TimeSpan) => timeSpans[span].ms * (1 - margin);
  const agesMs = timesMs.map((atMs) => nowMs - atMs).filter((ageMs) => ageMs <= timeSpans['24h'].ms);
  const oldestMs = Math.max(0, ...agesMs);
  return timeSpanNames.find((span) => reach(span) >= oldestMs) ?? '24h';
}

const steps = [1, 2, 5, 10, 15, 30, 60, 120, 180, 240, 360].map((minutes) => minutes * minute);
const maxTicks = 7;

/**
 * Round times of day between two times.
 * @param offsetMs how far local time is behind UTC, as of `Date.getTimezoneOffset`
 */
export function ticksBetween(fromMs: number, toMs: number, offsetMs: number): number[] {
  const step = steps.find((ms) => (toMs - fromMs) / ms <= maxTicks) ?? 6 * hour;
  const ticks: number[] = [];
  for (let atMs = Math.ceil((fromMs - offsetMs) / step) * step + offsetMs; atMs < toMs; atMs += step) ticks.push(atMs);
  return ticks;
}

/** The parts between two times in which nothing is known. */
export function gapsBetween(known: Period, fromMs: number, toMs: number): Period[] {
  const before = { fromMs, toMs: Math.min(toMs, known.fromMs) };
  const after = { fromMs: Math.max(fromMs, known.toMs), toMs };
  // The newest data is always a little old.
  return [...(before.toMs > fromMs ? [before] : []), ...(toMs - after.fromMs > maxGapMs ? [after] : [])];
}

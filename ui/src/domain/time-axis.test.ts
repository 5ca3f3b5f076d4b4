import { expect, it } from 'vitest';
import { fittingSpan, gapsBetween, ticksBetween } from './time-axis.ts';
import { maxGapMs } from './view-history.ts';

const minute = 60_000;
const hour = 60 * minute;
const nowMs = Date.UTC(2026, 11, 17, 14, 24, 37);

it('chooses the shortest span with the oldest time of the last day', () => {
  const spanOf = (...agesMs: number[]) =>
    fittingSpan(
      agesMs.map((ageMs) => nowMs - ageMs),
      nowMs,
    );
  expect([spanOf(), spanOf(minute, 4 * minute), spanOf(5 * minute), spanOf(2 * hour), spanOf(10 * hour)]).toEqual([
    ...['5m', '5m', '1h', '6h', '24h'],
  ]);
  expect(spanOf(minute, 50 * hour)).toBe('5m');
});

it('writes round local times on the axis', () => {
  const times = (spanMs: number, offsetMs: number) =>
    ticksBetween(nowMs - spanMs, nowMs, offsetMs).map((atMs) => new Date(atMs - offsetMs).toISOString().slice(11, 16));
  expect(times(hour, 0)).toEqual(['13:30', '13:40', '13:50', '14:00', '14:10', '14:20']);
  // India is 5.5 hours ahead of UTC.
  expect(times(24 * hour, -5.5 * hour)).toEqual(['20:00', '00:00', '04:00', '08:00', '12:00', '16:00']);
});

it('finds the times without data', () => {
  const known = { fromMs: 150, toMs: 180 };
  expect(gapsBetween(known, 100, 120)).toEqual([{ fromMs: 100, toMs: 120 }]);
  expect(gapsBetween(known, 100, 200)).toEqual([{ fromMs: 100, toMs: 150 }]);
  expect(gapsBetween(known, 160, 180 + maxGapMs)).toEqual([]);
  expect(gapsBetween(known, 160, 181 + maxGapMs)).toEqual([{ fromMs: 180, toMs: 181 + maxGapMs }]);
});

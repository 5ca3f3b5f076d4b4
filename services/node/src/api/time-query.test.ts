import { describe, expect, it } from 'vitest';
import { readRange, readQueryTime } from './time-query.ts';

const nowMs = Date.parse('2026-12-22T12:00:30Z');
const dayMs = 86_400_000;
const isoOf = (text: string) => new Date(readQueryTime('from', text, { nowMs, maxAgeMs: dayMs })).toISOString();

describe('a time in a query', () => {
  it('is a moment with a time zone, or how long ago', () => {
    expect(isoOf('2026-12-22T10:00:00Z')).toBe('2026-12-22T10:00:00.000Z');
    expect(isoOf('2026-12-22T10:00+01:00')).toBe('2026-12-22T09:00:00.000Z');
    // The "+" of the time zone, unescaped.
    expect(isoOf('2026-12-22T10:00 01:00')).toBe('2026-12-22T09:00:00.000Z');
    expect(isoOf('2h')).toBe('2026-12-22T10:00:30.000Z');
  });

  it.each([
    ['2026-12-22T10:00:00', 'must end with a time zone'],
    ['2026-13-22T10:00:00Z', 'does not exist'],
    ['soon', 'neither a time'],
    ['2026-12-22T13:00:00Z', 'in the future'],
    ['2d', 'choose at most 24h'],
  ])('refuses %s and says what to do', (text, reason) => {
    expect(() => isoOf(text)).toThrow(reason);
  });
});

describe('a time range', () => {
  it('has as many steps as useful, which begin at round times', () => {
    expect(readRange({}, 1, nowMs)).toEqual({ fromMs: nowMs - 3_600_000, stepMs: 30_000, steps: 120 });
    expect(readRange({ from: '24h' }, 1, nowMs)).toMatchObject({ stepMs: 300_000, steps: 289 });
    expect(readRange({ from: '24h', to: '23h', step: '10m' }, 1, nowMs)).toEqual({
      fromMs: Date.parse('2026-12-21T12:00:00Z'),
      stepMs: 600_000,
      steps: 7,
      lastStepMs: 30_000,
    });
  });

  it('includes the step in which it ends up to that end, so that a link keeps its numbers', () => {
    const link = { from: '2026-12-22T10:00:00Z', to: '2026-12-22T12:00:20Z' };
    for (const laterMs of [0, 3_600_000])
      expect(readRange(link, 1, nowMs + laterMs)).toMatchObject({ stepMs: 300_000, steps: 25, lastStepMs: 20_000 });
  });

  it('has longer steps the more series there are, and refuses shorter ones', () => {
    expect(readRange({ from: '24h' }, 1_000, nowMs).stepMs).toBe(1_800_000);
    expect(() => readRange({ from: '24h', step: '5m' }, 1_000, nowMs)).toThrow('Use step=1800s');
  });

  it('has the steps of the month and of the year beyond the last day, and ends at 366 days', () => {
    const hoursOf = (from: string, series = 1): number => readRange({ from }, series, nowMs).stepMs / 3_600_000;
    expect([hoursOf('7d'), hoursOf('30d'), hoursOf('1y'), hoursOf('1y', 1_800)]).toEqual([2, 2, 24, 168]);
    expect(() => hoursOf('2y')).toThrow('choose at most 366d');
  });

  it('refuses an end before the start, and a malformed step', () => {
    expect(() => readRange({ from: '1h', to: '2h' }, 1, nowMs)).toThrow('from=1h is not before to=2h');
    expect(() => readRange({ step: '5' }, 1, nowMs)).toThrow('step=5: expected a duration');
  });
});

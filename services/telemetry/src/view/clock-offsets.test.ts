import { describe, expect, it } from 'vitest';
import { ClockOffsets, clockLimits } from './clock-offsets.ts';

/** Feeds these clock offsets to the detector until it can decide, and returns the wrong clocks that it reports. */
function reportsOf(offsets: readonly number[], clocks = new ClockOffsets(), nowMs = 0) {
  return Array.from({ length: clockLimits.comparisons }, () => {
    offsets.forEach((offsetMs, i) => clocks.measure(String(i), offsetMs));
    return clocks.compare(() => true, nowMs).map(({ id, offsetMs }) => [id, offsetMs]);
  }).flat();
}

describe('ClockOffsets', () => {
  it.each([
    ['the one wrong clock of four', [0, 10, 90_000, 20], [['2', 89_990]]],
    ['the one wrong clock of three', [0, 0, -86_400_000], [['2', -86_400_000]]],
    ['its own wrong clock, when all others agree', [0, 90_000, 90_000, 90_000], [['0', -90_000]]],
    ['both of two clocks that differ', [0, 90_000], [['0', -90_000], ['1', 90_000]]], // prettier-ignore
    ['no clock that is a little wrong', [0, 2_000, -2_000, 4_000], []],
    ['nothing when alone', [0], []],
  ])('reports %s', (_, offsets, expected) => {
    expect(reportsOf(offsets)).toEqual(expected);
  });

  it('does not compare many clocks before a tenth of them were measured again', () => {
    const clocks = new ClockOffsets();
    for (let i = 0; i < 100; i++) clocks.measure(String(i), 0);
    let sorts = 0;
    const compareAfter = (count: number) => {
      for (let i = 0; i < count; i++) clocks.measure(String(i), 0);
      clocks.compare((id) => (sorts += Number(id === '0')) >= 0, 0);
      return sorts;
    };
    expect([0, 10, 4, 4, 2].map(compareAfter)).toEqual([1, 2, 2, 2, 3]);
  });

  /**
   * Simulates one clock comparison per second, and returns each report with its time. `offsetOf` returns null if a node
   * is not heard in that second.
   */
  function simulate(count: number, seconds: number, offsetOf: (clock: number, second: number) => number | null) {
    const clocks = new ClockOffsets();
    return Array.from({ length: seconds }, (_, second) => {
      for (let i = 0; i < count; i++) {
        const offsetMs = i === 0 ? 0 : offsetOf(i, second);
        if (offsetMs !== null) clocks.measure(String(i), offsetMs);
      }
      return clocks.compare(() => true, 1_000 * second).map(({ id }) => ({ id, second }));
    }).flat();
  }

  it('does not take the delays of overloaded machines for clock skew', () => {
    // For an hour, the delay of each node's records rises and falls between 5 and 11 s, which must not look like a
    // wrong clock.
    const delayMs = (clock: number, second: number) => 8_000 + 3_000 * Math.sin(clock + second / (5 + clock));
    expect(simulate(24, 3_600, (clock, second) => -delayMs(clock, second))).toEqual([]);
    expect(simulate(24, 3_600, (clock, second) => (clock < 6 ? -delayMs(clock, second) : 0))).toEqual([]);
  });

  it('does not report the own clock because the last records of the others waited during a suspend', () => {
    expect(simulate(4, 120, (_, second) => (second === 0 ? -600_000 : null))).toEqual([]);
  });

  it('reports a steady offset of six seconds after a minute', () => {
    const offsetOf = (clock: number, second: number) => (clock === 2 ? -6_000 : 0) - 100 * (second % 3);
    expect(simulate(4, 300, offsetOf)).toEqual([{ id: '2', second: 60 }]);
  });

  it('reports a change once, and again when the clock is right', () => {
    const clocks = new ClockOffsets();
    expect(reportsOf([0, 0, 90_000], clocks)).toEqual([['2', 90_000]]);
    expect(reportsOf([0, 0, 90_100], clocks, clockLimits.reportIntervalMs)).toEqual([]);
    expect(clocks.reportedMs('2')).toBe(90_000);
    expect(reportsOf([0, 0, 100], clocks, clockLimits.reportIntervalMs)).toEqual([['2', 0]]);
  });

  it('ignores one delayed record, and reports a clock that keeps changing at most once a minute', () => {
    const clocks = new ClockOffsets();
    clocks.measure('0', 0);
    clocks.measure('1', -9_000);
    expect(clocks.compare(() => true, 0)).toEqual([]);
    expect(reportsOf([0, 0, 0], clocks)).toEqual([]);
    expect(reportsOf([0, 0, 90_000], clocks)).toHaveLength(1);
    expect(reportsOf([0, 0, -90_000], clocks, clockLimits.reportIntervalMs - 1)).toEqual([]);
  });
});

import { expect, it } from 'vitest';
import { baseOf, continueRecap, incrementKind, makeIncrement } from './increment.ts';
import type { Recap } from './recap.ts';

const recapOf = (endMs: number, hour: (number | undefined)[], day: number[] = [], dayMaxima = day): Recap => ({
  ...{ endMs, lag: 0 },
  series: [{ metric: 'a', hour, day, dayMaxima }],
});
const base = recapOf(1, [100]);

it('keeps the newest values in detail, and the peaks of the older ones', () => {
  const present = recapOf(2, [], [1, 2, 3, 4, 5, 6, 7, 8, 9], [1, 90, 3, 4, 5, 6, 7, 8, 9]);
  const increment = makeIncrement(baseOf(base), present, 90, 3);
  expect(increment.series[0]).toMatchObject({ day: [3, 7, 9], dayMaxima: [90, 8, 9] });
  expect(continueRecap(base, increment)?.series[0]?.day).toEqual([3, 3, 3, 3, 3, 7, 7, 7, 9]);
});

it('keeps a gap, and gives a series that is no longer recorded no values', () => {
  const continued = (present: Recap) =>
    continueRecap(base, makeIncrement(baseOf(base), present, 3, 9))?.series[0]?.hour;
  expect(continued(recapOf(2, [100, 1, undefined, 3]))).toEqual([100, 1, undefined, 3]);
  expect(continued({ ...base, series: [] })).toEqual([100, undefined, undefined, undefined]);
});

it('continues only the recap that it names, and only with the right numbers of series and values', () => {
  const increment = makeIncrement(baseOf(base), recapOf(2, [1, 2]), 2, 9);
  expect(continueRecap(base, increment)).toMatchObject({ endMs: 2, lag: 2 });
  for (const change of [{ recapEndMs: 0 }, { series: [] }, { steps: 1 }, { steps: 10 }])
    expect(continueRecap(base, { ...increment, ...change })).toBeNull();
});

it.each([
  [[0, 0], 0],
  [[0.1, 0.1], 1e-9],
  [[-3, 250.4], 1],
  [[1_800_000_000, 1_800_000_060], 0.5],
  [[-1e300, 1e300], 1e298],
  [[0, 1e-320], 1e-320],
])('rounds %j by at most %d', (hour, error) => {
  const increment = { recapEndMs: 1, endMs: 2, steps: 2, series: [{ hour, day: [], dayMaxima: [] }] };
  const decoded = incrementKind.decode(incrementKind.encode(increment))?.series[0]?.hour;
  for (const [i, value] of hour.entries()) expect(Math.abs(Number(decoded?.[i]) - value)).toBeLessThanOrEqual(error);
});

import { expect, it } from 'vitest';
import { TimeWindow } from './time-window.ts';

it('weights each value by its time, so that an open page does not change a mean', () => {
  const window = new TimeWindow(600, 0.8, 0);
  for (let second = 15; second <= 480; second += 15) window.add(0.8, 1_000 * second);
  for (let second = 481; second <= 600; second++) window.add(1, 1_000 * second);
  expect(window.mean).toBeCloseTo(0.84, 6);
});

it('a window with only sums or only values gives the results of a window with both, at a changing pace', () => {
  const both = new TimeWindow(600, 5, 0);
  const sums = new TimeWindow(600, 5, 0, 'sums');
  const values = new TimeWindow(600, 5, 0, 'values');
  let atMs = 0;
  for (let step = 0; step < 400; step++) {
    expect([sums.mean, sums.newest, sums.isFull]).toEqual([both.mean, both.newest, both.isFull]);
    expect([values.rate, values.increase, values.isFull]).toEqual([both.rate, both.increase, both.isFull]);
    atMs += step < 10 ? 100_000 : 1_000 * (step % 13);
    for (const window of [both, sums, values]) window.add(step + Math.sin(step), atMs);
  }
});

it.each([1, 3, 100])(
  'has exactly the mean %i of a constant, so that a rule with this threshold stays silent',
  (value) => {
    const window = new TimeWindow(60, value, 1_234.567_891);
    const means = new Set<number>();
    for (let i = 1; i <= 5_000; i++) {
      window.add(value, 1_234.567_891 + 1_000 * i + Math.sin(i));
      means.add(window.mean);
    }
    expect([...means]).toEqual([value]);
  },
);

import { expect, it } from 'vitest';
import { valueRangeOf, positionIn, colourAt } from './colour-scale.ts';

const lightness = (colour: string) => Number(/^oklch\(([\d.]+) /.exec(colour)?.[1]);

it('contrasts more with the background for higher values', () => {
  const steps = [0, 0.25, 0.5, 0.75, 1];
  const light = steps.map((step) => lightness(colourAt(step, 'light')));
  const dark = steps.map((step) => lightness(colourAt(step, 'dark')));
  expect(light).toEqual([...light].sort((a, b) => b - a));
  expect(dark).toEqual([...dark].sort((a, b) => a - b));
  expect(new Set(light).size).toBe(5);
});

it('clamps positions outside of the scale', () => {
  expect(colourAt(7, 'light')).toBe(colourAt(1, 'light'));
  expect(colourAt(-1, 'dark')).toBe(colourAt(0, 'dark'));
});

it('ranges from 0 to 1 for ratios, and to a round number for other metrics', () => {
  expect(valueRangeOf([0.2, 0.3], true)).toEqual({ low: 0, high: 1 });
  expect(valueRangeOf([3, 42], false)).toEqual({ low: 0, high: 50 });
  expect(valueRangeOf([-3, 0], false)).toEqual({ low: -3, high: 0 });
  expect(valueRangeOf([], false)).toEqual({ low: 0, high: 1 });
  expect(positionIn({ low: 0, high: 50 }, 25)).toBe(0.5);
});

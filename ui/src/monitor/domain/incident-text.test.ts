import { expect, it } from 'vitest';

import { chartWindowOf, splitCode } from './incident-text.ts';

const hourMs = 3_600_000;

it('the chart of a past incident shows the time before and after it', () => {
  expect(chartWindowOf(10 * hourMs, 12 * hourMs, 20 * hourMs)).toEqual({ spanMs: 4 * hourMs, endMs: 13 * hourMs });
});

it('the chart of an incident before the last day is wide enough for values in steps of two hours', () => {
  expect(chartWindowOf(30 * hourMs, 30.5 * hourMs, 100 * hourMs)).toEqual({
    spanMs: 48.5 * hourMs,
    endMs: 54.5 * hourMs,
  });
});

it('the chart of an open or recent incident reaches the present', () => {
  expect(chartWindowOf(10 * hourMs, null, 12 * hourMs)).toEqual({ spanMs: 3 * hourMs, endMs: null });
  expect(chartWindowOf(10 * hourMs, 12 * hourMs, 12.5 * hourMs)).toEqual({ spanMs: 3.5 * hourMs, endMs: null });
});

it('the commands in advice are marked as code', () => {
  expect(splitCode('Run `top` now.').filter(({ isCode }) => isCode)).toEqual([{ text: 'top', isCode: true }]);
});

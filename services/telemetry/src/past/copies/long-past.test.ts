import { expect, it } from 'vitest';
import { longValuesOf } from './long-past.ts';
import { resample } from './resample.ts';

it('the mean of two hours does not reach back before the first start of a node', () => {
  const [stepMs, endMs] = [1_800_000, Date.UTC(2027, 0, 2)];
  const month = { endMs, stepMs: 4 * stepMs, series: [{ metric: 'cpu', means: [0.5], maxima: [0.5] }] };
  const hour = Array.from({ length: 60 }, () => 0.5);
  const day = { endMs, lag: 0, series: [{ metric: 'memory', hour, day: [], dayMaxima: [] }] };
  const sources = longValuesOf((span) => (span === 'month' ? month : null), new Set(['cpu']), day).get('cpu') ?? [];
  expect(resample({ fromMs: endMs - 4 * stepMs, stepMs, steps: 4 }, sources).means).toEqual([null, null, null, 0.5]);
});

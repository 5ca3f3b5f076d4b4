import { expect, it } from 'vitest';
import { resample, valueAt } from './resample.ts';

const range = { fromMs: 0, stepMs: 60_000, steps: 5 };

it('takes means of finer values, repeats coarser ones, and leaves gaps', () => {
  const fine = { endMs: 240_000, stepMs: 30_000, means: [1, 3, undefined, 5] };
  const coarse = { endMs: 120_000, stepMs: 120_000, means: [9], maxima: [10] };
  expect(resample(range, [coarse, fine])).toEqual({
    means: [9, 9, 2, 5, null],
    maxima: [10, 10, 3, 5, null],
  });
});

it('prefers values of the same resolution to finer ones, which may cover only a part of the step', () => {
  const exact = { endMs: 300_000, stepMs: 60_000, means: [1, 1, 1, 1, 1] };
  const fine = { endMs: 300_000, stepMs: 1_000, means: [8] };
  expect(resample(range, [fine, exact]).means).toEqual([1, 1, 1, 1, 1]);
});

it('ends the last step with its period, and continues coarse values there with finer values', () => {
  const coarse = { endMs: 240_000, stepMs: 120_000, means: [10, 500] };
  const fine = { endMs: 240_000, stepMs: 60_000, means: [10, 10, 100, 900] };
  const cut = { fromMs: 0, stepMs: 600_000, steps: 1, lastStepMs: 180_000 };
  expect(resample(cut, [fine, coarse])).toEqual({ means: [40], maxima: [100] });
});

it.each([
  [170_000, [7]],
  [190_000, [null]],
])('takes a value that lasts beyond a period only if the node, which began at %i ms, ran then', (startMs, means) => {
  const coarse = { endMs: 240_000, stepMs: 120_000, means: [7], isKnownAt: (atMs: number) => atMs >= startMs };
  expect(resample({ fromMs: 0, stepMs: 600_000, steps: 1, lastStepMs: 185_000 }, [coarse]).means).toEqual(means);
});

it('keeps the highest of the finer values', () => {
  const samples = { endMs: 60_000, stepMs: 1_000, means: [0.9] };
  const mean = { endMs: 60_000, stepMs: 60_000, means: [0.6] };
  expect(resample({ ...range, steps: 1 }, [samples, mean])).toEqual({ means: [0.6], maxima: [0.9] });
});

it('fills every step from adjacent intervals that begin at other times', () => {
  const shifted = { endMs: 310_000, stepMs: 60_000, means: [1, 2, 3, 4, 5] };
  expect(resample(range, [shifted]).means).toEqual([1, 2, 3, 4, 5]);
});

it('keeps the seconds of a Unix time', () => {
  const source = { endMs: 1_000, stepMs: 1_000, means: [1_800_012_345] };
  expect(resample({ fromMs: 0, stepMs: 1_000, steps: 1 }, [source]).means).toEqual([1_800_012_345]);
});

it('covers the 15 s between the samples of a node that nobody looked at, but not a longer silence', () => {
  const timesMs = [1_000, 16_000, 17_000, 18_000, 40_000];
  const samples = { endMs: 40_000, stepMs: 1_250, timesMs, means: [1, 2, 3, 4, 5] };
  const { means } = resample({ fromMs: 0, stepMs: 1_000, steps: 40 }, [samples]);
  expect(means).toEqual([1, ...Array(15).fill(2), 3, 4, ...Array(21).fill(null), 5]);
  expect([8_000, 30_000].map((atMs) => valueAt([samples], atMs))).toEqual([2, undefined]);
});

it('does not blur samples of each second where most others are 15 s apart', () => {
  const samples = { endMs: 17_000, stepMs: 18_750, timesMs: [0, 15_000, 16_000, 17_000], means: [1, 1, 9, 1] };
  expect(resample({ fromMs: 14_000, stepMs: 1_000, steps: 3 }, [samples]).means).toEqual([1, 9, 1]);
});

it('weights the samples in a step by their time', () => {
  const samples = { endMs: 17_000, stepMs: 1_000, timesMs: [0, 15_000, 16_000, 17_000], means: [0, 0, 17, 17] };
  expect(resample({ fromMs: 0, stepMs: 30_000, steps: 1 }, [samples]).means).toEqual([2]);
});

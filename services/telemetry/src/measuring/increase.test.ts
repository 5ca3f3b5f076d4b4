import { expect, it } from 'vitest';
import { Increase } from './increase.ts';

it.each([
  { totals: [1, 0, 1], increases: [0, 0, 1] },
  { totals: [0, 100, 10, 105], increases: [0, 100, 10, 95] },
  { totals: [0, 100, 90], increases: [0, 100, 90] },
  { totals: [0, 5_000, 4_900], increases: [0, 5_000, 4_900] },
  { totals: [5_000, 5_010, 4_900], increases: [0, 10, 0] },
  { totals: [50_000, 0, 50_010], increases: [0, 0, 10] },
  { totals: [10.5, 10.25], increases: [0, 0] },
])('the totals $totals of a program have the increases $increases', ({ totals, increases }) => {
  const increase = new Increase('program');
  expect(totals.map((total) => increase.next(total))).toEqual(increases);
});

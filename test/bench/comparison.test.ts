/** The arithmetic of the comparisons with peers. parts.long.test.ts runs the contenders. */
import { expect, it } from 'vitest';
import { figuresOf, medianValues } from './comparison.ts';
import { searchRate } from './peers/rate-search.ts';
import { describeRatios } from './ratio-table.ts';
import { type Reading, tally } from './telemetry/fresh-numbers.ts';

it('a number is fresh only in the first reading that has its measurement', () => {
  const readingOf = (atMs: number, fastMs: number, slowMs: number): Reading => ({
    atMs,
    programs: new Map([
      ['fast', { measuredAtMs: fastMs, series: 100 }],
      ['slow', { measuredAtMs: slowMs, series: 1 }],
    ]),
  });
  const readings = [readingOf(1_000, 900, 0), readingOf(2_000, 1_900, 0), readingOf(3_000, 2_900, 2_800)];
  expect(tally(readings)).toEqual({ freshNumbers: 201, series: 101, ageMs: (100 + 2_000 + 100 + 200) / 4 });
});

it('each quantity gets its own median', () => {
  const rounds = [1, 90, 2].map((cpu) => ({ cpu, bytes: 100 - cpu * (cpu % 2) }));
  expect(medianValues(rounds)).toEqual({ cpu: 2, bytes: 100 });
  expect(medianValues(rounds.slice(0, 2))).toEqual({ cpu: 45.5, bytes: 99.5 });
});

it.each([360, 3_840, 276_000])('the search finds a highest rate of %d within a tenth', async (limit) => {
  const found = await searchRate(async (rate) => rate <= limit, { start: 3_840, factor: 2 });
  expect(found).toBeLessThanOrEqual(limit);
  expect(found).toBeGreaterThanOrEqual(limit / 1.1);
});

it('the search ends if no rate is sustained', async () => {
  expect(await searchRate(async () => false, { start: 3_840, factor: 2 })).toBe(0);
});

it('the table has each ratio with its goal, and marks each peer that is ahead', () => {
  const rate = { quantity: 'rate', name: 'rate', unit: '/s', isHigherBetter: true, atMost: 1 / 8 };
  const cpu = { quantity: 'cpu', name: 'CPU', unit: 'ms', atMost: 1 };
  const figures = [
    ...figuresOf(
      { rivals: ['go'], ratios: [rate], counted: 'Batches.' },
      { starling: { rate: 9_000 }, go: { rate: 1_000 }, nats: { rate: 100_000 } },
      '16',
    ),
    ...figuresOf(
      { rivals: ['go'], ratios: [cpu], counted: 'All processes.' },
      { starling: { cpu: 3 }, go: { cpu: 2, delivered: 0.5 } },
      '16',
    ),
  ];
  const lines = describeRatios(figures).replaceAll(/ +/g, ' ').split('\n');
  expect(lines[0]).toBe('| Figure | Ratio | Goal | starling | go | nats |');
  expect(lines.slice(2, 4)).toEqual([
    '| rate, 16 | 9 | at least 8: met | 9,000 /s | 1,000 /s | 100,000 /s * |',
    '| CPU, 16 | 1.5 | at most 1: MISSED | 3 ms | 2 ms (50.0 % arrived) * | |',
  ]);
  expect(lines.slice(-3)).toEqual(['- Batches.', '- All processes.', '']);
});

import { expect, it } from 'vitest';
import { type ChartFacts, contentOf, legendOf } from './chart-content.ts';
import type { Chart } from './machine-charts.ts';

const fromMs = 1_800_000_000_000;
const chart: Chart = {
  ...{ key: '', title: 'Memory', name: 'system.memory.utilization', unit: '1', minTop: 0, isShare: true },
  lines: [{ metric: 'm', label: 'used' }],
};
const factsOf = (values: (number | null)[], more: Partial<ChartFacts> = {}): ChartFacts => ({
  period: { fromMs, toMs: fromMs + 30_000 },
  series: new Map([['m', { fromMs, stepMs: 10_000, values }]]),
  median: undefined,
  ...more,
});

it('keeps a gap, ends shares at 100 %, and puts a coarser median on the same times', () => {
  const median = { fromMs, stepMs: 20_000, values: [0.1, 0.2] };
  expect(contentOf(chart, factsOf([0.5, null, 1.04], { median })).lines.map(({ values }) => values)).toEqual([
    [0.5, null, 1],
    [0.1, 0.1, 0.2],
  ]);
});

it('draws CPU time as a share of all CPUs if their number is known', () => {
  const modes = { ...chart, title: 'Modes', isShare: false, isCpuTime: true };
  const facts = factsOf([2]);
  const series = new Map([...facts.series, ['system.cpu.logical.count', { fromMs, stepMs: 10_000, values: [8] }]]);
  const contents = [contentOf(modes, { ...facts, series }), contentOf(modes, facts)];
  expect(contents.map((content) => [content.chart.title, content.lines[0]?.values])).toEqual([
    ['Modes', [0.25]],
    ['Modes, in % of one CPU', [2]],
  ]);
});

it('draws a time as its age', () => {
  const backup = { ...chart, title: 'Backup', name: 'backup_timestamp_seconds', unit: 's', isShare: false };
  const content = contentOf(backup, factsOf([fromMs / 1_000 - 60, fromMs / 1_000 + 10]));
  expect([content.chart.title, content.lines[0]?.values]).toEqual(['Backup: age', [65, 5]]);
});

it('gives a negative age only to a time that lies after its step', () => {
  const backup = { ...chart, name: 'backup_timestamp_seconds', unit: 's', isShare: false };
  const content = contentOf(backup, factsOf([fromMs / 1_000 + 9, fromMs / 1_000 + 615]));
  expect(content.lines[0]?.values).toEqual([0, -600]);
});

/** Fifteen minutes, of which the first have this value. */
const factsUntil = (minutes: number, value: number): ChartFacts =>
  factsOf(
    Array.from({ length: 90 }, (_, i) => (i < 6 * minutes ? value : null)),
    { period: { fromMs, toMs: fromMs + 900_000 } },
  );

it('gives an old value in the legend its time, but not a recent one or that at the cursor', () => {
  const stopped = contentOf(chart, factsUntil(5, 0.5));
  expect(legendOf(stopped, null)).toMatchObject([{ value: 0.5, oldAtMs: fromMs + 295_000 }]);
  expect(legendOf(stopped, fromMs + 60_000)).toMatchObject([{ value: 0.5, oldAtMs: null }]);
  expect(legendOf(stopped, fromMs + 600_000)).toMatchObject([{ value: null, oldAtMs: null }]);
  expect(legendOf(contentOf(chart, factsUntil(14.5, 0.5)), null)).toMatchObject([{ value: 0.5, oldAtMs: null }]);
});

it('lets the age of a time grow in the legend after its series has stopped', () => {
  const backup = { ...chart, name: 'backup_timestamp_seconds', unit: 's', isShare: false };
  const content = contentOf(backup, factsUntil(5, fromMs / 1_000));
  expect(legendOf(content, null)).toMatchObject([{ value: 900, oldAtMs: fromMs + 295_000 }]);
});

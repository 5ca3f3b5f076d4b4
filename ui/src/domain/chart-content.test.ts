import { expect, it } from 'vitest';
import { findingOf } from '../../../test/support/findings.ts';
import { axisEndMs, type ChartFacts, contentOf, legendOf } from './chart-content.ts';
import type { Chart } from './machine-charts.ts';
import { idOf } from './sample-network.fixture.ts';

const fromMs = 1_800_000_000_000;
const chart: Chart = {
  ...{ key: '', title: 'Memory', name: 'system.memory.utilization', unit: '1', minTop: 0, isShare: true },
  ...{ lines: [{ metric: 'm', label: 'used' }], causes: ['memory-used'] },
};
const factsOf = (values: (number | null)[], more: Partial<ChartFacts> = {}): ChartFacts => ({
  period: { fromMs, toMs: fromMs + 30_000 },
  series: new Map([['m', { fromMs, stepMs: 10_000, values }]]),
  ...{ median: undefined, findings: [], incidents: [], ...more },
});

it('keeps a gap, ends shares at 100 %, and puts a coarser median on the same times', () => {
  const median = { fromMs, stepMs: 20_000, values: [0.1, 0.2] };
  expect(contentOf(chart, factsOf([0.5, null, 1.04], { median })).lines.map(({ values }) => values)).toEqual([
    [0.5, null, 1],
    [0.1, 0.1, 0.2],
  ]);
});

it('has the limits and incidents of its own metric, and every absence', () => {
  const findings = ['m', 'other'].map((metric, i) =>
    findingOf(idOf(1), metric, { evidence: { metric, threshold: i + 1 } }),
  );
  const incidents = [...findings, findingOf(idOf(1), 'memory-used'), findingOf(idOf(1), 'missing')].map((finding) => ({
    id: finding.id,
    outcome: 'open' as const,
    finding,
    fromMs,
    untilMs: null,
  }));
  const { thresholds, bands } = contentOf(chart, factsOf([0.5], { findings, incidents }));
  expect([thresholds, bands.map(({ label }) => label)]).toEqual([[1], ['', '', 'missing']]);
});

it('continues a share to 100 % at the forecast time, on at most half of the axis, and only for the present', () => {
  const withForecast = { ...chart, lines: [{ metric: 'm', label: 'used', timeLeftMetric: 'left' }] };
  const contentAfter = (value: number, isLive = true): ReturnType<typeof contentOf> => {
    const findings = [findingOf(idOf(1), 'running-out', { evidence: { metric: 'left', value, threshold: 86_400 } })];
    return contentOf(withForecast, factsOf([0.7, 0.8, null], { findings, isLive }));
  };
  expect(contentAfter(10)).toMatchObject({
    thresholds: [],
    forecasts: [{ fromMs: fromMs + 15_000, fromValue: 0.8, fullAtMs: fromMs + 40_000 }],
  });
  const axisEnds = [contentAfter(10), contentAfter(600), contentAfter(10, false)].map(axisEndMs);
  expect(axisEnds).toEqual([fromMs + 41_000, fromMs + 60_000, fromMs + 30_000]);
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

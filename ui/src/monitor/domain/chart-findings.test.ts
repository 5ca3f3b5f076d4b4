import { expect, it } from 'vitest';
import type { Finding } from '@starling/monitor/api';
import { findingOf } from '../../../../test/support/findings.ts';
import { axisEndMs, contentOf, type PlotContent } from '../../domain/chart-content.ts';
import { type ChartFindings, chartsForFindings, explains, withFindings } from './chart-findings.ts';
import type { Chart } from '../../domain/machine-charts.ts';
import { diskId, metrics } from '../../domain/sample-metrics.fixture.ts';
import { idOf, metricOf } from '../../domain/sample-network.fixture.ts';

const drawn = (findings: Finding[] = []): Chart[] =>
  chartsForFindings(metrics, findings).filter(({ lines }) => lines.length > 0);
const about = (cause: string, metric: string) => findingOf(idOf(1), cause, { evidence: { metric } });

it('puts the charts that explain findings first, also for a metric that has none otherwise', () => {
  const findings = [about('raid-degraded', 'starling.raid.degraded'), about('filesystem-full', diskId('/srv'))];
  expect(
    drawn(findings)
      .slice(0, 3)
      .map(({ title }) => title),
  ).toEqual(['Raid degraded', 'Disk /srv', 'Jobs']);
});

it('explains a forecast with the chart of the resource that runs out, and draws no chart of the time left', () => {
  const timeLeft = 'starling.time_left{resource="space on /srv"}';
  const withForecast = new Map([...metrics, [timeLeft, metricOf('starling.time_left')]]);
  const titles = chartsForFindings(withForecast, [about('running-out', timeLeft)]).map(({ title }) => title);
  expect([titles[0], titles.length]).toEqual(['Disk /srv', chartsForFindings(metrics, []).length]);
});

it('finds the chart of a problem that has ended by its id', () => {
  expect(
    drawn()
      .filter((chart) => explains(chart, { id: 'filesystem-full:/', cause: 'filesystem-full', evidence: {} }))
      .map(({ title }) => title),
  ).toEqual(['Disk /']);
});

const fromMs = 1_800_000_000_000;
const memory = metricOf('system.memory.utilization');
const [chart] = chartsForFindings(new Map([['m', memory]]), []).filter(({ topic }) => topic === 'memory') as [Chart];

function markedContent(values: (number | null)[], facts: Partial<ChartFindings>): PlotContent {
  return contentOf(chart, {
    period: { fromMs, toMs: fromMs + 30_000 },
    series: new Map([['m', { fromMs, stepMs: 10_000, values }]]),
    median: undefined,
    mark: (content) => withFindings(content, { findings: [], incidents: [], ...facts }),
  });
}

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
  const { thresholds, bands } = markedContent([0.5], { findings, incidents });
  expect([thresholds, bands.map(({ label }) => label)]).toEqual([[1], ['', '', 'missing']]);
});

it('continues a share to 100 % at the forecast time, on at most half of the axis, and only for the present', () => {
  const metric = 'starling.time_left{resource="memory"}';
  const contentAfter = (value: number, isLive = true): PlotContent => {
    const findings = [findingOf(idOf(1), 'running-out', { evidence: { metric, value, threshold: 86_400 } })];
    return markedContent([0.7, 0.8, null], { findings, isLive });
  };
  expect(contentAfter(10)).toMatchObject({
    thresholds: [],
    forecasts: [{ fromMs: fromMs + 15_000, fromValue: 0.8, fullAtMs: fromMs + 40_000 }],
  });
  const axisEnds = [contentAfter(10), contentAfter(600), contentAfter(10, false)].map(axisEndMs);
  expect(axisEnds).toEqual([fromMs + 41_000, fromMs + 60_000, fromMs + 30_000]);
});

/** Turns the charts that an incident has kept into plots. */
import { isRatio } from '@starling/contract';
import type { ReportChart } from '@starling/monitor/api';
import type { PlotBand, PlotContent, PlotTick } from '../../domain/chart-content.ts';

const labels: Readonly<Record<string, string>> = { failing: 'failing', requests: 'requests' };

export function isOfProbes({ metric }: ReportChart): boolean {
  return Object.hasOwn(labels, metric);
}

/** @param offsetMs how far the page clock is ahead of the clock of the node */
export function plotOf(chart: ReportChart, offsetMs: number, band: PlotBand, ticks: readonly PlotTick[]): PlotContent {
  const { metric, title, name, unit, start, stepSeconds, values } = chart;
  const stepMs = 1_000 * stepSeconds;
  const fromMs = Date.parse(start) + offsetMs;
  const firstStep = Math.max(
    0,
    values.findIndex((value) => value !== null),
  );
  const period = { fromMs: fromMs + stepMs * firstStep, toMs: fromMs + stepMs * values.length };
  const isShare = isRatio(name, unit);
  return {
    chart: { key: metric, title, name, unit, minTop: isShare ? 1 : 0.01, isShare, lines: [] },
    period,
    timesMs: values.map((_, i) => fromMs + (i + 0.5) * stepMs),
    lines: [
      {
        label: isOfProbes(chart) ? (labels[metric] ?? '') : 'highest',
        colour: metric === 'failing' || metric === 'requests' ? '--failed' : '--line-1',
        isComparison: false,
        values,
      },
    ],
    bands: [band],
    thresholds: chart.threshold === undefined ? [] : [chart.threshold],
    ticks: ticks.filter(({ atMs }) => atMs >= period.fromMs && atMs <= period.toMs),
    forecasts: [],
    isAge: false,
  };
}

/** Returns the time of the highest value in a period, or null if the period has no value. */
export function peakMsOf({ timesMs, lines }: PlotContent, fromMs: number, untilMs: number): number | null {
  const during = timesMs.flatMap((atMs, i) => {
    const value = lines[0]?.values[i] ?? null;
    return value !== null && atMs >= fromMs && atMs <= untilMs ? { atMs, value } : [];
  });
  return during.sort((a, b) => b.value - a.value)[0]?.atMs ?? null;
}

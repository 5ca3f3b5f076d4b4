/**
 * The charts that an incident keeps. The results of probes last two hours and the fine values of a machine one hour, so
 * a chart is read again and again while its incident lasts, and keeps the values that its source has lost.
 */
import { knownTitle, type MetricInfo, printable } from '@starling/contract';
import { type CheckResult, factsOf, type Finding, type ReportChart, type SiteSpan } from '@starling/monitor/api';
import { parseSubject } from '../../core/causes/subject.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { ruleSeriesOf } from '../common/selected-series.ts';
import { type Onset, reportLimits } from './kept.ts';

export interface ChartSources extends Needs<'network' | 'history'> {
  readonly checkResults: (name: string) => readonly CheckResult[];
  readonly siteTimeline: (name: string) => readonly SiteSpan[];
}

const leadMs = 15 * 60_000;
/** A chart ends this long after its incident. */
export const trailMs = 4 * 60_000;
const minStepMs = 10_000;
/** The result of a check stands for at most this long, so that a time without results stays a gap. */
const maxResultAgeMs = 120_000;
export const requestsMetric = 'requests';
export const generalMetrics = ['system.cpu.utilization', 'system.memory.utilization'];

interface Grid {
  readonly fromMs: number;
  readonly stepMs: number;
  readonly steps: number;
}

export interface ChartSubjects {
  readonly cause: Finding;
  /** The check that shows the harm best. */
  readonly check: string | undefined;
  /** The finding about real requests, if it shows the harm better than the probes do. */
  readonly requests?: Finding | undefined;
  /** From the last passed probe of that check to its first failed probe. */
  readonly onset?: Onset | undefined;
  readonly startMs: number;
  readonly untilMs: number;
}

export async function readCharts(
  { network, history, checkResults, siteTimeline }: ChartSources,
  { cause, check, requests, onset, startMs, untilMs }: ChartSubjects,
  earlier: readonly ReportChart[],
): Promise<ReportChart[]> {
  const grid = gridOf(startMs - leadMs, untilMs);
  const frame = { start: new Date(grid.fromMs).toISOString(), stepSeconds: grid.stepMs / 1_000 };
  const charts: ReportChart[] =
    requests === undefined ? [] : [{ ...frame, ...requestChartOf(requests, siteTimeline, grid) }];
  if (check !== undefined) {
    const results = checkResults(check);
    const ofCheck = { ...frame, subject: printable(check) };
    const failing = stepValuesOf(results, grid, untilMs, ({ failingShare }) => failingShare);
    const duration = stepValuesOf(results, grid, untilMs, ({ durationSeconds }) => durationSeconds);
    charts.push(
      { ...ofCheck, metric: 'failing', title: 'Failed probes', name: 'ratio', unit: '1', values: failing },
      { ...ofCheck, metric: 'duration', title: 'Response time', name: 'duration', unit: 's', values: duration },
    );
  }
  const { node } = cause;
  const definitions = node === '' ? {} : network.metrics([node]);
  for (const metric of metricsOf(cause, definitions)) {
    const info = definitions[metric];
    if (info === undefined) continue;
    const [series] = await history(grid, { node, metric });
    charts.push({
      ...frame,
      metric,
      title: printable(knownTitle(info.name, info.attributes) ?? metric),
      subject: cause.name,
      name: info.name,
      // The history has the rate of a counter.
      unit: info.type === 'gauge' ? info.unit : `${info.unit}/s`,
      values: series?.maxima ?? [],
    });
  }
  const isSame = (a: ReportChart, b: ReportChart): boolean => a.metric === b.metric && a.subject === b.subject;
  const merged = charts.map((chart) =>
    withEarlierValues(
      chart,
      grid,
      earlier.find((other) => isSame(chart, other)),
    ),
  );
  // A machine that was forgotten has no definitions any more.
  const lost = earlier.filter(
    (old) => old.subject === cause.name && !charts.some((chart) => chart.subject === old.subject),
  );
  return [...merged.map((chart) => withOnset(chart, onset)), ...lost].filter(({ values }) =>
    values.some((value) => value !== null),
  );
}

/**
 * The result of a check stays good until a failure is confirmed. This function dates the failure back to the first failed
 * probe, and leaves the time since the last passed probe unknown.
 */
function withOnset(chart: ReportChart, onset: Onset | undefined): ReportChart {
  if (chart.metric !== 'failing' || onset === undefined) return chart;
  const stepOf = (atMs: number): number =>
    Math.max(0, Math.floor((atMs - Date.parse(chart.start)) / (1_000 * chart.stepSeconds)));
  const failed = stepOf(onset.failedAtMs);
  const confirmed = chart.values.findIndex((value, step) => step >= failed && (value ?? 0) > 0);
  if (confirmed < 0) return chart;
  const values = chart.values.map((value, step) => {
    if (value !== 0 || step < stepOf(onset.passedAtMs) || step > confirmed) return value;
    return step < failed ? null : (chart.values[confirmed] ?? null);
  });
  return { ...chart, values };
}

function requestChartOf(
  finding: Finding,
  siteTimeline: ChartSources['siteTimeline'],
  grid: Grid,
): Omit<ReportChart, 'start' | 'stepSeconds'> {
  const isSlow = finding.cause === 'requests-slow';
  const periods = siteTimeline(parseSubject(finding.about ?? '').name).map((span) => ({
    fromMs: Date.parse(span.start),
    untilMs: Date.parse(span.end),
    value: isSlow ? span.slowRequestsRatio : span.failedRequestsRatio,
  }));
  return {
    metric: requestsMetric,
    title: `${isSlow ? 'Slow' : 'Failed'} requests beyond the usual`,
    subject: printable(finding.name),
    name: 'ratio',
    unit: '1',
    values: maximaOf(periods, grid),
  };
}

/** Returns the metrics that explain a cause. A flag or a forecast of Starling draws no telling line. */
function metricsOf(cause: Finding, definitions: Readonly<Record<string, MetricInfo>>): readonly string[] {
  if (ruleSeriesOf(cause) !== undefined) return [];
  const judged = String(factsOf(cause).metric);
  const { name = '', attributes = {} } = Object.hasOwn(definitions, judged) ? (definitions[judged] ?? {}) : {};
  const isTelling = name !== '' && (!name.startsWith('starling.') || knownTitle(name, attributes) !== null);
  if (isTelling && kindOf(cause.cause).isFaultMetric !== true) return [judged];
  const subject = parseSubject(cause.about ?? '');
  const disk = `system.filesystem.utilization{system.filesystem.mountpoint="${subject.name}"}`;
  return subject.type === 'disk' && Object.hasOwn(definitions, disk) ? [disk] : generalMetrics;
}

/** Steps double as an incident grows, and begin at multiples of their length, so that all nodes use the same steps. */
function gridOf(fromMs: number, untilMs: number): Grid {
  let stepMs = minStepMs;
  while ((untilMs - fromMs) / stepMs > reportLimits.maxChartSteps - 1) stepMs *= 2;
  const firstMs = Math.floor(fromMs / stepMs) * stepMs;
  return { fromMs: firstMs, stepMs, steps: Math.max(1, Math.ceil((untilMs - firstMs) / stepMs)) };
}

function stepValuesOf(
  results: readonly CheckResult[],
  grid: Grid,
  untilMs: number,
  valueOf: (result: CheckResult) => number | null,
): (number | null)[] {
  const periods = results.map((result, i) => {
    const fromMs = Date.parse(result.time);
    const nextMs = Date.parse(results[i + 1]?.time ?? '') || untilMs;
    return { fromMs, untilMs: Math.min(nextMs, fromMs + maxResultAgeMs), value: valueOf(result) };
  });
  return maximaOf(periods, grid);
}

function maximaOf(
  periods: readonly { readonly fromMs: number; readonly untilMs: number; readonly value: number | null }[],
  { fromMs, stepMs, steps }: Grid,
): (number | null)[] {
  const maxima = Array<number | null>(steps).fill(null);
  for (const { value, ...period } of periods) {
    if (value === null) continue;
    const end = Math.min(steps, Math.ceil((period.untilMs - fromMs) / stepMs));
    for (let i = Math.max(0, Math.floor((period.fromMs - fromMs) / stepMs)); i < end; i++)
      maxima[i] = Math.max(maxima[i] ?? value, value);
  }
  return maxima;
}

/** The earlier values win, since their source was finer then. The last earlier step was incomplete, and is read anew. */
function withEarlierValues(chart: ReportChart, grid: Grid, earlier: ReportChart | undefined): ReportChart {
  const stepMs = 1_000 * (earlier?.stepSeconds ?? 0);
  const startMs = Date.parse(earlier?.start ?? '');
  const periods = (earlier?.values ?? []).map((value, i) => ({
    fromMs: startMs + i * stepMs,
    untilMs: startMs + (i + 1) * stepMs,
    value,
  }));
  const lastStep = Math.floor(((periods.at(-1)?.fromMs ?? 0) - grid.fromMs) / grid.stepMs);
  const values = maximaOf(periods, grid).map((kept, i) => {
    const fresh = chart.values[i] ?? null;
    // A timeline corrects its past, so its fresh values win.
    const old = chart.metric === requestsMetric && fresh !== null ? null : kept;
    const value = old === null || fresh === null ? (old ?? fresh) : i < lastStep ? old : Math.max(old, fresh);
    return value === null ? null : Number(value.toPrecision(3));
  });
  return { ...chart, values };
}

/** What one chart of a machine draws: its lines, the median of the others, the limits of rules, and incidents as bands. */
import { isTimestamp, unixSecondsOf } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { isAbsence } from '@starling/monitor/core/findings/finding-kinds';
import type { DatedIncident } from '../monitor/domain/logged-incidents.ts';
import { type Chart, explains, metricOf } from './machine-charts.ts';
import { type Series, timesOf, stepValueAt } from './series.ts';
import type { Period } from './view-history.ts';

export interface PlotLine {
  readonly label: string;
  /** A variable of the style sheet. */
  readonly colour: string;
  readonly isComparison: boolean;
  readonly values: readonly (number | null)[];
}

export interface PlotBand extends Period {
  readonly colour: string;
  readonly label: string;
}

/** A change of the machine, such as an upgrade. */
export interface PlotTick {
  readonly atMs: number;
  readonly text: string;
}

/** A straight line from the newest value of a share to the time at which the share will reach 100 %. */
export interface PlotForecast {
  readonly fromMs: number;
  readonly fromValue: number;
  readonly fullAtMs: number;
  readonly colour: string;
}

export interface PlotContent {
  readonly chart: Chart;
  readonly period: Period;
  readonly timesMs: readonly number[];
  readonly lines: readonly PlotLine[];
  readonly bands: readonly PlotBand[];
  readonly thresholds: readonly number[];
  readonly ticks: readonly PlotTick[];
  readonly forecasts: readonly PlotForecast[];
  /** Whether the values are the ages of times, in seconds. */
  readonly isAge: boolean;
  /** True if the lines are parts of a whole, and lie on top of each other. */
  readonly isStacked?: boolean;
}

export interface LegendEntry extends Pick<PlotLine, 'label' | 'colour'> {
  readonly style: 'solid' | 'dotted' | 'dashed';
  readonly value: number | null;
  /** The time of the last value, if the line ends well before the chart does; otherwise null. */
  readonly oldAtMs: number | null;
}

export interface ChartFacts {
  readonly period: Period;
  /** By metric id. */
  readonly series: ReadonlyMap<string, Series>;
  readonly median: Series | undefined;
  readonly findings: readonly Finding[];
  readonly incidents: readonly DatedIncident[];
  readonly changes?: readonly PlotTick[];
  /** True if the period ends now. Only then can a chart have a forecast. */
  readonly isLive?: boolean;
}

export function contentOf(planned: Chart, facts: ChartFacts): PlotContent {
  const { chart, divisor } = asShareOfCpus(planned, facts);
  const own = chart.lines.map(({ metric }) => facts.series.get(metric));
  const axis = own.find((series) => series !== undefined);
  const timesMs = axis === undefined ? [] : timesOf(axis);
  // A time, such as the time of the last backup, would be a flat line. Its age shows whether the job runs.
  const isTime = axis?.values.some((value) => value !== null && isTimestamp(value, chart.unit, chart.name)) === true;
  const halfStepMs = ((timesMs[1] ?? 0) - (timesMs[0] ?? 0)) / 2;
  const valuesOf = (series: Series | undefined): (number | null)[] =>
    timesMs.map((atMs) => {
      const value = stepValueAt(series, atMs);
      if (value === null) return null;
      return isTime ? ageInStep(value, atMs, halfStepMs) : chart.isShare ? Math.min(1, value / divisor) : value;
    });
  const lines = chart.lines.map(({ label }, i): PlotLine => ({
    label,
    colour: `--line-${i + 1}`,
    isComparison: false,
    values: valuesOf(own[i]),
  }));
  const median = valuesOf(facts.median);
  if (median.some((value) => value !== null))
    lines.push({ label: 'median of others', colour: '--text-muted', isComparison: true, values: median });
  const thresholds = facts.findings.flatMap((finding) => {
    const { threshold } = finding.evidence;
    return typeof threshold === 'number' && chart.lines.some(({ metric }) => metric === metricOf(finding))
      ? threshold
      : [];
  });
  return {
    chart: isTime ? { ...chart, title: `${chart.title}: age`, name: '', unit: 's' } : chart,
    ...{ period: facts.period, timesMs, lines, thresholds, bands: bandsOf(chart, facts), isAge: isTime },
    forecasts: facts.isLive === true ? forecastsOf(chart, facts, timesMs, lines) : [],
    ticks: (facts.changes ?? []).filter(({ atMs }) => atMs >= facts.period.fromMs && atMs <= facts.period.toMs),
  };
}

/** A time in the second half of its step does not lie in the future. Only a later time, such as an expiry, has a negative age. */
function ageInStep(timestamp: number, middleMs: number, halfStepMs: number): number {
  const age = middleMs / 1_000 - unixSecondsOf(timestamp);
  return age < -halfStepMs / 1_000 ? age : Math.max(0, age);
}

/** A chart of CPU time becomes a share of all CPUs if their number is known. Otherwise 100 % stand for one CPU. */
function asShareOfCpus(chart: Chart, { series }: ChartFacts): { readonly chart: Chart; readonly divisor: number } {
  if (chart.isCpuTime !== true) return { chart, divisor: 1 };
  const cpus = series.get('system.cpu.logical.count')?.values.findLast((value) => value !== null) ?? 0;
  if (cpus > 0) return { chart: { ...chart, isShare: true }, divisor: cpus };
  return { chart: { ...chart, title: `${chart.title}, in % of one CPU` }, divisor: 1 };
}

function forecastsOf(
  chart: Chart,
  { findings, period }: ChartFacts,
  timesMs: readonly number[],
  lines: readonly PlotLine[],
): PlotForecast[] {
  return chart.lines.flatMap(({ timeLeftMetric }, i) => {
    const secondsLeft = findings.find((finding) => metricOf(finding) === timeLeftMetric)?.evidence['value'];
    const { values = [], colour = '' } = lines[i] ?? {};
    const last = values.findLastIndex((value) => value !== null);
    if (typeof secondsLeft !== 'number' || last < 0) return [];
    const fullAtMs = period.toMs + 1_000 * secondsLeft;
    return { fromMs: timesMs[last] ?? period.toMs, fromValue: values[last] ?? 0, fullAtMs, colour };
  });
}

/** Returns the end of the time axis. A forecast extends the axis, but the measured values keep half of the width. */
export function axisEndMs({ period: { fromMs, toMs }, forecasts }: PlotContent): number {
  const wantedMs = Math.max(toMs, ...forecasts.map(({ fullAtMs }) => fullAtMs + 0.1 * (fullAtMs - toMs)));
  return Math.min(wantedMs, toMs + (toMs - fromMs));
}

/** A line that ends this long before the last step of its chart has stopped. */
const maxDelayMs = 60_000;

/** The values at the cursor, or the newest ones if it is null, and the limits. */
export function legendOf(content: PlotContent, cursorMs: number | null): LegendEntry[] {
  const { period, timesMs, lines, thresholds, isAge } = content;
  const stepMs = (timesMs[1] ?? 0) - (timesMs[0] ?? 0);
  const atCursor = cursorMs === null ? null : timesMs.findIndex((atMs) => atMs + stepMs / 2 >= cursorMs);
  const ofLines = lines.map(({ label, colour, isComparison, values }): LegendEntry => {
    const index = atCursor ?? values.findLastIndex((one) => one !== null);
    const [value = null, atMs = period.toMs] = [values[index], timesMs[index]];
    const entry = { label, colour, style: isComparison ? 'dotted' : 'solid', value, oldAtMs: null } as const;
    // `atMs` is the middle of its step.
    const isOld = atCursor === null && period.toMs - atMs > 1.5 * stepMs + maxDelayMs;
    if (value === null || !isOld) return entry;
    return { ...entry, value: isAge ? value + (period.toMs - atMs) / 1_000 : value, oldAtMs: atMs };
  });
  const limits = [...new Set(thresholds)].sort((a, b) => a - b);
  const ofLimits = limits.map((value, index): LegendEntry => {
    const label = index === 0 ? 'threshold' : 'higher threshold';
    return { label, colour: '--suspect', style: 'dashed', value, oldAtMs: null };
  });
  return [...ofLines, ...ofLimits];
}

/** A file system below this share counts as empty. */
const emptyShare = 0.005;

/** Returns true for the chart of a file system that was empty and had no problem all the time, such as /dev/shm. */
export function isEmptyFileSystem({ chart, lines, bands, thresholds }: PlotContent): boolean {
  const values = lines.flatMap((line) => (line.isComparison ? [] : line.values)).filter((value) => value !== null);
  const hasProblem = thresholds.length > 0 || bands.some(({ label }) => label === '');
  const isFileSystem = chart.name === 'system.filesystem.utilization';
  return isFileSystem && !hasProblem && values.length > 0 && values.every((value) => value < emptyShare);
}

function bandsOf(chart: Chart, { period, incidents }: ChartFacts): PlotBand[] {
  return incidents.flatMap((incident) => {
    const { finding, fromMs, untilMs } = incident;
    const { cause, severity } = finding;
    const toMs = untilMs ?? period.toMs;
    if (toMs < period.fromMs || fromMs > period.toMs) return [];
    // An absence explains a gap in every chart. A node in a crash loop has values between its crashes.
    if (isAbsence(finding) && cause !== 'crash-loop')
      return { fromMs, toMs, colour: '--text-muted', label: cause.replace('-', ' ') };
    if (!explains(chart, finding)) return [];
    return { fromMs, toMs, colour: severity === 'critical' ? '--failed' : '--suspect', label: '' };
  });
}

/** Infinity if the machine has no value. */
export function firstKnownMs({ timesMs, lines }: PlotContent): number {
  const isKnown = (i: number): boolean => lines.some(({ values, isComparison }) => !isComparison && values[i] !== null);
  return timesMs.find((_, i) => isKnown(i)) ?? Number.POSITIVE_INFINITY;
}

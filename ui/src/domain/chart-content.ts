/** What one chart of a machine draws: its lines, the median of the others, and the marks of a plug-in. */
import { isTimestamp, type MetricInfo, unixSecondsOf } from '@starling/contract';
import { type Chart, chartsOf } from './machine-charts.ts';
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
  /** Adds thresholds, bands, ticks and forecasts. */
  readonly mark?: (content: PlotContent) => PlotContent;
}

/** What a plug-in adds to the charts of a member. */
export interface ChartMarks {
  /** The charts are drawn again when this text changes. */
  readonly form: string;
  /** Times that the first range of the charts should include. */
  readonly timesMs: readonly number[];
  /** The changes of the member, oldest first; null while they are unknown. */
  readonly ticks: readonly PlotTick[] | null;
  readonly chartsOf: (definitions: ReadonlyMap<string, MetricInfo>, isReplica: boolean) => Chart[];
  /** Returns the metric that a chart compares with the median of the other members. */
  readonly comparedLineOf: (chart: Chart) => string | undefined;
  /** `isLive` is true if the period of the chart ends now. */
  readonly mark: (content: PlotContent, isLive: boolean) => PlotContent;
}

export const noMarks: ChartMarks = {
  form: '',
  timesMs: [],
  ticks: null,
  chartsOf,
  comparedLineOf: () => undefined,
  mark: (content) => content,
};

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
  const content: PlotContent = {
    chart: isTime ? { ...chart, title: `${chart.title}: age`, name: '', unit: 's' } : chart,
    period: facts.period,
    timesMs,
    lines,
    isAge: isTime,
    thresholds: [],
    bands: [],
    ticks: [],
    forecasts: [],
  };
  return facts.mark?.(content) ?? content;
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

/** Infinity if the machine has no value. */
export function firstKnownMs({ timesMs, lines }: PlotContent): number {
  const isKnown = (i: number): boolean => lines.some(({ values, isComparison }) => !isComparison && values[i] !== null);
  return timesMs.find((_, i) => isKnown(i)) ?? Number.POSITIVE_INFINITY;
}

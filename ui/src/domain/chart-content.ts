/** What one chart of a machine draws: its lines, the median of the others, the limits of rules, and incidents as bands. */
import { type Finding, isTimestamp, unixSecondsOf } from '@starling/contract';
import { isAbsence } from '@starling/features';
import { type Chart, explains, metricOf } from './machine-charts.js';
import { type Series, timesOf, stepValueAt } from './series.js';
import type { NodeIncident } from './timeline-entries.js';
import type { Period } from './view-history.js';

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

export interface PlotContent {
  readonly chart: Chart;
  readonly period: Period;
  readonly timesMs: readonly number[];
  readonly lines: readonly PlotLine[];
  readonly bands: readonly PlotBand[];
  readonly thresholds: readonly number[];
  readonly ticks: readonly PlotTick[];
  /** Whether the values are the ages of times, in seconds. */
  readonly isAge: boolean;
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
  readonly incidents: readonly NodeIncident[];
  readonly changes?: readonly PlotTick[];
}

export function contentOf(chart: Chart, facts: ChartFacts): PlotContent {
  const own = chart.lines.map(({ metric }) => facts.series.get(metric));
  const axis = own.find((series) => series !== undefined);
  const timesMs = axis === undefined ? [] : timesOf(axis);
  // A time, such as that of the last backup, would be a flat line. Its age shows whether the job runs.
  const isTime = axis?.values.some((value) => value !== null && isTimestamp(value, chart.unit, chart.name)) === true;
  const valuesOf = (series: Series | undefined): (number | null)[] =>
    timesMs.map((atMs) => {
      const value = stepValueAt(series, atMs);
      if (value === null) return null;
      return isTime ? atMs / 1_000 - unixSecondsOf(value) : chart.isShare ? Math.min(1, value) : value;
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
    ticks: (facts.changes ?? []).filter(({ atMs }) => atMs >= facts.period.fromMs && atMs <= facts.period.toMs),
  };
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
    const label = index === 0 ? 'limit' : 'higher limit';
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

function bandsOf(chart: Chart, { period, findings, incidents }: ChartFacts): PlotBand[] {
  return incidents.flatMap((incident) => {
    const { id, cause, severity, fromMs, untilMs } = incident;
    const toMs = untilMs ?? period.toMs;
    if (toMs < period.fromMs || fromMs > period.toMs) return [];
    // An absence explains a gap in every chart. A node in a crash loop has values between its crashes.
    if (isAbsence(incident) && cause !== 'crash-loop')
      return { fromMs, toMs, colour: '--text-muted', label: cause.replace('-', ' ') };
    if (!explains(chart, findings.find((finding) => finding.id === id) ?? incident)) return [];
    return { fromMs, toMs, colour: severity === 'critical' ? '--failed' : '--suspect', label: '' };
  });
}

/** Infinity if the machine has no value. */
export function firstKnownMs({ timesMs, lines }: PlotContent): number {
  const isKnown = (i: number): boolean => lines.some(({ values, isComparison }) => !isComparison && values[i] !== null);
  return timesMs.find((_, i) => isKnown(i)) ?? Number.POSITIVE_INFINITY;
}

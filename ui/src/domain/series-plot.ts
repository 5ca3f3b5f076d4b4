/** Turns the answer of the machines into the content of a chart. */
import {
  encodeLineName,
  includesTime,
  isProgram,
  isRatio,
  labelsInService,
  type MetricInfo,
  percentileName,
  printable,
  replicaOfProgram,
  type SeriesResponse,
  type ServiceMember,
  titledLines,
} from '@starling/contract';
import type { PlotBand, PlotContent, PlotLine, PlotTick } from './chart-content.ts';
import { formatPeriod } from './format.ts';
import type { Chart } from './machine-charts.ts';
import { checkUp } from './series-question.ts';
import { type Series, timesOf } from './series.ts';
import type { Period } from './view-history.ts';

/** An answer with its times on the page clock. */
export interface DatedSeries {
  readonly response: SeriesResponse;
  readonly period: Period;
  /** The start of the first step. */
  readonly fromMs: number;
}

export interface PlotMarks {
  readonly threshold: number | null;
  readonly bands: readonly PlotBand[];
  readonly ticks: readonly PlotTick[];
}

const colours = 10;
/** A smaller difference between the two clocks may be the delay of the answer, and would only make round times odd. */
const minClockOffsetMs = 10_000;
const linkMarginMs = 30_000;

export function datedSeries(response: SeriesResponse, period: Period, readAtMs: number): DatedSeries {
  const offsetMs = readAtMs - Date.parse(response.asOf.time);
  const fromMs = Date.parse(response.from) + (Math.abs(offsetMs) >= minClockOffsetMs ? offsetMs : 0);
  return { response, period, fromMs };
}

/** Returns true for a quantile or a share. Such values neither add up nor average, so they have no stack and no mean. */
export function isDerived({ quantile, share }: SeriesResponse): boolean {
  return quantile !== undefined || share !== undefined;
}

/** Explains a chart without values, for which all members have answered. */
export function describeEmptyPeriod(noun: string, reachesPresent: boolean): string {
  const wait = reachesPresent ? ' The first value of a new metric takes up to two minutes.' : '';
  return `No ${noun} has values for this period.${wait}`;
}

/**
 * Joins the answers for several quantiles of one line into one answer with a line for each quantile. The last answer gives
 * the steps, because a minute may have ended between two requests.
 */
export function joinedQuantiles(answers: readonly DatedSeries[]): DatedSeries | null {
  const last = answers.at(-1);
  if (last === undefined || answers.length === 1) return last ?? null;
  const {
    from,
    stepSeconds,
    lines: [{ values: steps } = { values: [] }],
  } = last.response;
  const lines = answers.flatMap(({ response }) => {
    const stepOf = (step: number): number =>
      Math.floor(((Date.parse(from) - Date.parse(response.from)) / 1_000 + step * stepSeconds) / response.stepSeconds);
    return response.lines.map(({ series, values }) => ({
      name: percentileName(response.quantile ?? 0),
      series,
      values: steps.map((_, step) => values[stepOf(step)] ?? null),
    }));
  });
  return { ...last, response: { ...last.response, lines } };
}

/** Returns the end of the last step on the page clock. A node of release 0.10.0 does not name that end. */
function endOfSteps({ response, period, fromMs }: DatedSeries): number {
  return response.to === undefined ? period.toMs : fromMs + Date.parse(response.to) - Date.parse(response.from);
}

/**
 * Returns the period for a link to the steps of this answer. Both ends lie half a minute inside the steps, so that the delay
 * of a request or a small error of the reader's clock adds no step.
 */
export function linkPeriodOf(dated: DatedSeries): Period {
  const firstStepEndMs = dated.fromMs + 1_000 * dated.response.stepSeconds;
  const fromMs = Math.min(Math.max(dated.period.fromMs, dated.fromMs + linkMarginMs), firstStepEndMs - linkMarginMs);
  return { fromMs, toMs: Math.max(fromMs + 1_000, endOfSteps(dated) - linkMarginMs) };
}

/** Returns the newest step in which any line has a value, or -1. */
export function lastKnownStepOf(response: SeriesResponse): number {
  return Math.max(-1, ...titledLines(response).map(({ values }) => values.findLastIndex((value) => value !== null)));
}

/** Names what the newest values of a chart are, such as `Mean 14:00 to 14:23`. Returns an empty text without values. */
export function describeLastStep(dated: DatedSeries, nowMs: number): string {
  const { stepSeconds, statistic } = dated.response;
  const step = lastKnownStepOf(dated.response);
  const fromMs = dated.fromMs + 1_000 * stepSeconds * step;
  const toMs = Math.min(fromMs + 1_000 * stepSeconds, endOfSteps(dated));
  if (step === -1) return '';
  const period = formatPeriod(fromMs, toMs, nowMs);
  return isDerived(dated.response) ? period : `${statistic === 'max' ? 'Peak' : 'Mean'} ${period}`;
}

/** Lets the period begin at the first value, if more than a quarter of the chart would otherwise be empty. */
export function croppedSeries(dated: DatedSeries): DatedSeries {
  const { response, period } = dated;
  const firstSteps = titledLines(response).map(({ values }) => values.findIndex((value) => value !== null));
  const fromMs = dated.fromMs + 1_000 * response.stepSeconds * Math.min(...firstSteps.filter((step) => step >= 0));
  const isLate = fromMs > (3 * period.fromMs + period.toMs) / 4 && fromMs < period.toMs;
  return isLate ? { ...dated, period: { ...period, fromMs } } : dated;
}

/** The page of a site counts its requests by the minute, and so does the chart on that page. */
export function perMinute({ chart, lines, ...content }: PlotContent): PlotContent {
  const scaled = lines.map((line) => ({ ...line, values: line.values.map((value) => value && 60 * value) }));
  return { ...content, chart: { ...chart, unit: '{request}/min' }, lines: scaled };
}

/** Returns a chart without lines, which holds the place of a chart until its answer arrives. */
export function emptyPlot(title: string): PlotContent {
  const chart = { key: title, title, name: '', unit: '', minTop: 0, isShare: false, lines: [] };
  const marks = { bands: [], thresholds: [], ticks: [], forecasts: [] };
  return { chart, period: { fromMs: 0, toMs: 0 }, timesMs: [], lines: [], ...marks, isAge: false };
}

export function plotOfSeries({ response, period, fromMs }: DatedSeries, title: string, marks: PlotMarks): PlotContent {
  const { stepSeconds, rest } = response;
  const titled = titledLines(response);
  // Colours follow the names, so that two lines keep their colours when one overtakes the other.
  const names = titled.slice(0, response.lines.length).map(({ name }) => name);
  const sorted = [...names].sort();
  const lines = titled.map(({ name, values }, i): PlotLine => {
    const colour = i < names.length ? `--line-${(sorted.indexOf(name) % colours) + 1}` : '--line-rest';
    return { label: printable(name), colour, isComparison: false, values };
  });
  const known = lines.flatMap(({ values }) => values).filter((value) => value !== null);
  const timesMs = timesOf({ fromMs, stepMs: 1_000 * stepSeconds, values: (response.lines[0] ?? rest)?.values ?? [] });
  return {
    ...emptyPlot(title),
    chart: chartOf(response, title),
    period,
    timesMs: timesMs.map((atMs) => Math.min(atMs, period.toMs)),
    lines,
    // A threshold applies to each line, so a stack would seem to cross it.
    isStacked: addsUp(response) && lines.length > 1 && marks.threshold === null && known.every((value) => value >= 0),
    thresholds: marks.threshold === null ? [] : [marks.threshold],
    bands: [...marks.bands, ...incompleteBandsOf(response, fromMs)].filter(
      (band) => band.toMs >= period.fromMs && band.fromMs <= period.toMs,
    ),
    ticks: marks.ticks.filter(({ atMs }) => atMs >= period.fromMs && atMs <= period.toMs),
  };
}

function addsUp(response: SeriesResponse): boolean {
  const { metric, by, statistic } = response;
  const isSum = metric.combine === 'sum' && metric.isMeaningUnknown !== true && statistic === 'mean';
  return isSum && by !== 'machine' && !isDerived(response);
}

/** Shades the steps that lack values. A machine that is lacking throughout is only named below the chart. */
function incompleteBandsOf(response: SeriesResponse, fromMs: number): PlotBand[] {
  const stepMs = 1_000 * response.stepSeconds;
  const drawn = response.lines.map(({ values }) => values);
  const lacking = (drawn[0] ?? []).map((_, step) =>
    drawn.some((values) => values[step] !== null) ? lackingAt(response, step) : null,
  );
  const known = lacking.filter((machines) => machines !== null);
  const bands: PlotBand[] = [];
  lacking.forEach((machines, step) => {
    if (machines === null || machines.every((machine) => known.every((others) => others.includes(machine)))) return;
    const startMs = fromMs + step * stepMs;
    const earlier = bands.at(-1)?.toMs === startMs ? bands.pop() : undefined;
    bands.push({
      fromMs: earlier?.fromMs ?? startMs,
      toMs: startMs + stepMs,
      colour: '--line-rest',
      label: 'Incomplete',
    });
  });
  return bands;
}

/** Returns the names of the machines whose values a step lacks. */
function lackingAt({ incomplete, from, stepSeconds }: SeriesResponse, step: number): string[] {
  const atMs = Date.parse(from) + 1_000 * stepSeconds * step;
  return [...new Set(incomplete.filter((span) => includesTime(span, atMs)).map(({ name }) => name))].sort();
}

function chartOf({ metric, share }: SeriesResponse, title: string): Chart {
  // The axis of a share reaches at least 1 %, so that one error among many requests does not fill the chart.
  if (share !== undefined) return { ...emptyPlot(title).chart, name: 'ratio', unit: '1', minTop: 0.01 };
  const { unit } = metric;
  // With its name, CPU time would get the unit "% of a CPU", for which the axis has no room.
  const name = metric.name === checkUp ? 'ratio' : unit === 's/s' ? '' : metric.name;
  const isShare = metric.name === checkUp || (isRatio(name, unit) && name.endsWith('utilization'));
  return { ...emptyPlot(title).chart, name, unit, minTop: isShare ? 1 : unit === 's/s' ? 0.001 : 0 };
}

/** Returns the upper edge of each layer of a stack. A line without a value has a gap, and adds nothing to the others. */
export function stackedValues(lines: readonly Pick<PlotLine, 'values'>[]): (number | null)[][] {
  const totals: number[] = [];
  return lines.map(({ values }) =>
    values.map((value, step) => (value === null ? null : (totals[step] = (totals[step] ?? 0) + value))),
  );
}

export type SummaryKind = 'Change' | 'Mean' | 'Peak';

/** An amount, such as memory or a queue, is summed up by its change. A rate or a time is summed up by its mean. */
export function summaryKindOf(response: SeriesResponse): SummaryKind {
  const { metric, statistic } = response;
  if (statistic === 'max' || isDerived(response)) return 'Peak';
  return metric.combine === 'sum' && !metric.unit.endsWith('/s') ? 'Change' : 'Mean';
}

/**
 * Returns by how much a line has grown, or null if its two ends lack different machines. A line that begins or ends within
 * the chart has only a part of its value in that step, so its next step counts.
 */
export function changeOf(values: PlotLine['values'], response: SeriesResponse): number | null {
  const first = values.findIndex((value) => value !== null);
  const last = values.map((value) => value !== null).lastIndexOf(true);
  const isLong = last - first > 2;
  const start = isLong && first > 0 && values[first + 1] !== null ? first + 1 : first;
  const end = isLong && last < values.length - 2 && values[last - 1] !== null ? last - 1 : last;
  if (first === -1 || String(lackingAt(response, start)) !== String(lackingAt(response, end))) return null;
  return (values[end] ?? 0) - (values[start] ?? 0);
}

export function summarize(values: PlotLine['values'], kind: Exclude<SummaryKind, 'Change'>): number | null {
  const known = values.filter((value) => value !== null);
  if (known.length === 0) return null;
  return kind === 'Peak' ? Math.max(...known) : known.reduce((sum, value) => sum + value) / known.length;
}

/** Returns the series of a machine's chart that the answers contain, by metric id. */
export function seriesOfChart(
  { lines }: Chart,
  definitions: ReadonlyMap<string, MetricInfo>,
  answers: readonly DatedSeries[],
  member?: ServiceMember,
): [string, Series][] {
  const service = member !== undefined && isProgram(member) ? replicaOfProgram(member).service : undefined;
  // The past of a replica is stored with its service, under a number that other replicas have had too.
  if (service !== undefined && service !== member?.name) return [];
  const labelsOf = ({ attributes }: MetricInfo): MetricInfo['attributes'] =>
    service === undefined ? attributes : labelsInService(attributes, service);
  return lines.flatMap(({ metric: id }): [string, Series][] => {
    const info = definitions.get(id);
    const answer = answers.find(({ response }) => response.metric.name === info?.name);
    const line = info && answer?.response.lines.find(({ name }) => name === encodeLineName(labelsOf(info)));
    if (answer === undefined || line === undefined) return [];
    return [[id, { fromMs: answer.fromMs, stepMs: 1_000 * answer.response.stepSeconds, values: line.values }]];
  });
}

/** Judges the charts, their CSV files and the signed history. */
import { groupBy, type HistoryResponse, type SeriesLine, type SeriesResponse } from '@starling/contract';
import { maxRoundingFactor } from '../../../services/telemetry/src/past/format/packed-values.ts';
import { minSlowReadingInterval } from '../../../services/telemetry/src/measuring/sampler.ts';
import type { Shown, Transcript } from './play.ts';
import { gossipIdOf } from './questions.ts';
import { type MetricName, metrics, type Outage, type Period, type Story, type TrueSeries } from './story.ts';
import {
  blindPeriods,
  type Bounds,
  type Slack,
  type StepTruth,
  describeBounds,
  isWithin,
  overlaps,
  storeSlack,
  truthOfStep,
  widen,
} from './truth.ts';

type Chart = Transcript['charts'][number];

/**
 * A value is rounded to four digits in its minute, its half hour, the machine's answer and the chart. A rate may lack a
 * twentieth of its events without a mark (accuracy.md).
 */
const tolerances = { gauge: 4 * 0.000_5, counter: 0.05 } as const;

/** The signed history has steps of 30 s that begin with its node, so a reader may draw a value that far from its time. */
export const signedShiftSeconds = 30;
export const signedSlack: Slack = {
  late: storeSlack.late + signedShiftSeconds,
  early: storeSlack.early + signedShiftSeconds,
};

/** A sum leaves out a step that has begun this recently, because only some machines have measured in that step. */
const settleSeconds = 25;

/** The totals of a story are whole events, so the shortest time between two reads, in seconds, may have one event more. */
const eventRate = 1 / minSlowReadingInterval;

/** A step may lack 45 s without a mark, and a row may have the seconds of one read more than its minute. */
const negligibleOutageSeconds = 65;

export function describe({ machine, query }: Shown<unknown>): string {
  return `${machine} ${decodeURIComponent(new URLSearchParams(query).toString())}`;
}

/** Returns the steps that an answer must have. The last step ends with the period, which a store rounds up to a minute. */
export function stepsOf(shown: Shown<SeriesResponse | HistoryResponse>, startMs: number): [number, Period][] {
  const { second, query, answer } = shown;
  const start = (Date.parse(answer.from) - startMs) / 1_000;
  const toMs = query['to'] === undefined ? Infinity : Date.parse(query['to']);
  const end = Math.min(second, (('lines' in answer ? 60_000 * Math.ceil(toMs / 60_000) : toMs) - startMs) / 1_000);
  const steps: [number, Period][] = [];
  for (let step = 0; ; step++) {
    const from = start + step * answer.stepSeconds;
    if (from >= end) return steps;
    steps.push([step, { from, to: Math.min(end, from + answer.stepSeconds) }]);
  }
}

/** Returns the true series of each line that a chart should have, by the name of the line. */
function expectedLines({ series }: Story, { query }: Chart): Map<string, TrueSeries[]> {
  const chosen = series.filter(
    ({ metric, machine }) => metric === query['metric'] && (query['node'] ?? machine) === machine,
  );
  return groupBy(chosen, ({ machine, owner, metric }) => {
    if (query['by'] === 'none') return '';
    const hasOwnLine = query['by'] !== 'machine' && ['file', 'disk'].includes(metrics[metric].source);
    return hasOwnLine ? `${machine} ${owner}` : machine;
  });
}

function lineKeyOf({ name }: SeriesLine): string {
  return [name.split(':')[0], ...(/(?:file|disk)\d+/.exec(name) ?? [])].join(' ');
}

export function judgeChart(story: Story, chart: Chart, startMs: number): string[] {
  const { query, answer } = chart;
  const { type, source } = metrics[query['metric'] as MetricName];
  const expected = expectedLines(story, chart);
  // A line of one replica may continue with another replica, so it is only known to be among the replicas of its machine.
  const isOneReplica = source === 'replica' && query['by'] === 'machine,labels';
  const isSum = !isOneReplica && (type === 'counter' || query['combine'] === 'sum');
  const faults = answer.lines.flatMap((line) =>
    expected.has(lineKeyOf(line)) ? [] : `the line ${line.name} is invented`,
  );
  for (const [key, series] of expected) {
    const lines = answer.lines.filter((line) => lineKeyOf(line) === key);
    for (const [step, period] of stepsOf(chart, startMs)) {
      const isMarked = isMarkedAt(answer, startMs + 1_000 * period.from, series);
      const context = { story, chart, series, period, isSum, isMarked, isExact: !isOneReplica };
      const values = lines.flatMap((line) => line.values[step] ?? []);
      if (values.length === 0 && period.from > chart.second - settleSeconds) continue;
      const fault = findWrongValue(context, values) ?? findWrongMark(context, values);
      if (fault !== null) faults.push(`line "${key}" from ${period.from} s to ${period.to} s: ${fault}`);
    }
  }
  return [...faults, ...judgeCsv(chart)].map((fault) => `chart of ${describe(chart)}: ${fault}`);
}

function isMarkedAt({ incomplete }: SeriesResponse, atMs: number, series: readonly TrueSeries[]): boolean {
  return incomplete.some(
    ({ name, from, to }) =>
      series.some(({ machine }) => machine === name) && Date.parse(from) <= atMs && atMs < Date.parse(to),
  );
}

interface StepContext {
  readonly story: Story;
  readonly chart: Chart;
  readonly series: readonly TrueSeries[];
  readonly period: Period;
  readonly isSum: boolean;
  readonly isMarked: boolean;
  /** False if the line has only some of the series. */
  readonly isExact: boolean;
}

function findWrongValue(context: StepContext, values: readonly number[]): string | null {
  const { story, chart, series, period, isSum, isMarked } = context;
  const { type } = metrics[chart.query['metric'] as MetricName];
  // The gossiped history stands in for a machine that does not answer.
  const slack = isNamedAsMissing(context) ? signedSlack : storeSlack;
  const truth = truthOfStep(story, isSum ? [series] : series.map((one) => [one]), period, slack);
  if (truth === null) return values.length === 0 ? null : `${values.join()} is shown, but nothing existed`;
  // A series that exists for less than the time between two reads may be missed.
  const mayBeEmpty = truth.sureSeconds <= 20 || isMarked || isNamedAsMissing(context);
  if (values.length === 0) return mayBeEmpty ? null : `${describeBounds(truth)} is neither shown nor marked`;
  const bounds = allowedValues(context, truth, slack);
  const wrong = values.find((value) => !isWithin(value, bounds, tolerances[type]));
  return wrong === undefined ? null : `${wrong} is shown for ${describeBounds(bounds)}`;
}

function allowedValues(context: StepContext, truth: StepTruth, slack: Slack): Bounds {
  const { chart, series, isSum, isMarked, isExact } = context;
  const { type } = metrics[chart.query['metric'] as MetricName];
  const isPeak = chart.query['statistic'] === 'max';
  const { low, high: highestMean } = isExact && !isMarked ? truth : truth.extremes;
  const highestPeak = isPeak ? truth.extremes.high : highestMean;
  const high = isSum && (isPeak || isMarked) ? sumOfPeaks(context, slack) : highestPeak;
  const rounding = isPeak && type === 'counter' ? series.length * eventRate : 0;
  const hiddenRate = type === 'counter' ? eventsOfHiddenResets(context, slack) / Math.max(1, truth.sureSeconds) : 0;
  const bounds = {
    low: isMarked && (isSum || type === 'counter') ? 0 : Math.max(0, low - hiddenRate),
    high: high + rounding,
  };
  return isNamedAsMissing(context) ? withGossipResolution(bounds) : bounds;
}

/** No reader can see a reset after which the counter has passed its old total before the next read. That total is lost. */
function eventsOfHiddenResets({ series, period }: StepContext, slack: Slack): number {
  const near = widen(period, slack);
  const totals = series.flatMap(({ pieces }) =>
    pieces.flatMap(({ from, total, value }, index) => {
      const previous = pieces[index - 1];
      if (previous?.to !== from || total !== 0 || from < near.from || from > near.to) return [];
      const oldTotal = previous.total + previous.value * (from - previous.from);
      return (value + previous.value) * storeSlack.early >= oldTotal ? oldTotal : [];
    }),
  );
  return totals.reduce((sum, total) => sum + total, 0);
}

/**
 * A stored row has one maximum for each series, and an answer has one maximum for each machine, both without a time. So the
 * peak of a sum adds the peaks of the series that existed together on a machine, and then the peaks of such machines.
 */
function sumOfPeaks({ story, series, period }: StepContext, slack: Slack): number {
  const peakOf = (group: readonly TrueSeries[]): number =>
    truthOfStep(story, [group], period, slack)?.extremes.high ?? 0;
  const withValue = (one: TrueSeries, value: number): TrueSeries => ({
    ...one,
    pieces: one.pieces.map((piece) => ({ ...piece, value })),
  });
  const machines = [...groupBy(series, ({ machine }) => machine).values()].map((own): TrueSeries => {
    const peaks = own.map((one) => peakOf([one]));
    // The peak of a replica may be stored under each number that the replica has had.
    const isReplica = ({ metric }: TrueSeries): boolean => metrics[metric].source === 'replica';
    const peak = peakOf(own.map((one, i) => withValue(one, isReplica(one) ? Math.max(...peaks) : (peaks[i] ?? 0))));
    return withValue({ ...(own[0] as TrueSeries), pieces: own.flatMap(({ pieces }) => pieces) }, peak);
  });
  return peakOf(machines);
}

function isNamedAsMissing({ chart, series }: StepContext): boolean {
  return chart.answer.machines.unanswered.some(({ name }) => series.some(({ machine }) => machine === name));
}

/** A step that lacks much of a series must say so, and a mark must not stand in for numbers that were measured. */
function findWrongMark(context: StepContext, values: number[]): string | null {
  const { story, chart, series, period, isMarked } = context;
  const near = widen(period, storeSlack);
  if (isMarked) {
    const isBlind = (one: TrueSeries): boolean =>
      blindPeriods(story, one.machine).some((blind) => overlaps(blind, near));
    const all = story.series.filter(({ metric }) => metric === chart.query['metric']);
    const edges = all.flatMap(({ pieces }) => pieces.flatMap(({ from, to }) => [from, to]));
    const hasCause = series.some(isBlind) || edges.some((edge) => near.from < edge && edge < near.to);
    const isDead = chart.answer.machines.unanswered.length > 0;
    return hasCause || isDead ? null : 'the step is marked, although all was measured';
  }
  const lengthOf = (...periods: Period[]): number =>
    Math.min(...periods.map(({ to }) => to)) - Math.max(...periods.map(({ from }) => from));
  const isLacking = story.outages
    .filter((outage) => needsMark(context, outage))
    .some((outage) =>
      series.some(
        ({ machine, pieces }) =>
          machine === outage.machine &&
          pieces.some((piece) => lengthOf(piece, outage, period) > negligibleOutageSeconds),
      ),
    );
  return isLacking && values.length > 0 ? 'the step lacks the time of an outage, and has no mark' : null;
}

/** A chart marks the gaps in the life of a node, but not the time before its first start or after its farewell. */
function needsMark({ chart }: StepContext, { machine, kind, to }: Outage): boolean {
  const isNamed = chart.answer.machines.unanswered.some(({ name }) => name === machine);
  return kind !== 'not-joined' && !(kind === 'stop' && to === Infinity && isNamed);
}

function judgeCsv({ answer, csv }: Chart): string[] {
  const [header = '', ...rows] = csv.trimEnd().split('\n');
  const hasMarks = header.endsWith(',incomplete');
  const lines = [...answer.lines, ...(answer.rest ? [answer.rest] : [])];
  const shown = lines.flatMap(({ values }) => values.filter((value) => value !== null)).length;
  let listed = 0;
  const faults = rows.flatMap((row) => {
    const [time = '', ...cells] = row.split(',');
    const step = (Date.parse(time) - Date.parse(answer.from)) / (1_000 * answer.stepSeconds);
    const isMarked = answer.incomplete.some(({ from, to }) => from <= time && time < to);
    listed += cells.slice(0, lines.length).filter((cell) => cell !== '').length;
    const hasSameValues = lines.every(({ values }, column) => cells[column] === String(values[step] ?? ''));
    return hasSameValues && isMarked === (hasMarks && cells.at(-1) !== '') ? [] : `the CSV row ${row} differs`;
  });
  return listed === shown ? faults : [...faults, `the CSV has ${listed} of ${shown} values`];
}

/** The signed history has one byte for a value. */
function withGossipResolution({ low, high }: Bounds): Bounds {
  return { low: low / maxRoundingFactor, high: high * maxRoundingFactor };
}

/** The signed history does not say for which part of a step a series existed, so a mean may lie between the extremes. */
export function judgeHistory(story: Story, shown: Shown<HistoryResponse>, startMs: number): string[] {
  return shown.answer.series.flatMap(({ name, metric: id, means, maxima }) => {
    const series = story.series.filter((one) => one.machine === name && gossipIdOf(one) === id);
    const [first] = series;
    if (first === undefined) return [];
    const isOfUser = first.metric === 'jobs_total';
    return stepsOf(shown, startMs).flatMap(([step, period]) => {
      const [mean, peak] = [means[step] ?? null, maxima[step] ?? null];
      if (mean === null && peak === null) return [];
      const extremes = truthOfStep(story, [series], period, signedSlack)?.extremes;
      // A reset loses the events since the last read, and the signed history has no field that could mark the loss.
      const near = widen(period, signedSlack);
      const hasReset =
        isOfUser && first.pieces.some(({ from, total }) => total === 0 && near.from < from && from < near.to);
      const isWrong = (value: number | null, rounding: number): boolean => {
        if (value === null || extremes === undefined) return value !== null;
        const bounds = withGossipResolution({ low: hasReset ? 0 : extremes.low, high: extremes.high + rounding });
        return !isWithin(value, bounds, tolerances[metrics[first.metric].type]);
      };
      const wrong = isWrong(mean, 0) ? mean : isWrong(peak, isOfUser ? eventRate : 0) ? peak : null;
      if (wrong === null) return [];
      const truth = extremes ? describeBounds(extremes) : 'nothing';
      return `history of ${describe(shown)}: ${id} of ${name} from ${period.from} s: ${wrong} is shown for ${truth}`;
    });
  });
}

/**
 * Finds when a rule would have fired. A rule evaluates each series on each machine, whereas a line of a chart may add up many
 * series. So the preview asks for the single series, and counts the series that it could not get.
 */
import {
  decodeLineLabels,
  describeMissingMachines,
  includesTime,
  type SeriesLine,
  type SeriesResponse,
} from '@starling/contract';
import type { AlertChoice } from './rule-form.ts';
import type { Period } from '../../domain/view-history.ts';

/** What a chart draws. The threshold is null if a line combines several series, and so cannot be compared with it. */
export interface AlertPreview {
  readonly threshold: number | null;
  readonly spans: readonly Period[];
}

export interface SingleSeries {
  readonly lines: readonly {
    readonly fromMs: number;
    readonly stepMs: number;
    readonly values: SeriesLine['values'];
    /** True for each step whose rate lacks events. Such a rate would cross a lower threshold that no rule crosses. */
    readonly isTooLow?: readonly boolean[];
    /** Replaces the mean of the values as the verdict on some steps. Without a result, the rule keeps its state. */
    readonly measure?: (firstStep: number, endStep: number, choice: Condition) => number | undefined;
  }[];
  /** The number of selected series that `lines` lacks. */
  readonly omitted: number;
  /** The labels that all examined series have. */
  readonly labels: readonly string[];
  /** Sentences about the machines that did not answer. */
  readonly missing: readonly string[];
}

type Condition = Omit<AlertChoice, 'isCritical'>;
type Line = SingleSeries['lines'][number];

/** Asks for the metric and the selection of the chart, with these parameters replaced. */
export type Ask = (changes: Readonly<Record<string, string>>) => Promise<SeriesResponse>;

const maxLines = 20;
/** A node may ask 32 questions at once. */
const maxMachinesByLabels = 8;

export function seriesCountOf({ lines, rest }: SeriesResponse): number {
  return lines.reduce((sum, { series }) => sum + series, rest?.series ?? 0);
}

export function combinesSeries({ lines, rest }: SeriesResponse): boolean {
  return [...lines, rest].some((line) => line !== null && line.series > 1);
}

/** Returns the parameters for this many lines. An answer has a limited number of values, so fewer lines get shorter steps. */
export function sizeFor(count: number): Record<string, string> {
  return { limit: String(Math.max(1, Math.min(maxLines, count))), points: '1500' };
}

export function lineOf(line: SeriesLine, answer: SeriesResponse): Line {
  return {
    fromMs: Date.parse(answer.from),
    stepMs: 1_000 * answer.stepSeconds,
    values: line.values,
    ...(answer.metric.unit.endsWith('/s') && { isTooLow: unmeasuredStepsOf(line, answer) }),
  };
}

export async function askSingleSeries(ask: Ask, expectedSeries: number): Promise<SingleSeries> {
  const byMachine = await ask({ by: 'machine', ...sizeFor(expectedSeries) });
  // A program that has gone cannot be named in a question.
  const machines = byMachine.lines.filter(({ node }) => node !== undefined).slice(0, maxMachinesByLabels);
  const byLabels = await Promise.all(
    machines.map(({ node = '', series }) => ask({ by: 'labels', node, ...sizeFor(series) })),
  );
  const answers = [...byLabels, { ...byMachine, lines: byMachine.lines.filter((line) => !machines.includes(line)) }];
  const lines = answers.flatMap((answer) =>
    answer.lines.filter(({ series }) => series === 1).map((line) => lineOf(line, answer)),
  );
  const [first = [], ...others] = byLabels.flatMap((answer) => answer.lines.map(({ name }) => decodeLineLabels(name)));
  return {
    lines,
    omitted: Math.max(0, seriesCountOf(byMachine) - lines.length),
    labels: first.filter((label) => others.every((labels) => labels.includes(label))),
    missing: [...new Set(answers.flatMap(({ machines: asked }) => describeMissingMachines(asked)))],
  };
}

function unmeasuredStepsOf(
  { name, node, values }: SeriesLine,
  { incomplete, from, stepSeconds }: SeriesResponse,
): boolean[] {
  const gaps = incomplete.filter(
    (span) => span.reason === 'not-measured' && (node === undefined || span.name === name),
  );
  return values.map((_, step) =>
    gaps.some((span) => includesTime(span, Date.parse(from) + 1_000 * stepSeconds * step)),
  );
}

/** Returns true if the rule may have fired at times that the preview cannot see. */
export function isPartial({ lines, omitted, missing }: SingleSeries, overMinutes: number): boolean {
  return omitted + missing.length > 0 || lines.some(({ stepMs }) => stepMs > 60_000 * overMinutes);
}

/** Returns for each step whether a rule fires at the end of that step. */
function firingStepsOf({ stepMs, values: all, isTooLow = [], measure }: Line, condition: Condition): boolean[] {
  const { direction, threshold, overMinutes } = condition;
  const values = direction === 'below' ? all.map((value, step) => (isTooLow[step] === true ? null : value)) : all;
  const length = Math.max(1, Math.round((60_000 * overMinutes) / stepMs));
  const meanOf = (firstStep: number, endStep: number): number => {
    const known = values.slice(firstStep, endStep).filter((value) => value !== null);
    const mean = known.reduce((sum, value) => sum + value, 0) / length;
    return known.length === length ? Number(mean.toPrecision(10)) : Number.NaN;
  };
  let isFiring = false;
  return values.map((_, step) => {
    const value = (measure ?? meanOf)(Math.max(0, step + 1 - length), step + 1, condition);
    if (value !== undefined) isFiring = direction === 'above' ? value > threshold : value < threshold;
    return isFiring;
  });
}

/** Returns the times in which the value of at least one line over `overMinutes` was beyond the threshold. */
export function firingSpans(lines: SingleSeries['lines'], condition: Condition): Period[] {
  const firing = lines.flatMap((line) =>
    firingStepsOf(line, condition).flatMap((isFiring, step): Period[] => {
      const fromMs = line.fromMs + step * line.stepMs;
      return isFiring ? [{ fromMs, toMs: fromMs + line.stepMs }] : [];
    }),
  );
  const spans: Period[] = [];
  for (const span of firing.sort((a, b) => a.fromMs - b.fromMs)) {
    const last = spans.at(-1);
    if (last === undefined || span.fromMs > last.toMs) spans.push(span);
    else spans[spans.length - 1] = { fromMs: last.fromMs, toMs: Math.max(last.toMs, span.toMs) };
  }
  return spans;
}

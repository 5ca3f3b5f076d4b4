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
  }[];
  /** The number of selected series that `lines` lacks. */
  readonly omitted: number;
  /** The labels that all examined series have. */
  readonly labels: readonly string[];
  /** Sentences about the machines that did not answer. */
  readonly missing: readonly string[];
}

/** Asks the question of the chart with these parameters replaced. */
type Ask = (changes: Readonly<Record<string, string>>) => Promise<SeriesResponse>;

const maxLines = 20;
/** A node may ask 32 questions at once. */
const maxMachinesByLabels = 8;

export function seriesCountOf({ lines, rest }: SeriesResponse): number {
  return lines.reduce((sum, { series }) => sum + series, rest?.series ?? 0);
}

export function combinesSeries({ lines, rest }: SeriesResponse): boolean {
  return [...lines, rest].some((line) => line !== null && line.series > 1);
}

export async function askSingleSeries(ask: Ask, expectedSeries: number): Promise<SingleSeries> {
  // An answer has a limited number of values, so fewer lines get shorter steps.
  const sizeFor = (count: number): Record<string, string> => ({
    limit: String(Math.max(1, Math.min(maxLines, count))),
    points: '1500',
  });
  const byMachine = await ask({ by: 'machine', ...sizeFor(expectedSeries) });
  // A program that has gone cannot be named in a question.
  const machines = byMachine.lines.filter(({ node }) => node !== undefined).slice(0, maxMachinesByLabels);
  const byLabels = await Promise.all(
    machines.map(({ node = '', series }) => ask({ by: 'labels', node, ...sizeFor(series) })),
  );
  const answers = [...byLabels, { ...byMachine, lines: byMachine.lines.filter((line) => !machines.includes(line)) }];
  const lines = answers.flatMap((answer) =>
    answer.lines
      .filter(({ series }) => series === 1)
      .map((line) => ({
        fromMs: Date.parse(answer.from),
        stepMs: 1_000 * answer.stepSeconds,
        values: line.values,
        ...(answer.metric.unit.endsWith('/s') && { isTooLow: unmeasuredStepsOf(line, answer) }),
      })),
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

/** Returns the times in which the mean of at least one series over `overMinutes` was beyond the threshold. */
export function firingSpans(
  lines: SingleSeries['lines'],
  { direction, threshold, overMinutes }: Omit<AlertChoice, 'isCritical'>,
): Period[] {
  const firing = lines.flatMap(({ fromMs, stepMs, values: all, isTooLow = [] }) => {
    const values = direction === 'below' ? all.map((value, step) => (isTooLow[step] === true ? null : value)) : all;
    const length = Math.max(1, Math.round((60_000 * overMinutes) / stepMs));
    return values.flatMap((_, step): Period[] => {
      const known = values.slice(Math.max(0, step + 1 - length), step + 1).filter((value) => value !== null);
      const mean = Number((known.reduce((sum, value) => sum + value, 0) / length).toPrecision(10));
      const isFiring = known.length === length && (direction === 'above' ? mean > threshold : mean < threshold);
      return isFiring ? [{ fromMs: fromMs + step * stepMs, toMs: fromMs + (step + 1) * stepMs }] : [];
    });
  });
  const spans: Period[] = [];
  for (const span of firing.sort((a, b) => a.fromMs - b.fromMs)) {
    const last = spans.at(-1);
    if (last === undefined || span.fromMs > last.toMs) spans.push(span);
    else spans[spans.length - 1] = { fromMs: last.fromMs, toMs: Math.max(last.toMs, span.toMs) };
  }
  return spans;
}

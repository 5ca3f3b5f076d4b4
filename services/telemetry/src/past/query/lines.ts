/** Combines series into the lines of a chart. A machine does so for its own series, and the asker for the machines' lines. */
import { encodeLineName, groupBy, type SeriesMetricInfo } from '@starling/contract';
import { encodeUtf8, truncateText } from '@starling/gossip/format';
import {
  type Coverage,
  type CoveredValue,
  highestSumOf,
  isWhole,
  shareOf,
  unionOf,
  whole,
  wholeSpan,
} from './coverage.ts';
import { type Labels, valueOfLabel } from './label-filter.ts';
import { describeMetric } from './metric-traits.ts';
import { type Grouping, type Line, questionLimits, type ValuesQuestion } from './payloads.ts';
import { shownLabels } from './programs.ts';
import { endOfRange } from './query-time.ts';

/** Returns the 32-bit FNV-1a hash of a line's name in UTF-8. */
export function hashOfName(name: string): number {
  return encodeUtf8(name).reduce((hash, byte) => Math.imul(hash ^ byte, 0x0100_0193) >>> 0, 0x811c_9dc5);
}

/** Returns the name of the line to which a series belongs. A long name ends in its hash, so that it stays distinct. */
export function lineNameOf(labels: Labels, grouping: Grouping): string {
  if (grouping.type === 'none') return '';
  const name = grouping.type === 'label' ? valueOfLabel(labels, grouping.label) : encodeLineName(shownLabels(labels));
  if (encodeUtf8(name).length <= questionLimits.lineNameBytes) return name;
  return `${truncateText(name, questionLimits.lineNameBytes - 9)}~${hashOfName(name).toString(16)}`;
}

function combinationIn({ combine, metric }: ValuesQuestion, unit: string): SeriesMetricInfo['combine'] {
  return describeMetric(metric, unit, combine).combine;
}

/** The majority decides, so that one application or one machine cannot change how the lines of the others combine. */
export function commonestUnit(units: readonly string[]): string | undefined {
  return [...groupBy(units, (unit) => unit)].sort(([, a], [, b]) => b.length - a.length)[0]?.[0];
}

interface Totals {
  series: number;
  /** The sums of the values, each multiplied by its weight, or else the maxima. */
  readonly values: Float64Array;
  readonly weights: Float64Array;
  /** The coverage of each step in which no series has existed throughout. */
  readonly partial: Map<number, Coverage>;
  /** For the peak of a sum: the peaks of the series that existed for only a part of a step. `values` lacks these peaks. */
  readonly partialPeaks: Map<number, CoveredValue[]>;
}

/**
 * Adds lines up by their names. A step of a sum is the mean of the momentary sums, over the time in which any of its series
 * existed. In a mean, each series weighs as much as the time in which it existed. The peak of a sum adds the peaks of the
 * series that existed at the same time.
 */
export class LineTotals {
  readonly #totals = new Map<string, Totals>();
  readonly #operation: 'sum' | 'mean' | 'max';
  readonly #isOfPeaks: boolean;
  readonly #range: ValuesQuestion['range'];
  /** A series that still exists covers the rest of its step, which must not weigh beyond this time. */
  readonly #untilMs: number;

  /** @param nowMs the Unix time by the clock of most nodes */
  constructor(question: ValuesQuestion, unit: string, nowMs: number) {
    const combination = combinationIn(question, unit);
    this.#operation = combination === 'mean' && question.statistic === 'max' ? 'max' : combination;
    this.#isOfPeaks = question.statistic === 'max';
    this.#range = question.range;
    this.#untilMs = Math.min(nowMs, endOfRange(question.range));
  }

  /** Ignores a line without any value. */
  add(line: Line): void {
    const { name, series, values } = line;
    if (series === 0 || values.every(Number.isNaN)) return;
    const totals = this.#totals.get(name) ?? {
      series: 0,
      values: new Float64Array(values.length),
      weights: new Float64Array(values.length),
      partial: new Map<number, Coverage>(),
      partialPeaks: new Map<number, CoveredValue[]>(),
    };
    this.#totals.set(name, totals);
    totals.series += series;
    for (let step = 0; step < values.length; step++) if (!Number.isNaN(values[step])) this.#addStep(totals, line, step);
  }

  #addStep(totals: Totals, { series, values, partial, weights }: Line, step: number): void {
    const value = values[step] as number;
    const coverage = partial?.get(step);
    const isFirst = totals.weights[step] === 0;
    const count = this.#operation === 'mean' ? Math.max(1, weights?.[step] || series) : 1;
    const weight = count * this.#shareOf(step, coverage);
    const before = totals.values[step] as number;
    if (this.#operation === 'sum' && this.#isOfPeaks && coverage !== undefined)
      addPartialPeak(totals, step, { value, coverage });
    else
      totals.values[step] = this.#operation === 'max' && !isFirst ? Math.max(before, value) : before + value * weight;
    totals.weights[step] = (totals.weights[step] as number) + weight;
    const earlier = isFirst ? [] : totals.partial.get(step);
    if (earlier === undefined) return;
    const union = coverage && unionOf([...earlier, ...coverage]);
    if (union === undefined || isWhole(union)) totals.partial.delete(step);
    else totals.partial.set(step, union);
  }

  /** Returns the covered share of the time that has passed in a step. A peak counts in full, however short its series was. */
  #shareOf(step: number, coverage: Coverage | undefined): number {
    if (coverage === undefined || this.#isOfPeaks) return 1;
    const { fromMs, stepMs } = this.#range;
    const until = Math.max(1, Math.round((wholeSpan * (this.#untilMs - fromMs - step * stepMs)) / stepMs));
    return Math.max(shareOf(coverage, until), 1 / wholeSpan) / shareOf(whole, until);
  }

  /** Returns the time for which the shortest line has existed in a step, up to the present. */
  shortestMsIn(step: number): number {
    const { fromMs, stepMs } = this.#range;
    const shares = [...this.#totals.values()].map(({ partial }) => this.#shareOf(step, partial.get(step)));
    return Math.min(1, ...shares) * Math.max(0, Math.min(stepMs, this.#untilMs - fromMs - step * stepMs));
  }

  get lines(): Line[] {
    return [...this.#totals].map(([name, { series, values, weights, partial, partialPeaks }]) => {
      const shareIn = (step: number): number => this.#shareOf(step, partial.get(step));
      const counts = weights.map((weight, step) => (weight === 0 ? series : weight / shareIn(step)));
      const isMean = this.#operation === 'mean';
      return {
        name,
        series,
        values: values.map((value, step) => {
          const peaks = partialPeaks.get(step);
          if (peaks !== undefined) return highestSumOf([...peaks, { value, coverage: partial.get(step) ?? whole }]);
          const weight = weights[step] as number;
          return weight === 0 ? Number.NaN : value / (isMean ? weight : shareIn(step));
        }),
        ...(partial.size > 0 && { partial }),
        ...(isMean && counts.some((count) => count !== series) && { weights: counts }),
      };
    });
  }
}

function addPartialPeak({ partialPeaks }: Totals, step: number, peak: CoveredValue): void {
  const peaks = partialPeaks.get(step) ?? [];
  peaks.push(peak);
  partialPeaks.set(step, peaks);
}

/**
 * Sorts lines by their size, largest first. The size is the peak for maxima, the area for sums, and otherwise the mean. So
 * a job that has run for a minute does not outrank a service that has used nearly as much all day.
 */
export function largestFirst(lines: readonly Line[], question: ValuesQuestion, unit: string): Line[] {
  const isSum = combinationIn(question, unit) === 'sum';
  const sizeOf = ({ values, partial }: Line): number => {
    const isArea = isSum && question.statistic === 'mean';
    const known = values
      .map((value, step) => Math.abs(value) * (isArea ? shareOf(partial?.get(step) ?? whole) : 1))
      .filter((value) => !Number.isNaN(value));
    if (question.statistic === 'max') return known.reduce((a, b) => Math.max(a, b), 0);
    return known.reduce((a, b) => a + b, 0) / (isSum ? 1 : known.length);
  };
  return lines
    .map((line) => ({ line, size: sizeOf(line) }))
    .sort((a, b) => b.size - a.size || (a.line.name < b.line.name ? -1 : 1))
    .map(({ line }) => line);
}

/** Returns one line for all the given lines, or null if they have no value. */
export function restOf(lines: readonly Line[], question: ValuesQuestion, unit: string, nowMs: number): Line | null {
  const totals = new LineTotals(question, unit, nowMs);
  for (const line of lines) totals.add({ ...line, name: '' });
  return totals.lines[0] ?? null;
}

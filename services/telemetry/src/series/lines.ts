/** Combines series into the lines of a chart. A machine does so for its own series, and the asker for the machines' lines. */
import { encodeLineName, groupBy, type SeriesMetricInfo } from '@starling/contract';
import { encodeUtf8, truncateText } from '@starling/gossip/format';
import { type Labels, valueOfLabel } from './label-filter.js';
import { describeMetric } from './metric-traits.js';
import { type Grouping, type Line, questionLimits, type ValuesQuestion } from './payloads.js';

/** Returns the 32-bit FNV-1a hash of a line's name in UTF-8. */
export function hashOfName(name: string): number {
  return encodeUtf8(name).reduce((hash, byte) => Math.imul(hash ^ byte, 0x0100_0193) >>> 0, 0x811c_9dc5);
}

/** Returns the name of the line to which a series belongs. A long name ends in its hash, so that it stays distinct. */
export function lineNameOf(labels: Labels, grouping: Grouping): string {
  if (grouping.type === 'none') return '';
  const name = grouping.type === 'label' ? valueOfLabel(labels, grouping.label) : encodeLineName(labels);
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
  readonly values: Float64Array;
  readonly weights: Float64Array;
}

function addValues({ values, weights }: Totals, added: Float64Array, weight: number, isMaximum: boolean): void {
  for (let step = 0; step < added.length; step++) {
    const value = added[step] as number;
    if (Number.isNaN(value)) continue;
    const before = values[step] as number;
    values[step] = isMaximum && weights[step] !== 0 ? Math.max(before, value) : before + value * weight;
    weights[step] = (weights[step] as number) + weight;
  }
}

/** Adds lines up by their names. */
export class LineTotals {
  readonly #totals = new Map<string, Totals>();
  readonly #operation: SeriesMetricInfo['combine'] | 'max';

  constructor(question: ValuesQuestion, unit: string) {
    const combination = combinationIn(question, unit);
    this.#operation = combination === 'mean' && question.statistic === 'max' ? 'max' : combination;
  }

  /** Ignores a line without any value. In a mean, a line weighs as much as the number of its series. */
  add({ name, series, values }: Line): void {
    if (series === 0 || values.every(Number.isNaN)) return;
    const totals = this.#totals.get(name) ?? {
      series: 0,
      values: new Float64Array(values.length),
      weights: new Float64Array(values.length),
    };
    this.#totals.set(name, totals);
    totals.series += series;
    const weight = this.#operation === 'mean' ? series : 1;
    addValues(totals, values, weight, this.#operation === 'max');
  }

  get lines(): Line[] {
    return [...this.#totals].map(([name, { series, values, weights }]) => ({
      name,
      series,
      values: values.map((value, step) => {
        const weight = weights[step] as number;
        return weight === 0 ? Number.NaN : this.#operation === 'mean' ? value / weight : value;
      }),
    }));
  }
}

/**
 * Sorts lines by their size, largest first. The size is the peak for maxima, the area for sums, and otherwise the mean. So
 * a job that has run for a minute does not outrank a service that has used nearly as much all day.
 */
export function largestFirst(lines: readonly Line[], question: ValuesQuestion, unit: string): Line[] {
  const isSum = combinationIn(question, unit) === 'sum';
  const sizeOf = ({ values }: Line): number => {
    const known = values.filter((value) => !Number.isNaN(value)).map(Math.abs);
    if (question.statistic === 'max') return known.reduce((a, b) => Math.max(a, b), 0);
    return known.reduce((a, b) => a + b, 0) / (isSum ? 1 : known.length);
  };
  return lines
    .map((line) => ({ line, size: sizeOf(line) }))
    .sort((a, b) => b.size - a.size || (a.line.name < b.line.name ? -1 : 1))
    .map(({ line }) => line);
}

/** Returns one line for all the given lines, or null if they have no value. */
export function restOf(lines: readonly Line[], question: ValuesQuestion, unit: string): Line | null {
  const totals = new LineTotals(question, unit);
  for (const line of lines) totals.add({ ...line, name: '' });
  return totals.lines[0] ?? null;
}

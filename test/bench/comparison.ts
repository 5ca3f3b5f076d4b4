/** Turns the values of Starling and of its peers into ratios. */
import type { Figure } from './verdict.mjs';

export interface Ratio {
  /** The key in the values of a contender. */
  readonly quantity: string;
  readonly name: string;
  readonly unit: string;
  readonly isHigherBetter?: boolean;
  /** The goal for Starling's value divided by the rival's value, or for the inverse if a higher value is better. */
  readonly atMost?: number | undefined;
}

export interface Comparison {
  /** Each ratio compares Starling with the best of these peers. The values of the other peers are only printed. */
  readonly rivals: readonly string[];
  readonly ratios: readonly Ratio[];
  /** What was counted, for the readers of the table. */
  readonly counted: string | readonly string[];
}

/** The values of one contender by quantity. `delivered` is the share of the offered messages or series that arrived. */
export type Values = Readonly<Record<string, number>>;

/** One row of the table of ratios. */
export interface Row extends Ratio {
  readonly size: string;
  readonly counted: Comparison['counted'];
  readonly results: Readonly<Record<string, Values>>;
}

export type ComparedFigure = Figure & { readonly row: Row };

/** @param results the values of each contender that ran */
export function figuresOf(comparison: Comparison, results: Row['results'], size: string): ComparedFigure[] {
  const rivals = comparison.rivals.filter((rival) => rival in results);
  return comparison.ratios.map((ratio) => {
    const { name, isHigherBetter = false, atMost = Number.POSITIVE_INFINITY } = ratio;
    const row = { ...ratio, size, counted: comparison.counted, results };
    const sides = ['starling', rivals.join(' and ')];
    const values = Object.keys(results).map((contender) => `${contender} ${describeValue(row, contender)}`);
    return {
      name: `${name}, ${size}, ${(isHigherBetter ? sides.toReversed() : sides).join(' against ')}`,
      value: Math.max(...rivals.map((rival) => leadOf(row, rival))),
      unit: 'x',
      atMost,
      from: values.join(', '),
      row,
    };
  });
}

/** Returns by which factor the peer is better than Starling. */
export function leadOf(row: Row, peer: string): number {
  const ratio = valueOf(row, 'starling') / valueOf(row, peer);
  return row.isHigherBetter === true ? 1 / ratio : ratio;
}

export function describeValue(row: Row, contender: string): string {
  const delivered = row.results[contender]?.['delivered'] ?? 1;
  const loss = delivered < 1 ? ` (${(100 * delivered).toFixed(1)} % arrived)` : '';
  return `${formatNumber(valueOf(row, contender))} ${row.unit}${loss}`;
}

export function formatNumber(value: number): string {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}

/** Returns the median of each quantity. */
export function medianValues(rounds: readonly Values[]): Values {
  const medianOf = (quantity: string): number => median(rounds.map((values) => values[quantity] ?? Number.NaN));
  return Object.fromEntries(Object.keys(rounds[0] ?? {}).map((quantity) => [quantity, medianOf(quantity)]));
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (index: number): number => sorted[index] ?? Number.NaN;
  return (at((sorted.length - 1) >> 1) + at(sorted.length >> 1)) / 2;
}

function valueOf({ results, quantity }: Row, contender: string): number {
  return results[contender]?.[quantity] ?? Number.NaN;
}

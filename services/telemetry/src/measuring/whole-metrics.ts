/** Collects the series of a text within a budget. A part of a metric would give wrong sums, so only whole metrics are left out. */
import type { PrometheusSeries } from './prometheus-text.ts';

export interface SeriesBudget {
  /** Selected series, and the characters of their names, labels and help texts. */
  readonly series: number;
  readonly seriesCharacters: number;
}

export function isWithin(size: SeriesBudget, budget: SeriesBudget): boolean {
  return size.series <= budget.series && size.seriesCharacters <= budget.seriesCharacters;
}

/** Returns undefined if no metric is left out. */
export function describeOmitted([first, ...others]: Iterable<string>): string | undefined {
  if (first === undefined) return undefined;
  return `the metric ${first} ${others.length === 0 ? 'is' : `and ${others.length} more are`} left out`;
}

export class WholeMetrics {
  /** The names of the metrics that are left out. */
  readonly omitted = new Set<string>();
  size: SeriesBudget = { series: 0, seriesCharacters: 0 };
  readonly #budget: SeriesBudget;
  readonly #kept = new Map<string, { readonly series: PrometheusSeries[]; characters: number }>();

  constructor(budget: SeriesBudget) {
    this.#budget = budget;
  }

  /** The series in the order of their lines. */
  get series(): PrometheusSeries[] {
    return [...this.#kept.values()].flatMap(({ series }) => series).sort((a, b) => a.line - b.line);
  }

  /** A series that exceeds the budget takes its whole metric out, which frees that metric's room for other metrics. */
  add(one: PrometheusSeries): void {
    const { name } = one.family;
    if (this.omitted.has(name)) return;
    const metric = this.#kept.get(name) ?? { series: [], characters: 0 };
    const help = metric.series.length === 0 ? (one.family.help ?? '') : '';
    const characters = one.name.length + Object.entries(one.labels).join('').length + help.length;
    this.#kept.set(name, metric);
    metric.series.push(one);
    metric.characters += characters;
    this.#resize(1, characters);
    if (isWithin(this.size, this.#budget)) return;
    this.#resize(-metric.series.length, -metric.characters);
    this.#kept.delete(name);
    this.omitted.add(name);
  }

  #resize(series: number, characters: number): void {
    this.size = { series: this.size.series + series, seriesCharacters: this.size.seriesCharacters + characters };
  }
}

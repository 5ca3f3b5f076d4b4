/** The message counters of one problem, by their names. The counters hold what people have been told. */
import type { Finding } from '@starling/monitor/api';
import type { Told } from './reason.ts';
import { keyOf, type ToldCounts } from './told-counts.ts';

const comparedCounters = [
  'begun',
  'critical',
  'unsilenced',
  'affected',
  'mild',
  'acknowledged',
  'lasting',
  'muted',
] as const;

/** Each alert and each update about a cause raises at least one of these counters. */
export const alertCounters = ['begun', 'critical', 'unsilenced', 'lasting', 'repeated'] as const;

export class ProblemCounters {
  readonly #counts: ToldCounts;
  readonly #finding: () => Finding;
  /** The keys of the counters, which are costly to compute. */
  readonly #keys = new Map<string, string>();

  /** @param finding returns the problem's present finding */
  constructor(counts: ToldCounts, finding: () => Finding) {
    this.#counts = counts;
    this.#finding = finding;
  }

  /** The counters that reason.ts compares with the problem's present state. */
  get told(): Told {
    const told: Record<string, boolean> = {};
    for (const counter of comparedCounters) told[counter] = this.isOdd(counter);
    told['acknowledgement'] = this.#finding().acknowledged !== undefined && this.isOdd('acknowledgement');
    return told;
  }

  /** A number that rises with each alert and each update of any sender. */
  get alerts(): number {
    return alertCounters.reduce((sum, counter) => sum + this.occurrences(counter), 0);
  }

  get lastAlertAtMs(): number {
    return Math.max(...alertCounters.map((counter) => this.changedAtMs(counter)));
  }

  isOdd(counter: string): boolean {
    return this.#counts.isTold(this.keyOf(counter));
  }

  occurrences(counter: string): number {
    return this.#counts.occurrences(this.keyOf(counter));
  }

  changedAtMs(counter: string): number {
    return this.#counts.changedAtMs(this.keyOf(counter));
  }

  keyOf(counter: string): string {
    const finding = this.#finding();
    if (counter === 'acknowledgement') return keyOf(finding, `acknowledged ${finding.acknowledged?.time}`);
    return this.#keys.getOrInsertComputed(counter, () => keyOf(finding, counter));
  }
}

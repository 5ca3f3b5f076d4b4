/**
 * Bounds the CPU time and the memory of rules by one budget for the pairs of a rule and a series.
 *
 * A pair that only compares a gauge's good value with a threshold needs no state, and counts once. A tracked pair has a
 * time window, fires or lacks a value, and counts 50 times. The rules take their part in their order, so the default
 * rules come first. A rule that does not fit is refused whole.
 */
import type { Reading } from '@starling/telemetry/feature';
import type { Rule } from './rules.ts';
import { isServiceRule } from './services/question.ts';

export const maxPairs = 1_250_000;
const trackedWeight = 50;

export const budgetAdvice = `the budget of ${maxPairs.toLocaleString('en-US')} pairs of a rule and a series is used up. Select fewer series with "where"`;

/** What is left of the budget during one measurement. */
export class PairBudget {
  #left = maxPairs;

  /** Returns false, and takes nothing, if the pairs do not fit. */
  take(pairs: number): boolean {
    if (pairs > this.#left) return false;
    this.#left -= pairs;
    return true;
  }

  /** Takes the further cost of tracking pairs that were already counted once. */
  track(pairs: number): boolean {
    return this.take(pairs * (trackedWeight - 1));
  }

  /** Counts tracked pairs that exist already, whether they fit or not. */
  keep(pairs: number): void {
    if (!this.track(pairs)) this.#left = 0;
  }
}

/** Returns true if the rule needs earlier values of the series, or must follow the series to another name. */
export function isAlwaysTracked(rule: Rule, { metric, identity }: Pick<Reading, 'metric' | 'identity'>): boolean {
  const { measure = 'mean', overSeconds = 0 } = rule;
  if (isServiceRule(rule)) return true;
  return measure !== 'mean' || overSeconds > 0 || metric.type === 'counter' || identity !== undefined;
}

export function needsTracking(rule: Rule, reading: Reading): boolean {
  const { above, below = 0 } = rule;
  const { value = Number.NaN } = reading;
  const isGood = Number.isFinite(value) && (above === undefined ? value >= below : value <= above);
  return !isGood || isAlwaysTracked(rule, reading);
}

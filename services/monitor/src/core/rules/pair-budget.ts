/**
 * Bounds the CPU time and the memory of rules by one budget for the pairs of a rule and a series.
 *
 * A pair that only compares a gauge's good value with a threshold needs no state, and counts once, or 20 times if a
 * filter must examine the labels. A tracked pair has a time window, fires or lacks a value, and counts 49 times more.
 * The rules take their part in their order, so the default
 * rules come first. A rule that does not fit is refused whole.
 */
import type { Reading } from '@starling/telemetry/feature';
import type { Rule } from './rules.ts';
import { isStateful, type SelectedReadings } from './selected-readings.ts';
import { isServiceRule } from './services/question.ts';

export const maxPairs = 1_250_000;
const filteredWeight = 20;
const trackedWeight = 50;

export const budgetAdvice = `the budget of ${maxPairs.toLocaleString('en-US')} pairs of a rule and a series is used up. Select fewer series with "where"`;

/** What is left of the budget during one measurement. */
export class PairBudget {
  #left = maxPairs;

  /** Returns false, and takes nothing, if the series that a rule may select do not fit. */
  examine({ where, except }: Rule, candidates: number): boolean {
    return this.#take((where ?? except) === undefined ? candidates : candidates * filteredWeight);
  }

  /** Takes the further cost of tracking pairs that were already counted once. */
  track(pairs: number): boolean {
    return this.#take(pairs * (trackedWeight - 1));
  }

  /** Counts tracked pairs that exist already, whether they fit or not. */
  keep(pairs: number): void {
    if (!this.track(pairs)) this.#left = 0;
  }

  #take(weight: number): boolean {
    if (weight > this.#left) return false;
    this.#left -= weight;
    return true;
  }
}

export function countAlwaysTracked(rule: Rule, { all, statefulCount }: SelectedReadings): number {
  return hasWindow(rule) ? all.length : statefulCount;
}

/** Returns the readings that may need a state. Without a time window, that takes no look at the good values. */
export function mayNeedTracking(rule: Rule, selected: SelectedReadings): Iterable<Reading> {
  return hasWindow(rule) ? selected.byId.values() : selected.unlessGood(rule);
}

/** Returns true if the rule needs earlier values of the series, or must follow the series to another name. */
export function isAlwaysTracked(rule: Rule, reading: Pick<Reading, 'metric' | 'identity'>): boolean {
  return isStateful(reading) || hasWindow(rule);
}

function hasWindow(rule: Rule): boolean {
  const { measure = 'mean', overSeconds = 0 } = rule;
  return measure !== 'mean' || overSeconds > 0 || isServiceRule(rule);
}

export function needsTracking(rule: Rule, reading: Reading): boolean {
  const { above, below = 0 } = rule;
  const { value = Number.NaN } = reading;
  const isGood = Number.isFinite(value) && (above === undefined ? value >= below : value <= above);
  return !isGood || isAlwaysTracked(rule, reading);
}

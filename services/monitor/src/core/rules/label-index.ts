/** Finds the series that a rule may select, so that the work of a rule grows with its own series and not with all. */
import { groupBy, replicaLabel, withoutTag } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';
import { selectingValuesOf } from '@starling/telemetry/records';
import { readingsForRule } from './replica-readings.ts';
import type { AttributeFilter, Rule } from './rules.ts';
import { SelectedReadings } from './selected-readings.ts';
import { attributeOf, isOfMetric, selects } from './selection.ts';
import { isServiceRule, seriesNamesOf } from './services/question.ts';

/** The positions of the readings by the values of one label. */
interface Postings {
  readonly byValue: ReadonlyMap<string, readonly number[]>;
  readonly values: readonly string[];
  /** Any pattern may match the text behind a masked label. */
  readonly masked: readonly number[];
}

/** The readings of one measurement. A label is indexed when the first rule asks for it. */
export class LabelIndex {
  readonly #byName: ReadonlyMap<string, readonly Reading[]>;
  readonly #postings = new Map<string, Postings>();
  readonly #candidates = new Map<string, readonly Reading[]>();
  readonly #selected = new Map<string, SelectedReadings>();

  constructor(readings: readonly Reading[]) {
    this.#byName = groupBy(readings, ({ metric }) => metric.name);
  }

  selectedBy(rule: Rule): SelectedReadings {
    if (this.candidatesOf(rule).length === 0) return SelectedReadings.none;
    return this.#selected.getOrInsertComputed(selectionKeyOf(rule), () => {
      const readings = readingsForRule(rule, this.candidatesOf(rule));
      return new SelectedReadings(readings.filter(({ metric }) => selects(rule, metric)));
    });
  }

  /** Returns the readings that a rule may select. */
  candidatesOf(rule: Rule): readonly Reading[] {
    if (!isServiceRule(rule) && rule.where === undefined) return this.#byName.get(rule.metric) ?? [];
    return this.#candidates.getOrInsertComputed(selectionKeyOf(rule), () => this.#findCandidates(rule));
  }

  /** A share or a sum uses a histogram's count only if no counter has the metric's name. */
  #findCandidates(rule: Rule): readonly Reading[] {
    const names = seriesNamesOf(rule);
    if (rule.quantile !== undefined) return names.flatMap((name) => this.candidates(name, rule.where));
    const [preferred = rule.metric, other] = names;
    const [example] = this.#byName.get(preferred) ?? [];
    const suits = other === undefined || (example !== undefined && isOfMetric(rule, example.metric));
    return this.candidates(suits ? preferred : other, rule.where);
  }

  /** Returns all readings of the metric that fit the filter, and perhaps others, in the order of the measurement. */
  candidates(name: string, where: AttributeFilter = {}): readonly Reading[] {
    const readings = this.#byName.get(name) ?? [];
    let fewest: readonly number[] | undefined;
    for (const [key, patterns] of readings.length > 1 ? Object.entries(where) : []) {
      // A reading gets the name of its replica only when a rule evaluates it.
      if (attributeOf({ [replicaLabel]: '' }, key) !== undefined) continue;
      const id = JSON.stringify([name, key]);
      const postings = this.#postings.get(id) ?? postingsOf(readings, key);
      this.#postings.set(id, postings);
      const lists = [postings.masked, ...patterns.flatMap((pattern) => listsFor(pattern, postings))];
      const count = lists.reduce((sum, { length }) => sum + length, 0);
      if (count < (fewest ?? readings).length) fewest = [...new Set(lists.flat())].sort((a, b) => a - b);
    }
    return fewest?.map((position) => readings[position] as Reading) ?? readings;
  }
}

const selectionKeys = new WeakMap<Rule, string>();

/** Rules with the same key select the same readings. */
function selectionKeyOf(rule: Rule): string {
  return selectionKeys.getOrInsertComputed(rule, () =>
    JSON.stringify([seriesNamesOf(rule), rule.sum, rule.where, rule.except]),
  );
}

/** Lists each reading under all texts with which `fits` compares a pattern. */
function postingsOf(readings: readonly Reading[], key: string): Postings {
  const byValue = new Map<string, number[]>();
  const masked: number[] = [];
  for (const [position, { metric }] of readings.entries()) {
    const value = attributeOf(metric.attributes, key) ?? '';
    if (withoutTag(value) !== value) masked.push(position);
    const texts = selectingValuesOf(metric.attributes, key, value);
    for (const text of key.endsWith('mountpoint') ? [...texts, `${value}/`] : texts) {
      const positions = byValue.get(text);
      if (positions === undefined) byValue.set(text, [position]);
      else positions.push(position);
    }
  }
  return { byValue, values: [...byValue.keys()], masked };
}

function listsFor(pattern: string, { byValue, values }: Postings): (readonly number[])[] {
  const longestPart = pattern.split('*').reduce((longest, part) => (part.length > longest.length ? part : longest));
  const matching = longestPart === pattern ? [pattern] : values.filter((value) => value.includes(longestPart));
  return matching.map((value) => byValue.get(value) ?? []);
}

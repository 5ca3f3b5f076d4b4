/**
 * Evaluates the threshold rules against this machine's metrics. A rule that fires for a series is called a condition.
 */
import type { MetricDefinition, Now } from '@starling/gossip';
import { isExplanationOf } from '../../records/earlier-texts.ts';
import type { Reading } from '@starling/telemetry/feature';
import { LabelIndex } from './label-index.ts';
import { ruleOf, withoutParts, withOverflow, worstFirst } from './overflow.ts';
import type { Condition, ExplainingFacts, Explanation } from '@starling/telemetry/records';
import { budgetAdvice, PairBudget } from './pair-budget.ts';
import { faultMetrics, type Rule, type Rules } from './rules.ts';
import { type Origin, ownMachine } from './services/service-values.ts';
import { type SavedSeries, WatchedRule } from './watched-rule.ts';
import type { Withdrawal, WithdrawalReason } from './withdrawals.ts';

export interface ConditionChanges {
  /** True if no alert has fired, resolved or changed its severity, and only texts or start times were updated. */
  readonly isOnlyText?: true;
  /** The firing conditions to publish, worst first. If there are too many, the last entry says how many were left out. */
  readonly current: readonly Condition[];
  /** The conditions that have just fired, or have just risen from warning to critical. */
  readonly begun: readonly Condition[];
  readonly ended: readonly Condition[];
  /**
   * The conditions that have ended although their value never recovered, for example because their rule was edited. These
   * conditions must not be announced as resolved.
   */
  readonly withdrawn: readonly Withdrawal[];
}

/** A problem with the rule configuration itself, such as an invalid rules file. It is published as a warning. */
export type Notice = Pick<Condition, 'id' | 'text' | 'facts'>;

export interface SavedConditions {
  readonly rules: readonly {
    readonly name: string;
    /**
     * The rule's definition as JSON. Comparing it after a restart shows whether the rule was edited in the meantime.
     */
    readonly definition: string;
    readonly series: readonly SavedSeries[];
    readonly isUnmatched?: boolean;
  }[];
  /** The firing conditions, as they were last published. */
  readonly current: readonly Condition[];
}

export interface MonitorOptions {
  readonly saved?: SavedConditions | null;
  /** Returns explanations to append to a condition's text, such as the name of the process that uses the most memory. */
  readonly explain?: (rule: string, metric: MetricDefinition, hasBegun: boolean) => readonly Explanation[];
}

/**
 * Condition texts contain measured values, which change all the time. A changed text alone is published at most this often.
 */
const textIntervalMs = 60_000;
/**
 * If a condition's value has changed by more than this fraction, its text is republished sooner, to agree with the charts.
 */
const notableChange = 0.02;
const changedValueIntervalMs = 5_000;
const maxSavedSeries = 2_000;

export class ConditionMonitor {
  readonly #explain: NonNullable<MonitorOptions['explain']>;
  #rules = new Map<string, WatchedRule>();
  #notices: readonly Notice[] = [];
  /** All firing conditions by id, worst first, including the conditions that do not fit in the published record. */
  #all: ReadonlyMap<string, Condition>;
  #current: readonly Condition[];
  #reportedAtMs = Number.NEGATIVE_INFINITY;
  #isRestored: boolean;
  /** The conditions that were published before the restart, until the node has newer explanations of them. */
  readonly #savedById: Map<string, Condition>;
  /** The names of the rules that were changed since the last update. */
  readonly #changedRules = new Set<string>();

  constructor(rules: Rules, { saved, explain = (): [] => [] }: MonitorOptions = {}) {
    this.#explain = explain;
    for (const [name, rule] of Object.entries(rules)) {
      const before = saved?.rules.find((one) => one.name === name);
      const isSame = before?.definition === definitionOf(rule);
      const series = before?.series.filter(({ missingSinceMs }) => isSame || missingSinceMs === null);
      const watched = new WatchedRule(name, rule, series, before?.isUnmatched === true);
      this.#rules.set(name, watched);
      if (before === undefined || isSame) continue;
      this.#changedRules.add(name);
      for (const { judgement } of watched.listSeries(0)) judgement.isRuleChanged = true;
    }
    this.#current = saved?.current ?? [];
    this.#savedById = new Map(this.#current.map((one) => [one.id, one]));
    const firing = this.rules.flatMap((rule) => rule.conditions());
    const restored = [...this.#current, ...withoutParts(firing, this.#current)];
    this.#all = new Map(restored.filter(({ id }) => id !== 'more-conditions').map((one) => [one.id, one]));
    this.#isRestored = this.#current.length > 0;
  }

  get rules(): readonly WatchedRule[] {
    return [...this.#rules.values()];
  }

  /** Replaces the set of rules. An unchanged rule keeps its collected values and its firing conditions. */
  setRules(rules: Rules): void {
    const previous = this.#rules;
    this.#rules = new Map();
    for (const [name, rule] of Object.entries(rules)) {
      const watched = previous.get(name) ?? new WatchedRule(name, rule);
      this.#rules.set(name, watched);
      if (definitionOf(watched.rule) === definitionOf(rule)) continue;
      watched.changeRule(rule);
      this.#changedRules.add(name);
    }
  }

  setNotices(notices: readonly Notice[]): void {
    this.#notices = notices;
  }

  /**
   * Evaluates all rules against new readings, and returns how the conditions have changed, or null if there is nothing to
   * publish. `isComplete` is true if the readings cover all metrics of this machine.
   */
  update(
    readings: readonly Reading[],
    isComplete: boolean,
    now: Now,
    origin: Origin = ownMachine,
  ): ConditionChanges | null {
    const index = new LabelIndex(readings);
    const failed = index.candidates('starling.source.failed').filter(({ value }) => value !== 0);
    const failedSources = new Set(
      failed.map(({ metric: { attributes } }) => `${attributes['kind']} ${attributes['source']}`),
    );
    const context = { now, isComplete, origin, failedSources, index, budget: new PairBudget() };
    for (const watched of this.rules) watched.admit(context);
    const admitted = this.rules.filter(({ isRefused }) => !isRefused);
    for (const watched of admitted) watched.keepFaulty(context.budget);
    for (const watched of admitted) watched.update(context);
    const changes = this.#changes(now);
    this.#changedRules.clear();
    return changes;
  }

  save(): SavedConditions {
    const used = this.rules.filter(({ savedCount, isUnmatched }) => savedCount > 0 || isUnmatched);
    const total = used.reduce((sum, { savedCount }) => sum + savedCount, 0);
    const perRule = total <= maxSavedSeries ? total : Math.ceil(maxSavedSeries / used.length);
    const rules = used.map((watched) => ({
      name: watched.name,
      definition: definitionOf(watched.rule),
      series: watched.save(perRule),
      isUnmatched: watched.isUnmatched,
    }));
    return { rules, current: this.#current };
  }

  /** Returns one warning for all rules that the budget cuts, under the name of the first such rule. */
  #budgetNotices(): Notice[] {
    const [first, ...others] = this.rules.filter((rule) => describeBudgetCut(rule) !== null);
    if (first === undefined) return [];
    const id = `rule-doubtful:${first.name}`;
    const value = `${describeBudgetCut(first)}${others.length === 0 ? '' : `. Further such rules: ${others.length}`}`;
    return [{ id, text: `The rule ${first.name} is doubtful: ${value}`, facts: { value, rule: first.name } }];
  }

  #changes({ monotonicMs, wallMs }: Now): ConditionChanges | null {
    const previous = this.#all;
    const ofBudget = this.#budgetNotices();
    const otherNotices = this.#notices.filter(({ id }) => id !== ofBudget[0]?.id);
    const notices = [...ofBudget, ...otherNotices].map((notice): Condition => {
      const sinceMs = previous.get(notice.id)?.sinceMs ?? Math.round(wallMs);
      return { ...notice, severity: 'warning', sinceMs, metric: '', value: 0, threshold: 0 };
    });
    const firing = withoutParts(
      this.rules.flatMap((rule) => rule.conditions()),
      this.#current,
    );
    // The budget's warning comes first, because the many rules that exceed the budget would otherwise crowd it out.
    const preferredIds = new Set([...ofBudget.map(({ id }) => id), ...previous.keys()]);
    const sorted = worstFirst([...firing, ...notices], [...preferredIds]);
    const all = new Map(sorted.map((condition) => [condition.id, condition]));
    const current = withOverflow([...all.values()]).map((condition) =>
      this.#explained(condition, !previous.has(condition.id)),
    );
    const begun = [...all.values()].filter(
      ({ id, severity }) => !previous.has(id) || (severity === 'critical' && previous.get(id)?.severity !== severity),
    );
    const ended = [...previous.values()].filter(({ id }) => !all.has(id));
    const differsIn = (field: 'severity' | 'text' | 'sinceMs'): boolean =>
      current.some((one) => this.#current.find(({ id }) => id === one.id)?.[field] !== one[field]);
    const hasValueChanged = current.some(({ id, value }) => {
      const published = this.#current.find((condition) => condition.id === id)?.value ?? value;
      return Math.abs(value - published) > notableChange * Math.abs(published);
    });
    const isRenamed = this.#current.some(
      ({ id, metric }) => !id.startsWith('no-data:') && (all.get(id)?.metric ?? metric) !== metric,
    );
    const intervalMs = hasValueChanged ? changedValueIntervalMs : textIntervalMs;
    const isTextDue =
      differsIn('sinceMs') || isRenamed || (monotonicMs - this.#reportedAtMs >= intervalMs && differsIn('text'));
    const isOnlyText = begun.length + ended.length === 0 && !differsIn('severity') && !this.#isRestored;
    if (isOnlyText && !isTextDue) return null;
    this.#all = all;
    this.#current = current;
    this.#reportedAtMs = monotonicMs;
    this.#isRestored = false;
    const withdrawn = ended.flatMap((condition) => {
      const reason = this.#withdrawalReasonOf(condition);
      return reason === null ? [] : { id: condition.id, reason };
    });
    return { current, begun, ended, withdrawn, ...(isOnlyText && { isOnlyText }) };
  }

  /**
   * Returns why a condition ended although its value did not recover, such as a changed rule. Returns null for a true
   * recovery.
   */
  #withdrawalReasonOf(condition: Condition): WithdrawalReason | null {
    // A condition without a metric warns about a mistake in a rule. Such a condition ends when the rule is corrected, so it
    // counts as resolved.
    if (condition.metric === '') return null;
    const isNoData = ruleOf(condition) === 'no-data';
    const name = isNoData ? condition.id.slice('no-data:'.length) : ruleOf(condition);
    const watched = this.#rules.get(name);
    if (watched?.isRefused === true) return 'unmeasured';
    const judgement = isNoData ? undefined : watched?.judgementOf(condition);
    if (judgement !== undefined) return judgement.isRuleChanged ? 'rule-changed' : null;
    if (watched === undefined || this.#changedRules.has(name)) return 'rule-changed';
    return isNoData || faultMetrics.has(watched.rule.metric) ? null : 'unmeasured';
  }

  #explained(condition: Condition, hasBegun: boolean): Condition {
    const rule = ruleOf(condition);
    const metric = this.#rules.get(rule)?.metricOf(condition.metric);
    if (metric === undefined) return condition;
    const explanations = this.#explain(rule, metric, hasBegun);
    // A restarted node cannot find out again which process the kernel has killed, so an unchanged condition keeps its explanation.
    const saved = this.#savedById.get(condition.id);
    if (explanations.length === 0 && !hasBegun && saved !== undefined && isExplanationOf(saved.text, condition.text)) {
      const { text, culprit, facts } = saved;
      return { ...condition, text, ...(culprit !== undefined && { culprit }), ...(facts && { facts }) };
    }
    this.#savedById.delete(condition.id);
    return explanations.reduce(withExplanation, condition);
  }
}

/** Says what a rule leaves out because of the budget; null if the rule evaluates all its series. */
export function describeBudgetCut({ isRefused, leftOutCount }: WatchedRule): string | null {
  if (isRefused) return `it is not evaluated, since ${budgetAdvice}`;
  return leftOutCount === 0
    ? null
    : `it leaves out ${leftOutCount} series that fire or lack a value, since ${budgetAdvice}`;
}

function withExplanation(condition: Condition, explanation: Explanation): Condition {
  const {
    text,
    culprit,
    facts = {},
  }: ExplainingFacts = typeof explanation === 'string'
    ? { text: explanation, facts: { remark: explanation } }
    : explanation;
  const remark = [condition.facts?.['remark'], facts['remark']].filter((part) => part !== undefined).join('; ');
  return {
    ...condition,
    text: `${condition.text}; ${text}`,
    ...(culprit !== undefined && { culprit }),
    ...(condition.facts && { facts: { ...condition.facts, ...facts, ...(remark !== '' && { remark }) } }),
  };
}

/** Each full measurement needs the definition of every rule. */
const definitions = new WeakMap<Rule, string>();

export function definitionOf(rule: Rule): string {
  const definition = definitions.get(rule) ?? JSON.stringify(Object.entries(rule).sort(([a], [b]) => (a < b ? -1 : 1)));
  definitions.set(rule, definition);
  return definition;
}

/** Evaluates the rules against the readings of this machine. The caller passes the time. */
import type { MetricDefinition, Now } from '@starling/gossip';
import type { Reading } from '../feature.js';
import { ruleOf, withOverflow, worstFirst } from './overflow.js';
import type { Condition } from './record.js';
import { faultMetrics, type Rule, type Rules } from './rules.js';
import { type SavedSeries, WatchedRule } from './watched-rule.js';
import type { Withdrawal, WithdrawalReason } from './withdrawals.js';

export interface ConditionChanges {
  /** True if only texts have changed, or start times after a clock step. */
  readonly isOnlyText?: true;
  /** The conditions to publish, worst first. If there are too many, the last entry counts the omitted conditions. */
  readonly current: readonly Condition[];
  /** New conditions, and conditions that have become critical. */
  readonly begun: readonly Condition[];
  readonly ended: readonly Condition[];
  /** The conditions in `ended` that ended without a good value, for example because their rule was changed. */
  readonly withdrawn: readonly Withdrawal[];
}

/** A problem of the rules themselves. It is published as a warning. */
export type Notice = Pick<Condition, 'id' | 'text'>;

export interface SavedConditions {
  readonly rules: readonly {
    readonly name: string;
    /** Tells whether the rule was changed while the node did not run. */
    readonly definition: string;
    readonly series: readonly SavedSeries[];
    readonly isUnmatched?: boolean;
  }[];
  /** The conditions as they were last published. */
  readonly current: readonly Condition[];
}

export interface MonitorOptions {
  readonly saved?: SavedConditions | null;
  /** Words to append to the text of a condition. */
  readonly explain?: (rule: string, metric: MetricDefinition) => readonly string[];
}

/** Minimum time between two records that differ only in their texts. Texts contain values that change all the time. */
const textIntervalMs = 60_000;
/**
 * If a value has changed by this share, its text is published after `changedValueIntervalMs`, to agree with the charts.
 */
const notableChange = 0.02;
const changedValueIntervalMs = 5_000;
const maxSavedSeries = 2_000;

export class ConditionMonitor {
  readonly #explain: NonNullable<MonitorOptions['explain']>;
  #rules = new Map<string, WatchedRule>();
  #notices: readonly Notice[] = [];
  /** All conditions by id, worst first, including conditions that do not fit in the record. */
  #all: ReadonlyMap<string, Condition>;
  #current: readonly Condition[];
  #reportedAtMs = Number.NEGATIVE_INFINITY;
  #isRestored: boolean;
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
      for (const { judgement } of watched.series) judgement.isRuleChanged = true;
    }
    this.#current = saved?.current ?? [];
    const restored = [...this.#current, ...this.rules.flatMap((rule) => rule.conditions())];
    this.#all = new Map(restored.filter(({ id }) => id !== 'more-conditions').map((one) => [one.id, one]));
    this.#isRestored = this.#current.length > 0;
  }

  get rules(): readonly WatchedRule[] {
    return [...this.#rules.values()];
  }

  /** A rule that stays the same keeps its values and its conditions. */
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
   * Returns null if nothing has to be reported. `isComplete` is true if `readings` has all readings of this machine.
   */
  update(readings: readonly Reading[], isComplete: boolean, now: Now): ConditionChanges | null {
    const byName = new Map<string, Reading[]>();
    for (const reading of readings) {
      const named = byName.get(reading.metric.name);
      if (named === undefined) byName.set(reading.metric.name, [reading]);
      else named.push(reading);
    }
    const failed = byName.get('starling.source.failed')?.filter(({ value }) => value !== 0) ?? [];
    const failedSources = new Set(
      failed.map(({ metric: { attributes } }) => `${attributes['kind']} ${attributes['source']}`),
    );
    for (const rule of this.#rules.values())
      rule.update((name) => byName.get(name) ?? [], { now, isComplete, failedSources });
    const changes = this.#changes(now);
    this.#changedRules.clear();
    return changes;
  }

  save(): SavedConditions {
    const rules = this.rules.map((one) => ({
      name: one.name,
      definition: definitionOf(one.rule),
      series: one.save(),
      isUnmatched: one.isUnmatched,
    }));
    const used = rules.filter(({ series, isUnmatched }) => series.length > 0 || isUnmatched);
    const total = used.reduce((sum, { series }) => sum + series.length, 0);
    const perRule = total <= maxSavedSeries ? total : Math.ceil(maxSavedSeries / used.length);
    return { rules: used.map((one) => ({ ...one, series: one.series.slice(0, perRule) })), current: this.#current };
  }

  #changes({ monotonicMs, wallMs }: Now): ConditionChanges | null {
    const previous = this.#all;
    const notices = this.#notices.map((notice): Condition => {
      const sinceMs = previous.get(notice.id)?.sinceMs ?? Math.round(wallMs);
      return { ...notice, severity: 'warning', sinceMs, metric: '', value: 0, threshold: 0 };
    });
    const sorted = worstFirst([...this.rules.flatMap((rule) => rule.conditions()), ...notices], [...previous.keys()]);
    const all = new Map(sorted.map((condition) => [condition.id, condition]));
    const current = withOverflow([...all.values()]).map((condition) => this.#explained(condition));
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

  /** Returns why an ended condition was withdrawn, or null if the condition is resolved. */
  #withdrawalReasonOf(condition: Condition): WithdrawalReason | null {
    // A notice has no metric, and ends when the rules are corrected.
    if (condition.metric === '') return null;
    const isNoData = ruleOf(condition) === 'no-data';
    const name = isNoData ? condition.id.slice('no-data:'.length) : ruleOf(condition);
    const watched = this.#rules.get(name);
    const judgement = isNoData ? undefined : watched?.judgementOf(condition);
    if (judgement !== undefined) return judgement.isRuleChanged ? 'rule-changed' : null;
    if (watched === undefined || this.#changedRules.has(name)) return 'rule-changed';
    return isNoData || faultMetrics.has(watched.rule.metric) ? null : 'unmeasured';
  }

  #explained(condition: Condition): Condition {
    const rule = ruleOf(condition);
    const metric = this.#rules.get(rule)?.metricOf(condition.metric);
    if (metric === undefined) return condition;
    return { ...condition, text: [condition.text, ...this.#explain(rule, metric)].join('; ') };
  }
}

function definitionOf(rule: Rule): string {
  return JSON.stringify(Object.entries(rule).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Evaluates one threshold rule for one metric series, and decides whether the rule fires. */
import { formatMetric, formatSpan, formatTimestamp, unixSecondsOf } from '@starling/contract';
import { metricId, type MetricDefinition, type Now, reservedName } from '@starling/gossip';
import { ClockSteps, Total } from '@starling/telemetry/machine';
import { findingKinds } from '../findings/finding-kinds.ts';
import type { Reading } from '@starling/telemetry/feature';
import { Latch } from './latch.ts';
import type { Condition, NamedFacts } from '@starling/telemetry/records';
import { withoutReplicaNumber } from './replica-readings.ts';
import type { Measure, Rule } from './rules.ts';
import { attributeOf } from './selection.ts';
import { describeSubject, isServiceRule, windowSecondsOf } from './services/question.ts';
import { TimeWindow, type WindowContent } from './time-window.ts';

type ReadingDetails = Pick<Reading, 'reason' | 'facts' | 'isTimeout'>;

/** The state that a rule evaluation needs in order to continue after a restart, or after the rule was edited. */
export interface JudgementState {
  readonly condition: Condition | null;
  /**
   * The lowest value that the series has had. A rule that measures an increase without a time window subtracts this
   * baseline from the newest value.
   */
  readonly baseline: number | null;
}

const daySeconds = 86_400;
/** The default evaluation window in seconds for each aggregation. A rate, increase or forecast needs several values. */
const usualSeconds: Readonly<Record<Measure, number>> = {
  mean: 0,
  age: 0,
  rate: 60,
  increase: 60,
  forecast: 6 * 3_600,
};

const windowContents: Readonly<Record<Measure, WindowContent>> = {
  mean: 'sums',
  age: 'values',
  rate: 'values',
  increase: 'values',
  forecast: 'both',
};

export class Judgement {
  readonly name: string;
  readonly metric: MetricDefinition;
  #rule: Rule;
  #condition: Condition | null;
  #baseline: number | null;
  #window: TimeWindow | null = null;
  #warning: Latch;
  #critical: Latch;
  /** Detects jumps of the system clock since the alert fired. Null if no alert has fired since the process started. */
  #clockSteps: ClockSteps | null = null;
  #newest = 0;
  /** Only a counter gets a total. */
  #total: Total | null = null;
  /**
   * True if the rule was edited after the series last violated the threshold. If the condition ends now, the reason may be
   * the edit instead of a recovery.
   */
  isRuleChanged = false;
  #measured: number | null = null;
  #isInterrupted = false;

  constructor(name: string, rule: Rule, metric: MetricDefinition, state?: JudgementState) {
    this.name = name;
    this.metric = metric;
    this.#rule = rule;
    this.#condition = state?.condition ?? null;
    this.#baseline = state?.baseline ?? null;
    this.#warning = new Latch(this.#condition !== null);
    this.#critical = new Latch(this.#condition?.severity === 'critical');
  }

  get rule(): Rule {
    return this.#rule;
  }

  get condition(): Condition | null {
    return this.#condition;
  }

  get state(): JudgementState {
    return { condition: this.#condition, baseline: this.#baseline };
  }

  /**
   * The value that was last compared with the rule's threshold, formatted for display; null while there are too few
   * values.
   */
  get valueText(): string | null {
    return this.#measured === null ? null : this.#format(this.#measured);
  }

  /** Returns true if the series has not fired lately, so that a rule without a time window may drop this state. */
  isBlank(nowMs: number): boolean {
    return this.#condition === null && this.#warning.isBlank(nowMs);
  }

  /** Applies an edited rule. The collected values are kept if the rule's aggregation and time window are unchanged. */
  changeRule(rule: Rule): void {
    if (rule.measure !== this.#rule.measure || rule.overSeconds !== this.#rule.overSeconds) this.#window = null;
    this.#rule = rule;
    this.isRuleChanged = true;
    this.#warning = new Latch(this.#condition !== null);
    this.#critical = new Latch(this.#condition?.severity === 'critical');
  }

  /** Dates a firing condition back to the start of an alert that another replica has fired. */
  backdate(sinceMs: number): void {
    if (this.#condition !== null && sinceMs < this.#condition.sinceMs)
      this.#condition = { ...this.#condition, sinceMs };
  }

  /** Call this when a measurement has no value for the series. A condition that is firing keeps firing. */
  interrupt(): void {
    this.#warning.interrupt();
    this.#isInterrupted = true;
    this.#measured = null;
  }

  /**
   * A user's gauge may be infinite, but an infinity has no rate, increase or age. In a metric that Starling measures, an
   * infinity comes from a division by zero.
   */
  canEvaluate(value: number | undefined): value is number {
    if (value === undefined || Number.isNaN(value)) return false;
    return Number.isFinite(value) || (this.#measure === 'mean' && !reservedName.test(this.metric.name));
  }

  add(value: number, details: ReadingDetails & Pick<Reading, 'readAtMs'>, now: Now): void {
    // When this machine's clock jumps, shift the condition's start time by the same amount, so that the condition's age stays
    // correct.
    if (this.#condition !== null && this.#clockSteps !== null) {
      const stepMs = this.#clockSteps.take(now);
      if (stepMs !== 0)
        this.#condition = { ...this.#condition, sinceMs: Math.max(0, this.#condition.sinceMs + stepMs) };
    }
    const window = this.#record(value, details.readAtMs ?? now.monotonicMs);
    const measured = this.#measureIn(window, now.wallMs);
    // The result is NaN if one sum overflows to +Infinity and another to -Infinity. Treat NaN as a missing value, so
    // that it cannot resolve a condition.
    this.#measured = Number.isNaN(measured) ? null : measured;
    if (this.#measured !== null) this.#judge(this.#measured, details, now);
  }

  get #measure(): Measure {
    return this.#rule.measure ?? (this.metric.type === 'counter' ? 'rate' : 'mean');
  }

  get #overSeconds(): number {
    // The value of a whole service has had its time window already.
    if (isServiceRule(this.#rule)) return 0;
    const { overSeconds = this.metric.type === 'counter' ? usualSeconds.rate : 0 } = this.#rule;
    return overSeconds === 0 ? usualSeconds[this.#measure] : overSeconds;
  }

  #record(value: number, atMs: number): TimeWindow {
    const isGrowth = this.metric.type === 'counter' && (this.#measure === 'rate' || this.#measure === 'increase');
    const point = isGrowth ? ((this.#total ??= new Total('program')).next(value) ?? value) : value;
    this.#newest = value;
    if (this.#overSeconds === Number.POSITIVE_INFINITY) this.#baseline = Math.min(this.#baseline ?? value, value);
    // The total of a replica stands still while no replica runs, which must not count as a rate of zero.
    const skipsGap = this.#isInterrupted && this.#measure === 'rate' && !reservedName.test(this.metric.name);
    this.#isInterrupted = false;
    if (this.#window === null)
      this.#window = new TimeWindow(this.#overSeconds, point, atMs, windowContents[this.#measure]);
    else if (skipsGap) this.#window.resume(point, atMs);
    else this.#window.add(point, atMs);
    return this.#window;
  }

  /** Returns the value to compare with the threshold, or null while the window has too few values. */
  #measureIn(window: TimeWindow, wallMs: number): number | null {
    const measure = this.#measure;
    if (measure === 'age') return wallMs / 1_000 - unixSecondsOf(this.#newest);
    if (measure === 'increase' && this.#overSeconds === Number.POSITIVE_INFINITY)
      return this.#newest - (this.#baseline ?? this.#newest);
    if (measure === 'increase') {
      // Until the rule's time window is full, the measured increase may be too low. Such a partial increase is allowed
      // to fire a condition, but not to resolve a condition.
      const { above } = this.#rule;
      const isEnough = above !== undefined && (this.#condition === null || window.increase > above);
      return window.isFull || isEnough ? rounded(window.increase) : null;
    }
    if (!window.isFull) return null;
    if (measure === 'mean') return this.#overSeconds === 0 ? this.#newest : rounded(window.mean);
    return rounded(measure === 'rate' ? window.rate : window.newest + window.trend * daySeconds);
  }

  // oxlint-disable-next-line complexity
  #judge(value: number, { reason, facts, isTimeout }: ReadingDetails, { monotonicMs, wallMs }: Now): void {
    const { above, below, critical, keepSeconds } = this.#rule;
    const threshold = above ?? below ?? 0;
    const excessOver = (limit: number): number => (above === undefined ? limit - value : value - limit);
    const keepMs = keepSeconds === undefined ? undefined : keepSeconds * 1_000;
    if (!this.#warning.update(excessOver(threshold), threshold, monotonicMs, keepMs)) {
      if (this.#condition !== null) this.#critical = new Latch(false);
      this.#condition = null;
      return;
    }
    const isCritical =
      critical !== undefined && this.#critical.update(excessOver(critical), critical, monotonicMs, keepMs);
    // While hysteresis keeps a condition firing, keep showing its last bad value. A good value would contradict the condition.
    if (excessOver(threshold) <= 0) return;
    if (this.#condition === null) this.#clockSteps = new ClockSteps({ monotonicMs, wallMs });
    this.isRuleChanged = false;
    const { text, values } = this.#fillIn(this.#format(value), reason);
    // The text of a user is shown as it was written, so it gets no facts for a statement.
    const hasDefaultText = findingKinds.get(this.name)?.rule?.text === this.#rule.text;
    const crossed = isCritical ? critical : threshold;
    const named = {
      ...(hasDefaultText && values !== null && { ...Object.fromEntries(values), ...facts }),
      ...this.#thresholdFactsOf(crossed),
      ...(this.#measure === 'increase' &&
        findingKinds.get(this.name)?.rule === undefined && { thresholdOf: 'increase' }),
      ...(facts?.['partOf'] !== undefined && { partOf: facts['partOf'] }),
      ...(isServiceRule(this.#rule) && facts),
    };
    this.#condition = {
      // Keep the id of a firing condition even if the attributes of its series have changed. A new id would end the condition.
      id: this.#condition?.id ?? this.#conditionId,
      severity: isCritical ? 'critical' : 'warning',
      sinceMs: this.#condition?.sinceMs ?? Math.round(wallMs),
      metric: metricId(this.metric),
      value: Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, value)),
      threshold: crossed,
      text: text || metricId(this.metric),
      ...(Object.keys(named).length > 0 && { facts: named }),
      ...(isTimeout === true && { isTimeout }),
    };
  }

  get #conditionId(): string {
    const { name, attributes } = withoutReplicaNumber(this.metric);
    return [this.name, ...Object.values(attributes)].join(':') || name;
  }

  /** The threshold of a default rule tells nothing if that rule watches a flag, or shows no value. */
  #thresholdFactsOf(threshold: number): NamedFacts {
    const { rule, isFaultMetric = false } = findingKinds.get(this.name) ?? {};
    const isTelling = rule === undefined || (!isFaultMetric && threshold !== 0 && rule.text.includes('{value}'));
    const direction = this.#rule.above === undefined ? 'below' : 'above';
    const sign = this.#measure === 'age' && threshold < 0 ? '-' : '';
    return isTelling ? { thresholdText: `${direction} ${sign}${this.#format(threshold)}` } : {};
  }

  #format(value: number): string {
    const { name, unit } = this.metric;
    if (!Number.isFinite(value)) return value > 0 ? '+Inf' : '-Inf';
    if (this.#measure === 'age') return formatSpan(Math.abs(value));
    const shownName = this.#rule.share === undefined ? name : `${name}:ratio`;
    const quantity = formatMetric(value, this.#measure === 'rate' ? `${unit}/s` : unit, shownName);
    return `${quantity.number} ${quantity.unit}`.trim();
  }

  /** Returns the rule's text, and the values of its placeholders. The values are null if a placeholder has no value. */
  #fillIn(
    value: string,
    reason: string | undefined,
  ): { readonly text: string; readonly values: ReadonlyMap<string, string> | null } {
    const { attributes } = this.metric;
    const rule = this.#rule;
    const isOfService = isServiceRule(rule);
    const overSeconds = isOfService ? windowSecondsOf(rule, false) : this.#overSeconds;
    const valueOf = (key: string): string | undefined => {
      if (key === 'metric')
        return isOfService ? describeSubject(rule, this.metric.unit) : metricId(withoutReplicaNumber(this.metric));
      if (key === 'value') return value;
      if (key === 'over') return formatSpan(overSeconds).replace(/ 00 \w+$/, '');
      const attribute = attributeOf(attributes, key) ?? (isOfService ? selectedValueOf(rule, key) : undefined);
      if (key === 'time') return attribute ?? formatTimestamp(this.#newest);
      return key === 'reason' ? (attribute ?? reason) : attribute;
    };
    const values = new Map([['value', value]]);
    let isComplete = true;
    const text = this.#rule.text.replaceAll(/\{([^{}]+)\}/g, (placeholder, key: string) => {
      const filled = valueOf(key);
      if (filled === undefined) isComplete = false;
      else values.set(key, filled);
      return filled ?? placeholder;
    });
    return { text, values: isComplete ? values : null };
  }
}

/** The value of a whole service has no labels but `service`, so a placeholder takes the patterns of `where`. */
function selectedValueOf({ where = {} }: Rule, label: string): string | undefined {
  return Object.hasOwn(where, label) ? where[label]?.join(' or ') : undefined;
}

/** Removes the rounding errors of sums, so that a value equal to the threshold does not appear to cross it. */
function rounded(value: number): number {
  return Number(value.toPrecision(10));
}

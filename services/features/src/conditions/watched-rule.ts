/** Tracks one rule with all its series, including series that have vanished. */
import { formatTimestamp } from '@starling/contract';
import { metricId, type MetricDefinition, type Now } from '@starling/gossip';
import type { Reading } from '../feature.js';
import { Judgement, type JudgementState } from './judgement.js';
import type { Condition } from './record.js';
import type { Rule } from './rules.js';
import { findUnusedPatterns, selects } from './selection.js';

export interface SavedSeries extends JudgementState {
  readonly metric: MetricDefinition;
  /** Unix time; null unless the series is reported as having no value. */
  readonly missingSinceMs: number | null;
  readonly sources?: Reading['sources'];
  readonly identity?: Reading['identity'];
}

export interface WatchedSeries {
  readonly judgement: Judgement;
  readonly sources: Reading['sources'];
  readonly identity: Reading['identity'];
  missingSinceMs: number | null;
  hasValue: boolean;
  /** When the series first lacked a value without a known reason, such as a failed source. */
  gap: Now | null;
  /** True until the series has its first value since the node started. */
  isAwaited: boolean;
}

/** A script may be rewriting its file, so a shorter gap is not reported. */
const gapMs = 15_000;
/** After a start, sources may need this long for their first answer. */
const firstValueMs = 30_000;
/** After a start, a series whose source is not known is awaited this long while any source has failed. */
const unknownSourceMs = 300_000;
/** Maximum number of missing series that one rule remembers, so that ever-changing labels cannot fill the memory. */
const maxMissing = 1_000;
const missingAdvice = 'If that is intended, change the rule, for example with "optional" or "except"';

export class WatchedRule {
  readonly name: string;
  #rule: Rule;
  /** The key is the `metricId` of the series. */
  readonly #series = new Map<string, WatchedSeries>();
  /** The new ids of the series that were renamed in the last update, by their old ids. */
  readonly #renamed = new Map<string, string>();
  /** Time of the first complete readings under this rule, on the monotonic clock; null until then. */
  #startedAtMs: number | null = null;
  #isSettled = false;
  /**
   * Whether the rule was unmatched before a restart or a rule change. If so, the rule is reported without a new wait,
   * which would resolve the finding and then fire it again.
   */
  #wasUnmatched: boolean;

  constructor(name: string, rule: Rule, saved: readonly SavedSeries[] = [], wasUnmatched = false) {
    this.#wasUnmatched = wasUnmatched;
    this.name = name;
    this.#rule = rule;
    for (const { metric, missingSinceMs, sources, identity, ...state } of saved) {
      const applied = [rule, rule.fallback].find((one) => one !== undefined && selects(one, metric));
      if (applied === undefined) continue;
      const judgement = new Judgement(name, applied, metric, state);
      this.#series.set(metricId(metric), {
        judgement,
        sources,
        identity,
        missingSinceMs,
        gap: null,
        hasValue: false,
        isAwaited: true,
      });
    }
  }

  get rule(): Rule {
    return this.#rule;
  }

  get series(): readonly WatchedSeries[] {
    return [...this.#series.values()];
  }

  /** Whether the rule, or one pattern of its `where`, should have a series by now, and has none. */
  get isUnmatched(): boolean {
    if (!(this.#isSettled || this.#wasUnmatched) || this.#rule.expectsValues !== true) return false;
    return !this.#hasOwnSeries || this.unusedPatterns.length > 0;
  }

  /** The patterns of `where` that match nothing, although other patterns of the rule match. */
  get unusedPatterns(): string[] {
    if (this.#rule.where === undefined || !this.#hasOwnSeries) return [];
    return findUnusedPatterns(
      this.#rule.where,
      this.series.map(({ judgement }) => judgement.metric),
    );
  }

  get #hasOwnSeries(): boolean {
    return this.series.some(({ judgement }) => judgement.rule !== this.#rule.fallback);
  }

  /** Returns the evaluation of the series that had this condition; undefined if the rule no longer has the series. */
  judgementOf({ metric }: Condition): Judgement | undefined {
    return this.#series.get(this.#renamed.get(metric) ?? metric)?.judgement;
  }

  metricOf(id: string): MetricDefinition | undefined {
    return this.#series.get(id)?.judgement.metric;
  }

  /** Applies a changed rule, and forgets the series that have vanished or that the rule no longer selects. */
  changeRule(rule: Rule): void {
    this.#wasUnmatched = this.isUnmatched;
    this.#rule = rule;
    this.#startedAtMs = null;
    this.#isSettled = false;
    for (const [id, { judgement, missingSinceMs }] of this.#series) {
      const applied = [rule, rule.fallback].find((one) => one !== undefined && selects(one, judgement.metric));
      if (applied === undefined || missingSinceMs !== null) this.#series.delete(id);
      else judgement.changeRule(applied);
    }
  }

  /** `readingsOf` returns the readings with this name. */
  update(readingsOf: (name: string) => readonly Reading[], context: UpdateContext): void {
    const { fallback } = this.#rule;
    this.#renamed.clear();
    const readings = new Map<string, Reading>();
    this.#judge(this.#rule, readingsOf, readings, context);
    if (fallback !== undefined && !this.#hasOwnSeries) this.#judge(fallback, readingsOf, readings, context);
    if (context.isComplete) this.#findGaps(readings, context);
  }

  conditions(): Condition[] {
    const conditions: Condition[] = [];
    const missing: { readonly metric: string; readonly sinceMs: number }[] = [];
    for (const [metric, { judgement, missingSinceMs: sinceMs }] of this.#series) {
      const { condition } = judgement;
      if (sinceMs !== null && judgement.rule.expectsValues === true) missing.push({ metric, sinceMs });
      if (condition === null) continue;
      const remark = sinceMs === null ? '' : ` (no value since ${formatTimestamp(sinceMs / 1_000)})`;
      conditions.push({ ...condition, text: condition.text + remark });
    }
    const [first] = missing.sort((a, b) => a.sinceMs - b.sinceMs);
    if (first === undefined) return conditions;
    const subject = missing.length === 1 ? first.metric : `${missing.length} series, such as ${first.metric}`;
    // This condition has no timeout, because its end would be shown as "Resolved".
    const text = `The rule ${this.name} no longer gets a value for ${subject}. ${missingAdvice}`;
    const id = `no-data:${this.name}`;
    return [...conditions, { ...first, id, severity: 'warning', value: missing.length, threshold: 0, text }];
  }

  /** Returns the series to save across a restart. Series with a condition come first. */
  save(): SavedSeries[] {
    return this.series
      .filter(({ judgement }) => judgement.condition !== null || judgement.rule.expectsValues === true)
      .map(({ judgement, missingSinceMs, sources, identity }) => ({
        metric: judgement.metric,
        missingSinceMs,
        sources,
        identity,
        ...judgement.state,
      }))
      .sort((a, b) => Number(b.condition !== null) - Number(a.condition !== null));
  }

  #judge(
    rule: Rule,
    readingsOf: (name: string) => readonly Reading[],
    seen: Map<string, Reading>,
    { now, failedSources }: UpdateContext,
  ): void {
    for (const reading of readingsOf(rule.metric)) {
      const { metric, value, reason, sources, identity } = reading;
      if (!selects(rule, metric)) continue;
      const id = metricId(metric);
      if (seen.has(id) || this.#awaitsOtherSource(id, reading, failedSources)) continue;
      seen.set(id, reading);
      if (identity !== undefined && !this.#series.has(id)) this.#continueRenamed(rule, reading);
      const known = this.#series.get(id)?.judgement;
      if (known === undefined && reading.isUnmeasurable === true) continue;
      const isSame = known?.metric.type === metric.type && known.metric.unit === metric.unit;
      const judgement = isSame ? known : new Judgement(this.name, rule, metric, known?.state);
      const series = { judgement, sources, identity, missingSinceMs: null, gap: null };
      if (value !== undefined && Number.isFinite(value)) {
        judgement.add(value, reason, now);
        this.#series.set(id, { ...series, hasValue: true, isAwaited: false });
      } else if (known === undefined) {
        this.#series.set(id, { ...series, hasValue: false, isAwaited: true });
      }
    }
  }

  /** Moves the state of a series to its new name, if the same thing was measured under another name. */
  #continueRenamed(rule: Rule, { metric, identity }: Reading): void {
    const [id, series] =
      [...this.#series].find(
        ([, other]) => other.identity === identity && other.judgement.metric.name === metric.name,
      ) ?? [];
    if (id === undefined || series === undefined) return;
    this.#series.delete(id);
    this.#renamed.set(id, metricId(metric));
    const { condition, baseline } = series.judgement.state;
    const state = { baseline, condition: condition && { ...condition, metric: metricId(metric) } };
    this.#series.set(metricId(metric), { ...series, judgement: new Judgement(this.name, rule, metric, state) });
  }

  /**
   * Returns true if the reading must be ignored: after a restart, a second exporter of the same series must not resolve
   * a condition whose own exporter has not answered yet.
   */
  #awaitsOtherSource(id: string, reading: Reading, failedSources: ReadonlySet<string>): boolean {
    const { isAwaited = false, judgement, sources: [source] = [] } = this.#series.get(id) ?? {};
    if (!isAwaited || judgement?.condition === null || source === undefined || source === reading.sources?.[0])
      return false;
    return !this.#isSettled || failedSources.has(source);
  }

  #findGaps(readings: ReadonlyMap<string, Reading>, { now, failedSources }: UpdateContext): void {
    this.#startedAtMs ??= now.monotonicMs;
    this.#isSettled = now.monotonicMs - this.#startedAtMs >= firstValueMs;
    const mayAnyReturn = failedSources.size > 0 && now.monotonicMs - this.#startedAtMs < unknownSourceMs;
    let missing = 0;
    for (const [id, series] of this.#series) {
      const reading = readings.get(id);
      if (Number.isFinite(reading?.value)) continue;
      const { judgement, isAwaited, sources } = series;
      judgement.interrupt();
      series.hasValue = false;
      if (isAwaited && !this.#isSettled) continue;
      const mayReturn = isAwaited && (sources?.some((source) => failedSources.has(source)) ?? mayAnyReturn);
      if (judgement.rule.expectsValues !== true) {
        if (reading === undefined && !mayReturn) this.#series.delete(id);
        if (reading === undefined || judgement.condition === null) continue;
      }
      // Skip series whose source has failed: the rule `source-failed` reports the source, with the reason.
      if (reading?.reason !== undefined || mayReturn) continue;
      series.gap ??= now;
      if (now.monotonicMs - series.gap.monotonicMs >= gapMs) series.missingSinceMs ??= Math.round(series.gap.wallMs);
      missing += 1;
      if (missing > maxMissing) this.#series.delete(id);
    }
  }
}

export interface UpdateContext {
  readonly now: Now;
  /** Whether the readings are all that this machine has. */
  readonly isComplete: boolean;
  /**
   * The failed sources, named as in `Reading.sources`. A source that has not answered since the start has no readings.
   */
  readonly failedSources: ReadonlySet<string>;
}

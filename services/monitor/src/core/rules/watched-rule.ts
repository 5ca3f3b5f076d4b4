/** Tracks one rule with all its series, including series that have vanished. */
import { groupBy } from '@starling/contract';
import { metricId, metricIdOf, type MetricDefinition, type Now } from '@starling/gossip';
import { isOfApplication } from '@starling/telemetry/machine';
import type { Reading } from '@starling/telemetry/feature';
import { Judgement, type JudgementState } from './judgement.ts';
import { type Condition, maxConditions, writtenLabelsOf } from '@starling/telemetry/records';
import { withoutValueSince } from './missing-values.ts';
import { countAlwaysTracked, isAlwaysTracked, mayNeedTracking, needsTracking, type PairBudget } from './pair-budget.ts';
import { isRecorded } from './recorded-readings.ts';
import { oneForEachId } from './replica-readings.ts';
import type { Rule } from './rules.ts';
import { SelectedReadings } from './selected-readings.ts';
import { findUnusedParts, tracks } from './selection.ts';
import { isServiceRule } from './services/question.ts';
import { countsSameEvents, ServiceValues } from './services/service-values.ts';
import type { UpdateContext } from './update-context.ts';

export interface SavedSeries extends JudgementState {
  readonly metric: MetricDefinition;
  /** Unix time since which the series has had no value; null unless the series is reported as missing. */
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
  /**
   * The time since which the series has had no value. Null if the series has a value, or if its source, such as an
   * exporter, is known to be failing.
   */
  gap: Now | null;
  /** True until the series has its first value since the node started. */
  isAwaited: boolean;
}

/** A series is reported as missing only after this long, since a script may just be rewriting its metrics file. */
const gapMs = 15_000;
/** After the node starts, exporters and other metric sources get this long to deliver their first values. */
const firstValueMs = 30_000;
/**
 * After this node restarts, a series may be absent only because its exporter is not up yet. Sometimes it is unknown
 * which exporter provides a series. While any exporter is failing, such a series gets this long to return before it is
 * reported as missing.
 */
const unknownSourceMs = 300_000;
/** Maximum number of missing series that one rule remembers, so that ever-changing labels cannot fill the memory. */
const maxMissing = 1_000;
/** Services and sites are discovered first, so their first values may take minutes. */
const recordedName = /^starling\.(?:service|site|check)\./;
const missingAdvice = 'If that is intended, change the rule, for example with "optional" or "except"';

export class WatchedRule {
  readonly name: string;
  #rule: Rule;
  /** The tracked series, by series id. */
  readonly #series = new Map<string, WatchedSeries>();
  /** The newest readings. A series that is among them but not tracked has no state of its own (pair-budget.ts). */
  #selected = SelectedReadings.none;
  /** The number of series that are tracked only because they fire, have fired lately or lack a value. */
  #faultyCount = 0;
  /** The id of the origin whose series do not fit in the budget; null while the rule is evaluated. */
  #refusedOrigin: string | null = null;
  /** The windows of a rule with a quantile, a share or a sum. */
  #serviceValues: ServiceValues | null = null;
  /** The number of series that fire or lack a value, and that the budget has no room to track. */
  leftOutCount = 0;
  /** The new ids of the series that were renamed in the last update, by their old ids. */
  readonly #renamed = new Map<string, string>();
  /** The ids of the tracked series by their identities. An update builds this index when it first needs it. */
  #idsByIdentity: ReadonlyMap<Reading['identity'], readonly string[]> | null = null;
  /**
   * When all metrics were first measured after this rule was loaded or edited, by the monotonic clock; null until then.
   */
  #startedAtMs: number | null = null;
  #isSettled = false;
  /** True during the first minutes after this rule was loaded or edited. */
  #isEarly = true;
  /**
   * True if the warning "this rule matches no series" was active before a restart or an edit. The warning then
   * continues at once, so that it does not resolve and fire again.
   */
  #wasUnmatched: boolean;

  constructor(name: string, rule: Rule, saved: readonly SavedSeries[] = [], wasUnmatched = false) {
    this.#wasUnmatched = wasUnmatched;
    this.name = name;
    this.#rule = rule;
    for (const { metric, missingSinceMs, sources, identity, ...state } of saved) {
      const applied = [rule, rule.fallback].find((one) => one !== undefined && tracks(one, metric));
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

  /** True if the rule does not fit in the budget, and is not evaluated. */
  get isRefused(): boolean {
    return this.#refusedOrigin !== null;
  }

  get seriesCount(): number {
    return this.#series.size + this.#untrackedCount;
  }

  /** The series that the rule itself selects, without the series of its fallback. */
  get ownMetrics(): MetricDefinition[] {
    if (isServiceRule(this.#rule)) return this.#serviceValues?.metrics ?? [];
    return [...this.#ownTracked.map(({ judgement }) => judgement), ...this.#untracked].map(({ metric }) => metric);
  }

  get ownCount(): number {
    return isServiceRule(this.#rule) ? this.ownMetrics.length : this.#ownTracked.length + this.#untrackedCount;
  }

  get #ownTracked(): WatchedSeries[] {
    return this.#tracked.filter(({ judgement }) => judgement.rule !== this.#rule.fallback);
  }

  get #untracked(): IteratorObject<Reading> {
    return this.#selected.measurable.values().filter(({ metric }) => !this.#series.has(metricId(metric)));
  }

  get #untrackedCount(): number {
    const { measurable } = this.#selected;
    return this.#series.keys().reduce((count, id) => count - Number(measurable.has(id)), measurable.size);
  }

  get #tracked(): WatchedSeries[] {
    return [...this.#series.values()];
  }

  /** Returns all tracked series, and at most `maxUntracked` other series with a state that is made for the caller. */
  listSeries(maxUntracked: number): WatchedSeries[] {
    const untracked = this.#untracked.take(maxUntracked).map((reading) => {
      const series = this.#newSeries(reading);
      // Without a time window, the value does not depend on the time.
      if (series.judgement.canEvaluate(reading.value))
        series.judgement.add(reading.value, reading, { monotonicMs: 0, wallMs: 0 });
      return series;
    });
    return [...this.#series.values(), ...untracked];
  }

  /**
   * True if the rule, or one pattern of its `where` filter, matches no series although the metric sources have had time
   * to deliver their first values.
   */
  get isUnmatched(): boolean {
    if (this.isRefused) return false;
    const hasWaited = recordedName.test(this.#rule.metric) ? !this.#isEarly : this.#isSettled;
    if (!(hasWaited || this.#wasUnmatched) || this.#rule.expectsValues !== true) return false;
    return !this.#hasOwnSeries || this.unusedPatterns.length > 0;
  }

  /** The patterns of the rule's `where` filter that match no series, although other patterns do. */
  get unusedPatterns(): string[] {
    const metrics = (this.#rule.where ?? this.#rule.share) === undefined ? [] : this.ownMetrics;
    return metrics.length === 0 ? [] : findUnusedParts(this.#rule, metrics);
  }

  get #hasOwnSeries(): boolean {
    return this.#selected.measurable.size > 0 || this.#ownTracked.length > 0;
  }

  /**
   * Returns the evaluation state of the series that fired this condition; undefined if the rule no longer has that series.
   */
  judgementOf({ metric }: Condition): Judgement | undefined {
    return this.#series.get(this.#renamed.get(metric) ?? metric)?.judgement;
  }

  metricOf(id: string): MetricDefinition | undefined {
    return this.#series.get(id)?.judgement.metric;
  }

  /**
   * Switches to an edited version of the rule. Forgets the series that are missing, and the series that the edited rule
   * does not select.
   */
  changeRule(rule: Rule): void {
    this.#wasUnmatched = this.isUnmatched;
    if (!countsSameEvents(this.#rule, rule)) this.#serviceValues = null;
    this.#rule = rule;
    this.#startedAtMs = null;
    this.#isSettled = false;
    this.#isEarly = true;
    for (const [id, { judgement, missingSinceMs }] of this.#series) {
      const applied = [rule, rule.fallback].find((one) => one !== undefined && tracks(one, judgement.metric));
      if (applied === undefined || missingSinceMs !== null) this.#series.delete(id);
      else judgement.changeRule(applied);
    }
    this.#selected = new SelectedReadings([...this.#untracked].filter(({ metric }) => tracks(rule, metric)));
  }

  /** Takes the rule's part of the budget, or refuses the rule. Only a complete measurement of the same origin ends a refusal. */
  admit({ index, budget, isComplete, origin }: UpdateContext): void {
    const refused = this.#refusedOrigin;
    if (refused !== null && (!isComplete || (refused !== origin.id && origin.presentIds.has(refused)))) return;
    const rule = this.#rule;
    // The candidates count even if the rule is then refused, which bounds the time of this check too.
    const fits =
      budget.examine(rule, index.candidatesOf(rule).length) &&
      budget.track(countAlwaysTracked(rule, index.selectedBy(rule)));
    this.#refusedOrigin = fits ? null : origin.id;
    if (fits) return;
    this.#serviceValues = null;
    this.#series.clear();
    this.#selected = SelectedReadings.none;
    this.#faultyCount = this.leftOutCount = 0;
  }

  /** Counts the faulty series that the rule tracks already. Call this method after all rules have been admitted. */
  keepFaulty(budget: PairBudget): void {
    budget.keep(this.#faultyCount);
  }

  /** Evaluates the rule against a new measurement. */
  update(context: UpdateContext): void {
    const { isComplete, index } = context;
    const { fallback } = this.#rule;
    this.#renamed.clear();
    this.#idsByIdentity = null;
    if (isComplete) this.leftOutCount = 0;
    const own = this.#ownReadings(context);
    // Most rules have no series in the frequent measurements.
    if (!isComplete && own.all.length === 0 && fallback === undefined) return;
    if (isComplete) this.#trackVanished(own, context);
    const readings = new Map<string, Reading>();
    this.#judge(this.#rule, this.#needingState(own, context), readings, context);
    this.#selected = isComplete ? own : this.#selected.updatedBy(own);
    if (fallback !== undefined && !this.#hasOwnSeries)
      this.#judge(fallback, index.selectedBy(fallback).all, readings, context);
    this.#shareStarts();
    if (!isComplete) return;
    this.#findGaps(readings, context);
    const isFaulty = ({ judgement: { rule, metric }, identity }: WatchedSeries): boolean =>
      !isAlwaysTracked(rule, { metric, identity });
    this.#faultyCount = this.#tracked.filter(isFaulty).length;
  }

  conditions(): Condition[] {
    const conditions: Condition[] = [];
    const missing: { readonly metric: string; readonly sinceMs: number }[] = [];
    for (const [metric, { judgement, missingSinceMs: sinceMs }] of this.#series) {
      const { condition } = judgement;
      if (sinceMs !== null && judgement.rule.expectsValues === true) missing.push({ metric, sinceMs });
      if (condition === null) continue;
      conditions.push(sinceMs === null ? condition : withoutValueSince(condition, sinceMs));
    }
    const [first] = missing.sort((a, b) => a.sinceMs - b.sinceMs);
    if (first === undefined) return oneForEachId(conditions);
    const subject = missing.length === 1 ? first.metric : `${missing.length} series, such as ${first.metric}`;
    // Keep the "no data" condition firing for as long as the series is missing. A timeout would send a false "Resolved"
    // message.
    const text = `The rule ${this.name} no longer gets a value for ${subject}. ${missingAdvice}`;
    const id = `no-data:${this.name}`;
    const facts = { value: subject, rule: this.name };
    return [
      ...oneForEachId(conditions),
      { ...first, id, severity: 'warning', value: missing.length, threshold: 0, text, facts },
    ];
  }

  /** The number of series that are worth saving across a restart. */
  get savedCount(): number {
    return this.#tracked.filter(isWorthSaving).length + (this.#rule.expectsValues === true ? this.#untrackedCount : 0);
  }

  /** Returns at most `limit` series to save across a restart. Series with a firing condition come first. */
  save(limit: number): SavedSeries[] {
    const untracked = this.#untracked.take(this.#rule.expectsValues === true ? limit : 0);
    return [...this.#tracked.filter(isWorthSaving), ...untracked.map((reading) => this.#newSeries(reading))]
      .sort((a, b) => Number(b.judgement.condition !== null) - Number(a.judgement.condition !== null))
      .slice(0, limit)
      .map(({ judgement, missingSinceMs, sources, identity }) => ({
        metric: judgement.metric,
        missingSinceMs,
        sources,
        identity,
        ...judgement.state,
      }));
  }

  /** A rule of whole services gets one reading for each service, and needs a complete measurement for that. */
  #ownReadings({ index, isComplete, origin, now }: UpdateContext): SelectedReadings {
    const rule = this.#rule;
    if (!isServiceRule(rule)) return index.selectedBy(rule);
    if (!isComplete) return SelectedReadings.none;
    const selected = [...index.selectedBy(rule).byId.values()];
    this.#serviceValues ??= new ServiceValues();
    return new SelectedReadings(this.#serviceValues.update(rule, selected, origin, now.monotonicMs));
  }

  /** Returns the readings of the series that have a state or get one. Most pairs have a good value, and end here. */
  #needingState(selected: SelectedReadings, context: UpdateContext): readonly Reading[] {
    const { all, byId, hasRepeatedIds } = selected;
    const rule = this.#rule;
    const needing = new Set<string>(this.#series.keys().filter((id) => byId.has(id)));
    for (const reading of mayNeedTracking(rule, selected)) {
      const id = metricId(reading.metric);
      if (needing.has(id)) continue;
      if (isAlwaysTracked(rule, reading) || this.#isIgnored(id, reading) || this.#takeRoom(context)) needing.add(id);
    }
    const isNeeded = ({ metric }: Reading): boolean => needing.has(metricId(metric));
    // A renamed series may take the id of another series, so the order of the measurement matters.
    const needsOrder = hasRepeatedIds || needing.size === byId.size;
    return needsOrder ? all.filter(isNeeded) : Array.from(needing, (id) => byId.get(id) as Reading);
  }

  /** A series that cannot be measured counts only if the rule has known it. */
  #isIgnored(id: string, { isUnmeasurable }: Reading): boolean {
    return isUnmeasurable === true && !this.#series.has(id) && !this.#selected.measurable.has(id);
  }

  #judge(rule: Rule, readings: readonly Reading[], seen: Map<string, Reading>, context: UpdateContext): void {
    for (const reading of readings) {
      const id = metricId(reading.metric);
      if (seen.has(id) || this.#awaitsOtherSource(id, reading, context.failedSources)) continue;
      seen.set(id, reading);
      if (!this.#series.has(id) || this.#inheritsCondition(id, reading)) this.#continueRenamed(rule, reading);
      if (this.#isIgnored(id, reading) || (rule === this.#rule && this.#dropsState(id, reading, context.now))) continue;
      this.#addReading(rule, id, reading, context.now);
    }
  }

  /** Drops the state of a series that has been good for long enough, and returns true if it has done so. */
  #dropsState(id: string, reading: Reading, { monotonicMs }: Now): boolean {
    if (needsTracking(this.#rule, reading)) return false;
    return this.#series.get(id)?.judgement.isBlank(monotonicMs) === true && this.#series.delete(id);
  }

  /** Returns true if one more faulty series may be tracked. Each rule may track as many as a node can publish. */
  #takeRoom({ budget, isComplete }: UpdateContext): boolean {
    const hasRoom = budget.track(1) || this.#faultyCount < maxConditions;
    if (hasRoom) this.#faultyCount += 1;
    else if (isComplete) this.leftOutCount += 1;
    return hasRoom;
  }

  #addReading(rule: Rule, id: string, reading: Reading, now: Now): void {
    const { metric, value, sources, identity } = reading;
    const earlier = this.#selected.measurable.get(id);
    if (earlier !== undefined && !this.#series.has(id) && rule === this.#rule)
      this.#series.set(id, this.#newSeries(earlier));
    const series = this.#series.get(id);
    const known = series?.judgement;
    const isSame = known !== undefined && isSameKind(known.metric, metric);
    const judgement = isSame ? known : new Judgement(this.name, rule, metric, known?.state);
    const hasValue = judgement.canEvaluate(value);
    if (hasValue) judgement.add(value, reading, now);
    if (!hasValue && series !== undefined) return;
    const state = { judgement, sources, identity, missingSinceMs: null, gap: null, hasValue, isAwaited: !hasValue };
    // A new object for each measurement would outlive the young generation, and the heap would grow by 100 MiB.
    if (series === undefined) this.#series.set(id, state);
    else Object.assign(series, state);
  }

  #newSeries({ metric, value, sources, identity }: Reading): WatchedSeries {
    const judgement = new Judgement(this.name, this.#rule, metric);
    const hasValue = judgement.canEvaluate(value);
    return { judgement, sources, identity, missingSinceMs: null, gap: null, hasValue, isAwaited: false };
  }

  /** Tracks the untracked series that a complete measurement lacks, so that they can be reported as missing. */
  #trackVanished(present: SelectedReadings, context: UpdateContext): void {
    if (this.#rule.expectsValues !== true) return;
    for (const reading of present.vanishedSince(this.#selected)) {
      const id = metricId(reading.metric);
      if (this.#series.has(id) || isAlwaysTracked(this.#rule, reading)) continue;
      if (this.#takeRoom(context)) this.#series.set(id, this.#newSeries(reading));
    }
  }

  /** The replicas share one alert, whose start must not change when the first of them recovers. */
  #shareStarts(): void {
    const firing: Judgement[] = [];
    for (const { judgement } of this.#series.values()) if (judgement.condition !== null) firing.push(judgement);
    for (const alike of groupBy(firing, ({ condition }) => condition?.id).values()) {
      const sinceMs = Math.min(...alike.map(({ condition }) => condition?.sinceMs ?? Infinity));
      for (const judgement of alike) judgement.backdate(sinceMs);
    }
  }

  /** Returns true if a replica with a firing condition has taken the number of a replica without a condition. */
  #inheritsCondition(id: string, { replica, identity }: Reading): boolean {
    const present = this.#series.get(id);
    if (!replica || present?.identity === identity || present?.judgement.condition !== null) return false;
    return this.#idsWith(identity).some((other) => this.#series.get(other)?.judgement.condition !== null);
  }

  #idsWith(identity: Reading['identity']): string[] {
    if (identity === undefined) return [];
    const identityOf = (id: string): Reading['identity'] => this.#series.get(id)?.identity;
    this.#idsByIdentity ??= Map.groupBy(this.#series.keys(), identityOf);
    return (this.#idsByIdentity.get(identity) ?? []).filter((id) => identityOf(id) === identity);
  }

  /** If a known series reappears under a new name, moves its state and its condition to the new name. */
  #continueRenamed(rule: Rule, { metric, identity }: Reading): void {
    const id = this.#formerIdOf(metric, identity);
    const series = id === undefined ? undefined : this.#series.get(id);
    if (id === undefined || series === undefined) return;
    this.#series.delete(id);
    this.#renamed.set(id, metricId(metric));
    const { condition, baseline } = series.judgement.state;
    const state = { baseline, condition: condition && { ...condition, metric: metricId(metric) } };
    this.#series.set(metricId(metric), { ...series, judgement: new Judgement(this.name, rule, metric, state) });
  }

  #formerIdOf({ name, attributes }: MetricDefinition, identity: Reading['identity']): string | undefined {
    const formerId = this.#idsWith(identity).find((id) => this.metricOf(id)?.name === name);
    const written = writtenLabelsOf(attributes);
    // A condition that was stored before its series was masked has the written labels.
    return formerId ?? (written && metricIdOf(name, { ...attributes, ...written }));
  }

  /**
   * Returns true if a reading must be ignored because it comes from the wrong exporter. Two exporters may offer the
   * same series. After this node restarts, a firing condition waits for a value from the exporter that caused the condition, so
   * that the other exporter cannot resolve it.
   */
  #awaitsOtherSource(id: string, reading: Reading, failedSources: ReadonlySet<string>): boolean {
    const { isAwaited = false, judgement, sources: [source] = [] } = this.#series.get(id) ?? {};
    if (!isAwaited || judgement?.condition === null || source === undefined || source === reading.sources?.[0])
      return false;
    return !this.#isSettled || failedSources.has(source);
  }

  // oxlint-disable-next-line complexity
  #findGaps(readings: ReadonlyMap<string, Reading>, { now, failedSources }: UpdateContext): void {
    this.#startedAtMs ??= now.monotonicMs;
    this.#isSettled = now.monotonicMs - this.#startedAtMs >= firstValueMs;
    const isEarly = now.monotonicMs - this.#startedAtMs < unknownSourceMs;
    this.#isEarly = isEarly;
    const mayAnyReturn = failedSources.size > 0 && isEarly;
    let missing = 0;
    for (const [id, series] of this.#series) {
      const reading = readings.get(id);
      if (series.judgement.canEvaluate(reading?.value)) continue;
      const { judgement, isAwaited, sources } = series;
      judgement.interrupt();
      series.hasValue = false;
      if (this.#hasLeftWithService(id, series, reading, isEarly)) continue;
      if (isAwaited && !this.#isSettled) continue;
      const mayReturn = isAwaited && (sources?.some((source) => failedSources.has(source)) ?? mayAnyReturn);
      if (judgement.rule.expectsValues !== true) {
        if (reading === undefined && !mayReturn) this.#series.delete(id);
        if (reading === undefined || judgement.condition === null) continue;
      }
      // Do not report a series as missing if its source has failed. The rule `source-failed` already reports that.
      if (reading?.reason !== undefined || mayReturn) continue;
      series.gap ??= now;
      if (now.monotonicMs - series.gap.monotonicMs >= gapMs) series.missingSinceMs ??= Math.round(series.gap.wallMs);
      missing += 1;
      if (missing > maxMissing) this.#series.delete(id);
    }
  }

  /**
   * Forgets the series of a service or a site that has left this machine, which is no missing data. After a restart of
   * the node, the service first gets time to start.
   */
  #hasLeftWithService(id: string, series: WatchedSeries, reading: Reading | undefined, isEarly: boolean): boolean {
    if (reading !== undefined || !(isOfApplication(series.sources) || isRecorded(series.sources))) return false;
    if (!series.isAwaited || !isEarly) this.#series.delete(id);
    return true;
  }
}

function isWorthSaving({ judgement }: WatchedSeries): boolean {
  return judgement.condition !== null || judgement.rule.expectsValues === true;
}

/** A restored series lacks its written labels, so the first reading replaces its definition. */
function isSameKind(known: MetricDefinition, read: MetricDefinition): boolean {
  const lacksLabels = writtenLabelsOf(known.attributes) === undefined && writtenLabelsOf(read.attributes) !== undefined;
  return known.type === read.type && known.unit === read.unit && !lacksLabels;
}

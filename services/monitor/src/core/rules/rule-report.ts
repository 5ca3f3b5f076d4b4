/** Describes a node's rules and the series that they match, for `starling rules` and the API. */
import type { NodeStatus } from '@starling/contract';
import { metricId, type MetricDefinition } from '@starling/gossip';
import type { RuleInfo } from '@starling/monitor/api';
import { suggestName } from '@starling/runtime';
import { describeBudgetCut } from './condition-monitor.ts';
import { MetricCatalog } from './metric-catalog.ts';
import { ruleOf } from './overflow.ts';
import { findRestingSeries, type StoredSeriesOf } from './resting-series.ts';
import { mismatchSeparator, type RuleSummaries } from './rules-record.ts';
import { type AttributeFilter, defaultRules, type Rule, type Rules } from './rules.ts';
import { findUnusedParts, findUnusedPatterns, isOfMetric, selects } from './selection.ts';
import { describeQuestion, seriesNamesOf } from './services/question.ts';
import type { WatchedSeries, WatchedRule } from './watched-rule.ts';

type Match = RuleInfo['matches'][number];

const defaults: ReadonlyMap<string, Rule> = new Map(Object.entries(defaultRules as Rules));
/** Maximum number of series that a response lists for one rule. */
const maxMatches = 1_000;
/** If a response would list more series than this, the rules share this number equally. */
const maxMatchesOfAllRules = 20_000;

/** Returns a rule in one line, such as `age of backup_timestamp_seconds where job=home above 90000`. */
export function describeRule(rule: Rule): string {
  const { metric, measure, where, except, above, below, critical, overSeconds } = rule;
  const question = measure === undefined ? describeQuestion(rule) : `${measure} of`;
  const filter = (word: string, attributes: AttributeFilter = {}): string[] =>
    Object.entries(attributes).map(([key, list], i) => `${i === 0 ? word : 'and'} ${key}=${list.join('|')}`);
  const threshold = above === undefined ? `below ${below}` : `above ${above}`;
  return [
    ...(question === undefined ? [] : [question]),
    metric,
    ...filter('where', where),
    ...filter('except', except),
    critical === undefined ? threshold : `${threshold}, critical ${critical}`,
    ...(overSeconds !== undefined && Number.isFinite(overSeconds) ? [`over ${describeSeconds(overSeconds)}`] : []),
  ].join(' ');
}

function describeSeconds(seconds: number): string {
  if (seconds === 0 || seconds % 60 !== 0) return `${seconds}s`;
  return seconds % 3_600 === 0 ? `${seconds / 3_600}h` : `${seconds / 60}m`;
}

/** Explains why a rule matches none of the machine's metrics, and suggests the most likely correction. */
export function describeMismatch(rule: Rule, metrics: readonly MetricDefinition[]): string {
  const { metric: name, where = {} } = rule;
  const catalog = MetricCatalog.of(metrics);
  const example = seriesNamesOf(rule).flatMap(
    (one) => catalog.byName.get(one)?.find((series) => isOfMetric(rule, series)) ?? [],
  )[0];
  if (example !== undefined) {
    const unknown = Object.keys(where).find((key) => catalog.valuesOf(example.name, key).size === 0);
    const problem = unknown === undefined ? 'no series is selected' : `there is no attribute ${unknown}`;
    return `${problem}; one series is ${metricId(example)}`;
  }
  if (catalog.byName.has(name)) return `${name} is no ${rule.quantile === undefined ? 'counter' : 'histogram'}`;
  if (/[{([]/.test(name)) return '"metric" takes only a name. Select attributes with "where"';
  const names = new Set(catalog.byName.keys());
  const twin = [...names].find((other) => stemOf(other) === stemOf(name));
  return `there is no metric ${name}${twin === undefined ? suggestName(name, names) : `; did you mean ${twin}?`}`;
}

function describeUnmatched(
  rule: Rule,
  matched: readonly MetricDefinition[],
  metrics: readonly MetricDefinition[],
): string {
  if (matched.length === 0) return describeMismatch(rule, metrics);
  return describeUnusedPatterns(findUnusedParts(rule, matched)).join(mismatchSeparator);
}

function describeUnusedPatterns(patterns: readonly string[]): string[] {
  return patterns.map((pattern) => `no series has ${pattern}`);
}

/** Normalizes a metric name, so that it equals its Prometheus spelling, which has underscores and a unit suffix. */
function stemOf(name: string): string {
  const words = name
    .trim()
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '_');
  return words.replace(/(?:_(?:total|ratio|seconds|bytes|celsius|percent|per_second))+$/, '');
}

/**
 * Summarizes this node's rules for other nodes. The list may be truncated, so rules that match nothing come first, then
 * the user's other rules, then the default rules.
 */
export function summarizeRules(
  rules: readonly WatchedRule[],
  metrics: readonly MetricDefinition[],
  storedSeriesOf: StoredSeriesOf = (): [] => [],
  programSeries: readonly MetricDefinition[] = [],
): RuleSummaries {
  const stored = new Map<string, ReturnType<StoredSeriesOf>>();
  const storedOnce: StoredSeriesOf = (metric) => {
    const series = stored.get(metric) ?? storedSeriesOf(metric);
    stored.set(metric, series);
    return series;
  };
  const allMetrics = programSeries.length === 0 ? metrics : [...metrics, ...programSeries];
  const summaries = rules.map((watched) => {
    const { name, rule, ownCount, isUnmatched } = watched;
    const definition = rule === defaults.get(name) ? '' : describeRule(rule);
    // Resting series also count before the rule has settled, or the other nodes would report the rule after each restart.
    const mayRest = rule.expectsValues === true && (isUnmatched || ownCount === 0);
    const matched = mayRest
      ? [...watched.ownMetrics, ...findRestingSeries(rule, metrics, storedOnce), ...selectedBy(rule, programSeries)]
      : [];
    const mismatch = isUnmatched ? describeUnmatched(rule, matched, allMetrics) : '';
    return { name, definition, series: ownCount || matched.length, mismatch };
  });
  summaries.sort(
    (a, b) =>
      Number(a.mismatch === '') - Number(b.mismatch === '') ||
      Number(a.definition === '') - Number(b.definition === ''),
  );
  return { rules: summaries, omitted: 0 };
}

function selectedBy(rule: Rule, series: readonly MetricDefinition[]): MetricDefinition[] {
  return series.filter((metric) => selects(rule, metric));
}

/** Summarizes the rules that select a series of a program. */
export function summarizeProgramRules(rules: Rules, series: readonly MetricDefinition[]): RuleSummaries {
  const summaries = Object.entries(rules).map(([name, rule]) => ({
    name,
    definition: describeRule(rule),
    series: selectedBy(rule, series).length,
    mismatch: '',
  }));
  return { rules: summaries.filter((summary) => summary.series > 0), omitted: 0 };
}

/** Describes this node's rules, each with all the series that it matches. */
export function reportOwnRules(
  rules: readonly WatchedRule[],
  doubts: ReadonlyMap<string, readonly string[]>,
  metrics: readonly MetricDefinition[],
  programSeries: readonly MetricDefinition[] = [],
): RuleInfo[] {
  const total = rules.reduce((sum, { seriesCount }) => sum + Math.min(seriesCount, maxMatches), 0);
  const limit = total <= maxMatchesOfAllRules ? maxMatches : Math.ceil(maxMatchesOfAllRules / rules.length);
  return rules.map((watched) => {
    const { name, rule, unusedPatterns } = watched;
    const budgetCut = describeBudgetCut(watched);
    const hasOwnSeries = watched.isRefused || watched.ownCount > 0;
    const isUnmatched = rule.expectsValues === true && !hasOwnSeries && selectedBy(rule, programSeries).length === 0;
    const mismatch = isUnmatched ? [describeMismatch(rule, [...metrics, ...programSeries])] : [];
    const named =
      rule.except === undefined || rule === defaults.get(name)
        ? []
        : metrics.filter((metric) => metric.name === rule.metric);
    const unusedExceptions = named.length === 0 ? [] : findUnusedPatterns(rule.except ?? {}, named);
    const rank = ({ state }: Match): number => ['critical', 'warning', 'no-value', 'pending', 'ok'].indexOf(state);
    return {
      name,
      definition: describeRule(rule),
      isDefault: rule === defaults.get(name),
      series: watched.seriesCount,
      doubts: [
        ...(budgetCut === null ? [] : [budgetCut]),
        ...(doubts.get(name) ?? []),
        ...mismatch,
        ...describeUnusedPatterns([...unusedPatterns, ...unusedExceptions]),
      ],
      matches: watched
        .listSeries(limit)
        .map(matchOf)
        .sort((a, b) => rank(a) - rank(b))
        .slice(0, limit),
    };
  });
}

function matchOf({ judgement, hasValue }: WatchedSeries): Match {
  const { metric, condition, valueText } = judgement;
  const state = condition?.severity ?? (hasValue ? (valueText === null ? 'pending' : 'ok') : 'no-value');
  return { metric: metricId(metric), state, value: valueText, text: condition?.text ?? null };
}

/**
 * Describes the rules of another node. Each rule lists only its series with a firing condition, because nodes do not
 * publish which other series a rule matches.
 */
export function reportOtherRules({ rules }: RuleSummaries, conditions: NodeStatus['conditions'] = []): RuleInfo[] {
  return rules.map(({ name, definition, series, mismatch }) => {
    const original = defaults.get(name);
    const notices = conditions.filter(({ id }) => id === `rule-doubtful:${name}` || id === `no-data:${name}`);
    return {
      name,
      definition: definition || (original === undefined ? '' : describeRule(original)),
      isDefault: definition === '',
      series,
      doubts: [...notices.map(({ text }) => text), ...(mismatch === '' ? [] : [mismatch])],
      matches: conditions
        .filter((condition) => ruleOf(condition) === name)
        .map(({ metric = '', severity, text }) => ({ metric, state: severity, value: null, text })),
    };
  });
}

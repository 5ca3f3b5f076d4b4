/** Finds rules that are valid, but cannot do what their author meant. */
import type { Rule } from './rules.ts';
import { isServiceRule } from './services/question.ts';

export interface CheckedRule {
  /**
   * The rule to evaluate. If the user gave an existing rule a threshold that can never be crossed, this rule keeps the
   * earlier threshold.
   */
  readonly rule: Rule;
  /** Warnings about likely mistakes in the rule. Each text completes the sentence "The rule x is doubtful: ". */
  readonly doubts: readonly string[];
}

export interface Range {
  readonly min: number;
  readonly max: number;
}

type Subject = Pick<Rule, 'metric' | 'measure' | 'above' | 'share' | 'sum'>;

/** Matches Starling's built-in metrics whose values are fractions from 0 to 1. */
const ownShare = /^(?:system|starling)\.(?:.*[._])?(?:utilization|ratio|pressure|iowait)(?:$|\.)/;
const ownFlag = /^starling\.(?:source\.failed|filesystem\.read_only)$/;
const userFlag = /(?:^|_)(?:up|healthy)$|^probe_success$/;

/**
 * Checks a rule for likely mistakes. `given` has the fields that the user wrote, and `original` is the rule that the
 * user overrides.
 */
// oxlint-disable-next-line complexity
export function checkRule(rule: Rule, given: Partial<Rule>, original: Rule | undefined): CheckedRule {
  const doubts: string[] = [];
  const isAbove = rule.above !== undefined;
  const direction = isAbove ? 'above' : 'below';
  const isSameMetric = original?.metric === rule.metric;
  const range = rangeOf(rule);
  let checked = rule;
  for (const field of [direction, 'critical'] as const) {
    const threshold = given[field];
    if (threshold === undefined) continue;
    const isNever = isAbove ? threshold >= range.max : threshold <= range.min;
    const isPercent = threshold > 1 && threshold <= 100 && isShare(rule, threshold);
    if (!isNever && !isPercent) continue;
    const kept = isNever && isSameMetric && original[direction] !== undefined ? original[field] : undefined;
    if (kept !== undefined) checked = { ...checked, [field]: kept };
    const problem = isPercent
      ? `is no share from 0 to 1. For ${threshold} %, write ${Number((threshold / 100).toPrecision(10))}`
      : `is never crossed, since no value is ${direction} ${isAbove ? range.max : range.min}`;
    doubts.push(`"${field}": ${threshold} ${problem}${kept === undefined ? '' : `. The default ${kept} applies`}`);
  }
  const threshold = rule[direction] ?? 0;
  const { critical } = given;
  if (doubts.length === 0 && critical !== undefined && (isAbove ? critical < threshold : critical > threshold))
    doubts.push(`"critical": ${critical} has no effect until the value is ${direction} ${threshold}`);
  if (isSameMetric && original[direction] === undefined && given.text === undefined)
    doubts.push(`"${direction}" reverses the default rule, which no longer applies. Give the new rule its own name`);
  if (/timestamp/.test(rule.metric) && (rule.measure ?? 'mean') === 'mean' && threshold > 1 && threshold < 1e9)
    doubts.push(`${rule.metric} is a time. To judge its age, add "measure": "age"`);
  if (rule.metric === 'starling_job_exit_code' && given.overSeconds !== undefined)
    doubts.push('"over" averages the exit codes. To tolerate failed runs, use starling job --failures');
  return { rule: checked, doubts: [...doubts, ...doubtsAboutShare(given), ...doubtsAboutLabels(rule)] };
}

function doubtsAboutLabels(rule: Rule): string[] {
  const known = ['value', 'over', 'metric', 'service', ...Object.keys(rule.where ?? {})];
  return Array.from(isServiceRule(rule) ? rule.text.matchAll(/\{([\w.]+)\}/g) : [], ([, label = '']) => label)
    .filter((label) => !known.includes(label))
    .map((label) => `{${label}} in its text has no value for a whole service. Select one value with "where"`);
}

/** No event would match such a pattern, and a share of zero looks healthy. */
function doubtsAboutShare({ share = {} }: Partial<Rule>): string[] {
  return Object.values(share)
    .flat()
    .filter((pattern) => /\.[.*+]|[|,^$[\\]|^[!<>=~]|^\d00-\d99$/.test(pattern))
    .map((pattern) => `"${pattern}" in "share" is read as plain text. Write * for any text, as in ["5*", "429"]`);
}

/**
 * Returns true if the metric is a fraction from 0 to 1, so that a threshold such as 90 was probably meant as a
 * percentage. Custom metrics named `_ratio` may really exceed 1, so for them only thresholds of 20 or more are
 * suspicious.
 */
export function isShare({ metric, measure, sum }: Subject, threshold: number): boolean {
  if (sum === true) return false;
  if (measure === 'increase' && metric.includes('pressure')) return false;
  const isFar = threshold >= 20;
  if (metric.endsWith('_ratio') && !metric.includes('.')) return isFar;
  return ownShare.test(metric) && (measure !== 'forecast' || isFar);
}

/**
 * Guesses from the metric's name which range of values a rule can see, in order to spot thresholds that are never
 * crossed.
 */
export function rangeOf(rule: Subject): Range {
  if (rule.share !== undefined) return { min: 0, max: 1 };
  const range = rangeOfSeries(rule);
  return rule.sum === true ? { ...range, max: Number.POSITIVE_INFINITY } : range;
}

function rangeOfSeries(rule: Subject): Range {
  const { metric, measure, above = 0 } = rule;
  const any = { min: Number.NEGATIVE_INFINITY, max: Number.POSITIVE_INFINITY };
  if (measure === 'age' || /^starling\.(?:gateway\.)?certificate\.remaining_ratio$/.test(metric)) return any;
  if (measure === 'forecast') return ownShare.test(metric) && isShare(rule, above) ? { ...any, max: 20 } : any;
  if (metric.endsWith('_total')) return { ...any, min: 0 };
  if (metric.includes('pressure') && ownShare.test(metric))
    return { min: 0, max: measure === 'increase' ? any.max : 1 };
  const min = measure === 'rate' || measure === 'increase' ? any.min : 0;
  if (ownShare.test(metric) || ownFlag.test(metric)) return { min, max: 1 };
  return userFlag.test(metric) || /_(?:ratio|bytes|percent)$/.test(metric) ? { ...any, min } : any;
}

/** The three questions that a rule can ask about a whole service: a quantile, a share or a sum. */
import { bucketSuffix, filterOf, percentileName } from '@starling/contract';
import type { AttributeFilter, Rule } from '../rule.ts';

export const serviceFields = ['quantile', 'share', 'sum'] as const;
const countSuffix = '_count';
/** The record of facts cuts a longer text. */
const maxFactLength = 192;

type Question = Pick<Rule, (typeof serviceFields)[number]>;

export function isServiceRule({ quantile, share, sum }: Question): boolean {
  return quantile !== undefined || share !== undefined || sum === true;
}

/**
 * Returns the names that the series of a rule can have. A rule names a histogram without the suffix of its series. A bucket
 * exists only from its first event on, so the count tells a rule with a quantile that an idle histogram exists.
 */
export function seriesNamesOf(rule: Question & Pick<Rule, 'metric'>): string[] {
  if (rule.quantile !== undefined) return [rule.metric + bucketSuffix, rule.metric + countSuffix];
  return isServiceRule(rule) ? [rule.metric, rule.metric + countSuffix] : [rule.metric];
}

/** Returns the time whose events a rule of a service counts. The sum of a gauge needs no such time. */
export function windowSecondsOf({ overSeconds = 0, sum }: Rule, isGauge: boolean): number {
  if (overSeconds > 0 || isGauge) return overSeconds;
  return sum === true ? 60 : 300;
}

/** Returns the words before the name of the metric, such as `p99 of`, or undefined for a rule of single series. */
export function describeQuestion({ quantile, share, sum }: Question): string | undefined {
  if (quantile !== undefined) return `${percentileName(quantile)} of`;
  if (share === undefined) return sum === true ? 'sum of' : undefined;
  return `share of ${describeFilter(share)} in`;
}

/** Returns what a rule measures in each service, such as `the p99 of request_seconds{route=/checkout}`. */
export function describeSubject(rule: Rule, unit: string): string {
  const { service: _service, ...where } = rule.where ?? {};
  const filter = describeFilter(where);
  const question = rule.sum === true && unit.endsWith('/s') ? 'total rate of' : describeQuestion(rule);
  return `the ${question} ${rule.metric}${filter && `{${filter}}`}`;
}

function describeFilter(filter: AttributeFilter): string {
  const labels = Object.entries(filter).map(([label, patterns]) => `${label}=${patterns.join('|')}`);
  return labels.join(',');
}

/** Returns the facts of a condition about a whole service, from which a reader can ask for the chart of the rule's value. */
export function factsOfService(
  { where, except, quantile, share }: Rule,
  service: string,
  isGauge: boolean,
): Record<string, string> {
  const parameterOf = (filter: AttributeFilter): string =>
    Object.entries(filter)
      .map(([label, patterns]) => filterOf(label, patterns))
      .join(',');
  const filter = parameterOf({ ...where, service: [service] });
  return {
    ofService: service,
    ...(except === undefined && filter.length <= maxFactLength && { filter }),
    ...(quantile !== undefined && { quantile: String(quantile) }),
    ...(share !== undefined && { share: parameterOf(share) }),
    ...(isGauge && { combine: 'sum' }),
  };
}

/** Returns why a rule cannot judge a service, or null if the rule is valid or judges single series. */
export function findQuestionError(rule: Rule): string | null {
  const [field, other] = serviceFields.filter((name) => rule[name] !== undefined && rule[name] !== false);
  if (field === undefined) return null;
  if (other !== undefined) return `"${field}" and "${other}" exclude each other. Each of them covers the whole service`;
  if (rule.measure !== undefined) return `"${field}" and "measure" exclude each other`;
  const histogram = rule.metric.replace(field === 'quantile' ? /_(?:bucket|count|sum)$/ : /_bucket$/, '');
  if (histogram !== rule.metric) return `"${field}" needs the name of the histogram itself, ${histogram}`;
  return field === 'share' ? findShareError(rule) : null;
}

function findShareError(rule: Rule): string | null {
  for (const field of ['above', 'below', 'critical'] as const) {
    const threshold = rule[field];
    if (threshold === undefined) continue;
    if (threshold > 1 && threshold <= 100)
      return `"${field}": ${threshold} is no share from 0 to 1. For ${threshold} %, write ${Number((threshold / 100).toPrecision(10))}`;
    const canCross = rule.above === undefined ? threshold > 0 && threshold <= 1 : threshold >= 0 && threshold < 1;
    if (!canCross) return `"${field}": a share lies from 0 to 1, and so cannot cross ${threshold}. For 1 %, write 0.01`;
  }
  return null;
}

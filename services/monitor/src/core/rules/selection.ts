/** Selects the series that a rule evaluates. */
import { bucketLabel, bucketSuffix, withoutTag } from '@starling/contract';
import type { MetricDefinition } from '@starling/gossip';
import { labelWithoutSecrets, quoteLabel } from '@starling/runtime/masking';
import { selectingValuesOf, writtenLabelsOf } from '@starling/telemetry/records';
import type { AttributeFilter, Rule } from './rules.ts';
import { isServiceRule, seriesNamesOf } from './services/question.ts';

type Attributes = MetricDefinition['attributes'];

export function selects(rule: Rule, series: MetricDefinition): boolean {
  const { where, except } = rule;
  const { attributes } = series;
  if (!isOfMetric(rule, series) || (where !== undefined && !fits(where, attributes))) return false;
  return except === undefined || !fits(except, attributes, false);
}

/** Returns true if the series belongs to the rule's metric, and has the kind of values that the rule needs. */
export function isOfMetric(rule: Rule, { name, type, attributes }: MetricDefinition): boolean {
  if (!isServiceRule(rule)) return name === rule.metric;
  if (!seriesNamesOf(rule).includes(name)) return false;
  // A text file also has the buckets as it wrote them, each with the events of all lower buckets.
  if (name === rule.metric + bucketSuffix) return Object.hasOwn(attributes, bucketLabel);
  // The gauges of a summary are quantiles, which have no sum.
  return type === 'counter' || (rule.sum === true && name === rule.metric && !Object.hasOwn(attributes, 'quantile'));
}

/** Returns true if the rule keeps a state for this series. A rule of whole services has one such series for each service. */
export function tracks(rule: Rule, series: MetricDefinition): boolean {
  if (!isServiceRule(rule)) return selects(rule, series);
  const { name, attributes } = series;
  const service = rule.where?.['service'];
  const isOfWholeService = Object.keys(attributes).every((label) => label === 'service');
  return name === rule.metric && isOfWholeService && (service === undefined || fits({ service }, attributes));
}

/**
 * Returns what the rule asks for in vain: the patterns of `where` that match none of the series, and the labels of `share`
 * that cannot ever match. A healthy service has no series with the status `5*`, but it has the label `status`.
 */
export function findUnusedParts({ where = {}, share = {} }: Rule, series: readonly MetricDefinition[]): string[] {
  // A label that the rule asks for with `*` alone may exist only on failures.
  const labels = Object.entries(share)
    .filter(([, patterns]) => !patterns.includes('*') && !patterns.includes(''))
    .map(([label, patterns]) => [label, [patterns.some((pattern) => /^\dxx$/.test(pattern)) ? '*xx' : '*']] as const);
  return [...findUnusedPatterns(where, series), ...findUnusedPatterns(Object.fromEntries(labels), series)];
}

/**
 * Looks up an attribute of a series by its full name, its Prometheus spelling, or its last words, such as `mountpoint`.
 */
export function attributeOf(attributes: Attributes, key: string): string | undefined {
  if (Object.hasOwn(attributes, key)) return attributes[key];
  const isMeant = (name: string): boolean => name.replaceAll('.', '_') === key || name.endsWith(`.${key}`);
  return Object.entries(attributes).find(([name]) => isMeant(name))?.[1];
}

/** Returns the patterns of a rule's filter that match none of the given series, each as `key=pattern`. */
export function findUnusedPatterns(filter: AttributeFilter, series: readonly MetricDefinition[]): string[] {
  return Object.entries(filter).flatMap(([key, patterns]) =>
    patterns
      .filter((pattern) => !series.some(({ attributes }) => fits({ [key]: [pattern] }, attributes)))
      .map((pattern) => `${key}=${pattern}`),
  );
}

/**
 * Returns true if the attributes match the filter. A missing attribute matches only an empty pattern, so that a
 * mistyped attribute name with `*` does not exclude every series.
 * @param fitsUnknown the result for a pattern that may be the text behind the masked label of a stored series
 */
export function fits(filter: AttributeFilter, attributes: Attributes, fitsUnknown: boolean = true): boolean {
  return Object.entries(filter).every(([key, patterns]) => {
    const published = attributeOf(attributes, key);
    if (published === undefined) return patterns.includes('');
    if (patterns.includes(published)) return true;
    const value = withoutTag(published);
    if (value !== published) {
      // Only a whole text matches a masked secret. With wildcards, a policy could read a password letter by letter.
      const written = writtenLabelsOf(attributes);
      const text = written && attributeOf(written, key);
      const isWritten = (pattern: string): boolean =>
        text === undefined
          ? fitsUnknown && quoteLabel(key, pattern) === value
          : text === pattern || fitsPattern(pattern, labelWithoutSecrets(key, text));
      if (patterns.some(isWritten)) return true;
    }
    // Accept a trailing slash in a mount point: shell completion adds the slash, but the kernel omits it.
    const isFolder = key.endsWith('mountpoint');
    return patterns.some(
      (pattern) =>
        selectingValuesOf(attributes, key, value).some((own) => fitsPattern(pattern, own)) ||
        (isFolder && fitsPattern(pattern, `${value}/`) && pattern.endsWith('/')),
    );
  });
}

/** Matches a value against a pattern in which `*` stands for any text. */
function fitsPattern(pattern: string, value: string): boolean {
  if (!pattern.includes('*')) return value === pattern;
  const [first = '', ...others] = pattern.split('*');
  const last = others.pop() ?? '';
  if (!value.startsWith(first)) return false;
  let position = first.length;
  for (const part of others) {
    const found = value.indexOf(part, position);
    if (found === -1) return false;
    position = found + part.length;
  }
  return value.slice(position).endsWith(last);
}

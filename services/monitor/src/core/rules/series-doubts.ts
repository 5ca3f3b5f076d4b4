/**
 * Finds mistakes in a rule, such as a misspelled attribute, that show only when the rule is compared with real series.
 */
import { replicaLabel } from '@starling/contract';
import type { MetricDefinition } from '@starling/gossip';
import { suggestName } from '@starling/runtime';
import { MetricCatalog } from './metric-catalog.ts';
import type { Rule, Rules } from './rules.ts';
import { attributeOf, findUnusedPatterns } from './selection.ts';

/**
 * The placeholders that every rule's condition text can use. Any other placeholder must name an attribute of the series.
 */
const commonPlaceholders: readonly string[] = ['value', 'over', 'metric', 'time', 'reason'];

/**
 * Returns warnings about likely mistakes, by rule name. Rules whose metric does not exist on this machine are skipped.
 */
export function findSeriesDoubts(rules: Rules, metrics: readonly MetricDefinition[]): Map<string, string[]> {
  const doubtsByRule = new Map<string, string[]>();
  for (const [name, rule] of Object.entries(rules)) {
    const catalog = MetricCatalog.of(metrics);
    const series = catalog.byName.get(rule.metric);
    const doubts = series === undefined ? [] : describeUnknownAttributes(rule, series, catalog);
    if (doubts.length > 0) doubtsByRule.set(name, doubts);
  }
  return doubtsByRule;
}

function describeUnknownAttributes(
  { metric, text, where = {}, except = {} }: Rule,
  series: readonly MetricDefinition[],
  catalog: MetricCatalog,
): string[] {
  const isAttribute = (key: string): boolean =>
    (Object.hasOwn(where, replicaLabel) && attributeOf({ [replicaLabel]: '' }, key) !== undefined) ||
    catalog.valuesOf(metric, key).size > 0;
  const attributeNames = Object.keys(series[0]?.attributes ?? {}).map((name) => name.replace(/.*\./, ''));
  const doubts: string[] = [];
  // Also match the placeholder syntax of other tools, {{ $value }} and ${value}, in order to warn about it.
  for (const [written, key = ''] of text.matchAll(/\$?\{+\s*\$?\.?([a-z_][\w.]*)\s*\}+/gi)) {
    if (written === `{${key}}` && (commonPlaceholders.includes(key) || isAttribute(key))) continue;
    // Do not warn about "${value}": it may be a dollar sign followed by the valid placeholder {value}.
    if (written === `\${${key}}` && key === 'value') continue;
    const known = [...commonPlaceholders, ...attributeNames].map((name) => `{${name}}`);
    const advice = suggestName(`{${key.toLowerCase()}}`, known) || `; use ${known.join(', ')}`;
    doubts.push(`${written} in its text is no placeholder${advice}`);
  }
  for (const [key, patterns] of Object.entries(except)) {
    const suggestion = isAttribute(key) || patterns.includes('') ? '' : suggestName(key.toLowerCase(), attributeNames);
    // Warn about an unknown attribute only if it looks like a typo, because other machines may really have this
    // attribute.
    if (suggestion !== '') doubts.push(`"except" has no effect, since there is no attribute ${key}${suggestion}`);
    const values = catalog.valuesOf(metric, key);
    for (const pattern of patterns) {
      // An `except` pattern that matches nothing here may be meant for another machine. Warn only if the pattern would
      // match when read as a list, as a regular expression, or in another letter case.
      const parts = pattern
        .toLowerCase()
        .split(/[,|]/)
        .map((part) => part.replaceAll(/^[\s^(]+|[\s$)]+$/g, ''));
      if (parts.some((part) => values.has(part)) && findUnusedPatterns({ [key]: [pattern] }, series).length > 0)
        doubts.push(`"${pattern}" in "except" matches nothing. Write the exact text, and a list as ["a", "b"]`);
    }
  }
  return [...new Set(doubts)];
}

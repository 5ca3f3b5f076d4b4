/**
 * Reports rules that match no metric series on any node. A rule that matches on only some nodes is fine, because
 * different kinds of machines often share one rules file. A rule is one finding, however many machines have it.
 */
import { groupBy } from '@starling/contract';
import type { FinderView, FindingDraft } from '../findings/finder.ts';
import { mismatchSeparator, type RuleSummary, rulesKind } from './rules-record.ts';

export function unmatchedRuleFindings({ nodes, record }: FinderView): FindingDraft[] {
  const keyOf = ({ name, definition }: RuleSummary): string => `${name} ${definition.split(/ (?:above|below) /)[0]}`;
  const matching = new Set<RuleSummary>();
  const unmatched: RuleSummary[] = [];
  for (const { id, state } of nodes)
    for (const rule of record(rulesKind, id)?.rules ?? []) {
      // Include the series that the rule matched on nodes that are now down. A rule is not wrong just because the only
      // machine with its metric is down.
      if (rule.definition !== '' && rule.series > 0) matching.add(rule);
      if (rule.mismatch !== '' && state === 'alive') unmatched.push(rule);
    }
  if (unmatched.length === 0) return [];
  // A rule can match series although some patterns of its `where` filter match nothing. For each such rule, collect the
  // patterns that match on no node.
  const unusedEverywhere = new Map<string, readonly string[]>();
  for (const rule of matching) {
    const unusedHere = rule.mismatch === '' ? [] : rule.mismatch.split(mismatchSeparator);
    const unusedSoFar = unusedEverywhere.get(keyOf(rule)) ?? unusedHere;
    unusedEverywhere.set(
      keyOf(rule),
      unusedSoFar.filter((pattern) => unusedHere.includes(pattern)),
    );
  }
  const reported = unmatched.filter((rule) => {
    const unused = unusedEverywhere.get(keyOf(rule));
    return unused === undefined || (unused.length > 0 && rule.series > 0);
  });
  return [...groupBy(reported, ({ name }) => name).values()].flatMap((summaries): FindingDraft[] => {
    // The longest explanation comes from a machine that can suggest a correction.
    const rule = summaries.reduce((a, b) => (b.mismatch.length > a.mismatch.length ? b : a));
    const unused = unusedEverywhere.get(keyOf(rule));
    const text =
      unused === undefined
        ? `The rule ${rule.name} matches nothing: ${rule.mismatch}`
        : `A part of the rule ${rule.name} matches nothing: ${unused.join(mismatchSeparator)}`;
    return [
      {
        subject: { type: 'network', nodes: [], name: `The rule ${rule.name}` },
        id: `rule-unmatched:${rule.name}`,
        cause: 'rule-unmatched',
        severity: 'warning',
        text,
        statement: {
          subject: `${unused === undefined ? '' : 'a part of '}the rule ${rule.name}`,
          present: 'matches nothing',
          past: 'matched nothing',
          detail: unused?.join(mismatchSeparator) ?? rule.mismatch,
          end: 'is in order again',
        },
      },
    ];
  });
}

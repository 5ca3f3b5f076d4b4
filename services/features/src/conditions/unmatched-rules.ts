/**
 * Reports rules that match nothing. One rules file often serves different machines, so a match on any node is enough.
 */
import type { NodeId } from '@starling/gossip/format';
import type { FinderView, FindingDraft } from '../finder.js';
import { mismatchSeparator, type RuleSummary, rulesKind } from './rules-record.js';

export function unmatchedRuleFindings({ nodes, record }: FinderView): FindingDraft[] {
  const keyOf = ({ name, definition }: RuleSummary): string => `${name} ${definition.split(/ (?:above|below) /)[0]}`;
  const matching = new Set<RuleSummary>();
  const unmatched: { readonly node: NodeId; readonly rule: RuleSummary }[] = [];
  for (const { id, state } of nodes)
    for (const rule of record(rulesKind, id)?.rules ?? []) {
      // Count the matches of dead nodes too: a rule is not wrong just because the only machine with its metric is down.
      if (rule.definition !== '' && rule.series > 0) matching.add(rule);
      if (rule.mismatch !== '' && state === 'alive') unmatched.push({ node: id, rule });
    }
  if (unmatched.length === 0) return [];
  // For each rule that matches on some node, the patterns of its `where` filter that match on no node at all.
  const unusedEverywhere = new Map<string, readonly string[]>();
  for (const rule of matching) {
    const unusedHere = rule.mismatch === '' ? [] : rule.mismatch.split(mismatchSeparator);
    const unusedSoFar = unusedEverywhere.get(keyOf(rule)) ?? unusedHere;
    unusedEverywhere.set(
      keyOf(rule),
      unusedSoFar.filter((pattern) => unusedHere.includes(pattern)),
    );
  }
  return unmatched.flatMap(({ node, rule }): FindingDraft[] => {
    const unused = unusedEverywhere.get(keyOf(rule));
    if (unused !== undefined && (unused.length === 0 || rule.series === 0)) return [];
    const text =
      unused === undefined
        ? `The rule ${rule.name} matches nothing: ${rule.mismatch}`
        : `A part of the rule ${rule.name} matches nothing: ${unused.join(mismatchSeparator)}`;
    return [
      {
        subject: node,
        id: `rule-unmatched:${rule.name}`,
        cause: 'rule-unmatched',
        severity: 'warning',
        text,
        phrases: ['has a rule that matches nothing', 'have rules that match nothing'],
      },
    ];
  });
}

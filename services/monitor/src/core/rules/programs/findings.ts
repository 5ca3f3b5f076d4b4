/** Shows the conditions that nodes have found for programs as findings of these programs. */
import { isReplica, type NodeStatus } from '@starling/contract';
import type { FinderView, FindingDraft } from '../../findings/finder.ts';
import { findingsOfConditions } from '../findings.ts';
import { adoptionsOf } from './adoptions.ts';
import type { ProgramEntry } from './record.ts';

export function programFindings(view: FinderView): FindingDraft[] {
  const adoptions = adoptionsOf(view);
  return view.nodes.flatMap((program) => {
    const adoption = adoptions.get(program.id);
    // The last conditions of an absent program may be outdated.
    if (adoption === undefined || program.state !== 'alive') return [];
    const { node, entry } = adoption;
    const source = { subject: program.id, reporter: node.id, conditions: conditionsOf(entry), facts: entry.facts };
    const drafts = findingsOfConditions(source, view);
    if (!isReplica(program)) return drafts;
    return drafts.map((draft) => ({ ...draft, evidence: { ...draft.evidence, member: 'replica' } }));
  });
}

/** Returns the conditions as the API shows the conditions of a node. */
export function conditionsOf({ conditions }: Pick<ProgramEntry, 'conditions'>): NonNullable<NodeStatus['conditions']> {
  return conditions.map(({ id, severity, sinceMs, metric, value, threshold, text }) => ({
    id,
    severity,
    since: new Date(sinceMs).toISOString(),
    metric,
    value,
    threshold,
    text,
  }));
}

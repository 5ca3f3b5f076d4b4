/** Reports the nodes that cannot apply the network-wide policy, in a single finding for all of them. */
import { listOf } from '@starling/contract';
import type { FinderView, FindingDraft } from '../../finder.js';
import { policyStatusKind } from './record.js';

export function policyFindings({ nodes, record, nameOf }: FinderView): FindingDraft[] {
  const errorOf = (id: string): string => record(policyStatusKind, id)?.error ?? '';
  const isPresent = (state: string): boolean => state === 'alive' || state === 'suspect';
  const affected = nodes.filter(({ id, state }) => isPresent(state) && errorOf(id) !== '').map(({ id }) => id);
  const [first] = affected.sort();
  if (first === undefined) return [];
  return [
    {
      subject: { type: 'network', nodes: [], name: 'The policy' },
      cause: 'policy-invalid',
      severity: 'warning',
      text: `The policy cannot be applied in full on ${listOf(affected.map(nameOf).sort())}: ${errorOf(first)}`,
      evidence: { nodes: affected.length },
    },
  ];
}

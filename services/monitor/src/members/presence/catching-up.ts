/**
 * The findings of a node that has just started and is still downloading the state of a large network (PROTOCOL 9.8).
 */
import { formatCount } from '@starling/contract';
import { type Finding, inState } from '@starling/monitor/api';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { quietIf } from '../../core/findings/quiet.ts';

export function catchingUpFindings({ asOf, nodes, nameOf }: FinderView): FindingDraft[] {
  if (asOf.catchingUpSince === undefined) return [];
  const count = formatCount(nodes.length);
  const histories = `it has the present values of ${count} nodes, and their histories are still incomplete`;
  const hasPresent = asOf.isFetchingHistories === true;
  return [
    {
      subject: asOf.node,
      cause: 'catching-up',
      phrases: ['is catching up', 'are catching up'],
      severity: 'warning',
      text: hasPresent
        ? histories
        : `its view is incomplete: it is still fetching the network, and knows ${count} nodes so far`,
      statement: {
        subject: `Starling on ${nameOf(asOf.node)}`,
        ...inState('catching up'),
        detail: hasPresent ? histories : `it knows ${count} nodes so far, and its view is incomplete`,
        end: 'has caught up',
      },
      since: asOf.catchingUpSince,
      ...quietIf({ 'not-joined': true }),
    },
  ];
}

/**
 * Drops findings about missing nodes while this node is still downloading the network's state. Their news may be on its
 * way.
 */
export function withoutAbsencesWhileCatchingUp(
  findings: readonly Finding[],
  { asOf, nodes }: FinderView,
): readonly Finding[] {
  if (asOf.catchingUpSince === undefined) return findings;
  const absent = new Set(nodes.flatMap(({ id, state }) => (state === 'alive' ? [] : id)));
  return findings.filter(({ subject }) => !subject.nodes.some((id) => absent.has(id)));
}

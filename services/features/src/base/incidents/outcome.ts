/** Works out why a finding has vanished. Only some of the reasons mean that the problem is over. */
import type { Finding, IncidentInfo, NodeStatus } from '@starling/contract';
import { causeOf, isAbsence } from '../../causes.js';
import { withdrawalOf, withdrawalsKind } from '../conditions/withdrawals.js';
import type { NetworkSnapshot } from '../../finder.js';

/**
 * Returns a function that classifies a vanished finding: resolved, replaced by another finding, no longer monitored, or
 * still open because it cannot be observed.
 */
export function outcomesIn(
  present: readonly Finding[],
  { asOf, nodes, record }: NetworkSnapshot,
): (vanished: Finding) => IncidentInfo['outcome'] {
  const nodesById = new Map(nodes.map((node) => [node.id, node]));
  const presentByNode = new Map<string, Finding[]>();
  for (const finding of present)
    for (const node of finding.subject.nodes) presentByNode.set(node, [...(presentByNode.get(node) ?? []), finding]);
  const causesOfNetwork = new Set(present.flatMap(({ cause, subject }) => (subject.type === 'network' ? cause : [])));
  const isViewIncomplete = asOf.cutOffSince !== undefined || asOf.catchingUpSince !== undefined;

  return (vanished) => {
    const others = presentByNode.get(vanished.node) ?? [];
    if (others.some(({ cause }) => causeOf(cause).replaces?.includes(vanished.cause))) return 'replaced';
    // If a network-wide finding of the same kind exists, the vanished finding was merged into it and is not resolved.
    // Findings about service checks are exempt, because they are never merged.
    const canBeMerged = vanished.subject.type !== 'network' && vanished.evidence['check'] === undefined;
    if (canBeMerged && causesOfNetwork.has(vanished.cause)) return 'replaced';
    const subjects = vanished.subject.nodes.map((id) => nodesById.get(id));
    const isAboutSingleNodes = vanished.subject.type === 'node' || vanished.subject.type === 'pair';
    if (subjects.length > 0 && (isAboutSingleNodes ? subjects.some(isRemoved) : subjects.every(isRemoved)))
      return 'removed';
    if (isViewIncomplete && vanished.node !== asOf.node) return 'open';
    // If the finding is about a node that is not alive, keep its incident open. That node cannot report whether the
    // problem persists.
    if (isAboutSingleNodes && subjects.some((node) => node?.state !== 'alive')) {
      if (!isAbsence(vanished)) return 'open';
      return others.some(isAbsence) ? 'replaced' : 'removed';
    }
    const hidesConditions = others.some(({ cause }) => cause === 'more-conditions' || cause === 'unreadable');
    if (vanished.isCondition && hidesConditions) return 'open';
    return withdrawalOf(vanished.id, record?.(withdrawalsKind, vanished.node)) === undefined ? 'resolved' : 'withdrawn';
  };
}

function isRemoved(node: NodeStatus | undefined): boolean {
  return node === undefined || node.stopReason === 'retired';
}

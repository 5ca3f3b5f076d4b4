/**
 * Decides whose silences are accepted. A silence outlives its signer, so a node that joins later may never have seen
 * the signer.
 */
import type { NodeId } from '@starling/gossip/format';
import type { ReplicatedEntry } from '../replicated/entries.js';

export interface Member {
  readonly id: NodeId;
  /** The silences that this node publishes. */
  readonly entries: readonly ReplicatedEntry[];
}

/**
 * A silence that was signed by an unknown node is accepted only if this many known nodes pass it on. One malicious node
 * therefore cannot make up a signer.
 */
const witnesses = 2;

/**
 * Returns the keys whose silences are accepted: all known nodes, plus unknown signers for whom enough known nodes
 * vouch.
 */
export function admittedSigners(members: readonly Member[]): ReadonlySet<string> {
  const counts = new Map<string, number>();
  for (const { entries } of members)
    for (const signer of new Set(entries.map((entry) => entry.signer)))
      counts.set(signer, (counts.get(signer) ?? 0) + 1);
  const witnessed = [...counts].filter(([, count]) => count >= witnesses).map(([signer]) => signer);
  return new Set([...members.map(({ id }) => id), ...witnessed]);
}

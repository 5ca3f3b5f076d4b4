/**
 * Decides whose silences are accepted. A silence outlives its signer, so a node that joins later may never have seen
 * the signer.
 */
import type { NodeId } from '@starling/gossip/format';
import type { ReplicatedEntry } from '../replicated/entries.js';

export interface Member {
  readonly id: NodeId;
  /** The silences that the member publishes. */
  readonly entries: readonly ReplicatedEntry[];
}

/**
 * How many members must repeat an unknown signer's silences, so that one member alone cannot introduce a key that was
 * never admitted.
 */
const witnesses = 2;

/** The members, and the signers whose silences enough members publish. */
export function admittedSigners(members: readonly Member[]): ReadonlySet<string> {
  const counts = new Map<string, number>();
  for (const { entries } of members)
    for (const signer of new Set(entries.map((entry) => entry.signer)))
      counts.set(signer, (counts.get(signer) ?? 0) + 1);
  const witnessed = [...counts].filter(([, count]) => count >= witnesses).map(([signer]) => signer);
  return new Set([...members.map(({ id }) => id), ...witnessed]);
}

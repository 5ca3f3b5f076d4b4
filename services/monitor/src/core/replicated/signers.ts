/**
 * Decides which signers' silences are accepted. Accepting only known nodes is not enough: a silence stays in force
 * after its signer has left, so a node that joins later may never have seen the signer.
 */
import type { NodeId, ReplicatedEntry } from '@starling/gossip/format';

export interface Member {
  readonly id: NodeId;
  /** The silences that this node publishes. */
  readonly entries: readonly ReplicatedEntry[];
}

/**
 * A silence from an unknown signer is accepted only if this many known nodes publish silences of that signer. A single
 * malicious node therefore cannot invent a signer.
 */
const witnesses = 2;

/**
 * Returns the public keys that may sign silences. These are the keys of all known nodes, plus any unknown key whose
 * silences are published by enough known nodes.
 */
export function admittedSigners(members: readonly Member[]): ReadonlySet<string> {
  const counts = new Map<string, number>();
  for (const { entries } of members)
    for (const signer of new Set(entries.map((entry) => entry.signer)))
      counts.set(signer, (counts.get(signer) ?? 0) + 1);
  const witnessed = [...counts].filter(([, count]) => count >= witnesses).map(([signer]) => signer);
  return new Set([...members.map(({ id }) => id), ...witnessed]);
}

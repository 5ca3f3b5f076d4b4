/** Chooses the nodes that probe each check. All nodes compute the same choice from their views, without any message. */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../finder.js';
import type { PolicyInForce } from '../policy/policy.js';
import { policyStatusKind } from '../policy/record.js';
import { isSelected } from '../policy/selector.js';
import type { ServiceCheck } from './definition.js';

export const probersPerCheck = 3;

export type Candidate = Pick<NodeStatus, 'id' | 'name' | 'labels'>;
export type Assignment = ReadonlyMap<ServiceCheck, readonly NodeId[]>;

/** Remembers the last assignment, since computing it costs the number of checks times the number of nodes. */
export class Assigner {
  #last: { checks: readonly ServiceCheck[]; candidates: readonly Candidate[]; assignment: Assignment } | null = null;

  assign(
    { checks, source }: Pick<PolicyInForce, 'checks' | 'source'>,
    { nodes, record }: Pick<FinderView, 'nodes' | 'record'>,
  ): Assignment {
    const candidates = nodes.filter(({ id, state }) => {
      // A suspect node stays a prober. Otherwise a node that is cut off would soon decide every check alone.
      if (state !== 'alive' && state !== 'suspect') return false;
      const status = record(policyStatusKind, id);
      // The version is not compared: Kubernetes updates the file at a different time in each pod, and the first pod with
      // the new version must not decide alone.
      return status?.runsChecks === true && (source === 'file' ? status.watchesFile : status.source === 'signed');
    });
    const last = this.#last;
    const isSame = ({ id, labels }: Candidate, index: number): boolean =>
      last?.candidates[index]?.id === id && last.candidates[index].labels === labels;
    if (last?.checks === checks && last.candidates.length === candidates.length && candidates.every(isSame))
      return last.assignment;
    const assignment = new Map(checks.map((check) => [check, probersOf(check, candidates)]));
    this.#last = { checks, candidates: candidates.map(({ id, name, labels }) => ({ id, name, labels })), assignment };
    return assignment;
  }
}

/**
 * Rendezvous hashing: the nodes with the highest scores for the name of the check probe it, and a node that joins or leaves
 * moves only its own share. The best node of each zone comes before the second node of any zone.
 */
export function probersOf(check: ServiceCheck, candidates: readonly Candidate[]): NodeId[] {
  const selected = candidates.filter((candidate) => isSelected(check.on, candidate));
  if (check.isOnEachNode) return selected.map(({ id }) => id);
  const seed = hashText(check.name, 0x811c9dc5);
  const scored = selected.map(({ id, labels }) => ({
    id,
    zone: zoneOf(labels),
    score: hashText(id.slice(0, 16), seed),
  }));
  const chosen: typeof scored = [];
  while (chosen.length < Math.min(probersPerCheck, scored.length)) {
    const remaining = scored.filter((node) => !chosen.includes(node));
    const inNewZone = remaining.filter(({ zone }) => !chosen.some((node) => node.zone === zone));
    chosen.push(
      (inNewZone.length > 0 ? inNewZone : remaining).reduce((best, node) =>
        node.score > best.score || (node.score === best.score && node.id < best.id) ? node : best,
      ),
    );
  }
  return chosen.map(({ id }) => id);
}

/** FNV-1a over UTF-16 code units, followed by the final mix of MurmurHash3 (PROTOCOL 4.22). */
function hashText(text: string, seed: number): number {
  let hash = seed;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

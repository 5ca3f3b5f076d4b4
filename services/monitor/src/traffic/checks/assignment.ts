/**
 * Chooses which nodes probe each service check. Every node computes the same choice by itself, so no messages are
 * needed.
 *
 * @clause 4.22 Probers
 * The _candidates_ for a check are the members, alive or suspect, that the check selects and whose status (4.21) has
 * flag 2. For a policy from a file, the status must also have flag 1, and for a signed policy source 1. The score of a
 * candidate is h(first 16 hexadecimal digits of its id, h(name of the check, 0x811c9dc5)). h(text, seed) is FNV-1a over
 * the UTF-16 code units of the text, starting from the seed, followed by the last three lines of `mix` (9.2).
 *
 * Three times, the candidate with the highest score, and of equal scores the lowest id, becomes a _prober_. While a
 * zone has no prober, only the candidates of such zones take part. With exactly two zones, one zone has two probers and
 * the other has one. While those two probers, and only they, vote for a failure of DNS or of the connection, the second
 * candidate of the other zone is a fourth prober. For a check on each node, all candidates are probers.
 */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../../core/findings/finder.ts';
import type { PolicyInForce } from '../../core/policy/policy.ts';
import { policyStatusKind } from '../../core/policy/record.ts';
import { isSelected } from '../../core/policy/selector.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';

export const probersPerCheck = 3;
const hashedIdDigits = 16;

export type Candidate = Pick<NodeStatus, 'id' | 'name' | 'labels'> & { readonly zone: string | null };
type ScoredNode = { readonly id: NodeId; readonly score: number };
export type Assignment = ReadonlyMap<ServiceCheck, Probers>;

export interface Probers {
  readonly regular: readonly NodeId[];
  /**
   * An extra node that probes the service only while two zones disagree about it. Without this node, the zone that has
   * two of the three regular probing nodes would always win the vote.
   */
  readonly standby?: NodeId | undefined;
}

/**
 * Assigns service checks to nodes. The result is cached, because computing it takes time for every pair of check and
 * node.
 */
export class Assigner {
  #last: { checks: readonly ServiceCheck[]; candidates: readonly Candidate[]; assignment: Assignment } | null = null;

  assign(
    { checks, source }: Pick<PolicyInForce, 'checks' | 'source'>,
    { nodes, record, asOf }: Pick<FinderView, 'nodes' | 'record'> & Partial<Pick<FinderView, 'asOf'>>,
  ): Assignment {
    const able = nodes.filter(({ id, state }) => {
      // A suspected node keeps its checks, because most suspicions are refuted. A node without peers takes all checks over.
      if (state !== 'alive' && state !== 'suspect') return false;
      if (asOf?.cutOffSince !== undefined && id !== asOf.node) return false;
      const status = record(policyStatusKind, id);
      // Do not require nodes to have the same version of the policy file. Kubernetes updates that file at a different
      // time in each pod, so the first updated pod would otherwise be the only prober of every check.
      return status?.runsChecks === true && (source === 'file' ? status.watchesFile : status.source === 'signed');
    });
    const last = this.#last;
    const isSame = ({ id, labels }: NodeStatus, index: number): boolean =>
      last?.candidates[index]?.id === id && last.candidates[index].labels === labels;
    if (last?.checks === checks && last.candidates.length === able.length && able.every(isSame)) return last.assignment;
    const candidates = able.map(({ id, name, labels }) => ({ id, name, labels, zone: zoneOf(labels) }));
    // Cache the nodes that each label selector matches, since many checks share one selector and matching is slow.
    const selections = new Map<string, readonly Candidate[]>();
    const selectedFor = ({ on }: ServiceCheck): readonly Candidate[] => {
      const key = JSON.stringify(on);
      const selected = selections.get(key) ?? candidates.filter((candidate) => isSelected(on, candidate));
      selections.set(key, selected);
      return selected;
    };
    const assignment = new Map(checks.map((check) => [check, probersOf(check, selectedFor(check))]));
    this.#last = { checks, candidates, assignment };
    return assignment;
  }
}

function probersOf(check: ServiceCheck, selected: readonly Candidate[]): Probers {
  return check.isOnEachNode ? { regular: selected.map(({ id }) => id) } : spreadProbers(check.name, selected);
}

/**
 * Picks the nodes that probe a check by rendezvous hashing, so that few checks move when a node joins or leaves. Every
 * zone gets one prober before any zone gets a second.
 */
export function spreadProbers(checkName: string, selected: readonly Candidate[]): Probers {
  const seed = hashText(checkName, checkName.length, 0x811c9dc5);
  const leadersByZone = new Map<string | null, ScoredNode[]>();
  for (const { id, zone } of selected) {
    const score = hashText(id, hashedIdDigits, seed);
    const leaders = leadersByZone.get(zone) ?? [];
    if (score >= (leaders[probersPerCheck - 1]?.score ?? 0))
      leadersByZone.set(zone, [...leaders, { id, score }].sort(compareScores).slice(0, probersPerCheck));
  }
  const zones = [...leadersByZone.values()];
  const bestOfZones = zones.flatMap((leaders) => leaders.slice(0, 1)).sort(compareScores);
  const others = zones.flatMap((leaders) => leaders.slice(1)).sort(compareScores);
  const regular = [...bestOfZones, ...others].slice(0, probersPerCheck).map(({ id }) => id);
  const seconds = zones.length === 2 ? zones.flatMap((leaders) => leaders.slice(1, 2)) : [];
  return { regular, standby: seconds.find(({ id }) => !regular.includes(id))?.id };
}

function compareScores(a: ScoredNode, b: ScoredNode): number {
  return b.score - a.score || (a.id < b.id ? -1 : 1);
}

/**
 * Hashes the first `length` characters of a text with FNV-1a, and mixes the result as MurmurHash3 does (PROTOCOL 4.22).
 */
function hashText(text: string, length: number, seed: number): number {
  let hash = seed;
  for (let index = 0; index < length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** Reads from the records of all nodes which node evaluates each program, and what that node has found. */
import { isProgram, type NodeStatus } from '@starling/contract';
import { type NodeId, runsMonitor } from '@starling/gossip/format';
import { derived } from '../../../platform/derived.ts';
import type { FinderView } from '../../findings/finder.ts';
import { type ProgramEntry, programConditionsKind, programKeyOf } from './record.ts';

export interface Adoption {
  readonly node: NodeStatus;
  readonly entry: ProgramEntry;
}

interface Claim {
  readonly node: Pick<NodeStatus, 'id'>;
  readonly entry: Pick<ProgramEntry, 'term'>;
}

/** The later term wins. Two nodes can choose one term, as on the two sides of a split, and then the lower id wins. */
export function outranks(claim: Claim, other: Claim): boolean {
  return claim.entry.term === other.entry.term ? claim.node.id < other.node.id : claim.entry.term > other.entry.term;
}

/**
 * Returns the valid adoption of each listed program, by the program's id. The entry of a dead node stays valid until
 * another node has taken the program over, so that no alert resolves in between.
 */
export const adoptionsOf = derived(
  ({ nodes, record }: Pick<FinderView, 'nodes' | 'record'>): ReadonlyMap<NodeId, Adoption> => {
    const programIds = new Map(nodes.filter(isProgram).map(({ id }) => [programKeyOf(id), id]));
    const adoptions = new Map<NodeId, Adoption>();
    for (const node of programIds.size === 0 ? [] : nodes.filter(runsMonitor))
      for (const entry of record(programConditionsKind, node.id) ?? []) {
        const id = programIds.get(entry.program);
        if (id === undefined) continue;
        const known = adoptions.get(id);
        if (known === undefined || outranks({ node, entry }, known)) adoptions.set(id, { node, entry });
      }
    return adoptions;
  },
);

/** Returns the node that shall adopt a program. Ids are random, so the programs spread over the nodes. */
export function closestNode(program: NodeId, candidates: readonly NodeId[]): NodeId | undefined {
  const numberOf = (id: NodeId): number => Number.parseInt(id.slice(0, 7), 16);
  const distanceOf = (id: NodeId): number => numberOf(id) ^ numberOf(program);
  return [...candidates].sort((a, b) => distanceOf(a) - distanceOf(b) || (a < b ? -1 : 1))[0];
}

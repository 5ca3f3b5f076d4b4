/** Reads from the records of all nodes which node evaluates each program, and what that node has found. */
import { isProgram, type NodeStatus } from '@starling/contract';
import { type NodeId, runsMonitor } from '@starling/gossip/format';
import { derived } from '../../../platform/derived.ts';
import type { FinderView } from '../../findings/finder.ts';
import { hashOfId } from '../withdrawals.ts';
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
    return validAdoptions(programIds.size === 0 ? [] : nodes, record, (key) => programIds.get(key));
  },
);

/** Returns the valid adoption of each service, by the key of the service. */
export const serviceAdoptionsOf = derived(
  ({ nodes, record }: Pick<FinderView, 'nodes' | 'record'>): ReadonlyMap<string, Adoption> =>
    validAdoptions(nodes, record, (key) => (isServiceKey(key) ? key : undefined)),
);

function validAdoptions(
  nodes: readonly NodeStatus[],
  record: FinderView['record'],
  subjectOf: (key: string) => string | undefined,
): Map<string, Adoption> {
  const adoptions = new Map<string, Adoption>();
  for (const node of nodes.filter(runsMonitor))
    for (const entry of record(programConditionsKind, node.id) ?? []) {
      const subject = subjectOf(entry.program);
      if (subject === undefined) continue;
      const known = adoptions.get(subject);
      if (known === undefined || outranks({ node, entry }, known)) adoptions.set(subject, { node, entry });
    }
  return adoptions;
}

const serviceKeySuffix = '-service';

/** No program has such a key, so release 0.10.0 ignores the entry. Two services with one key share an entry without harm. */
export function serviceKeyOf(service: string): string {
  return hashOfId(service).toString(16).padStart(8, '0') + serviceKeySuffix;
}

export function isServiceKey(key: string): boolean {
  return key.endsWith(serviceKeySuffix);
}

/** Returns the entry with which a node takes a program or a service over. */
export function nextEntry(key: string, last: Adoption | undefined): ProgramEntry {
  const entry = last?.entry ?? { program: key, term: 0, conditions: [], facts: [], withdrawals: [] };
  return { ...entry, term: entry.term + 1 };
}

/** Returns the node that shall adopt a program, or the key of a service. Ids are random, so the work spreads over the nodes. */
export function closestNode(program: NodeId, candidates: readonly NodeId[]): NodeId | undefined {
  const numberOf = (id: NodeId): number => Number.parseInt(id.slice(0, 7), 16);
  const distanceOf = (id: NodeId): number => numberOf(id) ^ numberOf(program);
  return [...candidates].sort((a, b) => distanceOf(a) - distanceOf(b) || (a < b ? -1 : 1))[0];
}

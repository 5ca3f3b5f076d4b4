/** Counts what the machines are expected to have, for the list of what is watched. */
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../../core/findings/finder.ts';
import { type ExpectationKind, expectationsKind } from './record.ts';

interface ExpectedCounts extends Readonly<Record<'ports' | 'mounts' | 'resolvers' | 'omitted', number>> {
  readonly nodesWithoutPorts: readonly NodeId[];
  readonly nodesWithoutMounts: readonly NodeId[];
}

export function countExpected(nodes: readonly NodeId[], record: FinderView['record']): ExpectedCounts {
  const counts = new Map<ExpectationKind, number>();
  let omitted = 0;
  for (const list of nodes.flatMap((id) => record(expectationsKind, id) ?? [])) {
    omitted += list.omitted;
    for (const { kind, state } of list.expectations)
      if (state === 'working' || state === 'missing' || state === 'failing')
        counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  const nodesWithout = (kind: ExpectationKind): NodeId[] =>
    nodes.filter((id) => record(expectationsKind, id)?.kinds.includes(kind) !== true);
  return {
    ports: counts.get('port') ?? 0,
    mounts: counts.get('mount') ?? 0,
    resolvers: counts.get('dns') ?? 0,
    omitted,
    nodesWithoutPorts: nodesWithout('port'),
    nodesWithoutMounts: nodesWithout('mount'),
  };
}

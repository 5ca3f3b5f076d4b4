import type { EngineConfig } from '../config.ts';
import { limits } from '../limits.ts';

/** Connections that a node seeks in a network of `members`, itself included (PROTOCOL 6.1). */
export function targetDegree(members: number, connections: EngineConfig['connections']): number {
  const others = Math.max(1, members - 1);
  const sought =
    connections.type === 'ratio' ? Math.ceil(connections.ratio * others) : Math.ceil(Math.log2(members)) + 1;
  return Math.min(others, Math.max(2, sought), limits.maxTargetConnections);
}

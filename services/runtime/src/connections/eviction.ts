import { groupBy } from '../basics/index.ts';

export interface EvictionCandidate {
  /** The networks that the remote address belongs to, widest first (`ipPrefixesOf`). */
  readonly ipPrefixes: readonly string[];
}

/**
 * Selects the connection to close when too many are unauthenticated: the oldest one of the network with the most. The
 * oldest, because an honest client authenticates within milliseconds. `candidates` is sorted, oldest first.
 *
 * The search starts with wide networks and narrows down. So an owner of many small networks (a /56 holds 256 of size /64)
 * counts as one source, and its neighbours in the wide network are spared.
 */
export function selectVictim<T extends EvictionCandidate>(candidates: readonly T[]): T | undefined {
  let group = candidates;
  const levels = Math.max(0, ...candidates.map(({ ipPrefixes }) => ipPrefixes.length));
  for (let level = 0; level < levels; level++)
    group = largestGroup(group, ({ ipPrefixes }) => ipPrefixes[Math.min(level, ipPrefixes.length - 1)] ?? '');
  return group[0];
}

/** Returns the largest group. Among groups of equal size, the group with the oldest member wins. */
function largestGroup<T>(members: readonly T[], keyOf: (member: T) => string): readonly T[] {
  return [...groupBy(members, keyOf).values()].reduce<readonly T[]>(
    (largest, group) => (group.length > largest.length ? group : largest),
    [],
  );
}

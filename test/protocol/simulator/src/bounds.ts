/** Limits that no core may exceed, checked in simulations and fuzz tests. */
import { type EngineStatistics, limits } from '@starling/gossip';

/** A description of each exceeded limit. `dials`: the number of pending dials. */
export function exceededLimits(statistics: EngineStatistics, dials: number): string[] {
  const bounds: readonly [string, number, number][] = [
    ['origins', statistics.origins, limits.maxOrigins],
    ['tombstones', statistics.tombstones, limits.maxTombstones],
    ['connections', statistics.connections, limits.maxConnections],
    ['peers', statistics.peers, statistics.connections],
    ['pending verifications', statistics.pendingVerifications, limits.maxPendingVerifications],
    ['addresses', statistics.addresses, limits.maxDiscoveredAddresses + limits.maxLearnedAddresses],
    ['dials', dials, limits.maxDials],
    // All current bundles of each origin may wait for each peer (spec/PROTOCOL.md 7.4).
    ['queued bytes', statistics.queuedBytes, statistics.peers * statistics.origins * limits.maxOriginBytes],
  ];
  return bounds
    .filter(([, value, max]) => value < 0 || value > max)
    .map(([what, value, max]) => `${value} ${what}, not 0 to ${max}`);
}

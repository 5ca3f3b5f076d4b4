import type { Context } from './state/context.ts';

/** For metrics, and for tests of the limits. */
export interface EngineStatistics {
  readonly origins: number;
  readonly tombstones: number;
  /** Number of connections, including connections in the handshake. */
  readonly connections: number;
  readonly peers: number;
  /** Peers to which the bundles of at least one origin are pushed. */
  readonly eagerPeers: number;
  readonly pendingVerifications: number;
  /** Bytes of bundles that wait to be sent. */
  readonly queuedBytes: number;
  readonly addresses: number;
  /** Connections sought at the current size of the network. */
  readonly targetDegree: number;
  /** Peers behind routers that need their connection to this node (PROTOCOL 6.18). */
  readonly dependentPeers: number;
  /** Whether this node believes that no node outside its router can dial it (PROTOCOL 6.16). */
  readonly isBehindRouter: boolean;
}

type StoreStatistics = Omit<
  EngineStatistics,
  'pendingVerifications' | 'addresses' | 'targetDegree' | 'dependentPeers' | 'isBehindRouter'
>;

export function storeStatisticsOf({ origins, peers }: Context): StoreStatistics {
  return {
    origins: origins.size,
    tombstones: origins.tombstoneCount,
    connections: peers.size,
    peers: peers.connected().length,
    eagerPeers: peers.connected().filter((peer) => peer.eagerOrigins > 0).length,
    queuedBytes: peers.connected().reduce((sum, peer) => sum + peer.queuedBytes, 0),
  };
}

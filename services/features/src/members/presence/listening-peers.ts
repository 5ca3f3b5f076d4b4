/**
 * Tells a stalled peer from a dead peer. The kernel accepts TCP connections for a process that does not run, while a dead
 * process refuses them and a dead machine is silent. So a node that loses a peer connects once to that peer's gossip port,
 * and publishes a success. All nodes then wait a little longer before they notify (records/stalls.ts).
 */
import type { Address, ConnectionId, EngineEvent } from '@starling/gossip';
import type { FeatureContext } from '../../core/feature.js';
import { type ListeningPeer, listeningLimits, listeningPeersKind } from '../../records/stalls.js';

/** Returns the listener for the events of the engine. */
export function watchLostPeers(
  { clock, links, publish }: Pick<FeatureContext, 'clock' | 'links' | 'publish'>,
  isSlowed: () => boolean,
): (event: EngineEvent) => void {
  const addresses = new Map<ConnectionId, Address>();
  let listening: readonly ListeningPeer[] = [];
  const report = (peer: ListeningPeer): void => {
    const others = listening.filter(
      ({ node, atMs }) => node !== peer.node && peer.atMs - atMs < listeningLimits.waitMs,
    );
    listening = [...others, peer].slice(-listeningLimits.maxPublished);
    publish(listeningPeersKind, listening, { isUrgent: !isSlowed() });
  };
  return (event) => {
    if (event.type === 'peer-up') addresses.set(event.connection, event.address);
    if (event.type !== 'peer-down') return;
    const address = addresses.get(event.connection);
    addresses.delete(event.connection);
    if (address === undefined || event.isLost !== true) return;
    const atMs = Math.floor(clock.now().wallMs);
    links.probe(address, 'connect', (result) => {
      if (result === 'passed') report({ node: event.peer, atMs });
    });
  };
}

/**
 * Tells a stalled peer from a dead peer. The kernel accepts TCP connections for a process that does not run, while a dead
 * process refuses them and a dead machine is silent. So a node that loses a peer connects once to that peer's gossip port,
 * and publishes a success. All nodes then wait a little longer before they notify (records/stalls.ts).
 *
 * Two starved nodes can need minutes for a new connection. So a node repeats the probe after each of its own stalls, for as
 * long as a former peer stays silent.
 */
import type { Address, ConnectionId, EngineEvent, NodeId } from '@starling/gossip';
import type { Task } from '@starling/runtime';
import type { Needs } from '../../core/feature/needs.ts';
import { isSilent, type ListeningPeer, listeningLimits, listeningPeersKind } from '../../records/stalls.ts';

interface LostPeerWatch {
  readonly onEvent: (event: EngineEvent) => void;
  /** Call this function after each stall of this process. */
  readonly onStall: () => void;
}

interface FormerPeer {
  readonly node: NodeId;
  readonly address: Address;
}

export function watchLostPeers(
  { clock, links, network, publish, scheduler }: Needs<'clock' | 'links' | 'network' | 'publish' | 'scheduler'>,
  isSlowed: () => boolean,
): LostPeerWatch {
  const addresses = new Map<ConnectionId, Address>();
  let formerPeers: readonly FormerPeer[] = [];
  let expiry: Task | undefined;
  let listening: readonly ListeningPeer[] = [];
  const report = (peer: ListeningPeer): void => {
    const others = listening.filter(
      ({ node, atMs }) => node !== peer.node && peer.atMs - atMs < listeningLimits.starvedWaitMs,
    );
    listening = [...others, peer].slice(-listeningLimits.maxPublished);
    publish(listeningPeersKind, listening, { isUrgent: !isSlowed() });
  };
  const probe = ({ node, address }: FormerPeer): void => {
    const atMs = Math.floor(clock.now().wallMs);
    links.probe(address, 'connect', (result) => {
      if (result === 'passed') report({ node, atMs });
    });
  };
  return {
    onEvent: (event) => {
      if (event.type === 'peer-up') addresses.set(event.connection, event.address);
      if (event.type !== 'peer-down') return;
      const address = addresses.get(event.connection);
      addresses.delete(event.connection);
      if (address === undefined) return;
      const peer = { node: event.peer, address };
      formerPeers = [...formerPeers.filter(({ node }) => node !== peer.node), peer].slice(
        -listeningLimits.maxPublished,
      );
      expiry?.cancel();
      expiry = scheduler.after(listeningLimits.maxAbsenceMs, () => (formerPeers = []));
      if (event.isLost === true) probe(peer);
    },
    onStall: () => {
      const silent = network
        .statuses()
        .filter((node) => isSilent(node) && 1_000 * node.ageSeconds < listeningLimits.maxAbsenceMs);
      for (const peer of formerPeers) if (silent.some(({ id }) => id === peer.node)) probe(peer);
    },
  };
}

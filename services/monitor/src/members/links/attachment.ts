/** Describes how a node is attached to the network, for the graph of the web UI. The description names no peer. */
import { kubernetesClusterOf, type Peer, zoneOf } from '@starling/contract';
import type { Attachment } from './record.ts';

type Labels = Readonly<Record<string, string>>;

interface Member {
  readonly id: string;
  readonly labels: Labels;
}

/**
 * Returns the name of each member's place, by node id. A place is a Kubernetes cluster, or else a zone. If all members
 * are in one cluster, their zones are the places. The name is empty for a member without a cluster and a zone.
 */
export function placeNamesOf(members: readonly Member[]): Map<string, string> {
  const isOneCluster = new Set(members.map(({ labels }) => kubernetesClusterOf(labels))).size === 1;
  return new Map(
    members.map(({ id, labels }) => {
      const cluster = kubernetesClusterOf(labels);
      return [id, (isOneCluster ? (zoneOf(labels) ?? cluster) : (cluster ?? zoneOf(labels))) ?? ''];
    }),
  );
}

interface OwnConnections {
  readonly isBehindRouter: boolean;
  readonly peers: readonly Pick<Peer, 'id' | 'tcpReason'>[];
}

export function attachmentOf(self: string, own: OwnConnections, members: readonly Member[]): Attachment {
  const places = placeNamesOf(members);
  const tcpReasons = own.peers.flatMap(({ tcpReason }) => tcpReason ?? []);
  const [tcpReason] = tcpReasons;
  return {
    isBehindRouter: own.isBehindRouter,
    connections: own.peers.length,
    outsideConnections: own.peers.filter(({ id }) => places.get(id) !== places.get(self)).length,
    tcpConnections: tcpReasons.length,
    ...(tcpReason !== undefined && { tcpReason }),
  };
}

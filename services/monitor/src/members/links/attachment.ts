/** Describes how a node is attached to the network, for the graph of the web UI. The description names no peer. */
import { type Peer, placeNamesOf } from '@starling/contract';
import type { Attachment } from './record.ts';

type Labels = Readonly<Record<string, string>>;

interface Member {
  readonly id: string;
  readonly labels: Labels;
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

/** Members may not read the topology: one compromised node could otherwise map the whole network. */
import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { type NodeStatus, soleUriOf, type TimelineEvent } from '@starling/contract';
import { parseSpiffeId } from '@starling/gossip';
import type { NetworkReader } from '@starling/telemetry/view';

/** Their texts name a peer. */
const eventsOfPeers: ReadonlySet<TimelineEvent['type']> = new Set(['peer-up', 'peer-down', 'refused']);

/** True for a gateway, for the certificate of this node, and without TLS, which only loopback allows. */
export function maySeeConnections(socket: Socket, ownChainPem: string | undefined): boolean {
  if (!(socket instanceof TLSSocket) || ownChainPem === undefined) return true;
  const uri = soleUriOf(socket.getPeerX509Certificate()) ?? '';
  return parseSpiffeId(uri)?.form === 'gateway' || uri === soleUriOf(new X509Certificate(ownChainPem));
}

/** Returns the view without peers, without their events, and without the routes of records, which begin at a peer. */
export function withoutConnections(view: NetworkReader): NetworkReader {
  const hide = <Node extends NodeStatus | null>(node: Node): Node => node && { ...node, via: null, hops: 0 };
  const isPublic = ({ type }: TimelineEvent): boolean => !eventsOfPeers.has(type);
  const overrides: Partial<NetworkReader> = {
    peers: () => [],
    nodes: () => view.nodes().map(hide),
    *eachNode() {
      for (const node of view.eachNode()) yield hide(node);
    },
    nodesAt: async (atMs) => (await view.nodesAt(atMs)).map(hide),
    statuses: () => view.statuses().map(hide),
    node: (id, metrics) => hide(view.node(id, metrics)),
    detail: (id) => hide(view.detail(id)),
    timeline: () => view.timeline().filter(isPublic),
    events: async (...selection) => (await view.events(...selection)).filter(isPublic),
    subscribe: (listener) =>
      view.subscribe({
        onNodeChanged: (id, change) => listener.onNodeChanged?.(id, change),
        onNodeForgotten: (id) => listener.onNodeForgotten?.(id),
        onStatisticsChanged: (change) => listener.onStatisticsChanged?.(change),
        onTimelineEvent: (event) => (isPublic(event) ? listener.onTimelineEvent?.(event) : undefined),
      }),
  };
  return new Proxy(view, {
    get: (_, name: keyof NetworkReader) => overrides[name] ?? view[name].bind(view),
  });
}

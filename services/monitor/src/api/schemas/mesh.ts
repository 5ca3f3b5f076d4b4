/** Loss and round trip between the nodes, as they measure them. */
import { asOf, nodeId, object } from '@starling/contract/parts';
import { findingList } from './finding.ts';

const figures = {
  lossRatio: {
    type: ['number', 'null'],
    description: 'Mean of the links in the last minute, in the worse direction; null if not measured, as over TCP',
  },
  roundTripSeconds: {
    type: ['number', 'null'],
    description: 'Median of the shortest round trips of the links in the last minute; null if not measured',
  },
} as const;

const attachment = object(
  {
    isBehindRouter: { type: 'boolean', description: 'Whether the node believes that no node outside can dial it' },
    connections: { type: 'integer' },
    outsideConnections: { type: 'integer', description: 'The connections to other Kubernetes clusters or zones' },
    tcpConnections: { type: 'integer' },
    tcpReason: {
      type: 'string',
      enum: ['udp-unanswered', 'no-quic', 'setting'],
      description: 'Why the first of the TCP connections does not use QUIC',
    },
  },
  ['tcpReason'],
);

const nodeLinks = object(
  {
    id: nodeId,
    name: { type: 'string' },
    zone: { type: ['string', 'null'] },
    links: {
      type: ['integer', 'null'],
      description: 'Null if the node does not report, or measures no links',
    },
    ...figures,
    attachment: { ...attachment, description: 'Absent if the node does not report, or measures no links' },
  },
  ['attachment'],
);

const zoneLinks = object({
  zones: { type: 'array', items: { type: 'string' }, description: 'Two names; twice the same for links within a zone' },
  links: { type: 'integer' },
  ...figures,
});

const badLink = object(
  {
    from: { ...nodeId, description: 'The node that reports the link' },
    to: nodeId,
    fault: { type: 'string', description: '`loss`, `delay`, `cut` or `mtu`; later releases may add others' },
    lossRatio: { type: 'number', description: 'Of a loss, in the worse direction' },
    roundTripSeconds: { type: 'number', description: 'Of a delay' },
    usualRoundTripSeconds: { type: 'number', description: 'Before the delay' },
  },
  ['lossRatio', 'roundTripSeconds', 'usualRoundTripSeconds'],
);

export const networkResponse = object({
  asOf,
  nodes: { type: 'array', items: nodeLinks },
  zones: { type: 'array', items: zoneLinks },
  badLinks: { type: 'array', items: badLink, description: 'At most four of each node. Good links are not published' },
  findings: { ...findingList, description: 'The findings about the network' },
});

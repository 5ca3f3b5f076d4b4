/** The connections of the answering node. */
import { object } from '../object-schema.ts';
import { asOf } from './network.ts';
import { nodeId } from './node.ts';

export const peer = {
  ...object(
    {
      id: nodeId,
      name: { type: ['string', 'null'], description: 'Null until the first record of the peer arrives' },
      direction: { type: 'string', enum: ['dialled', 'accepted'] },
      push: { type: 'string', enum: ['eager', 'lazy'], description: 'Role of the link in the broadcast tree' },
      roundTripSeconds: {
        type: ['number', 'null'],
        description: 'Rounded down to milliseconds; null if not measured',
      },
      lossRatio: {
        type: ['number', 'null'],
        description: 'Share of the packets sent in the last minute that were lost; null over TCP',
      },
      connectedSeconds: { type: 'number' },
      bytesSent: { type: 'integer' },
      bytesReceived: { type: 'integer' },
      tcpReason: {
        type: 'string',
        enum: ['udp-unanswered', 'no-quic', 'setting'],
        description: 'Why the connection uses TCP; absent if it uses QUIC',
      },
    },
    ['tcpReason'],
  ),
  description: 'A live connection. Addresses are omitted on purpose: the API must not spread them',
} as const;

export const peersResponse = object({ asOf, peers: { type: 'array', items: peer } });

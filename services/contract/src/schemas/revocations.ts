import { object } from '../object-schema.ts';
import { asOf } from './network.ts';
import { nodeId } from './node.ts';

export const revocationsResponse = object({
  asOf,
  revocations: {
    type: 'array',
    description: 'What the answering node applies, oldest first',
    items: object({
      name: { type: 'string', description: 'Of the node or the invitation' },
      node: { anyOf: [nodeId, { type: 'null' }], description: 'Null if no node used the key' },
      key: {
        type: ['string', 'null'],
        description: 'First 32 digits of the SHA-256 of the public key of the certificate; null for a shared one',
      },
      revokedAt: { type: 'string', format: 'date-time' },
    }),
  },
  entries: { type: 'string', description: 'The same as signed entries, base64url (spec/PROTOCOL.md 5.14)' },
  appliedBy: { type: 'integer', description: 'Nodes that confirm the same revocations, this one included' },
  pending: {
    type: 'array',
    description: 'The other nodes, without those that left',
    items: object({
      id: nodeId,
      name: { type: 'string' },
      reason: { type: 'string', enum: ['absent', 'unconfirmed'] },
    }),
  },
});

import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';
import { finding } from '../schemas/finding.ts';

const texts = { type: 'array', items: { type: 'string' } } as const;

export const acknowledge = {
  method: 'POST',
  path: '/v1/acknowledgements',
  summary: 'Say that somebody works on an incident, which stops its reminders',
  query: {
    name: {
      type: 'string',
      description: 'Required: the id of an open incident, its machine or check, or the key of a finding',
    },
    comment: {
      type: 'string',
      description: 'For the other people on call, in at most 256 bytes. By default the present comment stays',
    },
    replaces: {
      type: 'string',
      description: 'The request fails unless this text is still the comment. Empty for none',
    },
  },
  required: ['name'],
  example: { name: 'db-1', comment: 'restoring the backup' },
  savedFiles: ['silences.json'],
  response: object({
    asOf,
    causes: { type: 'array', items: finding, description: 'The cause of each acknowledged incident' },
  }),
} as const satisfies ApiRoute;

export const withdrawAcknowledgement = {
  method: 'POST',
  path: '/v1/acknowledgements/withdraw',
  summary: 'Take an acknowledgement back, so that the reminders resume',
  query: { name: acknowledge.query.name },
  required: ['name'],
  example: { name: 'db-1' },
  savedFiles: ['silences.json'],
  response: acknowledge.response,
} as const satisfies ApiRoute;

export const listReceivers = {
  method: 'GET',
  path: '/v1/receivers',
  summary: 'The receivers of all senders, and what each of them gets',
  response: object({
    asOf,
    receivers: {
      type: 'array',
      items: object({
        name: { type: 'string' },
        senders: { ...texts, description: 'The nodes that have an address for the receiver' },
        routes: { ...texts, description: 'The routes of the policy in words; empty if the receiver gets everything' },
        incidents: { ...texts, description: 'The causes of the present incidents that the receiver gets' },
      }),
    },
  }),
} as const satisfies ApiRoute;

export type AcknowledgeResponse = FromSchema<typeof acknowledge.response>;
export type ReceiversResponse = FromSchema<typeof listReceivers.response>;

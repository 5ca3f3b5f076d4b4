/** The measured spreading of one record. */
import type { FromSchema } from 'json-schema-to-ts';
import type { ApiRoute } from '../api-route.ts';
import { object } from '../object-schema.ts';
import { asOf } from '../schemas/network.ts';
import { nodeId } from '../schemas/node.ts';

const arrival = object({
  node: nodeId,
  via: { type: ['string', 'null'], description: 'Id of the peer that delivered the record; null if it is unknown' },
  delaySeconds: { type: 'number', description: 'The waits at the relays, plus half the round trip of each link' },
  hops: { type: 'integer' },
});

const trace = object({
  id: { type: 'integer' },
  origin: { ...nodeId, description: 'Id of the node that signed the record' },
  time: { type: 'string', format: 'date-time', description: 'When the answering node received the record' },
  isSampled: { type: 'boolean', description: 'True if only about 50 random nodes were to report' },
  arrivals: { type: 'array', items: arrival, description: 'Earliest first' },
  unreported: { type: 'array', items: nodeId, description: 'The running nodes that were to report, and have not' },
});

const response = object({
  asOf,
  state: {
    type: 'string',
    enum: ['measuring', 'waiting', 'off'],
    description: '`measuring`: a newer trace is under way, so ask again. `off`: the node has `STARLING_TRACES=false`',
  },
  intervalSeconds: { type: 'number', description: 'The shortest time between two traces' },
  trace: { anyOf: [trace, { type: 'null' }], description: 'The latest complete trace' },
});

export type TraceResponse = FromSchema<typeof response>;

export const getTrace = {
  method: 'GET',
  path: '/v1/trace',
  summary: 'How one record has spread, as the nodes measured it. The request starts the next trace if one is due',
  query: {
    origin: { type: 'string', description: 'Id or name of the node that signs next. By default the nodes take turns' },
  },
  response,
} as const satisfies ApiRoute;

/** The graph of what needs what, by which findings are grouped under their cause. */
import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

const subject = object({
  id: { type: 'string', description: '`TYPE/NODE/NAME`, as in `about` of a finding' },
  type: { type: 'string', description: 'Such as `machine`, `port`, `unit`, `check` or `job`' },
  node: { type: 'string', description: 'Id of the node whose machine has the subject; empty for the whole network' },
  name: { type: 'string', description: 'Such as `6379`; empty if the machine has one subject of this type' },
  text: { type: 'string', description: 'The subject for people, such as `port 6379 on db-1`' },
  findings: { type: 'array', items: { type: 'string' }, description: 'The keys of the findings about the subject' },
});

const edge = object({
  from: { type: 'string', description: 'Id of the subject that needs the other subject' },
  to: { type: 'string', description: 'Id of the needed subject' },
  origin: { type: 'string', enum: ['built-in', 'learned', 'declared'] },
  state: {
    type: 'string',
    enum: ['working', 'idle', 'failing'],
    description: '`failing`: the path or the needed subject has a fault. `idle`: a learned edge is not in use',
  },
});

const response = object({
  asOf,
  subjects: { type: 'array', items: subject },
  edges: { type: 'array', items: edge },
  isTruncated: { type: 'boolean', description: 'True if the answer was cut off at 5,000 subjects' },
});

export type GraphResponse = FromSchema<typeof response>;

export const getGraph = {
  method: 'GET',
  path: '/v1/graph',
  summary: 'What needs what: checks, jobs, ports, units and machines, with the state and origin of each edge',
  query: {
    node: {
      type: 'string',
      description: 'Id or name of a node: only what its machine needs, and what needs its machine. By default all',
    },
  },
  response,
} as const satisfies ApiRoute;

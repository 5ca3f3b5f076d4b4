import type { ApiRoute } from '@starling/contract';
import { asOf, nodeId, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

const expectation = object({
  id: { type: 'string', description: 'Kind and name, such as `port:443`' },
  kind: { type: 'string', description: '`port`, `mount`, `route`, `dns` or `link`' },
  name: { type: 'string', description: 'Such as `443`, `53/udp`, `/data`, `IPv4`, `resolvers` or `eth0`' },
  owner: { type: 'string', description: 'Unit, program or user of a port; empty if unknown or hidden' },
  state: { type: 'string', description: '`working`, `new`, `missing`, `failing`, `stopped` or `retired`' },
});

const expectationsResponse = object({
  asOf,
  nodes: {
    type: 'array',
    description: 'The nodes that publish expectations',
    items: object({
      id: nodeId,
      name: { type: 'string' },
      expectations: { type: 'array', items: expectation },
      omitted: { type: 'integer', description: 'Further expectations that did not fit in the record of the node' },
    }),
  },
});

export const listExpectations = {
  method: 'GET',
  path: '/v1/expectations',
  summary: 'The ports, mounts, routes, resolvers and links that each machine is expected to have',
  query: { node: { type: 'string', description: 'Id or name of a node; by default all' } },
  response: expectationsResponse,
} as const satisfies ApiRoute;

export const retireExpectation = {
  method: 'POST',
  path: '/v1/expectations/retire',
  summary: 'Make a machine stop expecting something. The answer lists what is retired',
  query: {
    node: { type: 'string', description: 'Required: id or name of a node' },
    what: {
      type: 'string',
      description: 'Required: id, name, kind or owner, such as `port:443`, `/data`, `dns` or `nginx`',
    },
  },
  required: ['node', 'what'],
  example: { node: 'web-1', what: 'port:8080' },
  savedFiles: ['retire-requests.json', 'expectations.json'],
  response: expectationsResponse,
} as const satisfies ApiRoute;

export const getScope = {
  method: 'GET',
  path: '/v1/scope',
  summary: 'What the network watches, what it does not watch, and whether any node sends notifications',
  response: object({
    asOf,
    ports: { type: 'integer', description: 'Expected ports of all machines that report' },
    mounts: { type: 'integer', description: 'Expected mounts of all machines that report' },
    checks: { type: 'integer' },
    senders: { type: 'integer', description: 'Nodes that report and send notifications' },
    text: { type: 'string', description: 'One line for people' },
  }),
} as const satisfies ApiRoute;

export type ExpectationInfo = FromSchema<typeof expectation>;
export type ExpectationsResponse = FromSchema<typeof expectationsResponse>;
export type ScopeResponse = FromSchema<typeof getScope.response>;

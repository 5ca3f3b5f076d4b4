/** The messages that a node sends on its stream. */
import { object } from '../object-schema.ts';
import { timelineEvent } from './history.ts';
import { agreement, asOf, rejectionCounts } from './network.ts';
import { metricDefinitions, nodeId, nodeState, optionalNodeProperties } from './node.ts';
import { peer } from './peers.ts';

const frame = {
  asOf,
  session: { type: 'string', description: 'Sequence numbers are valid only within their session' },
  sequence: {
    type: 'integer',
    description:
      'Increases with every frame; one message may cover several frames. Pass it in `resume` to continue after a disconnect',
  },
} as const;

export const streamedNode = object(
  {
    number: { type: 'integer', description: 'Stands for the node in `records`; valid within the session' },
    ...nodeState,
  },
  optionalNodeProperties,
);

const numbers = { type: 'array', items: { type: 'integer' } } as const;
const numbersOrNull = { type: 'array', items: { type: ['number', 'null'] } } as const;

/** The newest records of several nodes. All lists have the same order, which makes them small when compressed. */
export const streamedRecords = object(
  {
    node: { ...numbers, description: 'The numbers of the nodes' },
    ageMs: { ...numbers, description: 'See `ageSeconds` of a node' },
    incarnation: numbers,
    sequence: numbers,
    hops: numbers,
    via: { ...numbersOrNull, description: 'The number of the peer that delivered the record first' },
    sampleAgoMs: { ...numbersOrNull, description: 'From `sampleTime` of the node to `asOf.time`' },
    slowSampleAgoMs: { ...numbersOrNull, description: 'From `slowSampleTime` of the node to `asOf.time`' },
    values: {
      type: 'object',
      additionalProperties: numbersOrNull,
      description:
        'The values of the main metrics, by id. `GET /v1/metrics/{id}` returns any other metric of all nodes',
    },
    programs: {
      type: 'object',
      additionalProperties: object({ node: numbers, value: numbersOrNull }),
      description: 'The first metric of each program, by id: the numbers of the programs, and their values',
    },
  },
  ['programs'],
);

/** First message of a stream. Sent again when a client is too far behind to catch up by changes. */
export const snapshotMessage = object({
  type: { const: 'snapshot' },
  ...frame,
  cluster: { type: 'string' },
  sampleIntervalSeconds: { type: 'number' },
  agreement,
  metrics: metricDefinitions,
  nodes: { type: 'array', items: streamedNode },
  records: streamedRecords,
  peers: { type: 'array', items: peer },
  events: { type: 'array', items: timelineEvent, description: 'Recent events, oldest first' },
  refused: rejectionCounts,
});

/** What changed since the previous message, with only the latest state of each node. Sent at most a few times per second. */
export const changesMessage = object({
  type: { const: 'changes' },
  ...frame,
  agreement,
  metrics: { ...metricDefinitions, description: 'Definitions of metrics, at least those that are new' },
  nodes: { type: 'array', items: streamedNode, description: 'Nodes of which more than the newest record changed' },
  records: streamedRecords,
  forgotten: { type: 'array', items: nodeId },
  peers: {
    anyOf: [{ type: 'array', items: peer }, { type: 'null' }],
    description: 'All peers, or null if nothing about them changed',
  },
  events: { type: 'array', items: timelineEvent },
  refused: { anyOf: [rejectionCounts, { type: 'null' }], description: 'Null if unchanged' },
});

/** The network, as the answering node sees it. */
import { object } from '../object-schema.ts';
import { metricDefinitions, metricInfo, node, nodeDetail, nodeId } from './node.ts';

export const asOf = {
  ...object(
    {
      node: nodeId,
      name: { type: 'string' },
      time: { type: 'string', format: 'date-time' },
      cutOffSince: {
        type: 'string',
        format: 'date-time',
        description:
          'Since when the node has had no connection to any other node, although there are others: its view is as old as that. Absent while it is connected, or the only node',
      },
      waitingSince: {
        type: 'string',
        format: 'date-time',
        description:
          'Since when the node has waited for its first peer: it knows no other node, and its seeds do not answer. Absent otherwise',
      },
      noSeedSince: {
        type: 'string',
        format: 'date-time',
        description:
          'Since when none of the seeds of the node has been a running member. Absent while one is, and while the node has no peer',
      },
      catchingUpSince: {
        type: 'string',
        format: 'date-time',
        description:
          'Since when the node has been fetching a large network after its start: its view is incomplete, and it judges no other node. Absent otherwise',
      },
      isFetchingHistories: {
        type: 'boolean',
        description:
          'True while a node that is catching up has every member with its values and conditions, but their histories and other reports are incomplete. Absent otherwise',
      },
      isTelemetryOnly: {
        type: 'boolean',
        description:
          'True if the node runs without the monitor: it has no findings, so it cannot tell that all is well. Absent otherwise',
      },
    },
    ['cutOffSince', 'waitingSince', 'noSeedSince', 'catchingUpSince', 'isFetchingHistories', 'isTelemetryOnly'],
  ),
  description: 'The node whose view this is, and the time of the answer',
} as const;

export const agreement = object({
  agreeing: { type: 'integer', description: 'Alive nodes that share the settled view of the answering node' },
  total: { type: 'integer', description: 'Alive nodes whose views were compared' },
  views: { type: 'integer', description: 'Distinct views among them; 1 when all agree' },
});

export const counts = {
  ...object({
    alive: { type: 'integer' },
    suspect: { type: 'integer' },
    failed: { type: 'integer' },
    left: { type: 'integer' },
  }),
  description: 'Number of known nodes by state',
} as const;

export const rejectionCounts = {
  type: 'object',
  additionalProperties: { type: 'integer' },
  description: 'Records rejected since the start, by reason',
} as const;

export const selfResponse = object({
  asOf,
  cluster: { type: 'string' },
  version: { type: 'string' },
  uptimeSeconds: { type: 'number' },
  sampleIntervalSeconds: { type: 'number', description: 'Grows with the number of nodes in large networks' },
  counts,
  agreement,
  metrics: metricDefinitions,
  node: nodeDetail,
  refused: rejectionCounts,
});

const keys = {
  type: 'object',
  additionalProperties: { type: ['string', 'null'] },
  description:
    "The key of each node's certificate as a revocation names it, by node id; null for a shared certificate. Absent for a past moment",
} as const;

export const nodesResponse = object(
  {
    asOf,
    counts,
    agreement,
    metrics: metricDefinitions,
    nodes: { type: 'array', items: node },
    keys,
  },
  ['keys'],
);

export const nodeResponse = object({ asOf, metrics: metricDefinitions, node: nodeDetail });

export const metricResponse = object({
  asOf,
  id: { type: 'string' },
  metric: metricInfo,
  nodes: {
    type: 'array',
    items: object({
      id: nodeId,
      name: node.properties.name,
      value: { type: ['number', 'null'], description: 'In the unit of `metric`; null if the node could not read it' },
      time: {
        type: ['string', 'null'],
        format: 'date-time',
        description: 'When it was published, by the clock of the node',
      },
    }),
    description: 'The nodes that report the metric',
  },
});

export const forgetResponse = object({
  asOf,
  forgotten: { type: 'array', items: nodeId, description: 'Failed nodes that every node is told to forget' },
});

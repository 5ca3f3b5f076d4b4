/** The routes of a node. The node serves them, the gateway forwards them, and the OpenAPI document describes them. */
import type { FromSchema } from 'json-schema-to-ts';
import type { ApiDescription, ApiRoutes, RouteHandler } from './api-route.ts';
import * as featureRoutes from './feature-routes.ts';
import { paths } from './paths.ts';
import { queries } from './queries.ts';
import * as schemas from './schemas.ts';

const nodeParameter = { id: { type: 'string', description: 'Id or name of the node' } } as const;

/** By operation id. The stream and the OpenAPI document itself are not listed. */
export const apiRoutes = {
  getSelf: {
    method: 'GET',
    path: paths.self,
    summary: 'This node, and a summary of its view',
    response: schemas.selfResponse,
  },
  listNodes: {
    method: 'GET',
    path: paths.nodes,
    summary: 'All nodes, as this node sees them, or as they were at a past moment',
    query: queries.nodes,
    response: schemas.nodesResponse,
  },
  getNode: {
    method: 'GET',
    path: paths.node(':id'),
    summary: 'One node with all details',
    params: nodeParameter,
    response: schemas.nodeResponse,
  },
  getNodeRecord: {
    method: 'GET',
    path: paths.record(':id'),
    summary: 'The signed records of a node',
    params: nodeParameter,
    response: schemas.recordResponse,
  },
  getDecodedRecord: {
    method: 'GET',
    path: paths.decodedRecord(':id', ':kind'),
    summary: 'One record of a node, decoded',
    params: { ...nodeParameter, kind: { type: 'string', description: 'Name of the kind, such as `conditions`' } },
    response: schemas.decodedRecordResponse,
  },
  getMetric: {
    method: 'GET',
    path: paths.metric(':id'),
    summary: 'One metric of all nodes',
    params: { id: { type: 'string', description: 'Id of the metric, such as `system.uptime`' } },
    response: schemas.metricResponse,
  },
  forgetNode: {
    method: 'POST',
    path: paths.forget(':id'),
    summary: 'Forget a failed node that will not return',
    params: nodeParameter,
    query: {
      running: {
        type: 'string',
        enum: ['true', 'false'],
        description: 'Also take a node that runs. It is forgotten when it falls silent, unless it has restarted since',
      },
    },
    savedFiles: ['nodes.json'],
    response: schemas.forgetResponse,
  },
  listRevocations: {
    method: 'GET',
    path: paths.revocations,
    summary: 'The revoked nodes and keys, and which nodes apply them',
    response: schemas.revocationsResponse,
  },
  addRevocations: {
    method: 'POST',
    path: paths.revocations,
    summary: 'Spread revocations that an operator key has signed',
    query: { entry: { type: 'string', description: 'One signed entry, base64url (spec/PROTOCOL.md 5.14)' } },
    required: ['entry'],
    isSigned: true,
    savedFiles: ['revocations.json'],
    response: schemas.revocationsResponse,
  },
  getNodeHistory: {
    method: 'GET',
    path: paths.nodeHistory(':id'),
    summary: 'The main metrics of a node in up to a year, even if it is missing now',
    params: nodeParameter,
    query: queries.history,
    response: schemas.historyResponse,
  },
  getHistory: {
    method: 'GET',
    path: paths.history,
    summary: 'The main metrics of all nodes in up to a year',
    query: queries.history,
    response: schemas.historyResponse,
  },
  listEvents: {
    method: 'GET',
    path: paths.events,
    summary: 'What happened to the nodes in the last week: problems, restarts, and nodes that were missing',
    query: queries.events,
    response: schemas.eventsResponse,
  },
  ...featureRoutes,
} as const satisfies ApiRoutes;

export const apiWithoutPlugIn: ApiDescription = { routes: apiRoutes, schemas, gatewayPaths: {}, tags: {} };

type Routes = typeof apiRoutes;
export type Answers = { [Id in keyof Routes]: FromSchema<Routes[Id]['response']> };
export type RouteHandlers = { readonly [Id in keyof Routes]: RouteHandler<Routes[Id], Answers[Id]> };

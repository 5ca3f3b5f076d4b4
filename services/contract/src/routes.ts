/** The routes of a node. The node serves them, the gateway forwards them, and the OpenAPI document describes them. */
import type { FromSchema } from 'json-schema-to-ts';
import type { ApiRoute } from './api-route.ts';
import * as featureRoutes from './feature-routes.ts';
import { paths } from './paths.ts';
import type { Person } from './person.ts';
import { queries } from './queries.ts';
import * as schemas from './schemas.ts';

export type { ApiRoute };

const nodeParameter = { id: { type: 'string', description: 'Id or name of the node' } } as const;

/** By operation id. The stream and the OpenAPI document itself are not listed. */
export const apiRoutes = {
  getSelf: {
    method: 'GET',
    path: paths.self,
    summary: 'This node, and a summary of its view',
    response: schemas.selfResponse,
  },
  listFindings: {
    method: 'GET',
    path: paths.findings,
    summary: 'What is wrong, where and since when',
    response: schemas.findingsResponse,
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
    summary: 'Dismiss a failed node that will not return',
    params: nodeParameter,
    query: {
      running: {
        type: 'string',
        enum: ['true', 'false'],
        description: 'Also take a node that runs. It is forgotten when it falls silent, unless it has restarted since',
      },
    },
    response: schemas.forgetResponse,
  },
  testNotifications: {
    method: 'POST',
    path: paths.notificationTest,
    summary: 'Send a sample message to the notification addresses of this node',
    query: {
      severity: { type: 'string', enum: ['warning', 'critical'], description: 'Of the message; by default warning' },
    },
    response: schemas.notificationTestResponse,
  },
  listRules: {
    method: 'GET',
    path: paths.rules,
    summary: 'The rules of a node, and what each of them matches now',
    query: { node: { type: 'string', description: 'Id or name of the node; by default the one that answers' } },
    response: schemas.rulesResponse,
  },
  listSilences: {
    method: 'GET',
    path: paths.silences,
    summary: 'The silences that are in force or will begin',
    response: schemas.silencesResponse,
  },
  addSilence: {
    method: 'POST',
    path: paths.silences,
    summary: 'Mute the notifications about the findings that match all of `node`, `label` and `rule` that are given',
    query: {
      node: { type: 'string', description: 'Id or name of a node' },
      label: {
        type: 'string',
        description:
          'A label of nodes, as `key=value`. Or a Kubernetes namespace and labels of namespaces or workloads, as in `namespace=shop,labels.team=pay`',
      },
      rule: { type: 'string', description: 'Cause or id of findings, such as `filesystem-full` or `missing`' },
      for: { type: 'string', description: 'Required: how long it lasts, such as `30m`; at most `7d`' },
      start: {
        type: 'string',
        description: 'When it begins: a delay such as `2h`, or a time with its offset. By default now',
      },
      reason: { type: 'string', description: 'Why, in at most 256 bytes' },
    },
    required: ['for'],
    example: { node: 'db-1', for: '2h', reason: 'disk replacement' },
    response: schemas.silencesResponse,
  },
  cancelSilence: {
    method: 'POST',
    path: paths.cancelSilence(':id'),
    summary: 'End a silence now',
    params: { id: { type: 'string', description: 'Id of the silence' } },
    response: schemas.silencesResponse,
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
    query: { entry: { type: 'string', description: 'One signed entry, base64url (docs/PROTOCOL.md 5.14)' } },
    required: ['entry'],
    response: schemas.revocationsResponse,
  },
  getNetwork: {
    method: 'GET',
    path: paths.network,
    summary: 'Loss and round trip by node and by pair of zones, and the bad links',
    response: schemas.networkResponse,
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
} as const satisfies Readonly<Record<string, ApiRoute>>;

type Routes = typeof apiRoutes;
/** The names of the parameters in the path or the query of a route. */
export type RouteNames<Id extends keyof Routes, Part extends 'params' | 'query'> =
  Routes[Id] extends Record<Part, infer Parameters> ? keyof Parameters : never;
export type Answers = { [Id in keyof Routes]: FromSchema<Routes[Id]['response']> };

/** The holder of the certificate with which a request was sent. */
export interface ApiClient {
  /** The path of the certificate's URI, such as `gateway/web-1`. */
  readonly name: string;
  /** The id of the certificate's key, as a revocation names it. */
  readonly key: string;
}

/** One function for each route. It throws a `ProblemError` to reject the request. */
export type RouteHandlers = {
  readonly [Id in keyof Routes]: (request: {
    readonly params: Readonly<Record<RouteNames<Id, 'params'>, string>>;
    readonly query: Readonly<Partial<Record<RouteNames<Id, 'query'>, string>>>;
    /** Present for a POST request over TLS. */
    readonly client?: ApiClient | undefined;
    /** The key of the client's quota. Present for a request that asks other machines. */
    readonly reader?: string | undefined;
    /** See `earlyAnswerHeader`. */
    readonly wantsEarlyAnswer?: boolean | undefined;
    /** Present for a POST request that names its sender. */
    readonly person?: Person | undefined;
    /**
     * Eight hexadecimal digits that are the same for each repetition of a POST request with an idempotency key, on every node.
     * A handler that creates an item stores this id, and so recognizes a repetition after a restart or a failover.
     */
    readonly writeId?: string | undefined;
  }) => Answers[Id] | Promise<Answers[Id]>;
};

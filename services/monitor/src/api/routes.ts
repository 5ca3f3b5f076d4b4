/** The routes of a full node: the routes of the contract, and the monitor's routes. */
import { type RouteHandler, apiRoutes, type ApiRoutes } from '@starling/contract';
import type { FromSchema } from 'json-schema-to-ts';
import * as featureRoutes from './feature-routes.ts';
import { monitorPaths } from './paths.ts';
import { networkResponse } from './schemas/mesh.ts';
import { notificationTestResponse } from './schemas/notifications.ts';
import { rulesResponse } from './schemas/rules.ts';
import { silencesResponse } from './schemas/silences.ts';
import { findingsResponse, monitorNodesResponse } from './schemas/with-findings.ts';

/** The timeout for one mail. It is long, because servers may delay their greeting, and scan a mail before accepting it. */
export const mailTimeoutMs = 30_000;

/** By operation id. */
export const monitorRoutes = {
  ...apiRoutes,
  listNodes: { ...apiRoutes.listNodes, response: monitorNodesResponse },
  listFindings: {
    method: 'GET',
    path: monitorPaths.findings,
    summary: 'What is wrong, where and since when',
    response: findingsResponse,
  },
  testNotifications: {
    method: 'POST',
    path: monitorPaths.notificationTest,
    summary: 'Send a sample message to the notification addresses of this node',
    query: {
      severity: { type: 'string', enum: ['warning', 'critical'], description: 'Of the message; by default warning' },
    },
    savedFiles: [],
    maxWaitMs: mailTimeoutMs,
    response: notificationTestResponse,
  },
  listRules: {
    method: 'GET',
    path: monitorPaths.rules,
    summary: 'The rules of a node, and what each of them matches now',
    query: { node: { type: 'string', description: 'Id or name of the node; by default the one that answers' } },
    response: rulesResponse,
  },
  listSilences: {
    method: 'GET',
    path: monitorPaths.silences,
    summary: 'The silences that are in force or will begin, or that were in force at a past moment',
    query: {
      at: {
        ...apiRoutes.listNodes.query.at,
        description: 'A moment of the last day: ISO 8601 with a time zone, or how long ago',
      },
    },
    response: silencesResponse,
  },
  addSilence: {
    method: 'POST',
    path: monitorPaths.silences,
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
    savedFiles: ['silences.json'],
    response: silencesResponse,
  },
  cancelSilence: {
    method: 'POST',
    path: monitorPaths.cancelSilence(':id'),
    summary: 'End a silence now',
    params: { id: { type: 'string', description: 'Id of the silence' } },
    savedFiles: ['silences.json'],
    response: silencesResponse,
  },
  getNetwork: {
    method: 'GET',
    path: monitorPaths.network,
    summary: 'Loss and round trip by node and by pair of zones, and the bad links',
    response: networkResponse,
  },
  ...featureRoutes,
} as const satisfies ApiRoutes;

type Routes = typeof monitorRoutes;
export type MonitorAnswers = { [Id in keyof Routes]: FromSchema<Routes[Id]['response']> };
export type MonitorRouteHandlers = { readonly [Id in keyof Routes]: RouteHandler<Routes[Id], MonitorAnswers[Id]> };

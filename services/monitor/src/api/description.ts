/** What a node needs to serve the monitor's API, and to describe it in OpenAPI. */
import type { ApiDescription } from '@starling/contract';
import { monitorPaths } from './paths.ts';
import { monitorRoutes } from './routes.ts';
import { monitorSchemas } from './schemas.ts';

export const apiDescription: ApiDescription = {
  routes: monitorRoutes,
  schemas: monitorSchemas,
  gatewayPaths: {
    [monitorPaths.policyEdits]: {
      post: {
        operationId: 'editPolicy',
        summary: 'Gateway only: let its policy editor add or remove a mute, a check or a rule',
        parameters: [
          {
            name: 'edit',
            in: 'query',
            required: true,
            description:
              'JSON, such as `{"action":"unmute","name":"overloaded-db-1"}`. Other actions: `mute`, `add-check`, `remove-check`, `set-rule`, `remove-rule`. With `seen`, the rule as `GET /v1/policy` listed it or null for a new rule, an edit that would overwrite another edit fails with `edit-conflict`',
            schema: { type: 'string' },
          },
        ],
        responses: {
          200: { description: 'OK', content: { 'application/json': { schema: monitorRoutes.getPolicy.response } } },
        },
      },
    },
  },
  tags: {
    Incidents: ['findings', 'incidents', 'acknowledgements', 'events', 'changes', 'graph'],
    Notifications: ['silences', 'notifications', 'receivers'],
    Policy: ['policy', 'rules', 'checks', 'expectations', 'revocations'],
  },
};

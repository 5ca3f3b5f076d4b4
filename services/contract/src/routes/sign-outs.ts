import type { FromSchema } from 'json-schema-to-ts';
import type { ApiRoute } from '../api-route.ts';
import { object } from '../object-schema.ts';
import { asOf } from '../schemas/network.ts';

const session = { type: 'string', description: 'Id of a session of the web UI, which is no secret' } as const;
const expires = { type: 'string', description: 'When the session would have expired, ISO 8601' } as const;

const signOutsResponse = object({
  asOf,
  signOuts: { type: 'array', items: object({ session, expires }), maxItems: 255 },
});

export type SignOutsResponse = FromSchema<typeof signOutsResponse>;

export const listSignOuts = {
  method: 'GET',
  path: '/v1/sign-outs',
  summary: 'The ended sessions of the web UI, which every gateway rejects',
  response: signOutsResponse,
} as const satisfies ApiRoute;

export const addSignOut = {
  method: 'POST',
  path: '/v1/sign-outs',
  summary: 'Store the end of a session. A gateway sends this request for `DELETE /v1/session`',
  query: { session, expires },
  required: ['session', 'expires'],
  savedFiles: ['sign-outs.json'],
  response: signOutsResponse,
} as const satisfies ApiRoute;

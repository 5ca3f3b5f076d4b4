import { object } from '../object-schema.ts';
import { person } from '../person.ts';

/** Gateway only: whether it asks for a token, and whether this client has shown it. */
export const session = object(
  {
    tokenScope: {
      type: 'string',
      enum: ['none', 'write', 'all'],
      description: 'What needs the token: nothing, requests that change something, or all requests to the API',
    },
    isSignedIn: { type: 'boolean', description: 'Whether the request had the token or the cookie of a session' },
    person: { ...person, description: 'The user whom a trusted proxy has signed in' },
    canEditPolicy: { type: 'boolean', description: 'True if the gateway has a policy editor; otherwise absent' },
    installation: {
      type: 'string',
      description: 'How the gateway is installed: `compose` or `kubernetes`; absent on a host',
    },
    release: {
      ...object({ namespace: { type: 'string' }, name: { type: 'string' } }),
      description: 'On Kubernetes: the namespace, and the name with which the objects of the chart begin',
    },
    secret: {
      type: 'string',
      description:
        'Only in the answer to a sign-in of the web UI. Its cookie needs this secret in `Starling-Session-Secret`',
    },
    warning: {
      type: 'string',
      description:
        'Only in the answer to a sign-out that no node has stored, so that a copy of the cookie may still work',
    },
  },
  ['person', 'canEditPolicy', 'installation', 'release', 'secret', 'warning'],
);

export const signInTicket = object({
  ticket: { type: 'string', description: 'Replaces the token in one `POST /v1/session`, and nowhere else' },
  validForSeconds: { type: 'integer' },
  sessionDays: { type: 'integer', description: 'The lifetime of a session that the ticket opens' },
});

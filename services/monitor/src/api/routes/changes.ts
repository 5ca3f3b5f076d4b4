/** The journal of changes, and the marks that deployment scripts add to it. */
import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';
import { change } from '../schemas/changes.ts';
import { selectedSeries } from '../schemas/selected-series.ts';

const response = object({
  asOf,
  changes: { type: 'array', items: change, description: 'Oldest first' },
  omitted: {
    type: 'integer',
    description:
      'The number of older changes that did not fit in the answer or in a journal, which counts them by whole days',
  },
  withoutJournal: {
    type: 'array',
    items: { type: 'string' },
    description: 'Names of the selected nodes whose changes are unknown, because they keep no journal',
  },
});

export type Change = FromSchema<typeof change>;
export type ChangesResponse = FromSchema<typeof response>;

export const listChanges = {
  method: 'GET',
  path: '/v1/changes',
  summary: 'What changed on the machines, also on missing ones: upgrades, restarts, rollouts, reboots and marks',
  query: {
    from: { type: 'string', description: 'Start, by default `24h`: ISO 8601 with a time zone, or how long ago' },
    node: {
      type: 'string',
      description: 'Id or name of a node; by default all. Marks of the network are always listed',
    },
  },
  response,
} as const satisfies ApiRoute;

export const getServicePast = {
  method: 'GET',
  path: '/v1/services/past',
  summary: 'The changes and the series that belong to one service or site',
  query: {
    subject: { type: 'string', description: 'Required: an id of `/v1/graph`, or `check//` for all sites and checks' },
    from: listChanges.query.from,
  },
  required: ['subject'],
  example: { subject: 'check//shop' },
  response: object({
    asOf,
    changes: response.properties.changes,
    series: { type: 'array', items: selectedSeries },
    services: { type: 'array', items: { type: 'string' }, description: 'The values of the label `service`' },
    node: { type: 'string', description: 'Id of the node that runs all these services; otherwise empty' },
  }),
} as const satisfies ApiRoute;

export type SelectedSeries = FromSchema<typeof selectedSeries>;
export type ServicePast = Omit<FromSchema<typeof getServicePast.response>, 'asOf'>;

export const addMark = {
  method: 'POST',
  path: '/v1/changes',
  summary: 'Add a mark, such as `deploy 42`, which findings of the next 15 minutes name',
  query: {
    text: { type: 'string', description: 'Required: what was changed, in at most 120 bytes' },
    node: { type: 'string', description: 'Id or name of the machine that was changed; by default the whole network' },
  },
  required: ['text'],
  example: { text: 'deploy 42' },
  savedFiles: ['changes.json'],
  response,
} as const satisfies ApiRoute;

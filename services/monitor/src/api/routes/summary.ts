/** What happened in a span of time, in one list. */
import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

const time = { type: 'string', format: 'date-time' } as const;

const entry = object(
  {
    type: {
      type: 'string',
      enum: ['incident', 'note', 'change', 'machine', 'gap'],
      description:
        '`note`: a finding that is only shown and has harmed nobody. `machine`: a machine came or went. `gap`: the answering node has no data',
    },
    start: { ...time, description: 'An incident may have begun before the span' },
    end: { ...time, type: ['string', 'null'], description: 'Null while an incident is open; absent for a moment' },
    text: { type: 'string', description: 'For an incident, its harm, duration and cause' },
    incident: object({
      id: { type: 'string' },
      title: { type: 'string', description: 'The title in messages' },
      cause: { type: 'string' },
      severity: { type: 'string', enum: ['warning', 'critical'] },
      isHarm: { type: 'boolean', description: 'True if a check, a job or a workload has failed' },
      message: {
        type: 'string',
        enum: ['sent', 'muted', 'silenced', 'none', 'unknown'],
        description: '`none`: no node has reported a message. `unknown`: the answering node did not see the incident',
      },
    }),
    isBeforeStart: { type: 'boolean', description: 'True for a gap that ends with the first start of the node' },
    namespaces: { type: 'array', items: { type: 'string' }, description: 'The Kubernetes namespaces that it concerns' },
  },
  ['end', 'incident', 'isBeforeStart', 'namespaces'],
);

export const getSummary = {
  method: 'GET',
  path: '/v1/summary',
  summary: 'What happened in a span of time: incidents, changes, machines that came or went, and gaps in the data',
  query: {
    from: { type: 'string', description: 'Start, by default `24h`: ISO 8601 with a time zone, or how long ago' },
    to: { type: 'string', description: 'End, by default now' },
  },
  example: { from: '14h', to: '2h' },
  response: object({
    asOf,
    from: time,
    to: time,
    entries: { type: 'array', items: entry, description: 'Oldest first; at most 1,000 of each type' },
    caveats: { type: 'array', items: { type: 'string' }, description: 'Sentences that say what the list may lack' },
  }),
} as const satisfies ApiRoute;

export type SummaryEntry = FromSchema<typeof entry>;
export type SummaryResponse = FromSchema<typeof getSummary.response>;

import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';
import { incident } from '../schemas/incident.ts';

export const listIncidents = {
  method: 'GET',
  path: '/v1/incidents',
  summary: 'Past and open incidents, each with its start, its end and its worst value',
  query: {
    from: { type: 'string', description: 'Omit incidents that ended before this time; by default `31d`' },
    node: { type: 'string', description: 'Id or name of a node; by default all' },
    cause: { type: 'string', description: 'Only this cause, such as `filesystem-full`' },
    open: { type: 'string', enum: ['true', 'false'], description: 'Only open incidents, or only the others' },
  },
  example: { from: '7d', open: 'true' },
  response: object({
    asOf,
    incidents: {
      type: 'array',
      items: incident,
      description:
        'One entry for each finding, newest first, at most 5,000. A cause and its victims share `finding.incident`',
    },
  }),
} as const satisfies ApiRoute;

const wholeIncident = object({
  id: { type: 'string', description: 'The id in messages. Every node that knows the incident accepts it' },
  title: { type: 'string', description: 'For people, such as `postgresql on db-1 is down`' },
  severity: { type: 'string', enum: ['warning', 'critical'], description: 'The worst of the cause and its victims' },
  isQuiet: { type: 'boolean', description: 'True for a note, which sends no message' },
  start: incident.properties.start,
  end: incident.properties.end,
  outcome: incident.properties.outcome,
  cause: incident,
  victims: { type: 'array', items: incident, description: 'At most 1,000' },
  timeline: {
    type: 'array',
    description: 'Oldest first',
    items: object({
      time: { type: 'string', format: 'date-time' },
      type: { type: 'string', enum: ['begun', 'acknowledged', 'ended'] },
      text: { type: 'string' },
    }),
  },
});

export const listWholeIncidents = {
  method: 'GET',
  path: '/v1/whole-incidents',
  summary: 'Past and open incidents as people see them: one entry for a cause with all its victims',
  query: { from: listIncidents.query.from, open: listIncidents.query.open },
  example: { open: 'true' },
  response: object({
    asOf,
    incidents: { type: 'array', items: wholeIncident, description: 'Newest first, from at most 5,000 findings' },
  }),
} as const satisfies ApiRoute;

export const getIncident = {
  method: 'GET',
  path: '/v1/incidents/:id',
  summary: 'One incident, with the meaning of its cause and advice',
  params: { id: { type: 'string', description: 'Id of the incident' } },
  response: object(
    {
      asOf,
      incident,
      meaning: { type: 'string' },
      advice: { type: 'string' },
      whole: {
        ...object({
          cause: incident,
          affected: { type: 'array', items: incident, description: 'At most 1,000' },
          meaning: { type: 'string' },
          advice: { type: 'string' },
        }),
        description: 'If the incident has several findings: its cause with meaning and advice, and its victims',
      },
    },
    ['whole'],
  ),
} as const satisfies ApiRoute;

export type IncidentInfo = FromSchema<typeof incident>;
export type IncidentsResponse = FromSchema<typeof listIncidents.response>;
export type IncidentResponse = FromSchema<typeof getIncident.response>;
export type WholeIncident = FromSchema<typeof wholeIncident>;
export type WholeIncidentsResponse = FromSchema<typeof listWholeIncidents.response>;

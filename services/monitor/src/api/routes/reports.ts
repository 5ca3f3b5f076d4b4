/** The report of an incident, and the notes that people add to it. */
import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';
import { incident } from '../schemas/incident.ts';
import { selectedSeries } from '../schemas/selected-series.ts';

const time = { type: 'string', format: 'date-time' } as const;
const texts = { type: 'array', items: { type: 'string' } } as const;

const span = object({
  start: time,
  end: { type: ['string', 'null'], format: 'date-time', description: 'Null while the span lasts' },
  state: {
    type: 'string',
    enum: ['working', 'impaired', 'failing'],
    description: '`working`: every probe passed. Nothing is known about a time without a span',
  },
  text: { type: 'string', description: 'What was seen; empty for `working`' },
  isEndSeen: { type: 'boolean', description: 'False if the fault may have lasted beyond `end`' },
});

const row = object({
  about: { type: 'string', description: 'The subject in the graph; may be empty' },
  name: { type: 'string', description: 'Such as `redis`' },
  place: { type: 'string', description: 'Such as `db-1, port 6379`; may be empty' },
  role: {
    type: 'string',
    enum: ['chain', 'cause', 'affected'],
    description: '`chain`: needs the next row, down to the cause. `affected`: failed too, outside that chain',
  },
  spans: { type: 'array', items: span },
  remark: { type: 'string', description: 'For a row without a fault, what is known about it; otherwise empty' },
});

const event = object(
  {
    time,
    type: { type: 'string', enum: ['change', 'message', 'acknowledgement', 'note', 'lead'] },
    text: { type: 'string' },
    noteId: { type: 'string', description: 'Present on a note that can be withdrawn' },
  },
  ['noteId'],
);

const chart = object(
  {
    metric: { type: 'string', description: 'Id of the metric, or `failing` and `duration` for the probes of a check' },
    title: { type: 'string', description: 'Such as `Memory used`' },
    subject: { type: 'string', description: 'The name of the check or the machine' },
    name: { type: 'string', description: 'Name of the metric' },
    unit: { type: 'string' },
    start: time,
    stepSeconds: { type: 'number' },
    values: {
      type: 'array',
      items: { type: ['number', 'null'] },
      description: 'The highest value of each step, at most 120; null where nothing is known',
    },
    threshold: { type: 'number', description: 'The limit of the rule that has fired' },
  },
  ['threshold'],
);

const overviewRow = object(
  {
    type: { type: 'string', enum: ['visitors', 'why', 'changed', 'run'] },
    text: { type: 'string', description: 'The line, or the label of the command' },
    command: { type: 'string' },
    note: { type: 'string', description: 'What to know before running the command' },
  },
  ['command', 'note'],
);

const report = object(
  {
    id: { type: 'string', description: 'The id in messages' },
    title: { type: 'string', description: 'The title in messages' },
    headline: { type: 'string', description: 'The harm and its cause in one sentence' },
    overview: {
      type: 'array',
      items: overviewRow,
      description: 'The lines below the title: what visitors get, why, what changed, and what to run',
    },
    precededBy: { ...texts, description: 'What changed before the cause began' },
    leads: {
      ...texts,
      description: 'If no cause was witnessed, the numbered leads and the way back; absent if there are none',
    },
    severity: { type: 'string', enum: ['warning', 'critical'] },
    outcome: incident.properties.outcome,
    start: incident.properties.start,
    end: incident.properties.end,
    figures: { type: 'array', items: object({ label: { type: 'string' }, value: { type: 'string' } }) },
    rows: {
      type: 'array',
      items: row,
      description: 'From the harm to the cause, and then the other affected services',
    },
    omittedRows: { type: 'integer', description: 'The number of affected services without a row' },
    events: { type: 'array', items: event, description: 'Oldest first' },
    evidence: {
      type: 'array',
      items: object({ text: { type: 'string' }, lines: { ...texts, description: 'Masked lines of a log' } }),
    },
    notExamined: texts,
    otherFaults: {
      type: 'array',
      items: object({ text: { type: 'string' }, reason: { type: 'string', description: 'Why it was not blamed' } }),
    },
    advice: { ...texts, description: 'What to do. Backticks mark code' },
    firstCommand: {
      anyOf: [object({ command: { type: 'string' }, machine: { type: 'string' } }), { type: 'null' }],
      description: 'A command that only reads. `machine` is empty if any machine will do',
    },
    meaning: { type: 'string', description: 'When Starling reports this cause. Backticks mark code' },
    charts: { type: 'array', items: chart },
    series: { type: 'array', items: selectedSeries, description: 'Further charts' },
    cause: object({
      key: { type: 'string', description: 'The `key` of the leading finding' },
      cause: { type: 'string', description: 'Such as `filesystem-full`' },
    }),
  },
  ['leads'],
);

const params = { id: { type: 'string', description: 'Id of the incident' } } as const;

export const getIncidentReport = {
  method: 'GET',
  path: '/v1/incidents/:id/report',
  summary: 'The report of an incident, with its chain of causes, evidence, charts and notes, also as Markdown',
  params,
  response: object({ asOf, report, markdown: { type: 'string', description: 'The same report as a document' } }),
} as const satisfies ApiRoute;

const noteFiles = ['incident-notes.json', 'report-notes.json'] as const;

export const addIncidentNote = {
  method: 'POST',
  path: '/v1/incidents/:id/notes',
  summary: 'Add a note to the report of an open or past incident',
  params,
  query: { text: { type: 'string', description: 'Required: the note, in at most 1,000 bytes' } },
  required: ['text'],
  example: { text: 'Rolled back to 4.1' },
  savedFiles: noteFiles,
  response: object({ asOf, note: event }),
} as const satisfies ApiRoute;

export const withdrawIncidentNote = {
  method: 'POST',
  path: '/v1/incidents/:id/notes/withdraw',
  summary: 'Erase a note on all nodes. The report then says who has withdrawn the note',
  params,
  query: { note: { type: 'string', description: 'Required: the `noteId` of the note in the report' } },
  required: ['note'],
  example: { note: '5f1c0a9e3b7d' },
  savedFiles: noteFiles,
  response: object({ asOf, note: event }),
} as const satisfies ApiRoute;

export type IncidentReport = FromSchema<typeof report>;
export type IncidentReportResponse = FromSchema<typeof getIncidentReport.response>;
export type ReportChart = FromSchema<typeof chart>;
export type ReportEvent = FromSchema<typeof event>;
export type ReportRow = FromSchema<typeof row>;
export type ReportSpan = FromSchema<typeof span>;

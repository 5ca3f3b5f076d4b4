/** The series that each node keeps of its own machine, services and sites. The answering node asks the other nodes. */
import type { FromSchema } from 'json-schema-to-ts';
import type { ApiRoute } from '../api-route.ts';
import { object } from '../object-schema.ts';
import { queries } from '../queries.ts';
import { asOf } from '../schemas/network.ts';
import { nodeId } from '../schemas/node.ts';

const unanswered = object({
  node: nodeId,
  name: { type: 'string' },
  reason: {
    type: 'string',
    description:
      '`silent`: no answer came in time. `pending`: the request has the header `Starling-Early-Answer: true`, and a repetition without that header waits for the machine. `gone`: the node has failed or left. `old-release`: the member answers no such question, as with telemetry only. `outdated`: the release of the node knows no `quantile` or `share`. `busy`: a quota of questions is used up. `no-store`: the node has no files for series. `other-unit`: the node measures the metric in another unit than most nodes. `partial`: values that belong to a line may be in the rest. Later versions may add values',
  },
  isFilledIn: { type: 'boolean', description: 'True if the replicated history has supplied values of this machine' },
});

const machines = {
  ...object({
    answered: { type: 'integer' },
    unanswered: { type: 'array', items: unanswered, description: 'At most 256 machines' },
    notAsked: { type: 'integer', description: 'The running machines beyond the limit of 256 for one question' },
  }),
  description: 'The machines on which the answer rests. It is complete if none is unanswered and none was left out',
} as const;

const combine = {
  type: 'string',
  enum: ['sum', 'mean'],
  description:
    'How several series become one line. By default, rates and built-in amounts add up, and other values average',
} as const;

const metricFields = {
  name: { type: 'string', description: 'Such as `starling.service.memory.usage`' },
  title: { type: 'string', description: 'For people; the name, if the metric has no title' },
  unit: { type: 'string', description: 'UCUM unit. A counter is given by its rate, in its unit per second' },
  combine,
  isMeaningUnknown: {
    type: 'boolean',
    description: 'True for a gauge of a user whose series are averaged only because the request has no `combine`',
  },
} as const;
const metric = object(metricFields, ['isMeaningUnknown']);

const label = object({
  name: { type: 'string', description: 'Such as `service`' },
  values: { type: 'array', items: { type: 'string' }, description: 'Sorted; at most 100' },
  hasMore: { type: 'boolean', description: 'True if values were left out' },
});

const listedMetric = object(
  {
    ...metric.properties,
    isHistogram: {
      type: 'boolean',
      description: 'True for a histogram, which has a `quantile`. Its `unit` is the unit of the observed values',
    },
    labels: { type: 'array', items: label },
    machines: { type: 'integer', description: 'The number of machines that have the metric' },
    series: { type: 'integer', description: 'The number of matching series on these machines' },
  },
  ['isMeaningUnknown', 'isHistogram'],
);

const listResponse = object({
  asOf,
  metrics: { type: 'array', items: listedMetric, description: 'Sorted by name' },
  hasMore: { type: 'boolean', description: 'True if metrics were left out. A longer `search` finds them' },
  machines,
});

const values = {
  type: 'array',
  items: { type: ['number', 'null'] },
  description: 'One for each step, oldest first, with four significant digits; null where nothing is known',
} as const;
const seriesCount = { type: 'integer', description: 'The number of stored series in the line' } as const;

const line = object(
  {
    name: { type: 'string', description: 'The name of the machine or the value of the label; may be empty' },
    node: { ...nodeId, description: 'Present if the lines are grouped by machine' },
    series: seriesCount,
    values,
  },
  ['node'],
);

const incompleteSpan = object({
  name: { type: 'string', description: 'The name of the machine whose values are lacking; empty for `not-asked`' },
  reason: {
    type: 'string',
    description:
      '`not-measured`: the node did not run, a source gave no value, or a restart of a program lost some of its events. `limit`: series were left out, because of a limit or a replica that cannot be read. `removed`: the machine has left the network with its series. `not-asked`: there are more machines than one question reaches. Any other value is the reason of an unanswered machine',
  },
  from: { type: 'string', format: 'date-time' },
  to: { type: 'string', format: 'date-time' },
});

const valuesResponse = object(
  {
    asOf,
    metric,
    by: { type: 'string', description: 'As in the request' },
    statistic: { type: 'string', enum: ['mean', 'max'] },
    quantile: { type: 'number', description: 'Present if the values are this quantile' },
    share: { type: 'string', description: 'Present if the values are this share, from 0 to 1' },
    from: { type: 'string', format: 'date-time', description: 'Start of the first step' },
    to: {
      type: 'string',
      format: 'date-time',
      description: 'End of the last step: the end of the period, rounded up to a minute, or to a coarser stored value',
    },
    stepSeconds: { type: 'number' },
    lines: { type: 'array', items: line, description: 'The largest first; empty if no series matches' },
    rest: {
      anyOf: [object({ series: seriesCount, values }), { type: 'null' }],
      description: 'All other matching series as one line; null if there are none',
    },
    machines,
    incomplete: {
      type: 'array',
      items: incompleteSpan,
      description: 'The steps whose values may lack a machine or a series, at most 256 spans',
    },
  },
  ['to', 'quantile', 'share'],
);

export type SeriesListResponse = FromSchema<typeof listResponse>;
export type SeriesResponse = FromSchema<typeof valuesResponse>;
export type SeriesMachines = FromSchema<typeof machines>;
export type IncompleteSpan = FromSchema<typeof incompleteSpan>;
export type SeriesLine = FromSchema<typeof line>;
export type SeriesMetricInfo = FromSchema<typeof metric>;
export type ListedSeriesMetric = FromSchema<typeof listedMetric>;

const selection = {
  filter: {
    type: 'string',
    description:
      'Labels, such as `service=shop/*,state="a,b"`. A final `*` outside quotes matches any ending. The values of a repeated label are alternatives',
  },
  node: { type: 'string', description: 'Ids or names of nodes, separated by commas; by default all' },
} as const;

export const listSeries = {
  method: 'GET',
  path: '/v1/series',
  summary: 'The metrics of which the machines keep a past, with their labels',
  query: {
    search: { type: 'string', description: 'Words that must occur in the name, the title or the labels of a series' },
    ...selection,
  },
  response: listResponse,
} as const satisfies ApiRoute;

export const getSeries = {
  method: 'GET',
  path: '/v1/series/values',
  summary: 'Up to a year of one metric of machines, services, sites or applications, as the lines of a chart',
  query: {
    metric: {
      type: 'string',
      description:
        'Required: the name of a metric, or an id with labels in braces. A counter and a histogram give the rate of their events',
    },
    ...selection,
    quantile: {
      type: 'string',
      description:
        'A number between 0 and 1, such as `0.99`. Gives this quantile of a histogram, over all series of each line. A step without events has no value',
    },
    share: {
      type: 'string',
      description:
        'Labels as in `filter`, such as `status=5*`. Gives the part of the events of a counter or a histogram that has these labels. A step without events has no value',
    },
    by: {
      type: 'string',
      description:
        'What gets a line: `machine` (default), the name of a label, `labels` for each combination of labels, `machine,labels` for each series, or `none` for one line. Write `label:machine` for a label that has one of these names',
    },
    from: queries.history.from,
    to: queries.history.to,
    points: { type: 'string', description: 'The largest number of steps, from 1 to 1,500; by default 400' },
    statistic: {
      type: 'string',
      enum: ['mean', 'max'],
      description: 'Of each step; by default `mean`. The maximum of a sum is the sum of the maxima',
    },
    combine,
    limit: { type: 'string', description: 'The number of lines beside the rest, from 1 to 20; by default 8' },
    format: { type: 'string', enum: ['json', 'csv'], description: '`csv` gives a table with a column for each line' },
  },
  required: ['metric'],
  example: { metric: 'starling.service.memory.usage', by: 'service', from: '24h' },
  response: valuesResponse,
} as const satisfies ApiRoute;

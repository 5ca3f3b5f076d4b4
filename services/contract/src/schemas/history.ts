/** The past of the network: values and events. */
import { object } from '../object-schema.ts';
import { asOf } from './network.ts';
import { metricDefinitions, node, nodeId } from './node.ts';

const ratesAreGauges = 'A counter is given by its rate, so it is a gauge in its unit per second';

/** The history of one metric on one node. */
export const historySeries = object({
  node: nodeId,
  name: node.properties.name,
  metric: { type: 'string', description: 'Id of the metric' },
  means: {
    type: 'array',
    items: { type: ['number', 'null'] },
    description: 'One for each step, oldest first; null where nothing is known',
  },
  maxima: {
    type: 'array',
    items: { type: ['number', 'null'] },
    description: 'The highest known value of each step',
  },
});

export const historyResponse = object({
  asOf,
  from: {
    type: 'string',
    format: 'date-time',
    description: 'Start of the first step, by the clock of the answering node',
  },
  stepSeconds: { type: 'number', description: 'Length of a step' },
  metrics: { ...metricDefinitions, description: `The definitions of the metrics, by id. ${ratesAreGauges}` },
  series: { type: 'array', items: historySeries },
});

export const timelineEvent = object(
  {
    type: {
      type: 'string',
      enum: [
        'joined',
        'suspect',
        'failed',
        'left',
        'recovered',
        'forgotten',
        'equivocation',
        'certificate',
        'refused',
        'peer-up',
        'peer-down',
        'absence',
        'clock',
        'cut-off',
        'condition',
      ],
    },
    node: { anyOf: [nodeId, { type: 'null' }] },
    name: { type: ['string', 'null'] },
    time: { type: 'string', format: 'date-time' },
    text: { type: 'string', description: 'One sentence for people' },
    conditions: {
      type: 'array',
      items: { type: 'string' },
      description:
        'Ids of the conditions that began or ended with this event. `recovered` without it: the node is back',
    },
    severity: { type: 'string', enum: ['warning', 'critical'], description: 'Of these conditions' },
    nodes: {
      type: 'array',
      items: nodeId,
      description:
        'Only if `conditions` names a finding about the network, which the answering node saw: the node or the pair that it is about, otherwise empty',
    },
  },
  ['conditions', 'severity', 'nodes'],
);

export const eventsResponse = object(
  {
    asOf,
    events: {
      type: 'array',
      items: timelineEvent,
      description: 'Oldest first. The times are those at which it happened, by the clock of the answering node',
    },
    hasAll: {
      type: 'boolean',
      description: 'True in the answer to `all=true`',
    },
  },
  ['hasAll'],
);

/** A chart that a node has selected for a service or an incident. */
import { object } from '@starling/contract/parts';

const parameter = { type: 'string', description: 'A parameter of `/v1/series/values`; may be empty' } as const;

export const selectedSeries = object(
  {
    title: { type: 'string' },
    metric: parameter,
    by: parameter,
    filter: parameter,
    node: parameter,
    quantile: parameter,
    share: parameter,
    combine: { type: 'string', enum: ['sum'] },
    threshold: { type: 'number', description: 'The limit of the rule that has fired' },
  },
  ['quantile', 'share', 'combine', 'threshold'],
);

/** The rules of one node, and what they match. */
import { asOf, nodeId, object } from '@starling/contract/parts';

export const ruleInfo = object({
  name: { type: 'string' },
  definition: { type: 'string', description: 'For people, such as `web_up below 1`' },
  isDefault: { type: 'boolean', description: 'Whether it is a default rule that the rules file does not change' },
  series: { type: 'integer', description: 'How many series it judges' },
  doubts: { type: 'array', items: { type: 'string' }, description: 'Why it may not do what its author meant' },
  matches: {
    type: 'array',
    description: 'Its series, the worst first; at most 1,000, and about 20,000 for all rules',
    items: object({
      metric: { type: 'string', description: 'Id of the series' },
      state: {
        type: 'string',
        enum: ['critical', 'warning', 'no-value', 'pending', 'ok'],
        description: '`pending`: there are no values yet for the whole time that the rule judges',
      },
      value: { type: ['string', 'null'], description: 'What is compared with the threshold, for people' },
      text: { type: ['string', 'null'], description: 'Of its condition' },
    }),
  },
});

export const rulesResponse = object({
  asOf,
  node: nodeId,
  name: { type: 'string' },
  isAlive: { type: 'boolean', description: 'If false, the answer is what the node last published' },
  detail: {
    type: 'string',
    enum: ['series', 'counts', 'none'],
    description:
      '`series` for the answering node. `counts` for another one: `matches` has only its conditions. `none` if it publishes no rules',
  },
  error: { type: ['string', 'null'], description: 'Why the present rules file is not in force' },
  rules: { type: 'array', items: ruleInfo },
  omitted: { type: 'integer', description: 'The number of further rules, which did not fit in the record of the node' },
});

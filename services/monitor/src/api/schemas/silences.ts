import { person } from '@starling/contract';
import { asOf, nodeId, object } from '@starling/contract/parts';

const silenceFields = {
  id: { type: 'string' },
  node: { type: ['string', 'null'], description: 'Name or id of the node whose findings it mutes; null for any' },
  label: { type: ['string', 'null'], description: '`key=value` that the node must have; null for any' },
  rule: { type: ['string', 'null'], description: 'Cause or id of the findings; null for any' },
  reason: { type: 'string' },
  by: { type: 'string', description: 'Name of the node that took the silence' },
  signer: nodeId,
  requestedBy: { type: 'string', description: 'Certificate that asked for the silence, such as `gateway/web-1`' },
  person,
  since: { type: 'string', format: 'date-time' },
  until: { type: 'string', format: 'date-time' },
} as const;

/** A silence mutes the notifications about some findings. */
export const silence = object(silenceFields, ['requestedBy', 'person']);

export const silencesResponse = object(
  {
    asOf,
    silences: {
      type: 'array',
      items: object(
        {
          ...silenceFields,
          findings: {
            type: 'array',
            items: { type: 'string' },
            description: 'Keys of the present findings that match',
          },
        },
        ['requestedBy', 'person'],
      ),
      description: 'All that are in force, or the one that was added or cancelled',
    },
    oldSenders: {
      type: 'array',
      items: { type: 'string' },
      description: 'Empty or absent. The command line of 0.10.0 requires the field',
    },
    doubt: { type: 'string', description: 'Why the added silence may not do what was meant' },
  },
  ['oldSenders', 'doubt'],
);

import { asOf, object } from '@starling/contract/parts';

export const notificationTestResponse = object({
  asOf,
  sinks: {
    type: 'array',
    items: object({
      name: { type: 'string', description: 'Type and host, such as `ntfy ntfy.sh`' },
      error: { type: ['string', 'null'], description: 'Null if the message arrived' },
    }),
    description: 'Where the node notifies people (STARLING_NOTIFY)',
  },
});

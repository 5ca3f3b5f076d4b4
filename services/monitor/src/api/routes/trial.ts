import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

export const tryCheck = {
  method: 'POST',
  path: '/v1/check-trials',
  summary: 'Probe a URL once from the answering node, as a check would. The node needs `STARLING_CHECKS_TRIALS=true`',
  query: { url: { type: 'string', description: 'Required: the URL of the check' } },
  required: ['url'],
  example: { url: 'https://shop.example/health' },
  savedFiles: [],
  response: object({
    asOf,
    hasPassed: { type: 'boolean' },
    reason: { type: ['string', 'null'], description: 'Why the probe has failed, such as `HTTP status 503`' },
    durationSeconds: { type: 'number' },
    status: { type: 'integer', description: 'The HTTP status, or 0' },
  }),
} as const satisfies ApiRoute;

export type TrialResponse = FromSchema<typeof tryCheck.response>;

import type { ApiRoute } from '@starling/contract';
import { asOf, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';

const proposedCheck = object({ name: { type: 'string' }, url: { type: 'string' } });

const gap = object(
  {
    subject: { type: 'string', description: 'What is not watched, such as `shop.example` or `ports`' },
    machines: {
      type: 'array',
      items: { type: 'string' },
      description: 'The names of up to 10 machines that have the gap. Empty for a gap of a cluster or of the network',
    },
    machineCount: { type: 'integer' },
    reason: {
      type: 'string',
      description:
        'The name that `starling doctor` prints in brackets, such as `no-engine-access` (docs/operate/troubleshooting.md)',
    },
    text: { type: 'string', description: 'The reason in words, such as `ss is not installed`' },
    since: { type: ['string', 'null'], format: 'date-time', description: 'Start of the gap; null if unknown' },
    remedy: { type: 'string', description: 'Full sentences. Backticks mark code' },
    state: {
      type: 'string',
      description:
        '`failing`: the subject was watched and no longer is, or messages do not get out. `open`: the gap can be closed. `accepted`: the owner has chosen the gap, or nothing can close it',
    },
    check: { ...proposedCheck, description: 'The check that closes the gap, if the gap names a site' },
  },
  ['check'],
);

export const getCoverage = {
  method: 'GET',
  path: '/v1/coverage',
  summary: 'What is watched, each gap with its remedy, and whether messages get out',
  response: object(
    {
      asOf,
      watched: { type: 'array', items: { type: 'string' }, description: 'Such as `5 machines` and `12 sites`' },
      messages: object({
        senders: { type: 'integer', description: 'Nodes that report and have a receiver' },
        receivers: { type: 'array', items: { type: 'string' } },
        text: { type: 'string', description: 'Such as `3 machines send to chat and pager; no delivery is failing`' },
      }),
      gaps: { type: 'array', items: gap, description: 'Up to 200 gaps: failing, then open, then accepted' },
      omitted: { type: 'integer', description: 'The number of further gaps' },
      isStarting: {
        type: 'boolean',
        description: 'True while a node has just started, and may still find sites and gaps',
      },
      uncheckedSites: {
        type: 'array',
        items: proposedCheck,
        description: 'Advice, and no gaps: a proposed check for each declared public name that has none',
      },
      endingAuthorities: {
        type: 'array',
        items: object({
          subject: { type: 'string', description: 'Such as `CN=issuing`' },
          isRoot: { type: 'boolean' },
          end: { type: 'string', format: 'date-time' },
        }),
        description: 'The certificate authorities above the answering node that end within 90 days',
      },
    },
    ['endingAuthorities'],
  ),
} as const satisfies ApiRoute;

export type GapInfo = FromSchema<typeof gap>;
export type CoverageResponse = FromSchema<typeof getCoverage.response>;

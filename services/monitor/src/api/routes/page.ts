import type { ApiRoute } from '@starling/contract';
import { asOf, nodeId, object } from '@starling/contract/parts';
import type { FromSchema } from 'json-schema-to-ts';
import { monitorPaths } from '../paths.ts';

const signedAddress = {
  type: 'string',
  description: 'The signed address, base64url (spec/records.md 6.13)',
} as const;

const pageResponse = object(
  {
    asOf,
    url: {
      type: ['string', 'null'],
      description: 'The address that an operator has signed. The address in the settings of a node is not shown',
    },
    entries: signedAddress,
    tooOld: {
      type: 'array',
      description: 'Empty or absent. The command line of 0.10.0 requires the field',
      items: object({ id: nodeId, name: { type: 'string' } }),
    },
  },
  ['tooOld'],
);

export type PageResponse = FromSchema<typeof pageResponse>;

export const getPage = {
  method: 'GET',
  path: monitorPaths.page,
  summary: 'The address of the web UI that an operator has signed',
  response: pageResponse,
} as const satisfies ApiRoute;

export const replacePage = {
  method: 'POST',
  path: monitorPaths.page,
  summary: 'Spread an address of the web UI that an operator key has signed',
  query: { entry: signedAddress },
  required: ['entry'],
  isSigned: true,
  savedFiles: ['page.json'],
  response: pageResponse,
} as const satisfies ApiRoute;

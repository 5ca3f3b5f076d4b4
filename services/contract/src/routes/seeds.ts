import type { FromSchema } from 'json-schema-to-ts';
import type { ApiRoute } from '../api-route.ts';
import { object } from '../object-schema.ts';
import { paths } from '../paths.ts';
import { asOf } from '../schemas/network.ts';
import { nodeId } from '../schemas/node.ts';

const seedsResponse = object(
  {
    asOf,
    seeds: {
      type: 'array',
      description: 'The seeds that an operator has signed. The seeds in the settings of a node are not shown',
      items: { type: 'string' },
    },
    entries: { type: 'string', description: 'The signed seeds, base64url (spec/PROTOCOL.md 6.12)' },
    tooOld: {
      type: 'array',
      description: 'Empty or absent. The command line of 0.10.0 requires the field',
      items: object({ id: nodeId, name: { type: 'string' } }),
    },
  },
  ['tooOld'],
);

export type SeedsResponse = FromSchema<typeof seedsResponse>;

export const getSeeds = {
  method: 'GET',
  path: paths.seeds,
  summary: 'The seeds that an operator has signed',
  response: seedsResponse,
} as const satisfies ApiRoute;

export const replaceSeeds = {
  method: 'POST',
  path: paths.seeds,
  summary: 'Spread seeds that an operator key has signed',
  query: { entry: { type: 'string', description: 'The signed seeds, base64url (spec/PROTOCOL.md 6.12)' } },
  required: ['entry'],
  isSigned: true,
  savedFiles: ['seeds.json'],
  response: seedsResponse,
} as const satisfies ApiRoute;

import type { ApiRoute } from '../api-route.ts';
import { paths } from '../paths.ts';
import { peersResponse } from '../schemas/peers.ts';

export const listPeers = {
  method: 'GET',
  path: paths.peers,
  summary: 'Live connections of this node',
  response: peersResponse,
} as const satisfies ApiRoute;

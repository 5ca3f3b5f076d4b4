import type { ApiRoute } from '../api-route.js';
import { paths } from '../paths.js';
import { peersResponse } from '../schemas/peers.js';

export const listPeers = {
  method: 'GET',
  path: paths.peers,
  summary: 'Live connections of this node',
  response: peersResponse,
} as const satisfies ApiRoute;

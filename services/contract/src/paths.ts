/** Paths of the API. The gateway serves the same paths on its own origin. */
export const paths = {
  self: '/v1/self',
  nodes: '/v1/nodes',
  node: (id: string) => `/v1/nodes/${id}`,
  record: (id: string) => `/v1/nodes/${id}/record`,
  /** One record of a node, decoded. */
  decodedRecord: (id: string, kind: string) => `/v1/nodes/${id}/records/${kind}`,
  /** The past of the main metrics of one node. */
  nodeHistory: (id: string) => `/v1/nodes/${id}/history`,
  /** POST. */
  forget: (id: string) => `/v1/nodes/${id}/forget`,
  /** One metric of all nodes. */
  metric: (id: string) => `/v1/metrics/${id}`,
  /** The past of one main metric on all nodes. */
  history: '/v1/history',
  /** What happened to the nodes in the last week. */
  events: '/v1/events',
  /** GET returns the signed seeds, POST spreads new ones. */
  seeds: '/v1/seeds',
  peers: '/v1/peers',
  revocations: '/v1/revocations',
  /** WebSocket. `?resume=<session>:<sequence>` continues after a disconnect. */
  stream: '/v1/stream',
  openapi: '/v1/openapi.json',
  /** Gateway only. On its other paths, `?target=<name>` selects the node that answers. */
  gateway: '/v1/gateway',
  /** Gateway only: the connections of its targets. */
  connections: '/v1/connections',
  /** Gateway only: how the views of its targets differ, as in a partition. */
  disagreement: '/v1/disagreement',
  /** Gateway only. POST with the token signs a browser in, DELETE signs it out. */
  session: '/v1/session',
  /** POST, with the token: returns a ticket that opens a session in place of the token. */
  signInTickets: '/v1/session/tickets',
  /** Gateway only. */
  trust: '/v1/trust',
} as const;

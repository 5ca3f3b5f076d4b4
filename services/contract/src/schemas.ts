/**
 * JSON Schemas of the HTTP and WebSocket API. A node serves it, and the gateway serves the same paths on its own origin.
 * The OpenAPI document, the validation and the types in types.ts are all derived from these schemas. Each name listed here
 * becomes the name of a type in generated clients.
 */
export * from './schemas/gateway.ts';
export * from './schemas/history.ts';
export {
  agreement,
  asOf,
  counts,
  forgetResponse,
  metricResponse,
  nodeResponse,
  nodesResponse,
  selfResponse,
} from './schemas/network.ts';
export { absence, certificate, condition, metricInfo, node, nodeDetail } from './schemas/node.ts';
export * from './schemas/peers.ts';
export * from './schemas/problem.ts';
export * from './schemas/records.ts';
export * from './schemas/session.ts';
export * from './schemas/revocations.ts';
export * from './schemas/stream.ts';

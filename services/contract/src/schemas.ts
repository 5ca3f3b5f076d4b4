/**
 * JSON Schemas of the HTTP and WebSocket API. A node serves it, and the gateway serves the same paths on its own origin.
 * The OpenAPI document, the validation and the types in types.ts are all derived from these schemas. Each name listed here
 * becomes the name of a type in generated clients.
 */
export { finding } from './schemas/finding.js';
export * from './schemas/gateway.js';
export * from './schemas/history.js';
export * from './schemas/incident.js';
export * from './schemas/mesh.js';
export {
  agreement,
  asOf,
  counts,
  findingsResponse,
  forgetResponse,
  metricResponse,
  nodeResponse,
  nodesResponse,
  selfResponse,
} from './schemas/network.js';
export { absence, certificate, condition, metricInfo, node, nodeDetail } from './schemas/node.js';
export * from './schemas/notifications.js';
export * from './schemas/peers.js';
export * from './schemas/problem.js';
export * from './schemas/records.js';
export * from './schemas/rules.js';
export * from './schemas/session.js';
export * from './schemas/silences.js';
export * from './schemas/revocations.js';
export * from './schemas/stream.js';

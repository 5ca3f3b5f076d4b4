export { WebSocketLiveness } from './websocket-liveness.ts';
export type { AskedNode, GatewayPlugIn, PlugInGateway } from './gateway-plug-in.ts';
export { checkLoopbackHost } from './host-check.ts';
export {
  addStreamRoute,
  createHttpApp,
  type HttpApp,
  type HttpAppOptions,
  listen,
  streamSchemaOf,
  webSocketCloseCodes,
} from './http-app.ts';
export { idempotencyKeyOf, identityOf, RememberedResults } from './idempotency.ts';
export { schemaController } from './lazy-validation.ts';
export { listenOn } from './limited-server.ts';
export { type MetricsPort, openMetricsPort } from './metrics-port.ts';
export { addScrapedMetric, createRegistry, type ProcessMetricsSources } from './process-metrics.ts';
export { ReaderPool } from './reader-pool.ts';
export { readerHeader, readerKeyOf } from './reader.ts';
export type { WebSocket } from '@fastify/websocket';
export type { Registry } from 'prom-client';

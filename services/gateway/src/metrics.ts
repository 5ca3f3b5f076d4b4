import { type ProcessMetricsSources, type Registry, addScrapedMetric, createRegistry } from '@starling/http';
import { Counter } from 'prom-client';

export interface GatewayMetricsSources extends ProcessMetricsSources {
  readonly streams: () => number;
  /** Whether each target is reachable, by its name. Without targets that were not contacted recently. */
  readonly reachableTargets: () => Readonly<Record<string, boolean>>;
}

export interface GatewayMetrics {
  readonly registry: Registry;
  readonly requests: Counter<'status'>;
  readonly upstreamLosses: Counter<'target'>;
}

export function createGatewayMetrics(sources: GatewayMetricsSources): GatewayMetrics {
  const registry = createRegistry(sources);
  const registers = [registry];
  addScrapedMetric(registry, {
    name: 'starling_gateway_streams',
    help: 'Open streams to browsers',
    read: () => sources.streams(),
  });
  addScrapedMetric(registry, {
    name: 'starling_gateway_target_up',
    help: '1 if the target is reachable, 0 if not. Only targets contacted in the last 30 s',
    label: 'target',
    read: () =>
      Object.fromEntries(Object.entries(sources.reachableTargets()).map(([target, up]) => [target, up ? 1 : 0])),
  });
  return {
    registry,
    requests: new Counter({
      name: 'starling_gateway_requests_total',
      help: 'HTTP requests from browsers, by response status',
      labelNames: ['status'],
      registers,
    }),
    upstreamLosses: new Counter({
      name: 'starling_gateway_upstream_losses_total',
      help: 'Streams from nodes that ended while a page was using them',
      labelNames: ['target'],
      registers,
    }),
  };
}

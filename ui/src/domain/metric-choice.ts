/** The metrics that nodes report, and the metric that colours the nodes. */
import { type MetricInfo, replicaCpuMetric } from '@starling/contract';
import { metricTitle } from './format.ts';
import type { NetworkView } from './network-view.ts';

/** A metric as the page shows it. */
export interface ShownMetric {
  readonly id: string;
  readonly name: string;
  readonly title: string;
  /** UCUM unit of its readings, in which a counter is a rate. */
  readonly unit: string;
  readonly type: MetricInfo['type'];
}

/** The menu offers these metrics before any search. The default is the first of them in the network. */
export const usefulMetrics = [
  'system.cpu.utilization',
  'system.memory.utilization',
  'system.filesystem.utilization{system.filesystem.mountpoint="/"}',
  replicaCpuMetric,
  'process.memory.usage',
  'starling.network.round_trip',
  'starling.network.loss_ratio',
];
/** Metrics to choose from. */
const maxChoices = 500;

export function shownMetric(id: string, { name, attributes, unit, type }: MetricInfo): ShownMetric {
  // Where nodes define a metric differently, its id ends with type and unit in parentheses.
  const qualifier = id.endsWith(')') ? ` (${type}, ${unit})` : '';
  const rate = `${unit === '1' ? '' : unit}/s`;
  return { id, name, title: metricTitle(name, attributes) + qualifier, unit: type === 'counter' ? rate : unit, type };
}

export function metricsOf(definitions: NetworkView['metrics']): ShownMetric[] {
  return [...definitions].slice(0, maxChoices).map(([id, metric]) => shownMetric(id, metric));
}

/** The wanted metric or the default; null when no node reports any. */
export function chooseMetric(metrics: readonly ShownMetric[], wanted: string | null): ShownMetric | null {
  for (const id of [wanted, ...usefulMetrics]) {
    const found = metrics.find((metric) => metric.id === id);
    if (found !== undefined) return found;
  }
  const sorted = metrics.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  return sorted.find((metric) => metric.type === 'gauge') ?? sorted[0] ?? null;
}

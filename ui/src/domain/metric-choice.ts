/** The metrics that nodes report, and the metric that colours the nodes. */
import type { MetricInfo } from '@starling/contract';
import { metricTitle } from './format.js';
import type { NetworkView } from './network-view.js';

/** A metric as the page shows it. */
export interface ShownMetric {
  readonly id: string;
  readonly name: string;
  readonly title: string;
  /** UCUM unit of its readings, in which a counter is a rate. */
  readonly unit: string;
  readonly type: MetricInfo['type'];
}

/** Shown by default, the first that is available. */
const preferred = [
  'system.cpu.utilization',
  'process.cpu.utilization',
  'container.cpu.utilization',
  'process.memory.usage',
];
/** Lower values are noise: one percent of a core, of a disk or of the time. */
const minTelling = 0.01;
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
  for (const id of [wanted, ...preferred]) {
    const found = metrics.find((metric) => metric.id === id);
    if (found !== undefined) return found;
  }
  return metrics.find((metric) => metric.type === 'gauge') ?? metrics[0] ?? null;
}

/**
 * The main metric that tells the nodes apart best: the metric of a condition, otherwise the first whose values differ
 * clearly. On one laptop, all nodes share the CPU, so only the values of their processes differ. Pressure is left out:
 * for a moment it differs between any two nodes.
 */
export function tellingMetric({ nodes, metrics }: NetworkView): string | null {
  const known = [...nodes.values()].filter(({ node }) => node.state === 'alive');
  for (const { node, readings } of known)
    for (const { metric = '' } of node.conditions ?? [])
      if (readings.has(drawnMetric(metric))) return drawnMetric(metric);
  const lasting = [...metrics.keys()].filter((id) => !id.startsWith('starling.pressure.'));
  const differs = lasting.find((id) => {
    const values = known.flatMap(({ readings }) => readings.get(id) ?? []).sort((a, b) => a - b);
    const [low = 0, high = 0] = [values[Math.floor(values.length * 0.05)], values[Math.floor(values.length * 0.95)]];
    return values.length > 1 && high > minTelling && high - low >= high / 2;
  });
  return differs ?? null;
}

/** Returns the metric that stands for a rule's metric. Nodes publish the pressure on busy disks only during a condition. */
export function drawnMetric(ruleMetric: string): string {
  return ruleMetric === 'starling.pressure.disk' ? 'starling.pressure.io.some' : ruleMetric;
}

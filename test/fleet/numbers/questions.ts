/** The rules and the charts with which the oracle examines a story. */
import type { MetricName, TrueSeries } from './story.ts';

export interface OracleRule {
  readonly metric: MetricName;
  readonly direction: 'above' | 'below';
  readonly threshold: number;
}

/** No true value is below a threshold of `below`, and only a sum of two replicas crosses `above` without one of them. */
export const rules: Readonly<Record<string, OracleRule>> = {
  'stock-high': { metric: 'stock_items', direction: 'above', threshold: 500 },
  'stock-low': { metric: 'stock_items', direction: 'below', threshold: 19 },
  'jobs-fast': { metric: 'jobs_total', direction: 'above', threshold: 10 },
  'queue-long': { metric: 'queue_length', direction: 'above', threshold: 100 },
  'queue-short': { metric: 'queue_length', direction: 'below', threshold: 59 },
  'orders-fast': { metric: 'orders_total', direction: 'above', threshold: 7.9 },
  'orders-slow': { metric: 'orders_total', direction: 'below', threshold: 1 },
};

export const ruleWindowSeconds = 60;

export const rulesFile = Object.fromEntries(
  Object.entries(rules).map(([name, { metric, direction, threshold }]) => [
    name,
    { metric, [direction]: threshold, over: `${ruleWindowSeconds}s`, optional: true },
  ]),
);

/** The ranges of the web UI. */
export const ranges = ['15m', '1h', '6h', '24h', '7d', '30d', '1y'] as const;

/** The filters leave out the series that a story does not write. */
export const filters: Readonly<Partial<Record<MetricName, string>>> = {
  'system.filesystem.utilization': 'system.filesystem.mountpoint=/mnt/*',
  'system.network.io': 'network.io.direction=receive',
};

/** Returns the id under which the gossip has a series, or null if it has none. All interfaces of a machine share one id. */
export function gossipIdOf({ metric, owner }: TrueSeries): string | null {
  if (metric === 'system.network.io') return `${metric}{network.io.direction="receive"}`;
  if (metric === 'system.filesystem.utilization') return `${metric}{system.filesystem.mountpoint="/mnt/${owner}"}`;
  return owner.startsWith('file') ? `${metric}{file="${owner}"}` : null;
}

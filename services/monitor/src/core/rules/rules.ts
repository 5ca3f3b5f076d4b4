/** The default rules, which the table of kinds declares. */
import { findingKinds } from '../findings/finding-kinds.ts';
import type { Rules } from './rule.ts';

export * from './rule.ts';

/** Metrics that exist only during a fault. A rule about such a metric does not report missing data. */
export const faultMetrics: ReadonlySet<string> = new Set([
  ...[...findingKinds.values()].flatMap(({ rule, isFaultMetric }) => (isFaultMetric && rule?.metric) ?? []),
  // No default rule evaluates these two metrics.
  'starling.source.unmeasured',
  'starling.series.omitted',
]);

/**
 * The built-in threshold rules. Each feature declares its rules together with its kinds of findings, in its kinds.ts.
 */
export const defaultRules: Rules = Object.fromEntries(
  [...findingKinds].flatMap(([name, { rule }]) => (rule === undefined ? [] : [[name, rule] as const])),
);

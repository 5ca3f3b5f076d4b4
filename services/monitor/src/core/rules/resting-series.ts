/**
 * Finds the series of a rule whose service or site does not run at present, such as the CPU of a nightly job. The store of
 * series remembers them, so such a rule is not mistaken for a rule that matches nothing.
 */
import { replicaLabel } from '@starling/contract';
import type { MetricDefinition } from '@starling/gossip';
import type { SeriesMetric } from '@starling/telemetry/records';
import { MetricCatalog } from './metric-catalog.ts';
import type { Rule } from './rules.ts';
import { selects } from './selection.ts';
import { seriesNamesOf } from './services/question.ts';

/** Returns the series of a metric of which the node keeps a past. */
export type StoredSeriesOf = (metric: string) => readonly SeriesMetric[];

export function findRestingSeries(
  rule: Rule,
  present: readonly MetricDefinition[],
  storedSeriesOf: StoredSeriesOf,
): MetricDefinition[] {
  const stored = seriesNamesOf(rule).flatMap((name) => storedSeriesOf(name));
  if (stored.length === 0) return [];
  const isOfStarling = (name: string): boolean => name.startsWith('starling.');
  // An application that runs, and no longer has the metric, has renamed or dropped it.
  const running = MetricCatalog.of(present).applications;
  const isResting = ({ name, attributes: { service, site, check } }: SeriesMetric): boolean =>
    isOfStarling(name) ? (service ?? site ?? check) !== undefined : service !== undefined && !running.has(service);
  const replica = rule.where?.[replicaLabel]?.[0];
  return stored
    .filter(isResting)
    .map((metric) => {
      const attributes = { ...metric.attributes, ...(replica !== undefined && { [replicaLabel]: replica }) };
      return { ...metric, attributes, exponent: 0 };
    })
    .filter((metric) => selects(rule, metric));
}

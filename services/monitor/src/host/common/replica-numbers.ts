/**
 * Numbers the replicas that have one series on this machine. A number outlasts the name of a pod, so a rollout takes no
 * further room in the store, and neither a chart nor an alert ends with the rollout.
 */
import { replicaNumberLabel } from '@starling/contract';
import type { SeriesMetric } from '@starling/telemetry/records';

/**
 * Returns the names of the present replicas in the order of their numbers. A replica keeps its number, unless a lower
 * number would stay empty. New replicas take the empty numbers first.
 * @param previous the result of the previous call
 */
export function numberReplicas(previous: readonly string[], present: readonly string[]): string[] {
  const kept = present.map((_, index) => present.find((name) => name === previous[index]));
  const others = present.filter((name) => !kept.includes(name));
  const waiting = others.sort((a, b) => Number(previous.includes(a)) - Number(previous.includes(b)));
  return kept.map((name) => name ?? (waiting.shift() as string));
}

/** The first replica has no label, so a service with one replica has the series that its program has written. */
export function metricOfReplica<Metric extends SeriesMetric>(metric: Metric, index: number): Metric {
  if (index === 0) return metric;
  return { ...metric, attributes: { ...metric.attributes, [replicaNumberLabel]: String(index + 1) } };
}

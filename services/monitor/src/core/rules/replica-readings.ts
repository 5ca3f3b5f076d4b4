/**
 * A rule evaluates each container or pod of a service on its own, so the placement of pods does not decide whether it
 * fires. The replicas of a machine share one condition, unless the rule's `where` has the label `starling.replica`.
 */
import { groupBy, replicaLabel, replicaNumberLabel } from '@starling/contract';
import { metricId, type MetricDefinition } from '@starling/gossip';
import type { Reading } from '@starling/telemetry/feature';
import type { Condition } from '@starling/telemetry/records';
import type { Rule } from './rules.ts';

function namesReplicas({ where = {} }: Rule): boolean {
  return Object.hasOwn(where, replicaLabel);
}

/** Returns the series as a condition names it. The number of a replica tells a reader nothing. */
export function withoutReplicaNumber(metric: MetricDefinition): MetricDefinition {
  const { [replicaNumberLabel]: number, ...attributes } = metric.attributes;
  return number === undefined ? metric : { ...metric, attributes };
}

/** Returns the readings as a rule sees them. The identity of a replica lets its condition follow it to another number. */
export function readingsForRule(rule: Rule, readings: readonly Reading[]): readonly Reading[] {
  const identified = readings.some(({ replica }) => replica !== undefined) ? readings.map(withIdentity) : readings;
  return namesReplicas(rule) ? identified.flatMap(withReplicaName) : identified;
}

function withIdentity(reading: Reading): Reading {
  const { metric, replica } = reading;
  return replica ? { ...reading, identity: `${replica} ${metricId(withoutReplicaNumber(metric))}` } : reading;
}

/** A series that belongs to no replica stands for itself, under its service's name. */
function withReplicaName(reading: Reading): Reading | [] {
  const { metric, replica = metric.attributes[replicaLabel] ?? metric.attributes['service'] ?? '' } = reading;
  if (reading.replica === '') return [];
  return { ...reading, metric: { ...metric, attributes: { ...metric.attributes, [replicaLabel]: replica } } };
}

/** Keeps one of the conditions that several replicas have under one id: the first critical condition, or else the first. */
export function oneForEachId(conditions: readonly Condition[]): Condition[] {
  return Array.from(
    groupBy(conditions, ({ id }) => id).values(),
    (alike) => alike.find(({ severity }) => severity === 'critical') ?? alike[0],
  );
}

/** Lets a rule evaluate each container or pod of a service, so that the placement of pods does not decide whether it fires. */
import { replicaLabel } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature/feature';
import type { Rule } from './rules.js';

export function evaluatesReplicas({ where = {} }: Rule): boolean {
  return Object.hasOwn(where, replicaLabel);
}

/** Returns one reading for each replica. A series that combines no replicas stands for itself, under its service's name. */
export function readingsOfReplicas({ replicas, ...reading }: Reading): Reading[] {
  const { metric } = reading;
  const parts = replicas?.() ?? [{ name: metric.attributes['service'] ?? '', value: reading.value }];
  return parts.map(({ name, value }) => ({
    ...reading,
    metric: { ...metric, attributes: { ...metric.attributes, [replicaLabel]: name } },
    value,
    ...(value === undefined && reading.value !== undefined && { reason: 'the replica gives no value at present' }),
  }));
}

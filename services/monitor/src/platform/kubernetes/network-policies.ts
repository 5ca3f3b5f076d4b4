/** What features know about a NetworkPolicy. `services/monitor/src/watchers/network-policies.ts` reads it. */
import type { Labels } from './pods.ts';

export interface LabelRequirement {
  readonly key: string;
  /** `In`, `NotIn`, `Exists` or `DoesNotExist`. */
  readonly operator: string;
  readonly values?: readonly string[] | undefined;
}

export interface TrafficRules {
  /** `allowed` admits all traffic, also against other policies. `unregulated` leaves the traffic to other policies. */
  readonly effect: 'unregulated' | 'denied by default' | 'restricted' | 'allowed';
  /** The rules may hold addresses, so only their hash is kept. The hash never leaves the node. */
  readonly hash: string;
}

export interface ClusterNetworkPolicy {
  /** The policy, as `namespace/name`. */
  readonly name: string;
  readonly createdAtMs: number;
  /** The program that has last written the `spec`, and the Unix time of that write. */
  readonly manager: string;
  readonly managedAtMs: number;
  /** The policy applies to the pods of its namespace that meet all these requirements. */
  readonly selector: readonly LabelRequirement[];
  readonly incoming: TrafficRules;
  readonly outgoing: TrafficRules;
}

export function selectsLabels(selector: readonly LabelRequirement[], labels: Labels): boolean {
  return selector.every(({ key, operator, values = [] }) => {
    const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
    if (operator === 'Exists' || operator === 'DoesNotExist') return (value !== undefined) === (operator === 'Exists');
    return (value !== undefined && values.includes(value)) === (operator === 'In');
  });
}

/** Reduces a NetworkPolicy to what a message can name. No address and no port is kept. */
import type { V1NetworkPolicy } from '@kubernetes/client-node';
import type { ClusterNetworkPolicy, TrafficRules } from '../platform/kubernetes/network-policies.ts';
import { hashOf, writerOfSpec } from './declarations.ts';
import { nameOf } from './pods.ts';

/** The API server fills in `policyTypes` if the owner has left the field out. */
export function networkPolicyOf({ metadata = {}, spec }: V1NetworkPolicy): ClusterNetworkPolicy {
  const { matchLabels = {}, matchExpressions = [] } = spec?.podSelector ?? {};
  const types = spec?.policyTypes ?? [];
  return {
    name: nameOf(metadata),
    createdAtMs: new Date(metadata.creationTimestamp ?? 0).getTime(),
    ...writerOfSpec(metadata),
    selector: [
      ...Object.entries(matchLabels).map(([key, value]) => ({ key, operator: 'In', values: [value] })),
      ...matchExpressions,
    ],
    incoming: trafficRulesOf(types.includes('Ingress') ? (spec?.ingress ?? []) : null),
    outgoing: trafficRulesOf(types.includes('Egress') ? (spec?.egress ?? []) : null),
  };
}

/** A rule without peers and without ports matches all traffic. */
function trafficRulesOf(rules: readonly object[] | null): TrafficRules {
  const hash = hashOf(rules);
  if (rules === null) return { effect: 'unregulated', hash };
  if (rules.length === 0) return { effect: 'denied by default', hash };
  return { effect: rules.some((rule) => Object.values(rule).flat().length === 0) ? 'allowed' : 'restricted', hash };
}

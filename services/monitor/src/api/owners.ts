/** Narrows findings and incidents to what concerns one team, so that the terminal and the web UI show the same. */
import { groupByIncident } from './incident-groups.ts';
import type { WholeIncident } from './routes/incidents.ts';
import type { WorkloadsResponse } from './routes/kubernetes.ts';
import type { Finding } from './types.ts';

/** A Kubernetes namespace that a finding concerns, with the workload in it. */
export type Owner = NonNullable<Finding['owners']>[number];

export type OwnerFilter = (owner: Pick<Owner, 'namespace' | 'workload'>) => boolean;

export type ListedWorkload = NonNullable<WorkloadsResponse['otherWorkloads']>[number];

export function allWorkloadsOf(listing: WorkloadsResponse | null): ListedWorkload[] {
  return [...(listing?.workloads ?? []), ...(listing?.otherWorkloads ?? [])];
}

/** Returns the owner of a workload that is given as `namespace/name`, or null for any other name. */
export function ownerOfName(name: string): Pick<Owner, 'namespace' | 'workload'> | null {
  const [, namespace, workload = ''] = /^([a-z0-9-]+)\/([^/\s]+)$/.exec(name) ?? [];
  return namespace === undefined ? null : { namespace, workload };
}

export function isOwned({ owners = [] }: Pick<Finding, 'owners'>, isOwn: OwnerFilter): boolean {
  return owners.some(isOwn);
}

/** Returns true if the cause or a victim of an incident belongs to the team. */
export function isIncidentOwned({ cause, victims }: WholeIncident, isOwn: OwnerFilter): boolean {
  return [cause, ...victims].some(({ finding }) => isOwned(finding, isOwn));
}

/**
 * Returns the findings of a team in their given order: its own findings, and their causes, wherever these lie. An incident
 * whose cause is the team's own keeps all its victims.
 */
export function findingsOwnedBy(findings: readonly Finding[], isOwn: OwnerFilter): Finding[] {
  const kept = new Set(
    groupByIncident(findings).flatMap(({ cause, affected }) => {
      if (isOwned(cause, isOwn)) return [cause, ...affected];
      const own = affected.filter((victim) => isOwned(victim, isOwn));
      return own.length === 0 ? [] : [cause, ...own];
    }),
  );
  return findings.filter((finding) => kept.has(finding));
}

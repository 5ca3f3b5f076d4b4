/** Decides whether the change of a NetworkPolicy concerns an incident. The policy belongs to the workloads that it selects. */
import { parseSubject, type SubjectId } from '../../core/causes/subject.ts';
import type { DeclaredChange } from '../../records/kubernetes/declared-change.ts';

/**
 * A change that lists no workloads concerns all workloads and Services of its namespace.
 * @param policy the policy, as `namespace/name`
 */
export function selectsAnyOf(policy: string, { reads }: DeclaredChange, subjects: Iterable<SubjectId>): boolean {
  const prefix = policy.slice(0, policy.indexOf('/') + 1);
  return [...subjects]
    .map(parseSubject)
    .some(({ type, name }) =>
      reads.length > 0
        ? type === 'workload' && reads.includes(name)
        : (type === 'workload' || type === 'service') && name.startsWith(prefix),
    );
}

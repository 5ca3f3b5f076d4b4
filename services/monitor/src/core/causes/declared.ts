/** The edges that the policy declares with `needs`. */
import type { NodeStatus } from '@starling/contract';
import type { FinderView } from '../findings/finder.ts';
import type { DeclaredNeed } from '../policy/needs.ts';
import type { Policy } from '../policy/policy.ts';
import { isSelected } from '../policy/selector.ts';
import { type GraphPart, type Need, type Subject, type SubjectId, subjectId } from './subject.ts';

export function declaredPart({ checks, jobs }: Pick<Policy, 'checks' | 'jobs'>, { nodes }: FinderView): GraphPart {
  let nodesByKey: ReadonlyMap<string, NodeStatus> | undefined;
  /** Finds a node by its name or its id. */
  const findNode = (key: string): NodeStatus | undefined => {
    nodesByKey ??= indexNodes(nodes);
    return nodesByKey.get(key);
  };
  const resolve = (need: DeclaredNeed, from: Subject): SubjectId | [] => {
    if (need.type === 'job') return subjectId('job', '', need.name);
    if (need.type === 'check') {
      // A service that each node checks for itself is needed on the same machine, if that machine runs the service.
      const check = checks.find(({ name }) => name === need.name);
      const node = check?.isOnEachNode === true && from.node !== '' ? findNode(from.node) : undefined;
      const isLocal = check !== undefined && node !== undefined && isSelected(check.on, node);
      return check === undefined ? [] : subjectId('check', isLocal ? node.id : '', need.name);
    }
    const node = findNode(need.name);
    return node === undefined ? [] : subjectId(need.type, node.id, need.type === 'port' ? need.port : '');
  };
  return {
    needsOf: (subject) => {
      const dependents = subject.type === 'check' ? checks : subject.type === 'job' ? jobs : [];
      const needs = dependents.find(({ name }) => name === subject.name)?.needs ?? [];
      const isAnyRun = subject.type === 'job' && subject.node === '';
      return [
        ...needs.flatMap((need) => resolve(need, subject)).map((id): Need => ({ subject: id, origin: 'declared' })),
        ...(isAnyRun ? nodes.filter((node) => hasFailedJob(node, subject.name)) : []).map(({ id }) => ({
          subject: subjectId('job', id, subject.name),
        })),
      ];
    },
    subjects: () => jobs.map(({ name }) => subjectId('job', '', name)),
  };
}

/** A name that several nodes share stands for none of them, so that no member can take over an edge by its name. */
function indexNodes(nodes: readonly NodeStatus[]): Map<string, NodeStatus> {
  const members = nodes.filter(({ stopReason }) => stopReason !== 'retired');
  const counts = new Map<string, number>();
  for (const { name } of members) counts.set(name, (counts.get(name) ?? 0) + 1);
  const named = members.filter(({ name }) => counts.get(name) === 1);
  return new Map([
    ...named.map((node) => [node.name, node] as const),
    ...members.map((node) => [node.id, node] as const),
  ]);
}

/** Other nodes learn where a job runs only from its conditions. */
function hasFailedJob({ conditions }: NodeStatus, name: string): boolean {
  return conditions?.some(({ metric = '' }) => metric.includes(`job_name=${JSON.stringify(name)}`)) === true;
}

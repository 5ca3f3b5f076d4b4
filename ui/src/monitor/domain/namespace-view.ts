/** Narrows the graph and the checks to one Kubernetes namespace. */
import { type CheckInfo, declarerOf, type Finding } from '@starling/monitor/api';
import type { Graph } from '@starling/monitor/ui';

/** Returns the `namespace/name` of a workload or a Service, given the id of its subject. */
const objectOf = (id: string): string | undefined => /^(?:workload|service)\/\/(.+)$/.exec(id)?.[1];

/**
 * Keeps the workloads of a namespace with their checks, their direct callers and their direct needs. The subjects of the
 * given findings stay too, so that a cause in another namespace is drawn.
 */
export function graphOfNamespace({ subjects, edges }: Graph, namespace: string, findings: readonly Finding[]): Graph {
  const isOwn = (id: string): boolean => objectOf(id)?.startsWith(`${namespace}/`) === true;
  const kept = new Set([
    ...subjects.map(({ id }) => id).filter(isOwn),
    ...edges.flatMap(({ from, to }) => (isOwn(from) || isOwn(to) ? [from, to] : [])),
    ...findings.map(({ about = '' }) => about),
  ]);
  const behindServices = edges.filter(({ from }) => from.startsWith('service/') && kept.has(from));
  for (const { to } of behindServices) kept.add(to);
  return {
    subjects: subjects.filter(({ id }) => kept.has(id)),
    edges: edges.filter(({ from, to }) => kept.has(from) && kept.has(to)),
  };
}

/** @param graph the result of `graphOfNamespace` */
export function isCheckOfNamespace({ name, entrance }: CheckInfo, namespace: string, graph: Graph): boolean {
  const isOwn = (id: string): boolean => objectOf(id)?.startsWith(`${namespace}/`) === true;
  return (
    (entrance !== undefined && declarerOf(entrance).namespace === namespace) ||
    graph.edges.some(({ from, to }) => from === `check//${name}` && isOwn(to))
  );
}

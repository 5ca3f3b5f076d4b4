/** Selects the changes for the page and the charts of one service. Messages use the same rule of owners. */
import { type Change, groupBy, isOfOtherApplication, isOwnerOnPath } from '@starling/contract';
import { canConcern, objectsBelow } from './namespace-view.js';
import type { Graph } from './service-graph.js';

/**
 * Returns the changes of a service, of what it needs, of its Compose project and of the proxy in front of it, and the changes
 * of its machines that have no owner.
 * @param ids the subjects that make up the service, such as a check, a port and a unit
 * @param hosts the ids of the nodes that run the service
 * @param podHosts the ids of the nodes that run the service's pods
 */
export function changesOfService(
  changes: readonly Change[],
  graph: Graph,
  ids: readonly string[],
  hosts: readonly string[],
  podHosts: readonly string[] = [],
): Change[] {
  const used = usedEdgesOf(graph);
  const path = reachedFrom(ids, used);
  // Every container needs its machine, which makes no container a proxy of the site.
  const builtIn = used.filter(({ origin, to }) => origin === 'built-in' && !to.startsWith('machine/'));
  const front = reachedFrom(ids, builtIn);
  const isOfSite = ids.some((id) => id.startsWith('check/'));
  const proxies = new Set(graph.edges.flatMap(({ from, to }) => (isOfSite && front.has(to) ? from : [])));
  const checks = graph.subjects.flatMap(({ id, type }) => (type === 'check' ? id : []));
  const serving = reachedFrom(checks, used);
  const objects = objectsBelow(graph, ids);
  return changes.filter((change) => {
    const { node, owners = [] } = change;
    if (owners.some((owner) => owner.startsWith('namespace/') && isOwnerOnPath(owner, path))) return true;
    if (node === '') return canConcern(change, objects, hosts, podHosts);
    if (owners.some((owner) => proxies.has(owner) || isOwnerOnPath(owner, path))) return true;
    return !isOfOtherApplication(change, path, (id) => serving.has(id)) && canConcern(change, objects, hosts, podHosts);
  });
}

/** Returns the ids of these subjects, and of all subjects that they need. */
export function pathOf(graph: Graph, ids: readonly string[]): string[] {
  return [...reachedFrom(ids, usedEdgesOf(graph))];
}

function usedEdgesOf({ edges }: Graph): Graph['edges'] {
  return edges.filter(({ state }) => state !== 'idle');
}

function reachedFrom(ids: readonly string[], edges: Graph['edges']): Set<string> {
  // Every site is assumed to need the name servers, whose services are no part of the site.
  const byClient = groupBy(
    edges.filter(({ to }) => !/^(?:resolver|cluster)\//.test(to)),
    ({ from }) => from,
  );
  const reached = new Set(ids);
  // A Set's iterator also visits the entries that are added during the iteration.
  for (const id of reached) for (const { to } of byClient.get(id) ?? []) reached.add(to);
  return reached;
}

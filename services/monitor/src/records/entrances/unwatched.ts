/** Joins what the nodes publish beside their entrances: the sites that are not watched, and the ingress controllers. */
import { groupBy } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../finder-view.ts';
import { type EntranceList, entrancesKind, hostScope, type UnwatchedSite } from './record.ts';

type View = Pick<FinderView, 'nodes' | 'record'>;

export interface UnwatchedSites {
  /** In the order of their names. `node` is null for a site of a cluster, and `reporter` has dated the site. */
  readonly sites: readonly (UnwatchedSite & { readonly node: NodeId | null; readonly reporter: NodeId })[];
  /** The number of further sites, for which the records had no room. */
  readonly omitted: number;
}

interface Publisher {
  readonly id: NodeId;
  readonly list: EntranceList;
}

export function unwatchedSites(view: View): UnwatchedSites {
  const sites: UnwatchedSites['sites'][number][] = [];
  let omitted = 0;
  for (const { isOfCluster, publishers } of sourcesIn(view)) {
    const listed = publishers.flatMap(({ id, list }) =>
      (list.notes?.unwatched ?? []).map((site) => ({ ...site, node: isOfCluster ? null : id, reporter: id })),
    );
    const keyOf = ({ name, declaredBy }: UnwatchedSite): string => `${name} ${declaredBy}`;
    const losses = listed.filter(({ loss }) => loss === 'confirmed');
    const lost = new Map(confirmed(losses, keyOf, publishers).map((site) => [keyOf(site), site]));
    for (const { loss: _, ...site } of confirmed(listed, keyOf, publishers)) sites.push(lost.get(keyOf(site)) ?? site);
    omitted += Math.max(0, ...publishers.map(({ list }) => list.notes?.omitted ?? 0));
  }
  return { sites: sites.sort((a, b) => (a.name < b.name ? -1 : 1)), omitted };
}

/** Returns the names of the Services and workloads of the ingress controllers, also of a controller without entrances. */
export function controllerNames(view: View): string[] {
  return sourcesIn(view).flatMap(({ isOfCluster, publishers }) => {
    const names = isOfCluster ? publishers.flatMap(({ list }) => [...new Set(list.notes?.controllers)]) : [];
    return confirmed(names, (name) => name, publishers);
  });
}

/** Returns each cluster with its live probers, and each other machine with itself. */
function sourcesIn({ nodes, record }: View): { isOfCluster: boolean; publishers: readonly Publisher[] }[] {
  const publishers = nodes.flatMap(({ id, state }): Publisher | [] => {
    const list = state === 'alive' || state === 'suspect' ? record(entrancesKind, id) : undefined;
    return list !== undefined && (list.notes !== undefined || list.entrances.length > 0) ? { id, list } : [];
  });
  return [...groupBy(publishers, ({ id, list }) => list.scope || id).values()].map((ofSource) => ({
    isOfCluster: ofSource[0].list.scope !== hostScope,
    publishers: ofSource,
  }));
}

/** If a cluster has several probers, two must agree, so that one lying prober cannot invent a fact. */
function confirmed<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
  publishers: readonly Publisher[],
): Item[] {
  const quorum = Math.min(2, publishers.length);
  return [...groupBy(items, keyOf).values()].flatMap((alike) => (alike.length >= quorum ? [alike[0]] : []));
}

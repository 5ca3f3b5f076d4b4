/** Joins the lists of entrances of all nodes, so that every node gets the same checks from the same records. */
import { groupBy, type NodeStatus } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../finder-view.ts';
import { append, watcherCount } from '../kubernetes/agreement.ts';
import { commonClusterNameOf } from '../kubernetes/cluster-names.ts';
import { workloadsKind } from '../kubernetes/workloads-record.ts';
import { isAbsent, isLostNode } from '../side.ts';
import {
  type Entrance,
  entranceCountOf,
  type EntranceList,
  entrancesKind,
  hostScope,
  isFailing,
  maxListedEntrances,
} from './record.ts';

export interface AgreedEntrance {
  readonly name: string;
  /** Identifies the cluster; empty for an entrance of single machines. */
  readonly scope: string;
  /** True if a majority of the probers decides. Otherwise each prober requests its own machine. */
  readonly isOfCluster: boolean;
  /** True if the cluster of the entrance has fallen silent, except for at most one node. The last probers then stay. */
  readonly isLost: boolean;
  /** What each prober says about the entrance. */
  readonly probers: ReadonlyMap<NodeId, Entrance & Pick<EntranceList, 'isNotifying'>>;
  /** What one of the probers says. Of a cluster, it is a statement whose backend and defect most probers confirm. */
  readonly facts: Entrance;
  readonly isNotifying: boolean;
  readonly hasWorked: boolean;
}

export interface AgreedEntrances {
  /** At most `maxListedEntrances` healthy entrances in the order of their names, and then the entrances that need attention. */
  readonly shown: readonly AgreedEntrance[];
  /** The names of all listed entrances that have worked, whether or not they are shown. */
  readonly watchedNames: ReadonlySet<string>;
  /** The number of these names, and of the healthy entrances that no list had room for. */
  readonly watchedCount: number;
}

interface Publisher {
  readonly id: NodeId;
  /** `lost` is the state of the last probers of a cluster that has fallen silent. */
  readonly state: 'present' | 'gone' | 'lost';
  readonly list: EntranceList;
}

type View = Pick<FinderView, 'nodes' | 'record' | 'asOf'>;
type Statement = readonly [publisher: Publisher, entrance: Entrance];

/** The list of a cluster's node still counts for this time after the node has gone, until another node has taken over. */
const handoverSeconds = 300;
/** Beyond the healthy entrances, at most this many are evaluated, so that one fault cannot overload every node. */
const maxTroubled = 300;
/** The workloads record has room for the facts about this many Services. */
const maxExplainedServices = 16;

const latestByNode = new WeakMap<EntranceList, { publishers: readonly Publisher[]; agreed: AgreedEntrances }>();
const latestByStatement = new WeakMap<Entrance, { publishers: readonly Publisher[]; merged: AgreedEntrance | null }>();
const none: AgreedEntrances = { shown: [], watchedNames: new Set(), watchedCount: 0 };

/** The result stays the same object until a list or the presence of its node changes. */
export function agreedEntrances(view: View): AgreedEntrances {
  const { nodes, record, asOf } = view;
  const listed: Publisher[] = [];
  for (const node of nodes) {
    const list = record(entrancesKind, node.id);
    if (list === undefined || list.entrances.length === 0) continue;
    const isLost = list.scope !== hostScope && isLostWithCluster(node, list.scope, view);
    const isPresent = node.state === 'alive' || node.state === 'suspect';
    if (isLost || stillCounts(node, list))
      listed.push({ id: node.id, state: isLost ? 'lost' : isPresent ? 'present' : 'gone', list });
  }
  // A lying node could claim to be the only node of another cluster, so a lone list counts only in its own cluster,
  // and in a network of two nodes, which has no second witness.
  const ownScope = record(workloadsKind, asOf.node)?.scope;
  const counts = new Map<string, number>();
  for (const { list } of listed) counts.set(list.scope, (counts.get(list.scope) ?? 0) + 1);
  const publishers = listed.filter(
    ({ list: { scope } }) => scope === hostScope || scope === ownScope || nodes.length === 2 || counts.get(scope) !== 1,
  );
  const key = publishers[0]?.list;
  if (key === undefined) return none;
  const latest = latestByNode.get(key);
  if (latest !== undefined && areSame(publishers, latest.publishers)) return latest.agreed;
  const agreed = agreeOn(publishers, nodes);
  latestByNode.set(key, { publishers, agreed });
  return agreed;
}

/** Returns the Service that may explain each failing entrance of a cluster, by the entrance's name. */
export function servicesOfFailingEntrances(view: FinderView, scope: string): [name: string, service: string][] {
  const failing = agreedEntrances(view).shown.flatMap((entrance) => {
    const failures = entrance.scope === scope ? [...entrance.probers.values()].filter(isFailing) : [];
    return failures.length === 0 ? [] : { ...entrance, failures };
  });
  // One lying prober must not displace the entrances that several probers see failing.
  // Neither must the sites to which Starling has no access, which may fail for good.
  const rankOf = ({ failures }: (typeof failing)[number]): number =>
    2 * Number(failures.length > 1) + Number(failures.some(({ state }) => state !== 'unseen'));
  return failing
    .sort((a, b) => rankOf(b) - rankOf(a))
    .slice(0, maxExplainedServices)
    .map(({ name, facts, failures }) => {
      const isUnreached = failures.some(({ state }) => state === 'unreached');
      return [name, (isUnreached && facts.controller) || facts.backend];
    });
}

/** Returns the Services of the ingress controllers. */
export function controllerServices(view: FinderView): ReadonlySet<string> {
  return new Set(agreedEntrances(view).shown.flatMap(({ facts }) => facts.controller || []));
}

function stillCounts(node: NodeStatus, { scope }: EntranceList): boolean {
  return scope === hostScope
    ? node.stopReason !== 'retired'
    : node.state === 'alive' || node.ageSeconds < handoverSeconds;
}

/** Returns the nodes that say that they belong to a cluster. Any member can say so. */
export function claimantsOf(scope: string, { nodes, record }: View): NodeStatus[] {
  return nodes.filter(({ id }) => (record(workloadsKind, id) ?? record(entrancesKind, id))?.scope === scope);
}

/**
 * Returns true if a cluster has fallen silent, and this prober at about the same time as the last node. One other member
 * that still claims the cluster does not outweigh several silent nodes.
 */
function isLostWithCluster(prober: NodeStatus, scope: string, view: View): boolean {
  if (!isLostNode(prober, view)) return false;
  const claimants = claimantsOf(scope, view);
  const absent = claimants.filter((node) => isAbsent(node, view));
  const toleratedCount = absent.length > 1 && claimants.every(({ id }) => id !== view.asOf.node) ? 1 : 0;
  if (claimants.length - absent.length > toleratedCount) return false;
  return absent.every((node) => prober.ageSeconds < node.ageSeconds + handoverSeconds);
}

function agreeOn(publishers: readonly Publisher[], nodes: readonly NodeStatus[]): AgreedEntrances {
  const sorted = [...publishers].sort((a, b) => (a.id < b.id ? -1 : 1));
  const byScope = groupBy(sorted, ({ list }) => list.scope);
  const confirmed = [...byScope]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([scope, ofScope]) => {
      // One node of a cluster can neither invent nor hide an entrance, unless no other node lists any.
      const quorum = scope !== hostScope && ofScope.length > 1 ? 2 : 1;
      const cluster =
        scope === hostScope
          ? undefined
          : commonClusterNameOf(nodes.filter((node) => ofScope.some(({ id }) => id === node.id)));
      return [...statementsByName(ofScope)].flatMap(([given, statements]) =>
        statements.length >= quorum ? { scope, cluster, given, statements } : [],
      );
    });
  const namesakes = groupBy(confirmed, ({ given }) => given);
  const byName = new Map<string, AgreedEntrance>();
  for (const { scope, cluster, given, statements } of confirmed) {
    // The sites of one name in several clusters are `shop.test@west` and `shop.test@east`.
    const preferred = cluster !== undefined && namesakes.get(given)?.length !== 1 ? `${given}@${cluster}` : given;
    const name = byName.has(preferred) ? `${given}@${scope.slice(0, 4)}` : preferred;
    const entrance = mergeOnce(name, scope, statements);
    if (entrance !== null) byName.set(name, entrance);
  }
  const all = [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const fails = ({ probers }: AgreedEntrance): number => Number([...probers.values()].some(isFailing));
  // The entrances that have recovered from a large outage must not displace a new outage.
  const troubled = all
    .slice(maxListedEntrances)
    .filter(needsAttention)
    .sort((a, b) => fails(b) - fails(a))
    .slice(0, maxTroubled);
  const watchedNames = new Set(all.flatMap(({ name, hasWorked }) => (hasWorked ? name : [])));
  const unlistedCounts = [...byScope].flatMap(([scope, ofScope]) => {
    if (scope === hostScope) return ofScope.map(({ list }) => list.omitted);
    // Every prober of a cluster knows all its entrances.
    const listedCount = all.filter((entrance) => entrance.scope === scope).length;
    return ofScope.slice(0, 1).map(({ list }) => list.omitted && Math.max(0, entranceCountOf(list) - listedCount));
  });
  const watchedCount = unlistedCounts.reduce((sum, count) => sum + count, watchedNames.size);
  return { shown: [...all.slice(0, maxListedEntrances), ...troubled], watchedNames, watchedCount };
}

function statementsByName(publishers: readonly Publisher[]): ReadonlyMap<string, readonly Statement[]> {
  const byName = new Map<string, Statement[]>();
  for (const publisher of publishers)
    for (const entrance of publisher.list.entrances)
      if (byName.get(entrance.name)?.at(-1)?.[0] !== publisher) append(byName, entrance.name, [publisher, entrance]);
  return byName;
}

function areSame(publishers: readonly Publisher[], others: readonly Publisher[]): boolean {
  const isSame = ({ id, list, state }: Publisher, index: number): boolean =>
    others[index]?.list === list && others[index].id === id && others[index].state === state;
  return publishers.length === others.length && publishers.every(isSame);
}

/** An entrance stays the same object while the lists of its own probers stay, so that its verdict can be reused. */
function mergeOnce(name: string, scope: string, statements: readonly Statement[]): AgreedEntrance | null {
  const key = (statements[0] as Statement)[1];
  const publishers = statements.map((statement) => statement[0]);
  const latest = latestByStatement.get(key);
  if (latest?.merged?.name === name && areSame(publishers, latest.publishers)) return latest.merged;
  const merged = merge(name, scope, statements);
  latestByStatement.set(key, { publishers, merged });
  return merged;
}

function merge(name: string, scope: string, statements: readonly Statement[]): AgreedEntrance | null {
  const isOfCluster = scope !== hostScope;
  const present = isOfCluster
    ? statements.filter(([{ state }]) => state !== 'gone').slice(0, watcherCount)
    : statements;
  const probers = new Map(
    present.map(([{ id, list }, entrance]) => [id, { ...entrance, isNotifying: list.isNotifying }]),
  );
  const said = [...probers.values()];
  const isConfirmed = (one: Entrance): boolean =>
    said.some(
      (other) =>
        other !== one &&
        other.backend === one.backend &&
        other.defect === one.defect &&
        other.controller === one.controller,
    );
  const facts = (isOfCluster ? said.find(isConfirmed) : undefined) ?? statements[0]?.[1];
  if (facts === undefined) return null;
  return {
    name,
    scope,
    isOfCluster,
    isLost: statements.some(([{ state }]) => state === 'lost'),
    probers,
    facts,
    isNotifying: said.filter(({ isNotifying }) => isNotifying).length > (isOfCluster ? said.length / 2 : 0),
    hasWorked: statements.some(([, { usual }]) => usual !== 'none'),
  };
}

function needsAttention({ probers, facts }: AgreedEntrance): boolean {
  return facts.defect !== '' || [...probers.values()].some(({ state }) => state !== 'well');
}

/** The network as the graph shows it: the machines by place, the sides of a partition, and the known connections. */
import {
  compareNames,
  type Disagreement,
  groupBy,
  type Peer,
  placeNamesOf,
  printable,
  type TcpReason,
} from '@starling/contract';
import { formatQuantity } from './format.ts';
import type { NetworkView, ShownNode } from './network-view.ts';

/** How a member is attached to the network. */
export interface Attachment {
  readonly isBehindRouter: boolean;
  readonly connections: number;
  /** The connections to other places. */
  readonly outsideConnections: number;
  readonly tcpConnections: number;
  readonly tcpReason?: TcpReason;
}

/** What the members publish about their links. Only a plug-in measures these facts. */
export interface GossipedLinks {
  readonly nodes: readonly { readonly id: string; readonly attachment?: Attachment }[];
  readonly zones: readonly { readonly zones: readonly string[]; readonly roundTripSeconds: number | null }[];
  readonly badLinks: readonly {
    readonly from: string;
    readonly to: string;
    readonly fault: string;
    readonly lossRatio?: number;
    readonly roundTripSeconds?: number;
  }[];
}

export interface MeshInput {
  readonly view: NetworkView;
  /** The peers of the nodes that the gateway has asked. Nodes do not gossip their peers. */
  readonly reports: readonly { readonly id: string; readonly peers: readonly Peer[] }[];
  /** What all nodes gossip about their links. Null if the shown node judges no links: each connection's loss then counts. */
  readonly gossiped: GossipedLinks | null;
  readonly sides: NonNullable<Disagreement['sides']>;
  /** The places as they were last shown. A branch whose machines no longer report then keeps its position. */
  readonly formerPlaces?: readonly MeshPlace[] | undefined;
}

/** The machines of one cluster or zone that are on one side of a partition. */
export interface MeshPlace {
  readonly key: string;
  /** Empty if the machines have neither a cluster nor a zone. */
  readonly name: string;
  /** 0 for the side of the shown node. */
  readonly side: number;
  /** Node ids, sorted by name. */
  readonly machines: readonly string[];
  readonly isBehindRouter: boolean;
  /** True if the shown node hears from no machine of the place, although some should report. */
  readonly isOutOfReach: boolean;
}

/** A connection between two machines. `from` is the smaller id. */
export interface MeshLink {
  readonly from: string;
  readonly to: string;
  readonly roundTripSeconds: number | null;
  /** A text such as `31 % loss`; null for a good link. */
  readonly fault: string | null;
  readonly tcpReason: TcpReason | null;
}

export interface Mesh {
  readonly places: readonly MeshPlace[];
  /** The key of each machine's place. */
  readonly placeKeys: ReadonlyMap<string, string>;
  /** The name of each machine's place, also if `places` has merged that place with others. */
  readonly placeNames: ReadonlyMap<string, string>;
  readonly links: readonly MeshLink[];
  /** The pairs of places that have connections. `from` and `to` are keys of places. */
  readonly paths: readonly Pick<MeshLink, 'from' | 'to' | 'roundTripSeconds'>[];
  readonly attachments: ReadonlyMap<string, Attachment>;
}

/** The smallest places beyond this number are drawn as one place. */
const maxPlaces = 24;
const lossyRatio = 0.02;

function sortedEnds(a: string, b: string): { readonly from: string; readonly to: string } {
  return a < b ? { from: a, to: b } : { from: b, to: a };
}

function pairKey(a: string, b: string): string {
  return a < b ? `${a}\n${b}` : `${b}\n${a}`;
}

export function meshOf(input: MeshInput): Mesh {
  const nodes = [...input.view.nodes.values()].map(({ node }) => node).sort(compareNames);
  const placeNames = placeNamesOf(nodes);
  const attachments = new Map(
    (input.gossiped?.nodes ?? []).flatMap(({ id, attachment }) => (attachment ? [[id, attachment] as const] : [])),
  );
  const places = groupIntoPlaces(input, nodes, mergeSmallPlaces(placeNames), attachments);
  const placeKeys = new Map(places.flatMap(({ key, machines }) => machines.map((id) => [id, key])));
  const links = linksOf(input);
  return { places, placeKeys, placeNames, links, paths: pathsOf(input, places, placeKeys, links), attachments };
}

function mergeSmallPlaces(names: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const bySize = [...groupBy([...names.values()], (name) => name)].sort(([, a], [, b]) => b.length - a.length);
  if (bySize.length <= maxPlaces) return names;
  const merged = new Set(bySize.slice(maxPlaces - 1).map(([name]) => name));
  return new Map([...names].map(([id, name]) => [id, merged.has(name) ? 'other places' : name]));
}

function groupIntoPlaces(
  { view, sides, formerPlaces = [] }: MeshInput,
  nodes: readonly ShownNode[],
  names: ReadonlyMap<string, string>,
  attachments: Mesh['attachments'],
): MeshPlace[] {
  const otherSides = sides.map(({ reporting }) => new Set(reporting)).filter((side) => !side.has(view.asOf.node));
  const sideOf = ({ id, state }: ShownNode): number =>
    state === 'suspect' || state === 'failed' ? 1 + otherSides.findIndex((side) => side.has(id)) : 0;
  return [...groupBy(nodes, (node) => `${sideOf(node)} ${names.get(node.id)}`)]
    .map(([key, members]): MeshPlace => {
      const [first] = members as [ShownNode];
      const known = members.flatMap(({ id }) => attachments.get(id) ?? []);
      const states = new Set(members.map(({ state }) => state));
      const wasBehindRouter = formerPlaces.some((place) => place.key === key && place.isBehindRouter);
      return {
        key,
        name: names.get(first.id) ?? '',
        side: sideOf(first),
        machines: members.map(({ id }) => id),
        // A host that has dialled nobody outside its branch does not know of the router.
        isBehindRouter:
          (wasBehindRouter || known.some(({ isBehindRouter }) => isBehindRouter)) &&
          known.every(({ isBehindRouter, outsideConnections }) => isBehindRouter || outsideConnections === 0) &&
          names.get(first.id) !== '',
        isOutOfReach: !states.has('alive') && (states.has('failed') || states.has('suspect')),
      };
    })
    .sort((a, b) => a.side - b.side || compareNames(a, b));
}

function lossFigure(ratio: number): string {
  return `${Math.round(100 * ratio)} % loss`;
}

/** Returns a text such as `31 % loss` or `slow: 180 ms`. A bare time would look like the delay of a record. */
function faultFigure(link: GossipedLinks['badLinks'][number]): string {
  if (link.fault === 'loss' && link.lossRatio !== undefined) return lossFigure(link.lossRatio);
  if (link.fault === 'delay' && link.roundTripSeconds !== undefined)
    return `slow: ${formatQuantity(link.roundTripSeconds, 's', '')}`;
  if (link.fault === 'cut') return 'unreachable';
  return link.fault === 'mtu' ? 'drops large packets' : printable(link.fault);
}

function linksOf({ view, reports, gossiped }: MeshInput): MeshLink[] {
  const links = new Map<string, MeshLink>();
  const add = (a: string, b: string, facts: Partial<MeshLink>): void => {
    const known = links.get(pairKey(a, b)) ?? { roundTripSeconds: null, fault: null, tcpReason: null };
    if (a !== b && view.nodes.has(a) && view.nodes.has(b) && known.fault === null)
      links.set(pairKey(a, b), { ...known, ...facts, ...sortedEnds(a, b) });
  };
  for (const { id, peers } of reports)
    for (const { id: peer, roundTripSeconds, lossRatio, tcpReason = null } of peers) {
      const isLossy = gossiped === null && lossRatio !== null && lossRatio > lossyRatio;
      add(id, peer, { roundTripSeconds, tcpReason, fault: isLossy ? lossFigure(lossRatio) : null });
    }
  for (const link of gossiped?.badLinks ?? []) add(link.from, link.to, { fault: faultFigure(link) });
  return [...links.values()];
}

function pathsOf(
  { gossiped }: MeshInput,
  places: readonly MeshPlace[],
  placeKeys: Mesh['placeKeys'],
  links: readonly MeshLink[],
): Mesh['paths'] {
  const paths = new Map<string, Mesh['paths'][number]>();
  const add = (a: string | undefined, b: string | undefined, roundTripSeconds: number | null): void => {
    if (a !== undefined && b !== undefined && a !== b)
      paths.set(pairKey(a, b), { ...sortedEnds(a, b), roundTripSeconds });
  };
  const reached = new Map(places.filter(({ isOutOfReach }) => !isOutOfReach).map(({ name, key }) => [name, key]));
  for (const { from, to, roundTripSeconds, fault } of links)
    if (fault === null) add(placeKeys.get(from), placeKeys.get(to), roundTripSeconds);
  for (const { zones, roundTripSeconds } of gossiped?.zones ?? [])
    add(reached.get(zones[0] ?? ''), reached.get(zones[1] ?? ''), roundTripSeconds);
  return [...paths.values()];
}

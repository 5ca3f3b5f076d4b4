/** Answers an operator's questions about the mesh: what hangs on one machine, what is behind a router, and what uses TCP. */
import { groupBy, listOf, printable, tcpReasonTexts } from '@starling/contract';
import { formatRoundTrip } from './format.ts';
import type { Mesh, MeshLink } from './mesh.ts';
import { nameOf, type NetworkView } from './network-view.ts';

/** A place whose connections to all other places end at one machine, which is inside or outside the place. */
export interface Hinge {
  readonly place: string;
  readonly machine: string;
}

export function hingesOf(mesh: Mesh, view: NetworkView): Hinge[] {
  const alive = [...view.nodes.values()].flatMap(({ node }) => (node.state === 'alive' ? node.id : []));
  const places = groupBy(alive, (id) => mesh.placeNames.get(id) ?? '');
  // Two places hang on each other. The place of the shown node then counts as the rest.
  if (places.size <= 2) places.delete(mesh.placeNames.get(view.asOf.node) ?? '');
  return [...places].flatMap(([place, members]) => {
    const machine = place === '' ? null : findHinge(mesh, new Set(members), alive.length - members.length);
    return machine === null ? [] : { place, machine };
  });
}

/** Returns null unless every member has published its connections, because any unknown connection may be a second way. */
function findHinge({ attachments, links }: Mesh, members: ReadonlySet<string>, otherCount: number): string | null {
  if ([...members].some((id) => !attachments.has(id))) return null;
  const outsideCountOf = (id: string): number => attachments.get(id)?.outsideConnections ?? 0;
  const doors = [...members].filter((id) => outsideCountOf(id) > 0);
  const farEnds = links.flatMap(({ from, to }) =>
    members.has(from) === members.has(to) ? [] : members.has(from) ? to : from,
  );
  const areAllKnown = farEnds.length >= doors.reduce((sum, id) => sum + outsideCountOf(id), 0);
  if (areAllKnown && otherCount > 1 && new Set(farEnds).size === 1) return farEnds[0] ?? null;
  return doors.length === 1 && members.size > 1 ? (doors[0] ?? null) : null;
}

const maxNames = 8;

export interface Answer {
  readonly text: string;
  readonly isWarning: boolean;
}

export function answersOf(mesh: Mesh, view: NetworkView): Answer[] {
  const hinges = [...groupBy(hingesOf(mesh, view), ({ machine }) => machine)].map(([machine, hanging]) => {
    const places = listOf(hanging.map(({ place }) => printable(place)));
    return `${places} ${hanging.length === 1 ? 'reaches' : 'reach'} the rest only through ${nameOf(view, machine)}.`;
  });
  const others = [...describeRouters(mesh, view), ...describeTransports(mesh, view)];
  return [...hinges, ...others].map((text, index) => ({ text, isWarning: index < hinges.length }));
}

function describeRouters({ places, attachments }: Mesh, view: NetworkView): string[] {
  const names = places.flatMap(({ name, machines, isBehindRouter }) =>
    isBehindRouter
      ? printable(name)
      : machines.flatMap((id) => (attachments.get(id)?.isBehindRouter ? nameOf(view, id) : [])),
  );
  return names.length === 0 ? [] : [`Behind a router: ${listOf(names, maxNames)}.`];
}

function describeTransports({ attachments, links }: Mesh, view: NetworkView): string[] {
  // The cause of TCP is usually at a machine with many TCP connections, and not at that machine's peers.
  const users = [...attachments]
    .flatMap(([id, { tcpReason, ...counts }]) => (tcpReason === undefined ? [] : { id, tcpReason, ...counts }))
    .sort((a, b) => b.tcpConnections / b.connections - a.tcpConnections / a.connections);
  const sentences = [...groupBy(users, ({ tcpReason }) => tcpReasonTexts[tcpReason])].map(([reason, group]) => {
    const names = group.map((user) => `${nameOf(view, user.id)} (${user.tcpConnections} of ${user.connections})`);
    return `Connections over TCP: ${listOf(names, maxNames)}. Reason: ${reason}.`;
  });
  if (sentences.length > 0 || attachments.size === 0 || links.some(({ tcpReason }) => tcpReason !== null))
    return sentences;
  const isComplete = [...view.nodes.values()].every(({ node }) => node.state !== 'alive' || attachments.has(node.id));
  return [isComplete ? 'All connections use QUIC.' : 'All known connections use QUIC.'];
}

/**
 * Returns a text such as `QUIC, process replies in 12 ms`. That time includes both processes, so it is longer than the metric
 * "Round trip". A node without an attachment measures no links, and may use TCP.
 */
export function describeLink({ from, to, roundTripSeconds, fault, tcpReason }: MeshLink, mesh: Mesh): string {
  const { number, unit } = formatRoundTrip(roundTripSeconds);
  const quic = mesh.attachments.has(from) && mesh.attachments.has(to) ? 'QUIC, ' : '';
  return (
    fault ?? `${tcpReason === null ? quic : `TCP (${tcpReasonTexts[tcpReason]}), `}process replies in ${number} ${unit}`
  );
}

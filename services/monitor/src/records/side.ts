/**
 * Decides what the silence of other nodes proves. Nodes that lose all other places cannot tell by the gossip whose line is
 * down. Such nodes are a side: one machine, or the machines of one cluster or zone. The senders of a side then test their
 * line at a receiver, and the side judges what lies beyond that line only if the line works.
 *
 * For example, vps loses all pods of a cluster, and still reaches the chat. The sites of the cluster are then down. If vps
 * does not reach the chat either, the state of these sites is unknown.
 */
import { type NodeStatus, placesOf } from '@starling/contract';
import { cutKind, type LineState } from './cut-record.ts';
import { derived } from '../platform/derived.ts';
import { ownExpiryOf } from './expired-certificates.ts';
import type { FinderView } from './finder-view.ts';
import { workloadsKind } from './kubernetes/workloads-record.ts';
import { isSilent } from './stalls.ts';

type View = Pick<FinderView, 'asOf' | 'nodes' | 'record'>;

export interface Side {
  readonly line: LineState;
  /** True if this node hears no other node, and has not yet seen all other nodes fail. */
  readonly isAlone: boolean;
  /** True if the certificate of this node has expired, which explains the loss. */
  readonly isExpired: boolean;
  /** The Unix time at which the last of the lost nodes was heard. */
  readonly lostAtMs: number;
}

/** Returns true if a node's records describe the present. A node without peers may still list idle nodes as alive. */
export function isHeard({ id, state }: NodeStatus, { asOf }: Pick<View, 'asOf'>): boolean {
  return state === 'alive' && (asOf.cutOffSince === undefined || id === asOf.node);
}

/** Returns true if a node has stopped, or is no longer heard. A mere suspicion counts only on a node without peers. */
export function isAbsent(node: NodeStatus, view: Pick<View, 'asOf'>): boolean {
  return node.state === 'suspect' ? view.asOf.cutOffSince !== undefined : !isHeard(node, view);
}

/** Returns true for a node that has fallen silent without a known reason, such as a farewell or an expired certificate. */
export function isLostNode(node: NodeStatus, view: Pick<View, 'asOf'>): boolean {
  return isSilent(node) || (node.state === 'alive' && !isHeard(node, view));
}

/** Returns null if this node hears another place, or has lost no node outside its own place. */
export const sideOf = derived((view: View): Side | null => {
  const { asOf, nodes } = view;
  const lost = nodes.filter((node) => isLostNode(node, view));
  if (lost.length === 0 && asOf.cutOffSince === undefined) return null;
  const heard = nodes.filter((node) => isHeard(node, view));
  const [ownPlace, ...otherPlaces] = new Set(heard.map((node) => largestPlaceOf(node, view)));
  const hasLostOtherPlace = lost.some((node) => largestPlaceOf(node, view) !== ownPlace);
  const isAlone =
    asOf.cutOffSince !== undefined || (heard.length === 1 && lost.some(({ state }) => state !== 'failed'));
  if (!isAlone && (otherPlaces.length > 0 || !hasLostOtherPlace)) return null;
  const ageSeconds = lost.reduce((least, node) => Math.min(least, node.ageSeconds), Number.POSITIVE_INFINITY);
  return {
    line: lineOf(heard, view),
    isAlone,
    isExpired: ownExpiryOf(view) !== undefined,
    lostAtMs: Date.parse(asOf.time) - 1_000 * ageSeconds,
  };
});

/** A node believes its own test of the line. A node without a test follows the majority of the nodes that it hears. */
function lineOf(heard: readonly NodeStatus[], { asOf, record }: View): LineState {
  const ownLine = record(cutKind, asOf.node)?.line ?? 'untested';
  const countOf = (line: LineState): number => heard.filter(({ id }) => record(cutKind, id)?.line === line).length;
  if (ownLine === 'works' || ownLine === 'down') return ownLine;
  if (countOf('works') === countOf('down')) return countOf('local') > 0 ? 'local' : 'untested';
  return countOf('works') > countOf('down') ? 'works' : 'down';
}

/** Returns true if a node has evidence that the lost nodes have the fault, and not its own network. */
export function isLossProven(side: Side | null): boolean {
  return side === null || side.line === 'works';
}

/** A cluster without a name is a place too. All nodes without a cluster and a zone count as one place. */
function largestPlaceOf({ id, labels }: NodeStatus, { record }: View): string | undefined {
  return record(workloadsKind, id)?.scope ?? placesOf(labels).find(({ type }) => type !== 'machine')?.name;
}

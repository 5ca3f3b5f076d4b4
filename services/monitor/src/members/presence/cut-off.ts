/**
 * Words the finding of a node that has lost all its peers. Either the line of this node is broken, or the line of the
 * others. A message about the finding arrives only if the line of this node works, so the finding names the lost side
 * wherever that side can be one site:
 *
 *     zone home is unreachable from vps: nas and pi
 *     cluster west is unreachable from vps: node-1, node-2 and node-3
 *     web-3: cut off from all 9 other machines
 */
import {
  compareNames,
  describePlace,
  isProgram,
  isReplica,
  listOf,
  type NodeStatus,
  nounOfMembers,
  type Place,
  placesOf,
} from '@starling/contract';
import { inState, type Statement } from '@starling/monitor/api';
import { type GraphPart, subjectId } from '../../core/causes/subject.ts';
import type { FinderView, FindingDraft } from '../../core/findings/finder.ts';
import { foreignRootRefusal, mayVanish } from '@starling/telemetry/records';
import { quietIf } from '../../core/findings/quiet.ts';

/** What only the connections of this node tell about the loss of its peers. */
export interface Disconnection {
  /** Why a peer has rejected the last attempt of this node to connect. */
  readonly refusal: string | null;
  /** True if the lost peers had one IP address, as the machines behind a NAT router have. */
  readonly isOneAddress: boolean;
}

export const unexplained: Disconnection = { refusal: null, isOneAddress: false };

/** So few machines can share a line although neither a zone nor an address shows that they do. */
const maxUnlabelledSite = 3;

export function cutOffFindings(view: FinderView, disconnection: Disconnection): FindingDraft[] {
  const { asOf } = view;
  if (asOf.cutOffSince === undefined) return [];
  const { isOneAddress } = disconnection;
  // A member that was left under an old root may answer, although the line to all other members is broken.
  const isOfOldRoot = disconnection.refusal === foreignRootRefusal && view.nodes.some((node) => node.isUntrusted);
  const refusal = isOfOldRoot ? null : disconnection.refusal;
  const lost = lostNodesOf(view);
  const place = foreignPlaceOf(lost, view);
  const mayGo = (node: NodeStatus): boolean => mayVanish(node.id, view) || (isReplica(node) && isProgram(node));
  const mayAllVanish = place?.type !== 'cluster' && lost.length > 0 && lost.every(mayGo);
  const draft = {
    cause: 'cut-off',
    severity: 'critical',
    since: asOf.cutOffSince,
    ...quietIf({ 'ephemeral-machine': mayVanish(asOf.node, view) || mayAllVanish }),
  } as const;
  const isOneSite = lost.length > 0 && (place !== null || isOneAddress || lost.length <= maxUnlabelledSite);
  if (refusal === null && isOneSite) return [{ ...draft, ...lostSiteWording(lost, place, view) }];
  const { state, detail } = refusal === null ? ownFaultOf(lost, view) : { state: 'cut off', detail: refusal };
  const statement: Statement = {
    subject: view.nameOf(asOf.node),
    ...inState(state),
    detail,
    end: 'is connected again',
  };
  return [{ ...draft, subject: asOf.node, text: `${state}${detail && `: ${detail}`}`, statement }];
}

/**
 * While this node is cut off, the lost machines need its path, so that the cut explains what fails with them.
 * @param returning the machines of a lost place that is only partly back
 */
export function cutOffGraph(view: FinderView, returning: readonly string[]): GraphPart {
  const lost = new Set(view.asOf.cutOffSince === undefined ? returning : lostNodesOf(view).map(({ id }) => id));
  return {
    needsOf: ({ type, node }) =>
      type === 'machine' && lost.has(node) ? [{ subject: subjectId('path', view.asOf.node) }] : [],
  };
}

/** Returns the nodes that ran until this node lost its peers. A node without peers judges no other node as failed. */
function lostNodesOf({ asOf, nodes }: FinderView): NodeStatus[] {
  return nodes.filter(({ id, state }) => id !== asOf.node && state !== 'left' && state !== 'failed').sort(compareNames);
}

/** Returns the place that has all lost nodes, provided that this node is not in that place. A cluster precedes a zone. */
function foreignPlaceOf(lost: readonly NodeStatus[], { asOf, nodes }: FinderView): Place | null {
  const isIn = (place: Place, node: NodeStatus | undefined): boolean =>
    placesOf(node?.labels ?? {}).some(({ type, name }) => type === place.type && name === place.name);
  const self = nodes.find(({ id }) => id === asOf.node);
  const isForeign = (place: Place): boolean => !isIn(place, self) && lost.every((node) => isIn(place, node));
  return placesOf(lost[0]?.labels ?? {}).find(isForeign) ?? null;
}

function lostSiteWording(
  lost: readonly NodeStatus[],
  place: Place | null,
  { asOf, nameOf }: FinderView,
): Pick<FindingDraft, 'subject' | 'id' | 'about' | 'text' | 'statement' | 'phrases' | 'evidence'> {
  const names = listOf(lost.map(({ id }) => nameOf(id)));
  const name = place === null ? names : describePlace(place);
  const isPlural = place === null && lost.length > 1;
  const phrase = `${isPlural ? 'are' : 'is'} unreachable`;
  return {
    subject: { type: 'zone', nodes: lost.map(({ id }) => id), name },
    id: `cut-off:${asOf.node}`,
    about: subjectId('path', asOf.node),
    text: `${name} ${phrase} from ${nameOf(asOf.node)}${place === null ? '' : `: ${names}`}`,
    statement: {
      subject: name,
      ...inState(`unreachable from ${nameOf(asOf.node)}`, isPlural),
      detail: place === null ? '' : names,
      end: `${isPlural ? 'are' : 'is'} back`,
    },
    phrases: [phrase, 'are unreachable'],
    evidence: { isolatedNode: asOf.node, ...(place !== null && { zone: name }) },
  };
}

function ownFaultOf(
  lost: readonly NodeStatus[],
  { nodes, nameOf }: FinderView,
): { readonly state: string; readonly detail: string } {
  const noun = nounOfMembers(lost);
  const detail = `no other ${noun} can be reached`;
  if (lost.length === 0) return { state: 'cut off', detail };
  if (nodes.every(({ state }) => state !== 'failed'))
    return { state: `cut off from all ${lost.length} other ${noun}s`, detail: '' };
  return { state: `cut off from ${listOf(lost.map(({ id }) => nameOf(id)))}`, detail };
}

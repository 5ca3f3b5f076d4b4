/**
 * Reports the places, which are zones, Kubernetes clusters and the machines of replicas, that have lost all their nodes:
 *
 *     cluster west is cut off or down: node-1, node-2 and node-3 are missing, as seen from vps
 *
 * Only the largest lost place is listed. Its finding lasts while its machines return one by one, so that one message ends
 * the incident.
 */
import {
  compareNames,
  describePlace,
  groupBy,
  isExpected,
  listOf,
  type NodeStatus,
  type Place,
  placesOf,
} from '@starling/contract';
import { type NodeId, truncateText } from '@starling/gossip/format';
import { type Finding, inState } from '@starling/monitor/api';
import { hostOfReplica } from '../../core/causes/replica-hosts.ts';
import { placeSubjectOf } from '../../core/causes/subject.ts';
import { mayVanish } from '@starling/telemetry/records';
import { nodeById } from '../../platform/node-by-id.ts';
import { type FinderView, type FindingDraft, runFinders } from '../../core/findings/finder.ts';
import { problemLimits } from '../../core/incidents/problem.ts';
import { isShutOut } from '../../records/expired-certificates.ts';

const maxNameBytes = 63;
/** A machine that fell silent this long before the rest of its place has a fault of its own. */
const earlierLossSeconds = 120;

/**
 * Reports each place without a live node. The finding is a diagnosis, so it inhibits the absences of the single machines.
 * @param delayMs how long the policy lets a machine be missing without a message
 */
export function lostPlaceFindings(view: FinderView, delayMs = 0): FindingDraft[] {
  const { asOf, nodes } = view;
  const isMissing = ({ state, stopReason, missingSince = '' }: NodeStatus): boolean => {
    const isDelayed = delayMs > 0 && Date.parse(asOf.time) - Date.parse(missingSince) < delayMs;
    return state === 'failed' && !isShutOut(stopReason) && !isDelayed;
  };
  // If this node has no peers at all, it cannot tell whether a place is down.
  if (asOf.cutOffSince !== undefined || !nodes.some(isMissing)) return [];
  const expected = nodes.filter((node) => node.state !== 'left' && isExpected(node));
  const memberships = expected.flatMap((node) =>
    placesOf(node.labels)
      // If a machine has a node of its own, the absence of that node explains the absences of the replicas.
      .filter(({ type }) => type !== 'machine' || hostOfReplica(node, nodes) === undefined)
      .map((place) => ({ node, place })),
  );
  return [...groupBy(memberships, ({ place }) => placeSubjectOf(place)).values()].flatMap((group) => {
    const place = group[0]?.place;
    const members = group.map(({ node }) => node);
    // A zone may have one machine, or only ephemeral machines. The loss of a whole cluster is never routine.
    const isCluster = place?.type === 'cluster';
    const missing = members.filter((node) => isMissing(node) && (isCluster || !mayVanish(node.id, view)));
    const isLost = missing.length > 0 && members.every(({ state }) => state !== 'alive');
    if (place === undefined || !isLost || (!isCluster && members.length < 2)) return [];
    const starts = missing.flatMap(({ missingSince }) => missingSince ?? []).sort();
    return { ...lostPlaceDraft(place, members, view), since: starts.at(-1) };
  });
}

function lostPlaceDraft(place: Place, members: readonly NodeStatus[], { asOf, nameOf }: FinderView): FindingDraft {
  const name = truncateText(place.type === 'zone' ? place.name : describePlace(place), maxNameBytes);
  const names = listOf([...members].sort(compareNames).map(({ id }) => nameOf(id)));
  const isPlural = members.length > 1;
  const detail = `${names} ${isPlural ? 'are' : 'is'} missing, as seen from ${nameOf(asOf.node)}`;
  return {
    subject: { type: 'zone', nodes: members.map(({ id }) => id), name },
    cause: 'zone-unreachable',
    about: placeSubjectOf(place),
    id: `zone-unreachable:${name}`,
    severity: 'critical',
    text: `${name} is cut off or down: ${detail}`,
    statement: {
      subject: name,
      ...inState('cut off or down'),
      detail,
      pastDetail: `${names} ${isPlural ? 'were' : 'was'} missing`,
      end: 'is back',
    },
    evidence: { zone: name, nodes: members.length },
  };
}

interface Loss {
  readonly draft: FindingDraft;
  /** The machines that have not returned, each with its status at the loss. */
  readonly awaited: readonly NodeStatus[];
  /** When the place was last seen to be wholly lost, on the monotonic clock. */
  readonly seenAtMs: number;
}

/** Continues the finding about a lost place until all its machines are back, for at most the recovery time of a victim. */
export class ReturningPlaces {
  readonly #losses = new Map<string | undefined, Loss>();

  /** Returns the findings about the places that are partly back. `drafts` has the findings about wholly lost places. */
  update(drafts: readonly FindingDraft[], view: FinderView, nowMs: number): FindingDraft[] {
    const lost = drafts.filter(({ evidence }) => evidence?.['zone'] !== undefined);
    const stillLost = new Set(lost.flatMap(nodesOf));
    for (const draft of lost) {
      const awaited = this.#losses.get(draft.id)?.awaited ?? lostTogether(nodesOf(draft), view);
      this.#losses.set(draft.id, { draft, awaited, seenAtMs: nowMs });
    }
    return [...this.#losses].flatMap(([id, loss]) => {
      if (lost.includes(loss.draft)) return [];
      const awaited = loss.awaited.filter((before) => isAwaited(before, nodeById(view.nodes, before.id)));
      const seenAtMs = awaited.every((node) => stillLost.has(node.id)) ? nowMs : loss.seenAtMs;
      this.#losses.delete(id);
      if (awaited.length === 0 || nowMs - seenAtMs >= problemLimits.recoveryMs) return [];
      this.#losses.set(id, { draft: loss.draft, awaited, seenAtMs });
      const isAnyBack = nodesOf(loss.draft).some((node) => nodeById(view.nodes, node)?.state === 'alive');
      return isAnyBack ? asPartlyBack(loss.draft, awaited, view) : loss.draft;
    });
  }
}

export function nodesOf({ subject }: FindingDraft): readonly NodeId[] {
  return typeof subject === 'string' ? [subject] : subject.nodes;
}

function lostTogether(ids: readonly NodeId[], { nodes }: FinderView): NodeStatus[] {
  const members = ids.flatMap((id) => nodeById(nodes, id) ?? []);
  const leastAge = Math.min(...members.map(({ ageSeconds }) => ageSeconds));
  return members.filter(({ ageSeconds }) => ageSeconds - leastAge < earlierLossSeconds).map((node) => ({ ...node }));
}

/** Only a new record shows a return, because a stalled node counts silent nodes as alive. */
function isAwaited(before: NodeStatus, now: NodeStatus | undefined): boolean {
  if (now === undefined || now.state === 'left') return false;
  return now.state !== 'alive' || (now.incarnation === before.incarnation && now.sequence === before.sequence);
}

function asPartlyBack(draft: FindingDraft, awaited: readonly NodeStatus[], { nameOf }: FinderView): FindingDraft {
  if (draft.statement === undefined) return draft;
  const { subject, pastDetail = draft.statement.detail ?? '' } = draft.statement;
  const names = listOf(awaited.map(({ id }) => nameOf(id)).sort());
  const detail = `${names} ${awaited.length === 1 ? 'is' : 'are'} still missing`;
  const present = 'is only partly back';
  return {
    ...draft,
    text: `${subject} ${present}: ${detail}`,
    statement: { ...draft.statement, present, detail, pastDetail },
    phrases: [present, 'are only partly back'],
  };
}

/** Sets aside the lost places and the missing machines that lie within larger lost places. */
export function withLargestPlaces(findings: readonly Finding[]): readonly Finding[] {
  // If two findings concern the same machines, the older finding is from a node that had lost all its peers.
  // A zone that has lost its only machine is reported as that machine.
  const rankOf = ({ cause, about = '' }: Finding): number => {
    const is = (type: Place['type']): boolean => about.startsWith(placeSubjectOf({ type, name: '' }));
    return [cause === 'cut-off', is('cluster'), is('machine'), true].indexOf(true);
  };
  const places = findings
    .filter(({ cause, evidence }) => ['zone-unreachable', 'cut-off'].includes(cause) && evidence['zone'] !== undefined)
    .sort((a, b) => b.subject.nodes.length - a.subject.nodes.length || rankOf(a) - rankOf(b));
  if (places.length === 0) return findings;
  const covered = new Set<NodeId>();
  const repeated = new Set<Finding>();
  for (const place of places) {
    if (place.subject.nodes.every((id) => covered.has(id))) repeated.add(place);
    if (place.isQuiet !== true) for (const id of place.subject.nodes) covered.add(id);
  }
  // The grouping inhibits the absences below `zone-unreachable` itself, whereas `cut-off` is no diagnosis.
  const cutOff = new Set(places.find(({ cause }) => cause === 'cut-off')?.subject.nodes);
  const isCutOff = ({ cause, node }: Finding): boolean => cause === 'missing' && cutOff.has(node) && covered.has(node);
  return findings.filter((finding) => !repeated.has(finding) && !isCutOff(finding));
}

/** Replaces the absences in each lost place by the finding about the place, for a past moment, which has no graph. */
export function mergeLostPlaces(findings: readonly Finding[], view: FinderView): readonly Finding[] {
  const places = withLargestPlaces(runFinders([lostPlaceFindings], view));
  const lost = new Set(places.flatMap(({ subject }) => subject.nodes));
  return [...findings.filter(({ id, node }) => !lost.has(node) || (id !== 'missing' && id !== 'silent')), ...places];
}

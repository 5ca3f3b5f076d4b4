/**
 * Decides whether each checked service is up or down, by a majority of the nodes that probe it. Every node runs this
 * code on the same published results, and so reaches the same verdicts.
 */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../finder.js';
import type { Assignment } from './assignment.js';
import type { ServiceCheck } from '../base/policy/check-definition.js';
import { isFailure, isUnreached } from '../shared/probes/outcomes.js';
import type { CertificateDates } from '../shared/probes/probes.js';
import { type Vote, type Votes, votesKind } from './record.js';

/**
 * The overall state of a check. `partial` means that some probing nodes fail, but not enough to call the service down.
 */
export type CheckState = 'up' | 'partial' | 'down' | 'unknown';

/** The result of a service check as seen by one of the nodes that probe it. */
export interface CheckPlace {
  readonly node: NodeStatus;
  /** This node's result for the check; `unknown` if there is no result yet, or if the result is too old. */
  readonly state: Exclude<CheckState, 'partial'>;
  readonly vote: Vote | undefined;
  /** When the probing node published its result, by that node's clock. */
  readonly votedAtMs: number;
  /** When the check began to pass or to fail on the probing node, converted to this node's clock. */
  readonly sinceMs: number;
}

export interface CheckVerdict {
  readonly check: ServiceCheck;
  readonly state: CheckState;
  readonly places: readonly CheckPlace[];
  readonly failing: readonly CheckPlace[];
  /**
   * When the check reached its overall state, that is, when enough probing nodes agreed. Null if the state is unknown.
   */
  readonly sinceMs: number | null;
  /**
   * The validity dates of the service's TLS certificate. If the probing nodes see different certificates, one node's
   * report of an early expiry is not enough; a majority must confirm it.
   */
  readonly certificate: CertificateDates | null;
  /** True if the check fails only on nodes that cannot reach most of their other targets either. */
  readonly isFaultOfProbers: boolean;
}

/**
 * A probe result older than this is ignored. Results are republished every minute; the margin covers lost messages and
 * the slower updates of large networks.
 */
export const maxVoteAgeMs = 300_000;
/**
 * A probing node's own network is blamed only if the node fails to reach at least this many hosts that other nodes
 * reach.
 */
const minUnreachedHosts = 3;

const votesByCheck = new WeakMap<Votes, ReadonlyMap<number, Vote>>();

export function verdictsOf(
  assignment: Assignment,
  view: Pick<FinderView, 'asOf' | 'nodes' | 'record'>,
): CheckVerdict[] {
  const nodes = new Map(view.nodes.map((node) => [node.id, node]));
  const nowMs = Date.parse(view.asOf.time);
  const ownOffsetSeconds = nodes.get(view.asOf.node)?.clockOffsetSeconds ?? 0;
  const placeOf = (check: ServiceCheck, node: NodeStatus): CheckPlace => {
    const record = view.record(votesKind, node.id);
    const vote = record && findVote(record, check);
    const offsetMs = 1_000 * ((node.clockOffsetSeconds ?? 0) - ownOffsetSeconds);
    const votedAtMs = record?.atMs ?? 0;
    const isFresh = Math.abs(nowMs - (votedAtMs - offsetMs)) <= maxVoteAgeMs;
    const hasResult = vote !== undefined && vote.outcome !== 'pending' && isFresh;
    // If this node has lost contact with all other nodes, its own network is probably down. Its failed probes then
    // prove nothing about the service.
    const isCutOff = node.id === view.asOf.node && view.asOf.cutOffSince !== undefined && !check.isOnEachNode;
    const isUnknown = !hasResult || (isCutOff && isUnreached(vote.outcome) && vote.outcome !== 'refused');
    const state = isUnknown ? 'unknown' : isFailure(vote.outcome) ? 'down' : 'up';
    return { node, state, vote, votedAtMs, sinceMs: Math.min(nowMs, (vote?.sinceMs ?? nowMs) - offsetMs) };
  };
  const verdicts = [...assignment].map(([check, { regular, standby }]) => {
    const places = regular.flatMap((id) => nodes.get(id) ?? []).map((node) => placeOf(check, node));
    const failing = places.filter(({ state }) => state === 'down');
    const needsStandby = failing.length > 1 && isOneZoneOnly(failing, places) && failing.every(hasNotReached);
    const standbyNode = needsStandby && standby !== undefined ? nodes.get(standby) : undefined;
    return decide(check, standbyNode === undefined ? places : [...places, placeOf(check, standbyNode)]);
  });
  const blind = blindProbersOf(verdicts);
  return verdicts.map((verdict) =>
    isReachedElsewhere(verdict) && verdict.failing.every((place) => blind.has(place.node.id) && hasNotReached(place))
      ? { ...verdict, state: 'partial', isFaultOfProbers: true }
      : verdict,
  );
}

export function findVote(record: Votes, { id }: ServiceCheck): Vote | undefined {
  const index = votesByCheck.get(record) ?? new Map(record.votes.map((vote) => [vote.check, vote]));
  votesByCheck.set(record, index);
  return index.get(id);
}

function majorityOf(places: readonly CheckPlace[]): number {
  return Math.floor(places.length / 2) + 1;
}

function decide(check: ServiceCheck, places: readonly CheckPlace[]): CheckVerdict {
  const inState = (state: CheckPlace['state']): CheckPlace[] =>
    places.filter((place) => place.state === state).sort((a, b) => a.sinceMs - b.sinceMs);
  const failing = inState('down');
  const passing = inState('up');
  // If each node probes the check separately (`isOnEachNode`), one failing node is enough to call the check down. For
  // all other checks, a majority of the probing nodes must fail.
  const votesForDown = check.isOnEachNode ? 1 : majorityOf(places);
  const votesForUp = check.isOnEachNode ? Math.max(1, places.length) : majorityOf(places);
  const certificates = places.flatMap(({ vote }) => vote?.certificate ?? []);
  const certificate = certificates.sort((a, b) => a.notAfterMs - b.notAfterMs)[votesForDown - 1] ?? null;
  const verdict = (state: CheckState, deciding?: CheckPlace): CheckVerdict => ({
    check,
    state,
    places,
    failing,
    sinceMs: deciding?.sinceMs ?? null,
    certificate,
    isFaultOfProbers: false,
  });
  const isDown = failing.length >= votesForDown && (check.isOnEachNode || !isOneZoneBlocked(failing, places));
  if (isDown) return verdict('down', failing[votesForDown - 1]);
  const isDecided = passing.length >= votesForUp || (places.length > 0 && inState('unknown').length === 0);
  if (!isDecided) return verdict('unknown');
  return failing.length > 0 ? verdict('partial', failing[0]) : verdict('up', passing[votesForUp - 1]);
}

/**
 * Returns true if the service is unreachable from only one zone, which suggests a firewall or routing problem instead
 * of an outage. A refused connection does not count as unreachable.
 */
function isOneZoneBlocked(failing: readonly CheckPlace[], places: readonly CheckPlace[]): boolean {
  const isUnanswered = ({ vote }: CheckPlace): boolean =>
    vote?.outcome === 'connect-timeout' || vote?.outcome === 'unreachable';
  return isOneZoneOnly(failing, places) && failing.every(isUnanswered);
}

/** Returns true if all nodes on which a check fails are in one zone, and the check is also probed from another zone. */
function isOneZoneOnly(failing: readonly CheckPlace[], places: readonly CheckPlace[]): boolean {
  const zones = new Set(failing.map(({ node }) => zoneOf(node.labels)));
  if (zones.size > 1 || zones.has(null)) return false;
  return places.some(({ node }) => zoneOf(node.labels) !== null && !zones.has(zoneOf(node.labels)));
}

function hasNotReached({ vote }: CheckPlace): boolean {
  return vote !== undefined && isUnreached(vote.outcome);
}

function isReachedElsewhere({ check, places, failing }: CheckVerdict): boolean {
  return !check.isOnEachNode && failing.length > 0 && places.some(({ state }) => state === 'up');
}

/** Returns the probing nodes that cannot reach most of their targets, although other nodes reach these targets. */
function blindProbersOf(verdicts: readonly CheckVerdict[]): ReadonlySet<NodeId> {
  const probers = new Map<NodeId, { checks: number; readonly unreachedHosts: string[] }>();
  for (const verdict of verdicts.filter(({ check }) => !check.isOnEachNode))
    for (const place of verdict.places) {
      const prober = probers.get(place.node.id) ?? { checks: 0, unreachedHosts: [] };
      probers.set(place.node.id, prober);
      prober.checks += 1;
      if (place.state === 'down' && hasNotReached(place) && isReachedElsewhere(verdict))
        prober.unreachedHosts.push(verdict.check.target.host);
    }
  const blind = [...probers].filter(
    ([, { checks, unreachedHosts }]) =>
      new Set(unreachedHosts).size >= minUnreachedHosts && 2 * unreachedHosts.length > checks,
  );
  return new Set(blind.map(([id]) => id));
}

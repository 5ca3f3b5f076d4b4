/** Counts the votes of the probers. Every node runs this pure code over its own view, and reaches the same verdicts. */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../finder.js';
import type { Assignment } from './assignment.js';
import type { ServiceCheck } from './definition.js';
import { isFailure, isUnreached } from './outcomes.js';
import { type CertificateDates, type Vote, type Votes, votesKind } from './record.js';

/** `partial`: some places fail, but they do not decide. */
export type CheckState = 'up' | 'partial' | 'down' | 'unknown';

/** One prober of one check. */
export interface CheckPlace {
  readonly node: NodeStatus;
  /** `unknown` if the prober has no result yet, or its vote is stale. */
  readonly state: Exclude<CheckState, 'partial'>;
  readonly vote: Vote | undefined;
  /** The time of the prober's record, by the prober's clock. */
  readonly votedAtMs: number;
  /** The start of the state, by the clock of the node whose view this is. */
  readonly sinceMs: number;
}

export interface CheckVerdict {
  readonly check: ServiceCheck;
  readonly state: CheckState;
  readonly places: readonly CheckPlace[];
  readonly failing: readonly CheckPlace[];
  /** When the deciding vote began; null if the state is unknown. */
  readonly sinceMs: number | null;
  /**
   * The earliest-expiring certificate, counting only expiry dates that enough probers have seen to decide the check.
   */
  readonly certificate: CertificateDates | null;
  /** True if all failing places are probers that fail most of their checks. */
  readonly isFaultOfProbers: boolean;
}

/**
 * Maximum age of a vote. Probers publish every minute; the margin covers lost records and a large network's rare
 * samples.
 */
export const maxVoteAgeMs = 300_000;
/** A prober is blamed only if it fails to reach at least this many hosts that other probers reach. */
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
    // A node that reaches no other node cannot tell a dead target from its own dead network.
    const isCutOff = node.id === view.asOf.node && view.asOf.cutOffSince !== undefined && !check.isOnEachNode;
    const isUnknown = !hasResult || (isCutOff && isUnreached(vote.outcome) && vote.outcome !== 'refused');
    const state = isUnknown ? 'unknown' : isFailure(vote.outcome) ? 'down' : 'up';
    return { node, state, vote, votedAtMs, sinceMs: Math.min(nowMs, (vote?.sinceMs ?? nowMs) - offsetMs) };
  };
  const verdicts = [...assignment].map(([check, probers]) =>
    decide(
      check,
      probers.flatMap((id) => nodes.get(id) ?? []).map((node) => placeOf(check, node)),
    ),
  );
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

export function majorityOf(places: readonly CheckPlace[]): number {
  return Math.floor(places.length / 2) + 1;
}

function decide(check: ServiceCheck, places: readonly CheckPlace[]): CheckVerdict {
  const inState = (state: CheckPlace['state']): CheckPlace[] =>
    places.filter((place) => place.state === state).sort((a, b) => a.sinceMs - b.sinceMs);
  const failing = inState('down');
  const passing = inState('up');
  // For a check with `each`, one failing node makes the check down, and the check is up only if all nodes pass.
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
 * With two zones, one zone holds two of the three votes, and its firewall must not decide. Only connections that get no
 * answer are discounted, so a lying prober in the other zone cannot hide a service that refuses or answers wrongly.
 */
function isOneZoneBlocked(failing: readonly CheckPlace[], places: readonly CheckPlace[]): boolean {
  const zones = new Set(failing.map(({ node }) => zoneOf(node.labels)));
  if (zones.size > 1 || zones.has(null)) return false;
  const hasOtherZone = places.some(({ node }) => zoneOf(node.labels) !== null && !zones.has(zoneOf(node.labels)));
  const isUnanswered = ({ vote }: CheckPlace): boolean =>
    vote?.outcome === 'connect-timeout' || vote?.outcome === 'unreachable';
  return hasOtherZone && failing.every(isUnanswered);
}

function hasNotReached({ vote }: CheckPlace): boolean {
  return vote !== undefined && isUnreached(vote.outcome);
}

function isReachedElsewhere({ check, places, failing }: CheckVerdict): boolean {
  return !check.isOnEachNode && failing.length > 0 && places.some(({ state }) => state === 'up');
}

/**
 * Returns the probers that cannot reach most of their targets, although another prober reaches each of these targets.
 */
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

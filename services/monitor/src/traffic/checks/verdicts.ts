/**
 * Decides whether each checked service is up or down, by a majority of the living nodes that probe it. Every node runs this
 * code on the same published results, and so reaches the same verdicts. A node that hears no other node decides alone,
 * unless its own line may be the cause of a failure (own-line.ts).
 */
import { type NodeStatus, zoneOf } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../../core/findings/finder.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import type { Assignment } from './assignment.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { outsideProbersOf } from '../../core/policy/outside-probers.ts';
import { isConclusive, isFailure, isUnreached } from '../../platform/probes/outcomes.ts';
import type { CertificateDates } from '../../platform/probes/probes.ts';
import type { AgreedEntrance } from '../../records/entrances/agreed.ts';
import { recentStalls, stallLimits, stallsKind } from '../../records/stalls.ts';
import { raisedIntervalMs } from '../../core/verdicts/attempts.ts';
import {
  decideVerdict,
  haveAllVotedAgain,
  localQuality,
  majorityOf,
  type Place,
  type Verdict,
  type VerdictOptions,
  type VerdictState,
} from '../../core/verdicts/verdict.ts';
import {
  type CheckQuality,
  checkQualityKind,
  errorPagesKind,
  lastPassesKind,
  type ProbeFailure,
  steadyVotesKind,
  type Vote,
  type Votes,
  votesKind,
} from './record.ts';
import { withAbsentHosts } from '../entrances/absent-hosts.ts';
import { failsOnlyOutside, placesOfLostSite, publicCheckOf } from '../entrances/outside-witnesses.ts';
import { isHeard, sideOf } from '../../records/side.ts';
import { hasPassed, mayBeOfOwnLine } from './own-line.ts';
import { extendSteadyVote } from './steady-votes.ts';

/** The result of a service check as seen by one of the nodes that probe it. */
export interface CheckPlace extends Place {
  readonly node: NodeStatus;
  readonly vote: Vote | undefined;
  /** Why the check is down from this node, or else why it is unreliable. */
  readonly failure: ProbeFailure | null;
  /** What the error page of the failing service has told this node. */
  readonly errorPage?: string | undefined;
  /** When the probing node published its result, by that node's clock. */
  readonly votedAtMs: number;
  /** True if the node serves the site itself, and no longer reports. The state then does not come from the vote. */
  readonly isHostAbsent?: boolean;
}

export interface CheckVerdict extends Verdict<CheckPlace> {
  readonly check: ServiceCheck;
  readonly places: readonly CheckPlace[];
  readonly failing: readonly CheckPlace[];
  /** True if a majority fails, and a single node keeps that from being an outage. */
  readonly isDisputed: boolean;
  /**
   * The validity dates of the service's TLS certificate. If the probing nodes see different certificates, one node's
   * report of an early expiry is not enough; a majority must confirm it.
   */
  readonly certificate: CertificateDates | null;
  /** True if the check fails only on nodes that cannot reach most of their other targets either. */
  readonly isFaultOfProbers: boolean;
  /** True if a site answers inside its cluster, and fails for the nodes that request its public name. */
  readonly failsOnlyOutside?: boolean;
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

/** A failure stops waiting for the votes of starved probers after this time. */
const maxWaitForStarvedMs = 40_000;
/** A starved prober may need this long to confirm a failure that another prober has seen. */
const starvedRoundMs = 120_000;

/** A check that each node runs for itself is in the worst state of any node. */
const worstFirst: readonly VerdictState[] = ['down', 'unreliable', 'slow', 'unknown', 'up'];

const indexes = new WeakMap<readonly unknown[], ReadonlyMap<number, unknown>>();

export function verdictsOf(assignment: Assignment, view: FinderView): CheckVerdict[] {
  const nowMs = Date.parse(view.asOf.time);
  const verdicts = [...assignment].map(([check, { regular, standby }]) => {
    const probers = placesOf(check, regular, view);
    if (check.entrance?.isOfCluster === true) return decideOnClusterSite(check, check.entrance, probers, view);
    const places = countingPlaces(check, probers, view);
    const failing = places.filter(({ state }) => state === 'down');
    const needsStandby = failing.length > 1 && isOneZoneOnly(failing, places) && failing.every(hasNotReached);
    const reserve = needsStandby && standby !== undefined ? placesOf(check, [standby], view) : [];
    return decide(check, [...places, ...livingPlaces(reserve, view)], nowMs);
  });
  const blind = blindProbersOf(verdicts);
  return verdicts.map((verdict): CheckVerdict => {
    const { check, places, failing } = verdict;
    const isOfProbers = failing.every((place) => blind.has(place.node.id) && hasNotReached(place));
    if (!isReachedElsewhere(verdict) || !isOfProbers || verdict.failsOnlyOutside === true) return verdict;
    // When many services fail together, the nodes that probe first look blind until the others have voted.
    // A prober that has just returned may also be the first to see the services of its own machine recover.
    // A failing majority counts as disputed meanwhile, so that one prober cannot extend this wait by stating new times.
    const recentSeconds = Math.min(
      roundMsOf(check) / 1_000,
      nodeById(view.nodes, view.asOf.node)?.stateSinceSeconds ?? 0,
    );
    const hasReturned = places.some(({ node, state }) => state === 'up' && node.stateSinceSeconds < recentSeconds - 5);
    return !hasReturned && haveAllVotedAgain(places, optionsOf(check, nowMs))
      ? { ...verdict, state: 'partial', affected: failing, isDisputed: false, isFaultOfProbers: true }
      : { ...verdict, state: 'up', affected: [], isDisputed: failing.length >= majorityOf(places) };
  });
}

function placesOf(check: ServiceCheck, ids: readonly NodeId[], view: FinderView): CheckPlace[] {
  return ids.flatMap((id) => nodeById(view.nodes, id) ?? []).map((node) => placeOf(check, node, view));
}

// oxlint-disable-next-line complexity
function placeOf(check: ServiceCheck, node: NodeStatus, view: FinderView): CheckPlace {
  const nowMs = Date.parse(view.asOf.time);
  const record = view.record(votesKind, node.id);
  const isFresh = areVotesFresh(record, node.id, view);
  const regularVote = record && findVote(record, check);
  const steady = regularVote === undefined && check.entrance ? view.record(steadyVotesKind, node.id) : undefined;
  const steadyVote = steady && findVote(steady, check);
  const votedAtMs = steadyVote !== undefined && isFresh ? nowMs : (record?.atMs ?? 0);
  const vote = steady && steadyVote ? extendSteadyVote(steadyVote, steady.atMs, votedAtMs) : regularVote;
  const hasResult = vote !== undefined && isConclusive(vote.outcome) && isFresh;
  const sinceMs = vote === undefined ? nowMs : view.localTime(node.id, vote.sinceMs);
  // A prober that has never seen an entrance work cannot tell that the entrance has stopped working.
  const isUnproven = hasResult && isFailure(vote.outcome) && check.entrance?.probers.get(node.id)?.usual === 'none';
  const isUnknown = !hasResult || isUnproven || mayBeOfOwnLine(check, vote, sideOf(view));
  const state = isUnknown ? 'unknown' : isFailure(vote.outcome) ? 'down' : 'up';
  const published = findQuality(view.record(checkQualityKind, node.id), check);
  const quality = localQuality(isUnproven ? undefined : published?.quality, (unixMs) =>
    view.localTime(node.id, unixMs),
  );
  const failure = vote !== undefined && state === 'down' ? vote : (published?.failure ?? null);
  const pages = state === 'down' && (vote?.status ?? 0) >= 500 ? view.record(errorPagesKind, node.id) : undefined;
  const errorPage = pages && findEntry(pages, check)?.text;
  return { node, state, vote, quality, failure, errorPage, votedAtMs, sinceMs };
}

function decideOnClusterSite(
  check: ServiceCheck,
  entrance: AgreedEntrance,
  probers: readonly CheckPlace[],
  view: FinderView,
): CheckVerdict {
  const nowMs = Date.parse(view.asOf.time);
  const witnesses = witnessesOf(entrance, view);
  if (entrance.isLost) return decide(check, placesOfLostSite(entrance, probers, witnesses, view), nowMs);
  const verdict = decide(check, countingPlaces(check, probers, view), nowMs);
  // Pods that have just returned, or replace stopped pods, have no result yet. The passes from outside count meanwhile,
  // unless a pod fails, or all probers have fallen silent without a farewell.
  const areAllSilent = probers.length > 0 && !probers.some(({ node }) => isHeard(node, view));
  const awaitsResults = verdict.state === 'unknown' && verdict.failing.length === 0 && !areAllSilent;
  if (awaitsResults && witnesses.length > 0 && witnesses.every(({ state }) => state === 'up'))
    return decide(check, witnesses, nowMs);
  if (verdict.state !== 'up' || !failsOnlyOutside(entrance, verdict.places, witnesses, view)) return verdict;
  const failing = witnesses.filter(({ state }) => state === 'down');
  const places = [...verdict.places, ...witnesses];
  const sinceMs = Math.min(...failing.map((place) => place.sinceMs));
  return { ...verdict, state: 'partial', places, failing, affected: failing, sinceMs, failsOnlyOutside: true };
}

/** Returns the votes of the living nodes that request the public name of a cluster's site. */
function witnessesOf(entrance: AgreedEntrance, view: FinderView): (CheckPlace & { readonly passedAtMs: number })[] {
  const voters = outsideProbersOf(entrance, view);
  return (voters.length === 0 ? [] : placesOf(publicCheckOf(entrance), voters, view)).flatMap((place) => {
    if (place.state === 'unknown' || !isHeard(place.node, view)) return [];
    const pass = findEntry(view.record(lastPassesKind, place.node.id) ?? [], publicCheckOf(entrance));
    return { ...place, passedAtMs: view.localTime(place.node.id, pass?.atMs ?? 0) };
  });
}

/**
 * Ends the votes of the probers that have fallen silent. While this node has peers, such a prober keeps its seat until
 * another node takes over, so that the remaining prober does not decide alone.
 */
function livingPlaces(places: readonly CheckPlace[], view: FinderView): readonly CheckPlace[] {
  if (view.asOf.cutOffSince !== undefined) return places.filter(({ node }) => isHeard(node, view));
  return places.map((place) => (isHeard(place.node, view) ? place : { ...place, state: 'unknown' }));
}

function countingPlaces(check: ServiceCheck, probers: readonly CheckPlace[], view: FinderView): readonly CheckPlace[] {
  if (!check.isOnEachNode) return withoutOverduePasses(withoutOutsiders(livingPlaces(probers, view)), view);
  return check.entrance === undefined ? probers : withAbsentHosts(probers, check.entrance, view);
}

export function areVotesFresh(record: Votes | undefined, node: NodeId, { ageMs }: FinderView): boolean {
  return Math.abs(ageMs(node, record?.atMs ?? 0)) <= maxVoteAgeMs;
}

export function findVote(record: Votes, check: ServiceCheck): Vote | undefined {
  return findEntry(record.votes, check);
}

export function findQuality(
  record: readonly CheckQuality[] | undefined,
  check: ServiceCheck,
): CheckQuality | undefined {
  return record && findEntry(record, check);
}

export function findEntry<Entry extends { readonly check: number }>(
  entries: readonly Entry[],
  { id }: ServiceCheck,
): Entry | undefined {
  let index = indexes.get(entries);
  if (index === undefined) indexes.set(entries, (index = new Map(entries.map((entry) => [entry.check, entry]))));
  return index.get(id) as Entry | undefined;
}

/** Returns the time within which every prober confirms a failure: one interval, and up to three attempts. */
export function roundMsOf({ intervalMs, timeoutMs }: ServiceCheck): number {
  return intervalMs + 3 * (timeoutMs + Math.min(intervalMs, raisedIntervalMs));
}

function optionsOf(check: ServiceCheck, nowMs: number): VerdictOptions {
  return { nowMs, roundMs: roundMsOf(check) };
}

/** Returns the verdict on one node's own service, for a check that each node runs for itself. */
export function localVerdictOf(place: CheckPlace): Verdict<CheckPlace> {
  return decideVerdict([place], { nowMs: 0, roundMs: 0 });
}

function decide(check: ServiceCheck, places: readonly CheckPlace[], nowMs: number): CheckVerdict {
  const failing = places.filter(({ state }) => state === 'down').sort((a, b) => a.sinceMs - b.sinceMs);
  const quorum = check.isOnEachNode ? 1 : majorityOf(places);
  const certificates = places.flatMap(({ vote }) => vote?.certificate ?? []);
  const certificate = certificates.sort((a, b) => a.notAfterMs - b.notAfterMs)[quorum - 1] ?? null;
  const isMajorityInDoubt = !check.isOnEachNode && failing.length >= quorum && isOneZoneBlocked(failing, places);
  const verdict = check.isOnEachNode
    ? worstLocalVerdict(places)
    : decideVerdict(places, { ...optionsOf(check, nowMs), isMajorityInDoubt });
  const isDisputed = isMajorityInDoubt && verdict.state !== 'unknown';
  const { state, affected } = verdict;
  const sinceMs = startOf(verdict, check);
  return { state, affected, sinceMs, check, places, failing, certificate, isDisputed, isFaultOfProbers: false };
}

/**
 * A prober that has joined during an outage has never seen the check pass, and states only its own first probe. That time
 * would make an acknowledged outage look like a new outage.
 */
function startOf({ state, affected, sinceMs }: Verdict<CheckPlace>, check: ServiceCheck): number | null {
  const [first] = affected;
  if (state !== 'down' || first === undefined || sinceMs === null) return sinceMs;
  const isOfNewProber = affected.some((place) => place.sinceMs === sinceMs && !hasPassed(place.vote));
  return isOfNewProber && sinceMs - first.sinceMs > roundMsOf(check) ? first.sinceMs : sinceMs;
}

function worstLocalVerdict(places: readonly CheckPlace[]): Verdict<CheckPlace> {
  const present = places.filter(({ isHostAbsent }) => isHostAbsent !== true);
  const verdicts = (present.length > 0 ? present : places).map(localVerdictOf);
  const state = worstFirst.find((candidate) => verdicts.some((verdict) => verdict.state === candidate)) ?? 'unknown';
  const worst = verdicts.filter((verdict) => verdict.state === state);
  const starts = worst.flatMap(({ sinceMs }) => sinceMs ?? []).sort((a, b) => a - b);
  return {
    state,
    affected: worst.flatMap(({ affected }) => affected),
    sinceMs: starts.at(state === 'up' ? -1 : 0) ?? null,
  };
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

/**
 * Leaves out the places that have not reached the target for a day, although another place has. A public host cannot reach a
 * private address, which says nothing about the service.
 */
function withoutOutsiders(places: readonly CheckPlace[]): readonly CheckPlace[] {
  const isOutsider = (place: CheckPlace): boolean => hasNotReached(place) && !hasPassed(place.vote);
  const hasInsider = places.some((place) => place.state !== 'unknown' && hasPassed(place.vote));
  return hasInsider ? places.filter((place) => !isOutsider(place)) : places;
}

/**
 * Leaves out the passes of other starved probers that may predate a lasting failure. Two starved nodes can need minutes to
 * exchange a record, and a starved node that has died counts as alive meanwhile, so these passes would hide an outage.
 */
function withoutOverduePasses(places: readonly CheckPlace[], view: FinderView): readonly CheckPlace[] {
  const nowMs = Date.parse(view.asOf.time);
  const failureMs = Math.min(...places.filter(({ state }) => state === 'down').map(({ sinceMs }) => sinceMs));
  if (nowMs - failureMs < maxWaitForStarvedMs) return places;
  // A steady vote is dated to the present, so only the regular record tells when its prober was last heard.
  const publishedAtMs = (id: NodeId): number => view.localTime(id, view.record(votesKind, id)?.atMs ?? 0);
  const isOverdue = ({ node: { id }, state, sinceMs }: CheckPlace): boolean =>
    state === 'up' &&
    id !== view.asOf.node &&
    sinceMs < failureMs &&
    publishedAtMs(id) < failureMs + starvedRoundMs &&
    recentStalls(view.record(stallsKind, id), nowMs).length >= stallLimits.starvedCount;
  return places.filter((place) => !isOverdue(place));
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
  for (const verdict of verdicts.filter(({ check }) => !check.isOnEachNode && check.entrance === undefined))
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

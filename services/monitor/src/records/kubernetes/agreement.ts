/**
 * Decides which reports about a Kubernetes cluster to believe (PROTOCOL 4.17). Three elected nodes watch the Kubernetes
 * API, and two of them must agree, so that one dishonest node can neither invent nor hide a finding.
 *
 * @clause 4.17 The quorum of watchers
 * A reader counts the reports of the three members with the lowest ids that are alive and not starting. It also counts
 * the overdue reports of an absent member with a lower id, for 60 s. It ignores a report that is dated more than 60 s
 * ahead. A report, its `overdue` and its `reason` each need two of these members, or one if only one member is alive
 * and not starting. In that case, a reader outside the scope applies the report only to members that name the scope. No
 * report hides the finding `key-shared`.
 */
import type { NodeStatus } from '@starling/contract';
import { splitReason } from '../earlier-texts.ts';
import type { FinderView } from '../finder-view.ts';
import type { Report, ReportIdentity, WatcherKind, WatcherRecord } from './reports.ts';

export interface ScopeMember<State extends string> {
  readonly node: Pick<NodeStatus, 'id' | 'state' | 'ageSeconds' | 'clockOffsetSeconds'>;
  readonly isStarting: boolean;
  readonly reports: readonly Report<State>[];
}

export interface AgreedReports<State extends string> {
  readonly reports: readonly Report<State>[];
  /** False if only one node watches the Kubernetes API, so that no second node has confirmed its reports. */
  readonly isConfirmed: boolean;
}

/** How many nodes watch the Kubernetes API. The live nodes with the lowest ids are chosen. */
export const watcherCount = 3;
const handoverSeconds = 60;
const clockToleranceMs = 60_000;

/** Groups the nodes that publish the given kind of record by their DaemonSet. */
export function membersByScope<Value extends WatcherRecord, State extends string>(
  kind: WatcherKind<Value, State>,
  nodes: readonly ScopeMember<State>['node'][],
  { record }: Pick<FinderView, 'record'>,
): ReadonlyMap<string, readonly ScopeMember<State>[]> {
  const groups = new Map<string, ScopeMember<State>[]>();
  for (const node of nodes) {
    const value = record(kind, node.id);
    if (value !== undefined)
      append(groups, value.scope, { node, isStarting: value.isStarting === true, reports: kind.reportsOf(value) });
  }
  return groups;
}

export function append<Value>(groups: Map<string, Value[]>, key: string, value: Value): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [value]);
  else group.push(value);
}

/** Returns the reports on which the API-watching nodes agree. `members` are the nodes of one DaemonSet. */
export function agreeOnReports<State extends string>(
  { keyOf }: ReportIdentity<State>,
  members: readonly ScopeMember<State>[],
  isReached: FinderView['isReached'],
): AgreedReports<State> {
  const elected = lowestIds(members.filter(({ node, isStarting }) => node.state === 'alive' && !isStarting));
  const lastElected = elected[watcherCount - 1]?.node.id;
  // Only a few nodes watch the Kubernetes API. When one of them leaves, the problems that it has reported still count
  // until another node has had time to take over.
  const departed = members.filter(
    ({ node }) =>
      node.state !== 'alive' &&
      (lastElected === undefined || node.id < lastElected) &&
      node.ageSeconds < handoverSeconds,
  );
  const quorum = elected.length >= 2 ? 2 : 1;
  const votesByKey = new Map<string, [Report<State>, ...Report<State>[]]>();
  for (const voter of [...elected, ...departed])
    for (const [key, vote] of votesOf(voter, keyOf, isReached))
      votesByKey.set(key, [vote, ...(votesByKey.get(key) ?? [])]);
  const agreed = [...votesByKey.values()].filter((votes) => votes.length >= quorum);
  return { reports: agreed.map((votes) => mergeVotes(votes, quorum)), isConfirmed: quorum === 2 };
}

/**
 * Returns the three nodes with the lowest ids. This avoids a sort, since it runs often and there may be thousands of
 * nodes.
 */
function lowestIds<Member extends ScopeMember<string>>(members: readonly Member[]): Member[] {
  const lowest: Member[] = [];
  for (const member of members) {
    const position = lowest.findIndex(({ node }) => member.node.id < node.id);
    lowest.splice(position < 0 ? lowest.length : position, 0, member);
    if (lowest.length > watcherCount) lowest.pop();
  }
  return lowest;
}

/**
 * Returns one node's valid reports, without duplicates. A report dated in the future is ignored, because
 * it would never expire.
 */
function votesOf<State extends string>(
  { node, reports }: ScopeMember<State>,
  keyOf: ReportIdentity<State>['keyOf'],
  isReached: FinderView['isReached'],
): ReadonlyMap<string, Report<State>> {
  const allowedLeadMs = 1_000 * (node.clockOffsetSeconds ?? 0) + clockToleranceMs;
  const valid = reports.filter(
    ({ isOverdue, sinceMs }) => isReached(sinceMs - allowedLeadMs) && (node.state === 'alive' || isOverdue),
  );
  return new Map(valid.map((report) => [keyOf(report), report]));
}

/**
 * Merges what several nodes report about the same problem. The start is the median, so that one node cannot move it. A
 * reason and its facts count only if enough of the nodes give the same reason and the same facts.
 */
function mergeVotes<State extends string>(
  votes: readonly [Report<State>, ...Report<State>[]],
  quorum: number,
): Report<State> {
  const plain = (vote: Report<State>): string => splitReason(vote).reason;
  const shared = confirmed(votes, plain, quorum);
  const current = shared.find((vote) => vote.reason === plain(vote)) ?? shared[0];
  const typed = shared.filter((vote) => vote.facts !== undefined && plain(vote) === plain(current ?? vote));
  const facts = confirmed(typed, (vote) => JSON.stringify(vote.facts), quorum)[0]?.facts;
  return {
    name: votes[0].name,
    state: votes[0].state,
    isOverdue: votes.filter(({ isOverdue }) => isOverdue).length >= quorum,
    sinceMs: votes.map(({ sinceMs }) => sinceMs).sort((a, b) => a - b)[(votes.length - 1) >> 1] ?? 0,
    reason: current?.reason ?? '',
    ...(facts !== undefined && { facts }),
  };
}

/** Returns the votes whose claim at least `quorum` votes make. */
function confirmed<Vote>(votes: readonly Vote[], claimOf: (vote: Vote) => string, quorum: number): Vote[] {
  const claims = votes.map(claimOf);
  return votes.filter((_, index) => claims.filter((claim) => claim === claims[index]).length >= quorum);
}

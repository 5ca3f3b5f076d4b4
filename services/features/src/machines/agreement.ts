/**
 * Decides which reports about Kubernetes machines to believe (PROTOCOL 4.17). Three elected nodes watch the Kubernetes
 * API, and two of them must agree, so that one dishonest node can neither invent nor hide a finding.
 */
import type { NodeStatus } from '@starling/contract';
import { keyOf, type MachineReport, type MachinesRecord } from './record.js';

export interface ScopeMember {
  readonly node: Pick<NodeStatus, 'id' | 'state' | 'ageSeconds' | 'clockOffsetSeconds'>;
  readonly record: MachinesRecord;
}

export interface AgreedReports {
  readonly reports: readonly MachineReport[];
  /** False if only one node watches the Kubernetes API, so that no second node has confirmed its reports. */
  readonly isConfirmed: boolean;
}

/** How many nodes watch the Kubernetes API. The live nodes with the lowest ids are chosen. */
export const watcherCount = 3;
/** While the Kubernetes API is down, this suffix marks the description of a machine's problem as possibly outdated. */
export const lastKnownMark = ' (last known)';
const handoverSeconds = 60;
const clockToleranceMs = 60_000;

/** Returns the machine reports on which the API-watching nodes agree. `members` are the nodes of one DaemonSet. */
export function agreeOnReports(members: readonly ScopeMember[], nowMs: number): AgreedReports {
  const elected = lowestIds(members.filter(({ node, record }) => node.state === 'alive' && record.isStarting !== true));
  const lastElected = elected[watcherCount - 1]?.node.id;
  // Only a few nodes watch the Kubernetes API. When one of them leaves, the problems that it has reported still count
  // until another node has had time to take over.
  const departed = members.filter(
    ({ node: { id, state, ageSeconds } }) =>
      state !== 'alive' && ageSeconds < handoverSeconds && (lastElected === undefined || id < lastElected),
  );
  const quorum = elected.length >= 2 ? 2 : 1;
  const votesByKey = new Map<string, [MachineReport, ...MachineReport[]]>();
  for (const voter of [...elected, ...departed])
    for (const [key, vote] of votesOf(voter, nowMs)) votesByKey.set(key, [vote, ...(votesByKey.get(key) ?? [])]);
  const agreed = [...votesByKey.values()].filter((votes) => votes.length >= quorum);
  return { reports: agreed.map((votes) => mergeVotes(votes, quorum)), isConfirmed: quorum === 2 };
}

/**
 * Returns the three nodes with the lowest ids. This avoids a sort, since it runs often and there may be thousands of
 * nodes.
 */
function lowestIds(members: readonly ScopeMember[]): ScopeMember[] {
  const lowest: ScopeMember[] = [];
  for (const member of members) {
    const position = lowest.findIndex(({ node }) => member.node.id < node.id);
    lowest.splice(position < 0 ? lowest.length : position, 0, member);
    if (lowest.length > watcherCount) lowest.pop();
  }
  return lowest;
}

/**
 * Returns one node's valid reports about machines, without duplicates. A report dated in the future is ignored, because
 * it would never expire.
 */
function votesOf({ node, record }: ScopeMember, nowMs: number): ReadonlyMap<string, MachineReport> {
  const latestMs = nowMs + 1_000 * (node.clockOffsetSeconds ?? 0) + clockToleranceMs;
  const valid = record.machines.filter(
    ({ isOverdue, sinceMs }) => sinceMs <= latestMs && (node.state === 'alive' || isOverdue),
  );
  return new Map(valid.map((report) => [keyOf(report), report]));
}

/**
 * Merges what several nodes report about the same problem. The earliest start time wins, and a reason is shown only if
 * enough of the nodes give the same reason.
 */
function mergeVotes(votes: readonly [MachineReport, ...MachineReport[]], quorum: number): MachineReport {
  const plain = ({ reason }: MachineReport): string =>
    reason.endsWith(lastKnownMark) ? reason.slice(0, -lastKnownMark.length) : reason;
  const shared = votes.filter((vote) => votes.filter((other) => plain(other) === plain(vote)).length >= quorum);
  const current = shared.find((vote) => vote.reason === plain(vote)) ?? shared[0];
  return {
    ...votes[0],
    isOverdue: votes.filter(({ isOverdue }) => isOverdue).length >= quorum,
    sinceMs: Math.min(...votes.map(({ sinceMs }) => sinceMs)),
    reason: current?.reason ?? '',
  };
}

/**
 * Decides which reports about machines count (PROTOCOL 4.17). Only the elected watchers of a DaemonSet vote, and two of
 * them must agree, so that one member can neither invent nor hide a finding about another machine.
 */
import type { NodeStatus } from '@starling/contract';
import { keyOf, type MachineReport, type MachinesRecord } from './record.js';

export interface ScopeMember {
  readonly node: Pick<NodeStatus, 'id' | 'state' | 'ageSeconds' | 'clockOffsetSeconds'>;
  readonly record: MachinesRecord;
}

export interface AgreedReports {
  readonly reports: readonly MachineReport[];
  /** False if the DaemonSet has only one member that can vote, so that nobody has confirmed the reports. */
  readonly isConfirmed: boolean;
}

/** The running nodes with the lowest ids watch. */
export const watcherCount = 3;
/** Marks a reason that a watcher repeats while the API does not answer. */
export const lastKnownMark = ' (last known)';
const handoverSeconds = 60;
const clockToleranceMs = 60_000;

/** `members` are the nodes of one DaemonSet. */
export function agreeOnReports(members: readonly ScopeMember[], nowMs: number): AgreedReports {
  const elected = lowestIds(members.filter(({ node, record }) => node.state === 'alive' && record.isStarting !== true));
  const lastElected = elected[watcherCount - 1]?.node.id;
  // A departed watcher's overdue reports keep counting until another node has had time to take over.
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

/** Takes linear time, because finders run often and a DaemonSet may have thousands of members. */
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
 * A report that a record repeats counts once. A report from the future does not count, because it would never expire.
 */
function votesOf({ node, record }: ScopeMember, nowMs: number): ReadonlyMap<string, MachineReport> {
  const latestMs = nowMs + 1_000 * (node.clockOffsetSeconds ?? 0) + clockToleranceMs;
  const valid = record.machines.filter(
    ({ isOverdue, sinceMs }) => sinceMs <= latestMs && (node.state === 'alive' || isOverdue),
  );
  return new Map(valid.map((report) => [keyOf(report), report]));
}

/**
 * Merges the votes on one report. The earliest start wins, since a watcher may have begun late. A reason is shown only
 * if a quorum of the votes gives that reason.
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
